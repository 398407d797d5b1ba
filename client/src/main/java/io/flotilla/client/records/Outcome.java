package io.flotilla.client.records;

import org.jspecify.annotations.NullMarked;

/** What had become of a record's transaction when the record was read. */
@NullMarked
public enum Outcome {
    /** Also a record outside any transaction. */
    COMMITTED,
    ABORTED,
    OPEN,
    /** The transaction lies behind an open one, where brokers report no aborts, and its marker is too far ahead to read. */
    UNKNOWN
}
