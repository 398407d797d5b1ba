package io.flotilla.log.fs;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Windows neither replaces an open file nor renames a directory that holds one. The rename has changed nothing. */
@NullMarked
public final class FileInUseException extends ShortageException {
    private static final long serialVersionUID = 1L;

    public FileInUseException(Path from, Path to, @Nullable Throwable cause) {
        super(
                "Cannot rename " + from + " to " + to.getFileName() + ": a reader or another program, such as a virus"
                        + " scanner, has a file open, or access is denied",
                cause);
    }
}
