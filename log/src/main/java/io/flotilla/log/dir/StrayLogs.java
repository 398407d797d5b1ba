package io.flotilla.log.dir;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.segment.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logs that are set aside in a log directory. An operator may delete them at any time. Thread-safe. */
@NullMarked
public final class StrayLogs {
    private static final Logger LOG = LoggerFactory.getLogger(StrayLogs.class);

    private final FileSystem files;
    private final Path directory;
    private volatile SortedMap<String, Long> sizes = Collections.emptySortedMap();

    /** Whether the directory may hold a stray log that {@link #sizes} lacks. */
    private volatile boolean mayHaveNew = true;

    StrayLogs(FileSystem files, Path directory) {
        this.files = files;
        this.directory = directory;
    }

    /** The bytes of each stray log by its directory's name, as of the last {@linkplain LogDirectory#upkeep upkeep}. Does not block. */
    public SortedMap<String, Long> sizes() {
        return sizes;
    }

    /** Renames a closed log so that the broker never opens or removes it, and returns its new path. Blocks. */
    Path add(LogFiles log) throws IOException {
        Path stray = log.retire(LogFiles.STRAY);
        mayHaveNew = true;
        return stray;
    }

    /** Measures new stray logs and forgets deleted ones. Reads nothing while there are none. Blocks; one thread at a time. */
    void refresh() {
        if (!mayHaveNew && sizes.isEmpty()) {
            return;
        }
        mayHaveNew = false;
        try {
            SortedMap<String, Long> found = new TreeMap<>();
            for (String name : files.list(directory)) {
                if (name.endsWith(LogFiles.STRAY)) {
                    Long known = sizes.get(name);
                    found.put(name, known == null ? measure(directory.resolve(name)) : known);
                }
            }
            sizes = Collections.unmodifiableSortedMap(found);
        } catch (IOException e) {
            mayHaveNew = true;
            LOG.debug("Cannot list the stray logs of {}", directory, e);
        }
    }

    /** Counts what it can read: the log may be corrupt, or an operator may be deleting it. */
    private long measure(Path log) throws ShortageException {
        long bytes = 0;
        try {
            for (String name : files.list(log)) {
                try (FileHandle file = files.open(log.resolve(name), FileSystem.Access.READ)) {
                    bytes += file.size();
                }
            }
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            LOG.debug("Cannot measure {}", log, e);
        }
        return bytes;
    }
}
