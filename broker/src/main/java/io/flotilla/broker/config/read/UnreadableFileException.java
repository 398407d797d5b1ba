package io.flotilla.broker.config.read;

import org.jspecify.annotations.NullMarked;

/** A file is not text, or not in the syntax of a properties file. The message names the place, and quotes no value. */
@NullMarked
public final class UnreadableFileException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UnreadableFileException(String message) {
        super(message);
    }
}
