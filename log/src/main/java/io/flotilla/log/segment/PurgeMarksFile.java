package io.flotilla.log.segment;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.PurgeMarks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A log's {@link PurgeMarks} on disk: purged index int64, cleaned index int64, CRC-32C of both int32. Blocking. */
@NullMarked
public final class PurgeMarksFile {
    /** The file's name in the log's directory. */
    public static final String NAME = "purge.marks";

    private static final int MARKS_BYTES = 2 * Long.BYTES;

    private PurgeMarksFile() {}

    /** Returns the marks of the log in a directory: {@link PurgeMarks#NONE} without the file, and null if the file is corrupt. */
    public static @Nullable PurgeMarks read(FileSystem files, Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!files.exists(file)) {
            return PurgeMarks.NONE;
        }
        ByteBuffer fields = Checksum.fromRecord(SmallFiles.read(files, file), MARKS_BYTES);
        return fields == null ? null : new PurgeMarks(fields.getLong(), fields.getLong());
    }

    /** Replaces the file durably. */
    static void write(FileSystem files, Path directory, PurgeMarks marks) throws IOException {
        ByteBuffer fields =
                ByteBuffer.allocate(MARKS_BYTES).putLong(marks.purgedIndex()).putLong(marks.cleanedIndex());
        SmallFiles.replace(files, directory.resolve(NAME), Checksum.toRecord(fields.flip()));
    }
}
