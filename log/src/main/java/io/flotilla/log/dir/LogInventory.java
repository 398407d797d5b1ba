package io.flotilla.log.dir;

import io.flotilla.log.PacedRemovals;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.model.LogId;
import io.flotilla.log.segment.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which logs lie in a log directory; what a crash left half done is finished or undone when it is made. Thread-safe. */
final class LogInventory {
    private static final Logger LOG = LoggerFactory.getLogger(LogInventory.class);

    private final FileSystem files;
    private final Map<String, LogId> logs = new ConcurrentSkipListMap<>();
    /** Directories that do not say whose log they hold. */
    private final Set<String> nameless = new ConcurrentSkipListSet<>();

    private volatile boolean ignoresCase;
    /** Where the disk ignores case: the one spelling of each name that is in use or reserved. Otherwise empty. */
    private final Map<String, String> spellings = new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);

    /** Looks through a directory. Blocks. */
    LogInventory(FileSystem files, Path path, PacedRemovals removals) throws IOException {
        this.files = files;
        probeCase(path);
        for (String name : files.list(path)) {
            Path entry = path.resolve(name);
            if (name.endsWith(LogFiles.INSTALL)) {
                LogFiles.finishInstall(files, path, name);
            } else if (name.endsWith(LogFiles.CREATE) || name.endsWith(LogFiles.FUTURE)) {
                // A log that is moving is still where it was; whoever goes on moving it copies it anew.
                SmallFiles.deleteDirectory(files, entry);
            } else if (name.endsWith(LogFiles.DELETE)) {
                removals.add(entry);
            }
        }
        for (String name : files.list(path)) {
            Path entry = path.resolve(name);
            if (isOnItsWay(name)) {
                continue;
            }
            reserve(name);
            if (PartitionMetadata.existsIn(files, entry)) {
                note(name, entry);
            } else {
                nameless.add(name);
            }
        }
    }

    private static boolean isOnItsWay(String name) {
        return name.endsWith(LogFiles.STRAY) || name.endsWith(LogFiles.DELETE);
    }

    private void note(String name, Path entry) throws IOException {
        try {
            LogId id = PartitionMetadata.read(files, entry).id();
            if (id.directoryName().equals(name)) {
                logs.put(name, id);
                return;
            }
            LOG.warn("Ignoring {}: its partition.metadata names {}", entry, id);
        } catch (ShortageException e) {
            // Nothing is known of the log, so the directory must not be used as if it were not there.
            throw e;
        } catch (IOException e) {
            LOG.warn("Cannot identify the partition in {}: {}", entry, e.getMessage());
            nameless.add(name);
        }
    }

    /** The logs that are here, by name. */
    List<LogId> logs() {
        return List.copyOf(logs.values());
    }

    int size() {
        return logs.size();
    }

    boolean contains(LogId id) {
        return id.equals(logs.get(id.directoryName()));
    }

    /** Whether there is a directory with a log's name that does not say whose log it holds. */
    boolean mayContain(LogId id) {
        return nameless.contains(id.directoryName());
    }

    void add(LogId id) {
        nameless.remove(id.directoryName());
        logs.put(id.directoryName(), id);
    }

    void remove(LogId id) {
        nameless.remove(id.directoryName());
        logs.remove(id.directoryName(), id);
        release(id.directoryName());
    }

    /** Finds out whether the disk ignores case. A new log directory can tell only once it has its {@code meta.properties}. */
    void probeCase(Path path) throws IOException {
        ignoresCase = SmallFiles.ignoresCase(files, path.resolve(MetaProperties.FILE));
    }

    boolean ignoresCase() {
        return ignoresCase;
    }

    /** Keeps other spellings of a directory's name out, unless one of them came first. */
    void reserve(String name) {
        if (ignoresCase) {
            spellings.putIfAbsent(name, name);
        }
    }

    /** Ends a reservation, unless a log has the name by now. */
    void release(String name) {
        if (!logs.containsKey(name) && !nameless.contains(name)) {
            spellings.remove(name, name);
        }
    }

    /** The other spelling that has taken a log's directory name, if any. */
    Optional<String> collision(LogId id) {
        return Optional.ofNullable(spellings.get(id.directoryName())).filter(name -> !name.equals(id.directoryName()));
    }
}
