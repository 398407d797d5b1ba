package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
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
        PartitionCut partition = new PartitionCut(store, source, saved, ofTopic);
        if (!(PartitionPlan.of(partition) instanceof PartitionPlan.Refuse refusal)) {
            return Optional.empty();
        }
        PartitionCut.Result result = partition.result(refusal.ifAccepted());
        String name = topic.name() + "-" + source.partition() + ": ";
        return Optional.of(
                switch (refusal.reason()) {
                    case NO_CUT ->
                        "topic " + topic.name() + " has transactions"
                                + (hasCut() ? ", and the cut does not cover it" : "");
                    case RESTORED -> name + "it was itself restored after the cut";
                    case RECOVERED -> name + "a forced recovery has changed it since the cut";
                    case INCOMPLETE -> name + result.gap().orElseThrow();
                    case OLD_CUT -> name + describe(result.loss());
                });
    }

    private String describe(PartitionCut.Loss loss) {
        return "the cut of %s gives up %d offsets, which were saved until %s%s"
                .formatted(
                        time(ofTopic.takenMs()),
                        loss.offsets(),
                        time(loss.savedMs()),
                        ofTopic.mayBeCompactedBy(loss.savedMs())
                                ? ", and compaction may have removed older values for them"
                                : "");
    }

    private static Instant time(long epochMs) {
        return Instant.ofEpochMilli(epochMs).truncatedTo(ChronoUnit.SECONDS);
    }
}
