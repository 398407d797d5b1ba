package io.flotilla.log.dir;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.meta.StateFile;
import io.flotilla.wire.format.FormatGate;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings an older release's log directory to the {@linkplain FormatGate#FLOOR floor}, before any log in it opens. Nothing else asks for
 * a directory's format version before it writes.
 *
 * <ol>
 *   <li>{@link #adoptHiddenFiles}, before anything reads a {@link StateFile};
 *   <li>{@link #deleteHiddenFiles}, before anything writes one;
 *   <li>{@link #raiseToFloor}, after the redo journal is replayed by the rules of the old version, and before the vote journal is
 *       rewritten in the new layout.
 * </ol>
 *
 * <p>Logs stay as they are, because their readers know every format. Each step does nothing if it is not needed, and may be interrupted
 * or repeated at any point. Blocking; not thread-safe.
 */
@NullMarked
final class DirectoryMigration {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryMigration.class);

    private final FileSystem files;
    private final Path directory;

    DirectoryMigration(FileSystem files, Path directory) {
        this.files = files;
        this.directory = directory;
    }

    /**
     * Gives the state files their visible names, if a release that knows only the hidden ones has used the directory last. Any other
     * hidden file is a copy, or left over from other data. Needs no free space.
     */
    void adoptHiddenFiles() throws IOException {
        if (!LastStop.isHiddenOnly(files, directory) || isSealedByVisibleStop()) {
            return;
        }
        for (StateFile file : StateFile.values()) {
            if (files.exists(file.hidden(directory))) {
                files.rename(file.hidden(directory), file.visible(directory));
                files.syncDirectory(directory);
            }
        }
    }

    /** Every release rewrites the vote journal when it starts. So a seal that still matches shows that none has run since. */
    private boolean isSealedByVisibleStop() throws IOException {
        return files.exists(StateFile.LAST_STOP.visible(directory))
                && HardStateJournal.exists(files, directory)
                && new StopSeal(files, directory, LastStop.seal(files, directory)).confirmsVotes();
    }

    /** After a rollback, the previous release writes them again from the visible files. */
    void deleteHiddenFiles() throws IOException {
        for (StateFile file : StateFile.values()) {
            if (files.exists(file.hidden(directory))) {
                files.delete(file.hidden(directory));
                files.syncDirectory(directory);
            }
        }
    }

    /** Records the floor as the directory's format version, so that older releases refuse it. */
    void raiseToFloor(DirectoryIdentity identity, DirectoryRedo redo) throws IOException {
        MetaProperties old = identity.get();
        if (old.formatVersion() < FormatGate.FLOOR) {
            // At the floor, an old redo journal would count as corrupt: it may lack a file, or end with its last frame.
            redo.reset(old.directoryId());
            identity.raiseFormat(FormatGate.FLOOR);
            LOG.info("Migrated {} from format version {} to {}", directory, old.formatVersion(), FormatGate.FLOOR);
        }
    }
}
