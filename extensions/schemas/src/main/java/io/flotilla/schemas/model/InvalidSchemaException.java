package io.flotilla.schemas.model;

/** A schema does not parse or exceeds a limit. The message is for its author, and says where and why. */
public final class InvalidSchemaException extends Exception {
    private static final long serialVersionUID = 1L;

    public InvalidSchemaException(String message) {
        super(message);
    }
}
