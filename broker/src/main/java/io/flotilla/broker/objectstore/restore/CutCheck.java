package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.restore.PartitionPlan.Extent;
import io.flotilla.broker.objectstore.restore.PartitionPlan.Reason;
import io.flotilla.broker.objectstore.restore.PartitionPlan.Refuse;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.request.ApiException;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link PartitionPlan} to a topic's partitions, and words its refusals. Blocks.
 *
 * @param usable see {@link PartitionCut#PartitionCut}
 */
record CutCheck(String topic, TopicCut ofTopic, UnaryOperator<UndoList> usable) {
    /** A source that still runs may merge objects between the read of their list and the search for them. */
    private static final int MAX_READS = 3;

    /** Why a partition stops the restore, in words for the operator, and whether the operator may accept that. */
    record Problem(String text, boolean isAcceptable) {}

    private record Planned(PartitionCut partition, PartitionPlan plan) {}

    CutCheck(String topic, TopicCut ofTopic) {
        this(topic, ofTopic, UnaryOperator.identity());
    }

    boolean hasCut() {
        return ofTopic.cut() != null;
    }

    /** Returns the problem of one partition. */
    Optional<Problem> problem(ObjectStore store, Origin source, RestorePoint saved) throws IOException {
        Planned planned = plan(store, source, saved);
        return planned.plan() instanceof Refuse refusal
                ? Optional.of(new Problem(
                        describe(refusal.reason(), planned.partition(), refusal.ifAccepted(), source),
                        refusal.ifAccepted() != null))
                : Optional.empty();
    }

    /** Returns what comes back. Throws {@link ApiException} for a refusal, unless the operator may accept it and {@code accepts}. */
    PartitionCut.Result restore(ObjectStore store, Origin source, RestorePoint saved, boolean accepts)
            throws IOException {
        if (!hasCut()) {
            return PartitionCut.Result.all(saved);
        }
        Planned planned = plan(store, source, saved);
        return switch (planned.plan()) {
            case Extent extent -> planned.partition().result(extent);
            case Refuse refusal -> {
                Extent accepted = refusal.ifAccepted();
                if (accepted == null || !accepts) {
                    throw ChosenCut.refusal(describe(refusal.reason(), planned.partition(), accepted, source));
                }
                yield planned.partition().result(accepted);
            }
        };
    }

    private Planned plan(ObjectStore store, Origin source, RestorePoint first) throws IOException {
        RestorePoint saved = first;
        for (int reads = 1; ; reads++) {
            PartitionCut partition = new PartitionCut(store, source, saved, ofTopic, usable);
            PartitionPlan plan = PartitionPlan.of(partition);
            if (reads == MAX_READS || !(plan instanceof Refuse refusal && refusal.reason() == Reason.MISSING_OBJECTS)) {
                return new Planned(partition, plan);
            }
            saved = new RestorePoints(store).saved(source);
        }
    }

    private String describe(Reason reason, PartitionCut partition, @Nullable Extent ifAccepted, Origin source)
            throws IOException {
        String name = topic + "-" + source.partition() + ": ";
        return switch (reason) {
            case NO_CUT ->
                ofTopic.chosen() != null
                        ? "topic " + topic + " was a mirror or had no backup at the cut, so the cut does not cover it"
                        : "topic " + topic + " has transactions" + (hasCut() ? ", and the cut does not cover it" : "");
            case RESTORED -> name + "it was itself restored after the cut";
            case RECOVERED -> name + "a forced recovery has changed it since the cut";
            case FORGOTTEN ->
                name + "the store no longer keeps all that was deleted since the cut; choose a later time";
            case INCOMPLETE ->
                name
                        + partition
                                .result(Objects.requireNonNullElse(ifAccepted, Extent.END_AT_CUT))
                                .gap()
                                .orElseThrow();
            case NOT_UPLOADED ->
                name + partition.result(Extent.END_AT_CUT).gap().orElseThrow()
                        + ", because the topic delayed or stopped its uploads";
            case MISSING_OBJECTS ->
                name + partition.result(Extent.END_AT_CUT).base().problems().getFirst();
            case OLD_CUT -> name + describe(partition.result(Extent.END_AT_CUT).loss());
        };
    }

    private String describe(PartitionCut.Loss loss) {
        return "the cut of %s gives up %s, which were saved until %s%s"
                .formatted(
                        time(ofTopic.takenMs()),
                        loss.records().text(),
                        time(loss.savedMs()),
                        ofTopic.mayBeCompactedBy(loss.savedMs())
                                ? ", and compaction may have removed older values for them"
                                : "");
    }

    private static Instant time(long epochMs) {
        return Instant.ofEpochMilli(epochMs).truncatedTo(ChronoUnit.SECONDS);
    }
}
