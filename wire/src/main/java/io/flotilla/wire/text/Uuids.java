package io.flotilla.wire.text;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** Shows the ids of topics and backups. */
@NullMarked
public final class Uuids {
    private Uuids() {}

    /** As Kafka's tools write it. */
    public static String text(UUID id) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }
}
