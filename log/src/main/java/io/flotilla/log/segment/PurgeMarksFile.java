package io.flotilla.log.segment;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.PurgeMarks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A log's {@link PurgeMarks} on disk: purged index int64, cleaned index int64, CRC-32C of both int32. Blocking. */
@NullMarked
public final class PurgeMarksFile {
    /** The file's name in the log's directory. */
    public static final String NAME = "purge.marks";

    private static final int MARKS_BYTES = 2 * Long.BYTES;
    private static final int FILE_BYTES = MARKS_BYTES + Integer.BYTES;

    private PurgeMarksFile() {}

    /** Returns the marks of the log in a directory: {@link PurgeMarks#NONE} without the file, and null if the file is corrupt. */
    public static @Nullable PurgeMarks read(FileSystem files, Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!files.exists(file)) {
            return PurgeMarks.NONE;
        }
        ByteBuffer bytes = ByteBuffer.wrap(SmallFiles.read(files, file));
        boolean intact = bytes.capacity() == FILE_BYTES && bytes.getInt(MARKS_BYTES) == checksum(bytes);
        return intact ? new PurgeMarks(bytes.getLong(), bytes.getLong()) : null;
    }

    /** Replaces the file durably. */
    static void write(FileSystem files, Path directory, PurgeMarks marks) throws IOException {
        ByteBuffer bytes =
                ByteBuffer.allocate(FILE_BYTES).putLong(marks.purgedIndex()).putLong(marks.cleanedIndex());
        SmallFiles.replace(
                files, directory.resolve(NAME), bytes.putInt(checksum(bytes)).flip());
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, MARKS_BYTES));
        return (int) crc.getValue();
    }
}
