package io.flotilla.client.records;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the first bytes of a key or value.
 *
 * @param size the length of the whole, in bytes
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Excerpt(byte[] head, int size) {
    static @Nullable Excerpt of(@Nullable ByteBuf bytes, int maxBytes) {
        if (bytes == null) {
            return null;
        }
        int size = bytes.readableBytes();
        return new Excerpt(ByteBufUtil.getBytes(bytes, bytes.readerIndex(), Math.min(size, maxBytes)), size);
    }

    public boolean isWhole() {
        return head.length == size;
    }
}
