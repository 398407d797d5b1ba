package io.flotilla.sim.workloads.share;

import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.CoordinatorCalls;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A share group whose members come and go, and an observer that feeds its start offsets to the {@link ShareLedger}s. */
@NullMarked
public final class ShareWorkload implements Workload {
    static final String GROUP = "queue";
    static final int DELIVERY_LIMIT = 8;
    static final int LOCK_MS = 1_000;

    private static final int MEMBERS = 3;
    private static final int DESCRIBE_MS = 300;

    private final String topic;
    private final Oracle oracle;
    private final SimClient observer;
    private final CoordinatorCalls coordinator;
    private final List<ShareMember> members = new ArrayList<>();
    private final Map<Partition, ShareLedger> ledgers = new TreeMap<>();
    private ObjLongConsumer<Partition> onDiscarded = (partition, offset) -> {};

    private int firstAdded = Integer.MAX_VALUE;

    /** In virtual nanoseconds; the largest value while a running broker lacks the backoff. */
    private long backoffSince = Long.MAX_VALUE;

    /**
     * Creates the group on a topic without compaction and transactions.
     *
     * @param clients makes the client with a name
     * @param poisonEvery one record in so many runs out of deliveries
     */
    public ShareWorkload(
            Function<String, SimClient> clients, int brokers, String topic, int poisonEvery, Oracle oracle) {
        this.topic = topic;
        this.oracle = oracle;
        this.observer = clients.apply(GROUP + "-observer");
        this.coordinator =
                new CoordinatorCalls(observer, new Directory(observer, brokers), CoordinatorCalls.GROUP, GROUP);
        for (int i = 1; i <= MEMBERS; i++) {
            members.add(new ShareMember(clients.apply(GROUP + i), brokers, List.of(topic), poisonEvery, this::ledger));
        }
    }

    /** Returns the broker properties that make sessions and locks short enough for a run. */
    public static SortedMap<String, String> properties() {
        return new TreeMap<>(Map.of(
                "share.coordinator.state.topic.num.partitions", "1",
                "share.coordinator.state.topic.segment.bytes", "16384",
                "share.coordinator.write.timeout.ms", "2000",
                "group.share.min.session.timeout.ms", "3000",
                "group.share.session.timeout.ms", "3000",
                "group.share.min.heartbeat.interval.ms", "400",
                "group.share.heartbeat.interval.ms", "400",
                "group.share.min.record.lock.duration.ms", String.valueOf(LOCK_MS),
                "group.share.record.lock.duration.ms", String.valueOf(LOCK_MS),
                "group.share.delivery.count.limit", String.valueOf(DELIVERY_LIMIT)));
    }

    /** Sets who hears of each record that a start offset passes although no member accepted it. */
    void onDiscarded(ObjLongConsumer<Partition> listener) {
        onDiscarded = listener;
    }

    void setBackoffInEffect(boolean inEffect) {
        backoffSince = inEffect ? Math.min(backoffSince, observer.world().now()) : Long.MAX_VALUE;
    }

    /** Whether the group has reported a start in each partition that exists. */
    public boolean hasBegun() {
        return oracle.partitions(topic).stream()
                .allMatch(partition -> ledger(partition).startOffset() >= 0);
    }

    /** Requires all records of the partitions from this number on. Brokers promise them from format version 10. */
    public void requireAddedPartitions(int first) {
        firstAdded = first;
    }

    ShareLedger ledger(Partition partition) {
        return ledgers.computeIfAbsent(
                partition,
                key -> new ShareLedger(
                        key,
                        observer.world(),
                        oracle,
                        DELIVERY_LIMIT,
                        new BackoffCheck(key, observer.world(), () -> backoffSince),
                        offset -> onDiscarded.accept(key, offset)));
    }

    @Override
    public void start() {
        members.forEach(ShareMember::start);
        observer.after(DESCRIBE_MS, this::describe);
    }

    private void describe() {
        DescribeShareGroupOffsetsRequest request = new DescribeShareGroupOffsetsRequest(
                List.of(new DescribeShareGroupOffsetsRequest.Group(GROUP, null)), false);
        coordinator.call(
                request,
                0,
                DescribeShareGroupOffsetsResponse.class,
                response -> response.groups().get(0).errorCode(),
                answer -> {
                    for (DescribeShareGroupOffsetsResponse.Topic described :
                            answer.response().groups().get(0).topics()) {
                        described
                                .partitions()
                                .forEach(partition -> ledger(
                                                new Partition(described.topicName(), partition.partitionIndex()))
                                        .described(partition.startOffset(), partition.partitionIndex() >= firstAdded));
                    }
                    observer.after(DESCRIBE_MS, this::describe);
                });
    }

    @Override
    public void conclude() {
        members.forEach(ShareMember::calmDown);
    }

    @Override
    public @Nullable String unfinished() {
        List<Integer> epochs = members.stream().map(ShareMember::epoch).toList();
        if (epochs.contains(0)
                || new HashSet<>(epochs).size() > 1
                || members.stream().anyMatch(member -> member.assigned().isEmpty())) {
            return "the share group has not settled; its members have the epochs " + epochs;
        }
        for (Partition partition : oracle.partitions(topic)) {
            long start = ledger(partition).startOffset();
            if (start < oracle.highWatermark(partition)) {
                return "the share group is at " + start + " of " + oracle.highWatermark(partition) + " in " + partition;
            }
            if (members.stream().noneMatch(member -> member.assigned().contains(partition))) {
                return "no member of the share group has " + partition;
            }
        }
        return null;
    }
}
