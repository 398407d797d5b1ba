package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Finds out whether a restore of a topic could split transactions, or would give up much to end at the cut. Blocks. */
record CutCheck(SavedTopic topic, TopicCut ofTopic) {
    boolean hasCut() {
        return ofTopic.cut() != null;
    }

    /** Returns the problem of one partition, in words for the operator. */
    Optional<String> problem(ObjectStore store, Origin source, RestorePoint saved) throws IOException {
        PartitionCut partition = new PartitionCut(store, source, saved);
        SavedCut cut = ofTopic.cut();
        if (cut == null || !ofTopic.covers()) {
            String text = "topic " + topic.name() + " has transactions"
                    + (cut == null ? "" : ", and the cut does not cover it");
            return partition.endsWithTransactions() ? Optional.of(text) : Optional.empty();
        }
        PartitionCut.Result result = partition.apply(ofTopic);
        return result.obstacle()
                .or(() -> age(cut, result.loss()))
                .map(text -> topic.name() + "-" + source.partition() + ": " + text);
    }

    private Optional<String> age(SavedCut cut, PartitionCut.Loss loss) {
        boolean mayBeCompacted =
                loss.savedMs() > cut.keptUntilMs() && topic.cleanupPolicy().contains("compact");
        if (loss.savedMs() <= cut.freshUntilMs() && !mayBeCompacted) {
            return Optional.empty();
        }
        return Optional.of("the cut of %s gives up %d offsets, which were saved until %s%s"
                .formatted(
                        time(cut.takenMs()),
                        loss.offsets(),
                        time(loss.savedMs()),
                        mayBeCompacted ? ", and compaction may have removed older values for them" : ""));
    }

    private static Instant time(long epochMs) {
        return Instant.ofEpochMilli(epochMs).truncatedTo(ChronoUnit.SECONDS);
    }
}
