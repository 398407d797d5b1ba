package io.flotilla.schemas.protobuf;

import com.squareup.wire.schema.Location;

/** A mistake in a schema, worded for its author. {@link ProtobufSchema#parse} turns it into the checked exception. */
final class Mistake extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_CHARS = 1000;

    Mistake(String message) {
        super(shorten(message), null, false, false);
    }

    Mistake(int line, int column, String message) {
        this("line " + line + ", column " + column + ": " + message);
    }

    Mistake(Location location, String message) {
        this(location.getLine(), location.getColumn(), message);
    }

    /** Libraries quote the input in their messages, however long it is. */
    static String shorten(String message) {
        return message.length() <= MAX_CHARS ? message : message.substring(0, MAX_CHARS) + "...";
    }

    static String reason(Exception e) {
        return shorten(e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
    }
}
