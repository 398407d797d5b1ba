package io.flotilla.sim.mirror;

import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Creates the source's topics, one of them late, inflicts the plan's mishap, and reopens what a failover closes. */
public final class SourceOperator {
    private static final int TIMEOUT_MS = 4_000;
    private static final int RETRY_MS = 200;

    private final Site site;
    private final SimNetwork network;
    private final MirrorPlan plan;
    private final SimClient client;
    private final RandomGenerator random;
    private final Set<String> tasks = new TreeSet<>();

    public SourceOperator(Site site, SimNetwork network, MirrorPlan plan) {
        this.site = site;
        this.network = network;
        this.plan = plan;
        this.client = site.newClient("owner");
        this.random = client.process().newGenerator();
    }

    public void createTopics() {
        MirrorPlan.LASTING.forEach(topic -> create(topic, 0));
        if (plan.mishap() != MirrorPlan.Mishap.NONE) {
            create(MirrorPlan.FRAGILE, 0);
        }
    }

    private void create(String topic, long delayMs) {
        tasks.add(topic);
        client.after(
                delayMs,
                () -> site.admin()
                        .createTopic(topic, plan.sourceBrokers(), plan.configs(topic), () -> tasks.remove(topic)));
    }

    /** Plans its changes for a fault phase of this length. */
    public void start(long phaseMs) {
        if (random.nextInt(3) == 0) {
            create(MirrorPlan.LATER, random.nextLong(phaseMs));
        }
        if (plan.mishap() != MirrorPlan.Mishap.NONE) {
            tasks.add(MirrorPlan.FRAGILE);
            client.after(random.nextLong(phaseMs / 4, phaseMs * 3 / 4), () -> {
                UUID id = site.image().topic(MirrorPlan.FRAGILE).id();
                if (plan.mishap() == MirrorPlan.Mishap.RECREATED) {
                    recreate(id);
                } else {
                    PartitionId first = new PartitionId(id, 0);
                    leaveBehind(first, follower(first), random.nextLong(300, 1_500));
                }
            });
        }
    }

    static DeleteTopicsRequest deletion(UUID topicId) {
        return DeleteTopicsRequest.builder()
                .topics(List.of(DeleteTopicsRequest.Topic.builder()
                        .name(null)
                        .topicId(topicId)
                        .build()))
                .timeoutMs(TIMEOUT_MS / 2)
                .build();
    }

    private void recreate(UUID id) {
        if (site.image().topic(id) == null) {
            create(MirrorPlan.FRAGILE, random.nextLong(1_000));
            return;
        }
        client.call(
                1 + random.nextInt(plan.sourceBrokers()),
                deletion(id),
                DeleteTopicsResponse.class,
                TIMEOUT_MS,
                response -> client.after(RETRY_MS, () -> recreate(id)));
    }

    private SimBroker follower(PartitionId id) {
        return site.cluster().all().stream()
                .filter(broker -> !broker.broker().replicas().get(id).isLeading())
                .findFirst()
                .orElseThrow();
    }

    /** Cuts a broker off while the others commit. Then they lose their replicas, and its own goes on alone. */
    private void leaveBehind(PartitionId id, SimBroker survivor, long leftMs) {
        List<SimBroker> others = site.cluster().all().stream()
                .filter(broker -> !broker.equals(survivor))
                .toList();
        if (leftMs > 0) {
            // Again and again, because the end of any other network fault lifts all blocks.
            for (SimBroker other : others) {
                network.block(survivor.host(), other.host());
                network.block(other.host(), survivor.host());
            }
            client.after(RETRY_MS, () -> leaveBehind(id, survivor, leftMs - RETRY_MS));
            return;
        }
        others.forEach(SimBroker::losePower);
        others.forEach(other -> other.disk().lose(MirrorPlan.FRAGILE + "-" + id.partition()));
        network.unblockAll();
        site.oracle().rebase(id, survivor.broker().replicas().get(id).log().committedIndex());
        force(id, survivor, () -> {
            others.forEach(SimBroker::start);
            tasks.remove(MirrorPlan.FRAGILE);
        });
    }

    private void force(PartitionId id, SimBroker survivor, Runnable then) {
        Replica replica = survivor.broker().replicas().get(id);
        client.world().note(replica.name() + " is forced to go on from offset " + replica.logEndOffset());
        ForceReplicaRequest request = new ForceReplicaRequest(
                id.topicId(), id.partition(), replica.term(), replica.log().lastIndex(), 0);
        client.call(survivor.id(), request, ForceReplicaResponse.class, 3 * TIMEOUT_MS, response -> {
            // A broken connection can lose the answer to a recovery that worked.
            boolean recovered = RecoveryTerms.isRecoveryBetween(request.term(), replica.term());
            if (response == null ? recovered : response.errorCode() == ErrorCode.NONE.code()) {
                then.run();
            } else {
                client.after(RETRY_MS, () -> force(id, survivor, then));
            }
        });
    }

    /** Reopens each topic that a failover closes, for as long as a client still has to write to it. */
    public void keepOpenWhile(BooleanSupplier needed) {
        if (!needed.getAsBoolean()) {
            return;
        }
        for (TopicInfo topic : site.image().topics()) {
            if (ClosedTopic.isClosed(topic.configs())) {
                client.call(
                        1 + random.nextInt(plan.sourceBrokers()),
                        ConfigRequests.topic(topic.name(), Map.of(ClosedTopic.NAME, "false")),
                        IncrementalAlterConfigsResponse.class,
                        TIMEOUT_MS,
                        response -> {});
            }
        }
        client.after(RETRY_MS, () -> keepOpenWhile(needed));
    }

    public @Nullable String unfinished() {
        return tasks.isEmpty() ? null : "the source's operator still works on " + tasks;
    }
}
