package io.flotilla.bench.cluster;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/**
 * A plain file that its own thread appends to and syncs. It shows what this machine does without a broker: how fast it writes, and
 * whether it keeps fresh pages cached. Closing deletes it.
 */
@NullMarked
public final class ControlFile implements AutoCloseable {
    private final Path path;
    private final CompletableFuture<Void> writer;
    private volatile boolean stopped;

    /** Starts writing, and syncs at least once. */
    public ControlFile(Path directory, int mebibytesPerSync, Duration pause, long maxBytes) throws IOException {
        path = Files.createTempFile(directory, "control-", "");
        writer = CompletableFuture.runAsync(
                () -> write(mebibytesPerSync, pause, maxBytes), task -> new Thread(task, "control-file").start());
    }

    private void write(int mebibytesPerSync, Duration pause, long maxBytes) {
        ByteBuffer piece = BareLog.newPiece();
        try (FileChannel file = FileChannel.open(path, WRITE)) {
            do {
                for (int i = 0; i < mebibytesPerSync; i++) {
                    piece.clear();
                    while (piece.hasRemaining()) {
                        file.write(piece);
                    }
                }
                file.force(false);
                LockSupport.parkNanos(pause.toNanos());
            } while (!stopped && file.position() < maxBytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the file is full, and returns its synced bytes. */
    public long awaitFull() throws IOException {
        writer.join();
        return Files.size(path);
    }

    /** Returns after the last sync. */
    public void stopWriting() {
        stopped = true;
        writer.join();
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
        stopped = true;
        Files.deleteIfExists(path);
    }
}
