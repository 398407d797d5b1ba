package io.flotilla.log.dir;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.NoSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * A file that only occupies space, so that the broker can free some when another program has filled the disk. Nothing reads its bytes,
 * and it may be missing or have any size. Blocking; not thread-safe.
 */
@NullMarked
final class Ballast {
    static final String FILE = ".ballast";

    private static final int CHUNK_BYTES = 64 << 10;
    private static final long UNKNOWN = -1;

    private final FileSystem files;
    private final Path file;
    private long bytes = UNKNOWN;

    Ballast(FileSystem files, Path directory) {
        this.files = files;
        this.file = directory.resolve(FILE);
    }

    long bytes() throws IOException {
        if (!files.exists(file)) {
            bytes = 0;
        } else if (bytes == UNKNOWN) {
            try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
                bytes = handle.size();
            }
        }
        return bytes;
    }

    /** Grows or shrinks the file. If that finds no space, as even a truncation can with copy-on-write, deletes it. */
    void resize(long size) throws IOException {
        bytes = UNKNOWN;
        try (FileHandle handle = files.open(file, FileSystem.Access.WRITE)) {
            if (size < handle.size()) {
                handle.truncate(size);
            }
            byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, size)];
            for (long at = handle.size(); at < size; at += chunk.length) {
                // Zeros would take no space on a file system that compresses.
                new SplittableRandom(at).nextBytes(chunk);
                handle.write(
                        new ByteBuffer[] {ByteBuffer.wrap(chunk, 0, (int) Math.min(chunk.length, size - at))}, 1, at);
            }
            handle.sync();
        } catch (NoSpaceException e) {
            files.delete(file);
        }
    }
}
