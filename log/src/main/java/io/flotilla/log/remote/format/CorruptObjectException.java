package io.flotilla.log.remote.format;

import java.io.IOException;

/** The store returned something other than what was uploaded, or a format that this version cannot read. */
public final class CorruptObjectException extends IOException {
    private static final long serialVersionUID = 1;

    public CorruptObjectException(String key, String problem) {
        super("Object " + key + " " + problem);
    }
}
