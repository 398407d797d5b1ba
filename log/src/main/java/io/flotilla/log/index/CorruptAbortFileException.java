package io.flotilla.log.index;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** An {@link AbortFile} is corrupt, missing or unreadable. Its log rebuilds it from the segments, so the caller should retry later. */
@NullMarked
public final class CorruptAbortFileException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient AbortFile file;
    private final String reason;

    CorruptAbortFileException(AbortFile file, Path directory, String reason) {
        super(file.path(directory) + " " + reason);
        this.file = file;
        this.reason = reason;
    }

    /** What is wrong, without the file's path. */
    public String reason() {
        return reason;
    }

    public AbortFile file() {
        return file;
    }
}
