package io.flotilla.log.fs;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The CRC-32C of stored formats, and the <i>checked record</i>: fields of a fixed size, followed by their CRC as an int32. */
@NullMarked
public final class Checksum {
    private Checksum() {}

    /** Returns the CRC of a buffer's remaining bytes, without consuming them. */
    public static int of(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    /** Returns a checked record of these fields, ready to be written. */
    public static ByteBuffer toRecord(ByteBuffer fields) {
        return ByteBuffer.allocate(fields.remaining() + Integer.BYTES)
                .put(fields.duplicate())
                .putInt(of(fields))
                .flip();
    }

    /** Returns the fields of a checked record; null if its length or CRC is wrong. */
    public static @Nullable ByteBuffer fromRecord(byte[] record, int fieldBytes) {
        if (record.length != fieldBytes + Integer.BYTES) {
            return null;
        }
        ByteBuffer fields = ByteBuffer.wrap(record, 0, fieldBytes);
        return ByteBuffer.wrap(record).getInt(fieldBytes) == of(fields) ? fields : null;
    }
}
