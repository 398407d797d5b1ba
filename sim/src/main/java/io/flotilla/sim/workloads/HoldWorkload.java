package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.oracles.HoldOracle;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group and a share group hold a partition whose records expire at once. They start late and move at random, also backward.
 * {@link HoldOracle} watches the log start, which in the end must reach them.
 */
@NullMarked
public final class HoldWorkload implements Workload {
    public static final String TOPIC = "held";

    private static final Partition PARTITION = new Partition(TOPIC, 0);
    private static final String CONSUMERS = "holding-consumers";
    private static final String QUEUE = "holding-queue";
    private static final Map<String, String> SETTINGS =
            Map.of("retention.hold.groups", CONSUMERS + "," + QUEUE, "retention.bytes", "0", "segment.bytes", "16384");
    private static final int VALUE_BYTES = 1_000;
    private static final int PAUSE_MS = 200;
    private static final int MAX_STALL_MS = 3_000;
    private static final int TIMEOUT_MS = 2_500;
    private static final long UNDECIDED = -1;

    private final SimClient client;
    private final Directory directory;
    private final Health health;
    private final Oracle oracle;
    private final HoldOracle holds;
    private final RandomGenerator random;

    /** Where both holders end. */
    private long lastPosition = UNDECIDED;

    public HoldWorkload(SimClient client, int brokers, Health health, Oracle oracle) {
        this.client = client;
        this.directory = new Directory(client, brokers);
        this.health = health;
        this.oracle = oracle;
        this.holds = new HoldOracle(client.world(), PARTITION.toString(), List.of(CONSUMERS, QUEUE));
        this.random = client.process().newGenerator();
    }

    @Override
    public void start() {
        client.after(0, this::configure);
        client.after(0, this::produce);
        for (String group : List.of(CONSUMERS, QUEUE)) {
            moveLater(group, new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, group));
        }
    }

    /** Retries until the settings are accepted. */
    private void configure() {
        client.call(
                directory.anyBroker(),
                ConfigRequests.topic(TOPIC, SETTINGS),
                IncrementalAlterConfigsResponse.class,
                TIMEOUT_MS,
                response -> {
                    if (response == null || response.responses().get(0).errorCode() != ErrorCode.NONE.code()) {
                        client.after(PAUSE_MS, this::configure);
                    }
                });
    }

    private void produce() {
        if (lastPosition != UNDECIDED) {
            return;
        }
        Health.Leader leader = health.leader(PARTITION);
        if (leader == null) {
            client.after(PAUSE_MS, this::produce);
            return;
        }
        var request =
                PlainRequests.produce(client, leader.replica().id().topicId(), PARTITION, VALUE_BYTES, TIMEOUT_MS);
        client.call(
                leader.broker().id(),
                request,
                ProduceResponse.class,
                TIMEOUT_MS,
                response -> client.after(PAUSE_MS, this::produce));
    }

    private void moveLater(String group, CoordinatorCalls coordinator) {
        client.after(random.nextInt(MAX_STALL_MS), () -> move(group, coordinator));
    }

    private void move(String group, CoordinatorCalls coordinator) {
        long logStart = oracle.logStart(PARTITION);
        holds.check(logStart);
        if (logStart == lastPosition) {
            return;
        }
        long end = Math.max(logStart, oracle.highWatermark(PARTITION));
        long position = lastPosition == UNDECIDED ? random.nextLong(logStart, end + 1) : lastPosition;
        holds.moving(group, position);
        if (group.equals(QUEUE)) {
            coordinator.call(
                    PlainRequests.seekQueue(group, PARTITION, position),
                    0,
                    AlterShareGroupOffsetsResponse.class,
                    AlterShareGroupOffsetsResponse::errorCode,
                    answer -> moveLater(group, coordinator));
        } else {
            coordinator.call(
                    PlainRequests.commit(group, PARTITION, position),
                    PlainRequests.COMMIT_VERSION,
                    OffsetCommitResponse.class,
                    response -> response.topics().get(0).partitions().get(0).errorCode(),
                    answer -> moveLater(group, coordinator));
        }
    }

    @Override
    public void conclude() {
        if (lastPosition == UNDECIDED) {
            lastPosition = oracle.highWatermark(PARTITION);
        }
    }

    @Override
    public @Nullable String unfinished() {
        long logStart = oracle.logStart(PARTITION);
        holds.check(logStart);
        return logStart == lastPosition
                ? null
                : PARTITION + " starts at " + logStart + ", and its holders end at " + lastPosition;
    }

    /** A coordinator that the leader cannot reach holds every record. */
    @Override
    public @Nullable String unfinishedWithMajority() {
        return null;
    }
}
