package io.flotilla.schemas.model;

/** A payload or a JSON value does not fit its schema. The message names the field, if there is one, and the reason. */
public final class InvalidDataException extends Exception {
    private static final long serialVersionUID = 1L;

    public InvalidDataException(String message) {
        super(message);
    }
}
