package io.flotilla.client.records;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** What had become of a record's transaction when the record was read. */
@NullMarked
public enum Outcome {
    /** Also a record outside any transaction. */
    COMMITTED,
    ABORTED,
    OPEN,
    /** The transaction lies behind an open one, where brokers report no aborts, and its marker is too far ahead to read. */
    UNKNOWN;

    /** The field that marks an exported record which is not committed, so that no import turns it into a valid one. */
    public static final String FIELD = "transaction";

    /** The value of the {@link #FIELD}; empty for a committed record, which has no such field. */
    public String mark() {
        return this == COMMITTED ? "" : name().toLowerCase(Locale.ROOT);
    }

    /** Reads the value of a {@link #FIELD}. Any other text is {@link #UNKNOWN}. */
    public static Outcome ofMark(String mark) {
        return Arrays.stream(values())
                .filter(outcome -> outcome.name().toLowerCase(Locale.ROOT).equals(mark))
                .findFirst()
                .orElse(UNKNOWN);
    }
}
