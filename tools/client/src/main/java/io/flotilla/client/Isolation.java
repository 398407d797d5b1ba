package io.flotilla.client;

import org.jspecify.annotations.NullMarked;

/** Which records of transactions a reader sees; Kafka's {@code isolation.level}. */
@NullMarked
public enum Isolation {
    /** All records, also those of open and aborted transactions. */
    READ_UNCOMMITTED(0),
    /** No aborted records, and none from the first open transaction on. */
    READ_COMMITTED(1);

    private final byte code;

    Isolation(int code) {
        this.code = (byte) code;
    }

    /** The value in Fetch and ListOffsets. */
    public byte code() {
        return code;
    }
}
