package io.flotilla.log.meta;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The small files that describe a whole log directory. Each has a visible name, because {@code cp old/*} and {@code rm old/*} skip hidden
 * files. Releases up to 0.5.0 know only the same name with a leading dot, so every write goes to both. The methods block.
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

    /** Both names, in the order of writing. */
    public List<Path> copies(Path directory) {
        return List.of(visible(directory), hidden(directory));
    }

    /** The file to read, which may be missing. It is hidden only if no release after 0.5.0 has opened the directory. */
    public Path source(FileSystem files, Path directory) throws IOException {
        return files.exists(visible(directory)) ? visible(directory) : hidden(directory);
    }

    /** Replaces both copies durably. */
    void replace(FileSystem files, Path directory, String text) throws IOException {
        for (Path copy : copies(directory)) {
            SmallFiles.replace(files, copy, text);
        }
    }
}
