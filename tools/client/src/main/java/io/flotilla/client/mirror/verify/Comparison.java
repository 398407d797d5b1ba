package io.flotilla.client.mirror.verify;

import java.util.List;

/**
 * The result for one partition.
 *
 * @param start the first offset that both sides held
 * @param end the offset at which the comparison ended
 * @param records how many records both sides have in that range
 * @param compacted how many records only one side has, in a compacted topic
 * @param differences the first few, in offset order
 */
public record Comparison(
        long start, long end, long records, long compacted, List<Difference> differences, List<LeftOut> leftOut) {

    /** What differs in a record. */
    public enum Field {
        /** One side lacks the record. */
        OFFSET,
        TIMESTAMP,
        TIMESTAMP_TYPE,
        KEY,
        VALUE,
        HEADERS,
        ABORTED
    }

    /** One field of one record. The detail is a phrase for the user, and quotes no record. */
    public record Difference(long offset, Field field, String detail) {}

    /** Why offsets were not compared. */
    public enum Reason {
        DELETED_AT_SOURCE("the source has deleted them"),
        DELETED_AT_MIRROR("the mirror has deleted them"),
        DELETED_MEANWHILE("one side deleted them during the comparison"),
        OPEN_TRANSACTION("they follow the start of an open transaction"),
        NOT_COPIED("the mirror has not copied them"),
        HELD("the mirror holds them back until the link reaches its next cut"),
        REMOVED("the failover has removed records among them, to end at its cut"),
        AFTER_PROMOTION("they were written here after the promotion"),
        MAYBE_COMPACTED("one side lacks some of them, and has records beyond the copy that may have replaced them;"
                + " verify later, or with --source"),
        TOO_MANY_DIFFERENCES("the comparison stopped after the first differences");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /** The offsets from {@code start} up to, but without, {@code end}. */
    public record LeftOut(long start, long end, Reason reason) {}
}
