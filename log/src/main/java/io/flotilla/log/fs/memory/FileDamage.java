package io.flotilla.log.fs.memory;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** What a disk, a file system or an operator can do to one file of a stopped broker. */
@NullMarked
public enum FileDamage {
    DELETED,
    EMPTIED,
    /** The file ends at the position. */
    TRUNCATED,
    /** The file has zeros from the position on. */
    ZEROED_END,
    ZEROED_SECTOR,
    GARBLED_SECTOR,
    UNREADABLE_SECTOR,
    FLIPPED_BIT;

    private static final int SECTOR = 512;

    /** Whether the position makes a difference. An empty file has none. */
    public boolean needsPosition() {
        return this != DELETED && this != EMPTIED;
    }

    /**
     * Damages a file durably.
     *
     * @param position a byte of the file
     */
    public void apply(MemoryFileSystem disk, Path file, long position, RandomGenerator random) throws IOException {
        long sector = position - position % SECTOR;
        try (FileHandle handle = disk.open(file, FileSystem.Access.WRITE)) {
            handle.sync();
            byte[] bytes = new byte[(int) Math.min(SECTOR, handle.size() - sector)];
            switch (this) {
                case DELETED -> {
                    disk.delete(file);
                    disk.syncDirectory(file.getParent());
                }
                case EMPTIED -> handle.truncate(0);
                case TRUNCATED -> handle.truncate(position);
                case ZEROED_END -> write(handle, new byte[(int) (handle.size() - position)], position);
                case ZEROED_SECTOR -> write(handle, bytes, sector);
                case GARBLED_SECTOR -> {
                    random.nextBytes(bytes);
                    write(handle, bytes, sector);
                }
                case UNREADABLE_SECTOR -> disk.spoil(file, position);
                case FLIPPED_BIT -> disk.flip(file, position, 1 << random.nextInt(Byte.SIZE));
            }
            handle.sync();
        }
    }

    private static void write(FileHandle handle, byte[] bytes, long position) throws IOException {
        handle.write(new ByteBuffer[] {ByteBuffer.wrap(bytes)}, 1, position);
    }
}
