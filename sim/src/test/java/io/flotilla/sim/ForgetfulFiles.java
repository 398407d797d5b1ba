package io.flotilla.sim;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;

/** A disk as a broker would use it that forgets some of the calls it should make. */
final class ForgetfulFiles extends WrappedFileSystem {
    private final Predicate<Path> unsynced;
    private final boolean syncsDirectories;
    private final boolean believesFailures;

    /**
     * @param unsynced files that are not synced
     * @param believesFailures false: a sync that fails counts as done, as a second attempt would
     */
    ForgetfulFiles(FileSystem files, Predicate<Path> unsynced, boolean syncsDirectories, boolean believesFailures) {
        super(files);
        this.unsynced = unsynced;
        this.syncsDirectories = syncsDirectories;
        this.believesFailures = believesFailures;
    }

    /** A disk on which the broker never finds the marker files of this name. */
    static FileSystem overlooking(FileSystem disk, String marker) {
        return new WrappedFileSystem(disk) {
            @Override
            public boolean exists(Path path) throws IOException {
                return !path.endsWith(marker) && files.exists(path);
            }
        };
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        return new Handle(file, files.open(file, access));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (syncsDirectories) {
            files.syncDirectory(directory);
        }
    }

    private final class Handle extends WrappedFileHandle {
        private final Path path;

        Handle(Path path, FileHandle handle) {
            super(handle);
            this.path = path;
        }

        @Override
        public void sync() throws IOException {
            if (unsynced.test(path)) {
                return;
            }
            try {
                handle.sync();
            } catch (IOException e) {
                if (believesFailures) {
                    throw e;
                }
            }
        }
    }
}
