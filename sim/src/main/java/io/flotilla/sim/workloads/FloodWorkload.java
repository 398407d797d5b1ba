package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Patient producers that send more than a broker's whole request budget to a partition as soon as it cannot commit. With two replicas,
 * a fault of its follower stalls it while other partitions of its leader stay healthy. {@link BystanderWorkload} has the check.
 */
@NullMarked
public final class FloodWorkload implements Workload {
    public static final String TOPIC = "flooded";
    public static final int REPLICAS = 2;
    public static final List<CreateTopicsRequest.Config> CONFIGS =
            List.of(new CreateTopicsRequest.Config("segment.bytes", "1048576"));

    private static final int BUDGET_BYTES = 256 << 10;
    public static final Map<String, String> PROPERTIES =
            Map.of("queued.max.request.bytes", String.valueOf(BUDGET_BYTES));

    private static final int PRODUCERS = 8;
    private static final int VALUE_BYTES = 8 << 10;
    private static final int REQUESTS_EACH = 3 * BUDGET_BYTES / 2 / VALUE_BYTES / PRODUCERS;
    private static final int TIMEOUT_MS = 10_000;
    private static final int LOOK_MS = 100;
    private static final int PAUSE_MS = 1_000;

    private final List<SimClient> producers;
    private final Health health;
    private final int partitions;
    private int unanswered;
    private boolean concluded;

    /** {@code clients} makes the client with a name. */
    public FloodWorkload(Function<String, SimClient> clients, Health health, int partitions) {
        this.producers = IntStream.rangeClosed(1, PRODUCERS)
                .mapToObj(i -> clients.apply("flood" + i))
                .toList();
        this.health = health;
        this.partitions = partitions;
    }

    @Override
    public void start() {
        lookAfter(0);
    }

    private void lookAfter(int delayMs) {
        producers.get(0).after(delayMs, this::look);
    }

    private void look() {
        if (concluded) {
            return;
        }
        for (int i = 0; i < partitions; i++) {
            Partition partition = new Partition(TOPIC, i);
            Health.Leader leader = health.leader(partition);
            if (leader != null && !health.canCommit(leader)) {
                flood(partition, leader.broker().id(), leader.replica().id().topicId());
                return;
            }
        }
        lookAfter(LOOK_MS);
    }

    private void flood(Partition partition, int broker, UUID topicId) {
        producers.get(0).world().note(partition + " on broker " + broker + " is flooded");
        unanswered = PRODUCERS * REQUESTS_EACH;
        for (SimClient producer : producers) {
            for (int i = 0; i < REQUESTS_EACH; i++) {
                var request = PlainRequests.produce(producer, topicId, partition, VALUE_BYTES, TIMEOUT_MS);
                producer.after(
                        0, () -> producer.call(broker, request, ProduceResponse.class, TIMEOUT_MS, any -> answered()));
            }
        }
    }

    private void answered() {
        if (--unanswered == 0) {
            lookAfter(PAUSE_MS);
        }
    }

    @Override
    public void conclude() {
        concluded = true;
    }

    @Override
    public @Nullable String unfinished() {
        return unanswered == 0 ? null : unanswered + " requests of the flood have not ended";
    }
}
