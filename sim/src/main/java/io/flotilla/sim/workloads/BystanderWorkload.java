package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ProduceResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Clients that must not wait for another's fault. For each partition of its own topic, one writes a record and reads it back; another
 * asks every broker for its API versions. They keep their connections as real clients do, for a broker reads a new one in any case.
 */
@NullMarked
public final class BystanderWorkload implements Workload {
    public static final String TOPIC = "bystander";

    private static final int LOOK_MS = 100;
    private static final int PAUSE_MS = 400;
    private static final int TIMEOUT_MS = 30_000;
    private static final ApiVersionsRequest API_VERSIONS = new ApiVersionsRequest("simulator", "1", null, -1);

    private final Health health;
    private final List<Probe> probes = new ArrayList<>();

    /** {@code clients} makes the client with a name. */
    public BystanderWorkload(Function<String, SimClient> clients, SimCluster cluster, Health health, int partitions) {
        this.health = health;
        for (int i = 0; i < partitions; i++) {
            probes.add(new RoundTrip(clients.apply(TOPIC + i), new Partition(TOPIC, i)));
        }
        SimClient caller = clients.apply(TOPIC);
        cluster.all().forEach(broker -> probes.add(new Handshake(caller, broker)));
    }

    @Override
    public void start() {
        probes.forEach(probe -> probe.client.after(0, probe::tick));
    }

    @Override
    public void conclude() {}

    @Override
    public @Nullable String unfinished() {
        return probes.stream()
                .filter(probe -> !probe.served)
                .map(probe -> probe.client.name() + " was never served")
                .findFirst()
                .orElse(null);
    }

    /** Repeats one errand. */
    private abstract static class Probe {
        final SimClient client;
        final WaitLimit wait;
        boolean served;
        private boolean busy;

        Probe(SimClient client) {
            this.client = client;
            this.wait = new WaitLimit(client.world());
        }

        /** Checks or resets {@link #wait}, and returns whether there is a broker to ask. */
        abstract boolean look();

        /** Ends with a call of {@link #done}. */
        abstract void send();

        private void tick() {
            client.after(LOOK_MS, this::tick);
            if (look() && !busy) {
                busy = true;
                send();
            }
        }

        final void done(boolean succeeded) {
            if (succeeded) {
                served = true;
                wait.reset();
            }
            client.after(succeeded ? PAUSE_MS : 0, () -> busy = false);
        }
    }

    private final class RoundTrip extends Probe {
        private final Partition partition;
        private Health.@Nullable Leader leader;
        private String trouble = "no response";

        RoundTrip(SimClient client, Partition partition) {
            super(client);
            this.partition = partition;
        }

        @Override
        boolean look() {
            Health.Leader before = leader;
            Health.Leader now = health.leader(partition);
            leader = now;
            if (before != null && !before.equals(now)) {
                client.disconnect(before.broker().id());
            }
            if (now != null
                    && now.equals(before)
                    && health.isReachable(now.broker(), client)
                    && health.canCommit(now)) {
                wait.check(client, partition + " on broker " + now.broker().id() + " (" + trouble + ")");
            } else {
                wait.reset();
            }
            return now != null;
        }

        @Override
        void send() {
            int broker = Objects.requireNonNull(leader).broker().id();
            UUID topicId = leader.replica().id().topicId();
            var request = PlainRequests.produce(client, topicId, partition, 1, TIMEOUT_MS);
            client.call(broker, request, ProduceResponse.class, TIMEOUT_MS, response -> {
                ProduceResponse.Partition answer = response == null
                        ? null
                        : response.responses().get(0).partitionResponses().get(0);
                ErrorCode error = answer == null ? ErrorCode.NETWORK_EXCEPTION : ErrorCode.of(answer.errorCode());
                trouble = "its last produce ended with " + error;
                if (answer != null && error == ErrorCode.NONE) {
                    read(broker, topicId, answer.baseOffset());
                } else {
                    done(false);
                }
            });
        }

        private void read(int broker, UUID topicId, long offset) {
            var request = PlainRequests.fetch(topicId, partition, offset);
            client.call(broker, request, FetchResponse.class, TIMEOUT_MS, response -> {
                FetchResponse.Partition answer = PlainRequests.fetched(response);
                done(answer != null && answer.records().isReadable());
            });
        }
    }

    private final class Handshake extends Probe {
        private final SimBroker broker;
        private @Nullable SimProcess process;

        Handshake(SimClient client, SimBroker broker) {
            super(client);
            this.broker = broker;
        }

        @Override
        boolean look() {
            if (process == broker.process() && health.isReachable(broker, client)) {
                wait.check(client, "the API versions of broker " + broker.id());
            } else {
                wait.reset();
            }
            process = broker.process();
            return broker.isRunning();
        }

        @Override
        void send() {
            client.call(
                    broker.id(), API_VERSIONS, ApiVersionsResponse.class, TIMEOUT_MS, answer -> done(answer != null));
        }
    }
}
