package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.model.Counts;
import org.jspecify.annotations.Nullable;

/**
 * Why a partition does not copy.
 *
 * @param cause the word that a stopped partition reports; null if the source is only unavailable
 * @param problem what happened, and what to do
 */
record Trouble(@Nullable String cause, String problem) {
    private static final String KEEP_OR_COPY_AGAIN =
            " Run `flotilla mirror failover` to keep this copy, or delete the topic here to copy it again";
    private static final String RAISE_AND_COPY_AGAIN =
            " Set the source topic's delete.retention.ms above the time that a whole copy takes, then delete the topic here to"
                    + " copy it again";

    static Trouble unavailable(String problem) {
        return new Trouble(null, problem);
    }

    static Trouble of(SourceException failure) {
        return new Trouble(
                failure.kind() == SourceException.Kind.OTHER_CLUSTER ? "other-cluster" : null, failure.getMessage());
    }

    static Trouble ofCode(short errorCode, String topic) {
        return of(SourceException.ofCode(errorCode, "read topic " + topic, "READ on the topic"));
    }

    static Trouble diverged(long sourceOffset, long end) {
        return new Trouble(
                "diverged",
                "This copy ends at offset " + end + ", but the source has lost or replaced records from offset "
                        + sourceOffset + " or earlier, as after an unclean election." + KEEP_OR_COPY_AGAIN);
    }

    static Trouble recreated() {
        return new Trouble("source-recreated", "The source has another topic of this name now." + KEEP_OR_COPY_AGAIN);
    }

    static Trouble deleted() {
        return new Trouble(
                "source-deleted",
                "The source no longer has this partition. Run `flotilla mirror failover` to keep this copy, or delete the"
                        + " topic here");
    }

    static Trouble tooFarBehind(long offset, long behindMs, long deleteRetentionMs) {
        return new Trouble(
                "too-far-behind",
                "The source compacted offset " + offset + " while this copy was " + behindMs
                        + " ms behind. It keeps tombstones and" + " transaction markers for only " + deleteRetentionMs
                        + " ms, so the copy may have missed some." + RAISE_AND_COPY_AGAIN);
    }

    static Trouble markerLost(long offset) {
        return new Trouble(
                "too-far-behind",
                "The source compacted the marker at offset " + offset
                        + " before it was copied, so the outcome of a copied" + " transaction is unknown."
                        + RAISE_AND_COPY_AGAIN);
    }

    static Trouble corrupt(long offset, String what) {
        return unavailable("The source's batch at offset " + offset + " is unusable: " + what
                + ". If this lasts, move the partition's leader at the source");
    }

    static Trouble withheld(long offset) {
        return unavailable(
                "The source has records from offset " + offset + " on, but sends none. If they are in tiered storage,"
                        + " raise remote.fetch.max.wait.ms at the source or, before Kafka 3.8, the link's fetch.max.wait.ms");
    }

    static Trouble rewritten(long end) {
        return new Trouble(
                "diverged",
                "This partition ends at offset " + end
                        + " like the source's copy of it, but it has lost and replaced records" + " since."
                        + KEEP_OR_COPY_AGAIN);
    }

    static Trouble notAdoptable(long end, long adoptedAt) {
        String fix = " Delete the topic here to copy it again, or run `flotilla mirror failover` to keep it as it is";
        return end > adoptedAt
                ? new Trouble(
                        "longer-than-source",
                        "This partition holds " + Counts.of(end - adoptedAt, "record")
                                + " that the source lacks, from offset " + adoptedAt
                                + " on. Save them if you need them." + fix)
                : new Trouble(
                        "shorter-than-source",
                        "The source copied this partition up to offset " + adoptedAt + ", but it now ends at " + end
                                + ", so its records may differ." + fix);
    }
}
