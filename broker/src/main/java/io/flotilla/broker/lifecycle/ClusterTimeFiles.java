package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * Sets the modification time of segments to the cluster's time while the system clock is wrong. After a restart, a segment without
 * timestamps ages from that time, so a clock that was behind would expire it early.
 */
@NullMarked
final class ClusterTimeFiles extends WrappedFileSystem {
    private final Clock clock;

    ClusterTimeFiles(FileSystem files, Clock clock) {
        super(files);
        this.clock = clock;
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        FileHandle opened = files.open(file, access);
        if (access != Access.WRITE || !isSegment(file.toString())) {
            return opened;
        }
        return new WrappedFileHandle(opened) {
            @Override
            public void write(ByteBuffer[] sources, int count, long position) throws IOException {
                handle.write(sources, count, position);
                correctTime(file);
            }

            @Override
            public void truncate(long size) throws IOException {
                handle.truncate(size);
                correctTime(file);
            }
        };
    }

    private static boolean isSegment(String name) {
        return name.endsWith(SegmentFiles.LOG) || name.endsWith(SegmentFiles.CLEANED);
    }

    private void correctTime(Path file) {
        long nowMs = clock.millis(); // First, because this call detects a jump.
        if (clock.skewMs() != 0) {
            files.trySetLastModifiedMs(file, nowMs);
        }
    }
}
