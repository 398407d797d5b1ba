package io.flotilla.wire.text;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** Writes the ids of clusters, topics, directories and backups. */
@NullMarked
public final class Uuids {
    private Uuids() {}

    /** Returns 22 characters of URL-safe Base64, as Kafka writes an id. Stored files and names contain this text. */
    public static String text(UUID id) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }
}
