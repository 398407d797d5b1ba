package io.flotilla.log.dir;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.StateFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes the two names of each {@link StateFile} agree, before anything reads them. The visible files count, unless a release that knows
 * only the hidden ones has used the directory last. Any other hidden file may be left over from other data.
 *
 * <p>Works on a full disk, and may be interrupted at any point. Blocking; used once.
 */
@NullMarked
final class HiddenCopies {
    private final FileSystem files;
    private final Path directory;

    HiddenCopies(FileSystem files, Path directory) {
        this.files = files;
        this.directory = directory;
    }

    /** @param isUsed whether the directory has an identity; if not, all of its hidden files are left over */
    void reconcile(boolean isUsed) throws IOException {
        boolean hiddenCount = isUsed && LastStop.isHiddenOnly(files, directory) && !isSealedByVisibleStop();
        for (StateFile file : StateFile.values()) {
            Path visible = file.visible(directory);
            Path hidden = file.hidden(directory);
            if (hiddenCount && files.exists(hidden)) {
                adopt(hidden, visible);
            } else {
                refresh(visible, hidden);
            }
        }
    }

    /** Every release rewrites the vote journal when it starts. So a seal that still matches shows that none has run since. */
    private boolean isSealedByVisibleStop() throws IOException {
        return files.exists(StateFile.LAST_STOP.visible(directory))
                && HardStateJournal.exists(files, directory)
                && new StopSeal(files, directory, LastStop.seal(files, directory)).confirmsVotes();
    }

    private void adopt(Path hidden, Path visible) throws IOException {
        if (!copy(hidden, visible)) {
            files.rename(hidden, visible);
            files.syncDirectory(directory);
        }
    }

    private void refresh(Path visible, Path hidden) throws IOException {
        if (copy(visible, hidden) || !files.exists(hidden)) {
            return;
        }
        try {
            files.delete(hidden);
            files.syncDirectory(directory);
        } catch (NoSpaceException e) {
            // Beside a visible file, only older releases read it, and the next write replaces it.
            if (!files.exists(visible)) {
                throw e;
            }
        }
    }

    /** Returns false if the source is missing or unreadable, or the disk is full. */
    private boolean copy(Path from, Path to) throws IOException {
        byte[] content = read(from);
        if (content == null) {
            return false;
        }
        try {
            if (!Arrays.equals(content, read(to))) {
                SmallFiles.replace(files, to, ByteBuffer.wrap(content));
            }
            return true;
        } catch (NoSpaceException e) {
            return false;
        }
    }

    private byte @Nullable [] read(Path file) throws IOException {
        try {
            return files.exists(file) ? SmallFiles.read(files, file) : null;
        } catch (ShortageException e) {
            throw e;
        } catch (IOException unreadable) {
            // The file's own reader decides what that means.
            return null;
        }
    }
}
