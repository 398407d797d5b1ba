package io.flotilla.client.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Stands in for a response that is too large to hold: its first bytes, then zeros that take no memory.
 *
 * <p>A broker sends at least one whole batch, whatever limit a fetch names. In the response for a single partition, only empty lists of
 * tagged fields follow the records, and those are zeros. The clipped response therefore decodes, and the batch's header is real.
 */
@NullMarked
public final class ClippedFrame {
    /** Holds all that precedes the records, and the header of the first batch. */
    public static final int HEAD_BYTES = 128 << 10;

    private static final byte[] ZEROS = new byte[64 << 10];

    private ClippedFrame() {}

    static ByteBuf of(ByteBuf head, int length) {
        List<ByteBuf> parts = new ArrayList<>(List.of(head));
        for (int left = length - head.readableBytes(); left > 0; left -= ZEROS.length) {
            parts.add(Unpooled.wrappedBuffer(ZEROS, 0, Math.min(left, ZEROS.length)));
        }
        return Unpooled.wrappedUnmodifiableBuffer(parts.toArray(ByteBuf[]::new));
    }
}
