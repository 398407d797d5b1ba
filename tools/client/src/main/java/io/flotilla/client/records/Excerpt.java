package io.flotilla.client.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the first bytes of a key or value, or of the JSON that it decodes to.
 *
 * @param size the length of the whole, in bytes
 * @param schema null unless it names a schema
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Excerpt(byte[] head, int size, @Nullable Origin schema) {
    /**
     * As in {@link Decoded}.
     *
     * @param storedBytes the size in the record
     * @param problem why the excerpt holds the record's bytes; null if it holds JSON
     */
    public record Origin(
            String id,
            @Nullable String subject,
            int version,
            int storedBytes,
            @Nullable String problem,
            @Nullable String ambiguity) {}

    /** Copies at most {@code maxBytes}; returns null for null. */
    public static @Nullable Excerpt of(@Nullable ByteBuf bytes, @Nullable Decoded decoded, int maxBytes) {
        if (bytes == null) {
            return null;
        }
        ByteBuf shown = (decoded == null || decoded.json() == null)
                ? bytes
                : Unpooled.wrappedBuffer(decoded.json().getBytes(UTF_8));
        int size = shown.readableBytes();
        Origin origin = decoded == null
                ? null
                : new Origin(
                        decoded.schemaId(),
                        decoded.subject(),
                        decoded.version(),
                        bytes.readableBytes(),
                        decoded.problem(),
                        decoded.ambiguity());
        return new Excerpt(ByteBufUtil.getBytes(shown, shown.readerIndex(), Math.min(size, maxBytes)), size, origin);
    }

    public boolean isWhole() {
        return head.length == size;
    }

    public boolean isDecoded() {
        return schema != null && schema.problem() == null;
    }

    /** The size in the record, before any decoding. */
    public int storedBytes() {
        return schema == null ? size : schema.storedBytes();
    }
}
