package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.Counts;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** Finds records that a source received after the promotion of their topic's mirror: a producer has not moved. */
final class LateRecords {
    private LateRecords() {}

    /** Reports each such topic. Returns where the source's partitions end, for each promoted topic that the source does not mirror back. */
    static CompletableFuture<Map<String, List<Long>>> report(Round round, MirrorPartitions local) {
        SortedMap<String, MirrorTopic> promoted = round.mirrors();
        promoted.entrySet()
                .removeIf(entry -> entry.getValue().stage().copies()
                        || round.source().mismatch(entry.getKey(), entry.getValue()) != null);
        if (promoted.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return round.source()
                .mirrors()
                .thenCompose(theirs -> {
                    promoted.values().removeIf(mirror -> isMirroredBack(mirror, theirs));
                    return round.source().ends(promoted.keySet(), false);
                })
                .thenApply(ends -> {
                    promoted.forEach((name, mirror) ->
                            report(round, name, count(mirror, Objects.requireNonNull(ends.get(name)), local)));
                    return ends;
                });
    }

    private static void report(Round round, String topic, long late) {
        if (late > 0) {
            String reason = "the source has " + Counts.of(late, "offset")
                    + " beyond the promotion, which this topic lacks; move or stop the source's producers";
            round.notices().add(Notices.Kind.TOPIC, topic, reason);
            round.hazards().add(Hazards.Kind.LATE_RECORDS, topic, "topic " + topic + ": " + reason);
        }
    }

    private static boolean isMirroredBack(MirrorTopic mirror, MirrorPartitions theirs) {
        DescribeMirrorsResponse.Topic atSource = theirs.topic(mirror.sourceTopicId());
        return atSource != null
                && atSource.sourceTopicId().equals(mirror.topicId())
                && atSource.stage() < MirrorStage.OPENING.code();
    }

    private static long count(MirrorTopic mirror, List<Long> ends, MirrorPartitions local) {
        long late = 0;
        for (int partition = 0; partition < ends.size(); partition++) {
            DescribeMirrorsResponse.Partition copy = local.partition(mirror.topicId(), partition);
            long promotedAt = partition >= mirror.partitions() ? 0 : copy == null ? -1 : copy.promotedAt();
            late += promotedAt < 0 ? 0 : Math.max(0, ends.get(partition) - promotedAt);
        }
        return late;
    }
}
