package io.flotilla.broker.mirror.link;

import com.google.re2j.Pattern;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.Counts;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.ReturnProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Finds records that a source received after the promotion of their topic's mirror: a producer has not moved. */
final class LateRecords {
    private LateRecords() {}

    /**
     * Reports each such topic. Returns where the source's partitions end, for each promoted topic that the source does not mirror back.
     * A partition that is returning has 0, because {@code mirror return} commits offsets there, and that splits no group.
     */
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
                // The command claims offsets before it writes them, so claims that are read after the ends cover all
                // its records.
                .thenCompose(ends -> claims(round).thenApply(claims -> {
                    Map<String, List<Long>> compared = new HashMap<>();
                    promoted.forEach((name, mirror) -> {
                        List<Long> topicEnds = new ArrayList<>(Objects.requireNonNull(ends.get(name)));
                        Map<Integer, Long> claimed = claims.getOrDefault(name, Map.of());
                        report(round, name, count(mirror, topicEnds, claimed, local));
                        claimed.keySet().stream()
                                .filter(partition -> partition >= 0 && partition < topicEnds.size())
                                .forEach(partition -> topicEnds.set(partition, 0L));
                        compared.put(name, topicEnds);
                    });
                    return compared;
                }));
    }

    /** Returns, by topic and partition, the offsets up to which {@code mirror return} writes to the source. */
    static CompletableFuture<Map<String, Map<Integer, Long>>> claims(Round round) {
        String link = round.link().name();
        String group = ReturnProgress.id(link);
        return SourceGroups.read(round.services(), link, Pattern.quote(group), round.source())
                .thenApply(groups -> groups.commits.getOrDefault(group, List.of()).stream()
                        .collect(Collectors.groupingBy(
                                SourceGroups.Commit::topic,
                                Collectors.toMap(
                                        SourceGroups.Commit::partition, SourceGroups.Commit::offset, Math::max))));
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

    private static long count(MirrorTopic mirror, List<Long> ends, Map<Integer, Long> claimed, MirrorPartitions local) {
        long late = 0;
        for (int partition = 0; partition < ends.size(); partition++) {
            DescribeMirrorsResponse.Partition copy = local.partition(mirror.topicId(), partition);
            long promotedAt = partition >= mirror.partitions() ? 0 : copy == null ? -1 : copy.promotedAt();
            late += promotedAt < 0
                    ? 0
                    : Math.max(0, ends.get(partition) - Math.max(promotedAt, claimed.getOrDefault(partition, 0L)));
        }
        return late;
    }
}
