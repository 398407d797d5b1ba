package io.flotilla.broker.net;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.metrics.Timing;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A disk that measures how long files take to sync, for each log directory. */
@NullMarked
final class TimedSyncs extends WrappedFileSystem {
    private record Directory(Path path, Timing syncs) {}

    private final List<Directory> directories;
    private final Clock clock;

    TimedSyncs(FileSystem files, Collection<Path> logDirs, Clock clock, Metrics metrics) {
        super(files);
        this.clock = clock;
        this.directories = logDirs.stream()
                .map(path -> new Directory(path, metrics.syncs(path.toString())))
                .toList();
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        FileHandle opened = files.open(file, access);
        if (access == Access.WRITE) {
            for (Directory directory : directories) {
                if (file.startsWith(directory.path())) {
                    return timed(opened, directory.syncs());
                }
            }
        }
        return opened;
    }

    private FileHandle timed(FileHandle opened, Timing syncs) {
        return new WrappedFileHandle(opened) {
            @Override
            public void sync() throws IOException {
                long startNanos = clock.nanoTime();
                handle.sync();
                syncs.observe(clock.nanoTime() - startNanos);
            }
        };
    }
}
