package io.flotilla.log.meta;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * The small files that describe a whole log directory. Each has a visible name, because {@code cp old/*} and {@code rm old/*} skip hidden
 * files. Releases up to 0.5.0 wrote the same name with a leading dot, and those up to 0.8.0 both. Opening a directory migrates them.
 */
@NullMarked
public enum StateFile {
    COUNTER("counter"),
    REGISTERED("registered"),
    MOVES("moves"),
    /** Last, because it shows which names of the others count. */
    LAST_STOP("last-stop");

    private final String fileName;

    StateFile(String fileName) {
        this.fileName = fileName;
    }

    public Path visible(Path directory) {
        return directory.resolve(fileName);
    }

    public Path hidden(Path directory) {
        return directory.resolve("." + fileName);
    }

    /** Replaces the file durably. Blocks. */
    void replace(FileSystem files, Path directory, String text) throws IOException {
        SmallFiles.replace(files, visible(directory), text);
    }
}
