package io.flotilla.log.model;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** The secret under which compaction hashes keys. It must be random, because a producer who knows it can make two keys collide. */
@NullMarked
public record HashSecret(long first, long second) {
    public static final int BYTES = 2 * Long.BYTES;

    /** Takes {@link #BYTES} random bytes. */
    public static HashSecret of(byte[] random) {
        ByteBuffer bytes = ByteBuffer.wrap(random);
        return new HashSecret(bytes.getLong(), bytes.getLong());
    }

    @Override
    public String toString() {
        return "[hidden]";
    }
}
