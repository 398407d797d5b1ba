package io.flotilla.client.mirror;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.message.DescribeMirrorsResponse.Group;
import io.flotilla.wire.message.DescribeMirrorsResponse.Rewind;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a failover of a link's unpromoted mirrors would cost now. Counts are in offsets, which include transaction markers. Immutable.
 *
 * @param mirrors the topics that it would open
 * @param groups by id, those that it would rewind
 * @param groupsInUse those that it cannot rewind, because they have moved to this cluster
 */
public record FailoverCost(List<MirrorTopic> mirrors, List<GroupCost> groups, List<String> groupsInUse) {
    /**
     * How far a group goes back.
     *
     * @param repeated the input that it reads again
     * @param deleted the input that it should read again, but that the mirrors no longer have
     */
    public record GroupCost(String group, long repeated, long deleted) {}

    /** Returns the cost for a link from {@link Mirrors#statusWithGroups}. */
    public static FailoverCost of(MirrorLink link) {
        List<MirrorTopic> mirrors = link.topics().stream()
                .filter(topic -> topic.stage() == MirrorStage.MIRRORING || topic.stage() == MirrorStage.DRAINING)
                .toList();
        Map<TopicPartition, Long> logStarts = new HashMap<>();
        mirrors.forEach(topic -> topic.partitions()
                .forEach(each -> logStarts.put(each.id(), Objects.requireNonNullElse(each.logStartOffset(), 0L))));
        List<GroupCost> groups = new ArrayList<>();
        List<String> inUse = new ArrayList<>();
        for (Group group : link.groups()) {
            List<Rewind> rewinds = group.rewinds().stream()
                    .filter(rewind -> logStarts.containsKey(partitionOf(rewind)))
                    .toList();
            if (!rewinds.isEmpty() && group.usedHere()) {
                inUse.add(group.groupId());
            } else if (!rewinds.isEmpty()) {
                groups.add(cost(group.groupId(), rewinds, logStarts));
            }
        }
        return new FailoverCost(mirrors, List.copyOf(groups), List.copyOf(inUse));
    }

    private static GroupCost cost(String group, List<Rewind> rewinds, Map<TopicPartition, Long> logStarts) {
        long repeated = 0;
        long deleted = 0;
        for (Rewind rewind : rewinds) {
            long logStart = logStarts.getOrDefault(partitionOf(rewind), 0L);
            long resumed = Math.min(rewind.offset(), Math.max(rewind.safeOffset(), logStart));
            repeated += rewind.offset() - resumed;
            deleted += resumed - rewind.safeOffset();
        }
        return new GroupCost(group, repeated, deleted);
    }

    private static TopicPartition partitionOf(Rewind rewind) {
        return new TopicPartition(rewind.topic(), rewind.partition());
    }

    /** Returns the records that the mirrors lacked when they last saw the source; null if a mirror does not know. */
    public @Nullable Long lost() {
        return mirrors.stream().anyMatch(topic -> topic.lag() == null) ? null : knownLost();
    }

    /** Like {@link #lost}, for the mirrors that know. */
    public long knownLost() {
        return mirrors.stream()
                .mapToLong(topic -> Objects.requireNonNullElse(topic.lag(), 0L))
                .sum();
    }

    /** Returns the records that all groups read again, beside those that they have read since the link copied their offsets. */
    public long repeated() {
        return groups.stream().mapToLong(GroupCost::repeated).sum();
    }

    /** Returns the transactions that it aborts. One that spans partitions counts once in each. */
    public int abortedTransactions() {
        return mirrors.stream().mapToInt(MirrorTopic::openTransactions).sum();
    }

    /** Whether the brokers refuse it unless it takes the newest records, because one mirror has transactions, and one has no cut. */
    public boolean needsNewestRecords() {
        return mirrors.stream().anyMatch(MirrorTopic::isTransactional)
                && mirrors.stream().anyMatch(topic -> topic.cutMs() == null);
    }

    /** Returns the time of the cut at which it ends, in milliseconds since 1970; null if it cannot, or no mirror needs a cut. */
    public @Nullable Long cutMs() {
        return needsNewestRecords()
                ? null
                : mirrors.stream()
                        .filter(topic -> topic.isTransactional()
                                || topic.partitions().stream().anyMatch(each -> each.cutEnd() != null))
                        .map(MirrorTopic::cutMs)
                        .filter(Objects::nonNull)
                        .min(Long::compare)
                        .orElse(null);
    }

    /** Returns the copied records that follow the cut. It gives them up too, and those of the transactions that are open at the cut. */
    public long beyondCut() {
        return cutMs() == null
                ? 0
                : mirrors.stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .mapToLong(MirrorPartition::beyondCut)
                        .sum();
    }

    /**
     * Returns what it gives up with the cut and with the newest records, in a line each; none without mirrors.
     *
     * @param nowMs milliseconds since 1970
     */
    public List<String> describe(long nowMs) {
        if (mirrors.isEmpty()) {
            return List.of();
        }
        String newest =
                loses(knownLost()) + ", and aborts " + Amounts.count(abortedTransactions(), "open transaction") + ".";
        String withOption = "With `--newest-records`, it " + newest + " It may split transactions.";
        Long cutMs = cutMs();
        if (cutMs != null) {
            String age = Amounts.duration(Duration.ofMillis(Math.max(0, nowMs - cutMs)));
            return List.of(
                    "A failover now ends at a cut from %s ago. It %s, and splits no transaction."
                            .formatted(age, loses(knownLost() + beyondCut())),
                    withOption);
        }
        return needsNewestRecords()
                ? List.of(
                        "A failover now needs a choice, because the mirrors have transactions and no cut at which all are whole.",
                        withOption)
                : List.of("A failover now " + newest);
    }

    private String loses(long records) {
        return "loses at least " + Amounts.count(records, "record")
                + (lost() == null ? " (the lag of some mirrors is unknown)" : "");
    }
}
