package io.flotilla.bench.cluster;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** A plain synced file, which shows whether this machine keeps fresh pages cached. Closing deletes it. */
@NullMarked
public final class ControlFile implements AutoCloseable {
    private final Path path;

    private ControlFile(Path path) {
        this.path = path;
    }

    public static ControlFile write(Path directory, int mebibytes) throws IOException {
        Path path = Files.createTempFile(directory, "control-", "");
        ByteBuffer piece = BareLog.newPiece();
        try (FileChannel file = FileChannel.open(path, WRITE)) {
            for (int i = 0; i < mebibytes; i++) {
                piece.clear();
                while (piece.hasRemaining()) {
                    file.write(piece);
                }
            }
            file.force(false);
        }
        return new ControlFile(path);
    }

    /** Reads the file, and returns the percentage of it that came from the disk. */
    public double readFromDiskPct() throws IOException {
        long self = ProcessHandle.current().pid();
        try (InputStream file = Files.newInputStream(path)) {
            long before = ProcessFigures.readBytes(self);
            long bytes = file.transferTo(OutputStream.nullOutputStream());
            return Math.min(100, 100.0 * (ProcessFigures.readBytes(self) - before) / bytes);
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(path);
    }
}
