package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** Finds records that a source received after the promotion of their topic's mirror: a producer has not moved. */
final class LateRecords {
    private LateRecords() {}

    /** Adds a notice for each such topic. */
    static CompletableFuture<Void> report(Round round, MirrorPartitions local) {
        SortedMap<String, MirrorTopic> promoted = round.mirrors();
        promoted.entrySet()
                .removeIf(entry -> entry.getValue().stage() != MirrorStage.PROMOTED
                        || round.source().mismatch(entry.getKey(), entry.getValue()) != null);
        if (promoted.isEmpty()) {
            return Futures.done();
        }
        return round.source().mirrors().thenCompose(theirs -> round.source()
                .ends(promoted.keySet(), false)
                .thenAccept(ends -> promoted.forEach((name, mirror) -> {
                    DescribeMirrorsResponse.Topic atSource = theirs.topic(mirror.sourceTopicId());
                    boolean mirrorsBack = atSource != null
                            && atSource.sourceTopicId().equals(mirror.topicId())
                            && atSource.stage() < MirrorStage.OPENING.code();
                    long late = count(mirror, Objects.requireNonNull(ends.get(name)), local);
                    if (late > 0 && !mirrorsBack) {
                        round.notices()
                                .add(
                                        Notices.Kind.TOPIC,
                                        name,
                                        "the source has " + late
                                                + " offsets beyond the promotion, which this topic lacks; move or stop the source's producers");
                    }
                })));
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
