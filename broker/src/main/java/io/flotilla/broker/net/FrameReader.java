package io.flotilla.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Cuts frames out of a byte stream. Bytes of a frame that is not complete yet stay in a buffer of which the next read is told
 * to fill the rest, so a large frame arrives in one buffer of its own, read from the socket straight into place; small
 * frames are slices of the buffer they arrived in together. What came with a large frame's length moves there once, unless the frame
 * before was as large: then there was room for it from the start. Not thread-safe.
 *
 * <p>A length alone is a claim that costs its sender nothing. So a frame gets its full buffer at once only if it is small, or if one as
 * large has come on this connection before; any other gets it as bytes arrive, by doubling.
 */
final class FrameReader {
    /** What a length is believed at first: little enough for ten thousand connections to claim it at once. */
    static final int TRUSTED_BYTES = 16 << 10;

    /** What it is believed at most, whatever has come before. */
    static final int MOST_TRUSTED_BYTES = 2 << 20;

    static final int LENGTH_BYTES = 4;

    /** The first two bytes that a TLS client sends: a handshake record, version 3. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private static final int MIN_READ_BYTES = 1 << 10;
    static final int MAX_READ_BYTES = 64 << 10;
    static final int LARGE_READ_BYTES = 256 << 10;

    /** Enough to tell where a produce goes, and little enough for ten thousand connections to wait with. */
    static final int SMALL_READ_BYTES = 4 << 10;

    /** Most room for a frame whose length is not known; one that takes more moves out of its first read, which is short. */
    static final int MOST_LIKELY_BYTES = 256 << 10;

    /** A slice keeps its whole buffer alive; a frame smaller than this fraction of a grown buffer is copied out instead. */
    private static final int SLICE_FRACTION = 8;

    /** Short reads in a row before the buffers shrink. Where sizes alternate, each large frame would otherwise take two reads. */
    static final int SHRINK_AFTER_READS = 16;

    private int maxFrameBytes;
    private BooleanSupplier smallReads = () -> false;
    private BooleanSupplier largeReads = () -> false;
    private int shortReads;
    private int readBytes = MIN_READ_BYTES;
    /** What a frame takes that is about as large as the last one; 0 if that was none for which {@link #readBytes} is too little. */
    private int likelyBytes;
    /** A frame up to this size gets its whole buffer as soon as its length is known. */
    private int trustedBytes = TRUSTED_BYTES;

    /** Holds what was received and not delivered: an incomplete frame, or anything after a stop. Null when nothing is. */
    private ByteBuf rest;

    FrameReader(int maxFrameBytes) {
        this.maxFrameBytes = maxFrameBytes;
    }

    /** Holds for the next frame already, also while frames are delivered. */
    void setMaxFrameBytes(int bytes) {
        maxFrameBytes = bytes;
    }

    /** While the condition holds, a new buffer has at most {@link #SMALL_READ_BYTES}. */
    void setSmallReads(BooleanSupplier condition) {
        smallReads = condition;
    }

    /** While the condition holds, full reads let the buffers grow to {@link #LARGE_READ_BYTES}. */
    void setLargeReads(BooleanSupplier condition) {
        largeReads = condition;
    }

    int maxFrameBytes() {
        return maxFrameBytes;
    }

    int undeliveredBytes() {
        return rest == null ? 0 : rest.readableBytes();
    }

    /** The memory that holds what was received and not delivered. */
    int heldBytes() {
        return rest == null ? 0 : rest.capacity();
    }

    /** Takes as many bytes from a buffer as one read from a socket would: for bytes that arrive elsewhere, as decrypted ones do. */
    void receiveCopy(ByteBufAllocator allocator, ByteBuf source) {
        ByteBuf target = nextBuffer(allocator);
        int room = target.writableBytes();
        int count = Math.min(room, source.readableBytes());
        target.writeBytes(source, count);
        adapt(room, count);
        received(allocator, target);
    }

    /** The stream cannot be cut into frames any further; the message says why. */
    static final class BadFrameException extends Exception {
        private static final long serialVersionUID = 1L;

        BadFrameException(String message) {
            super(message, null, false, false);
        }
    }

    /**
     * The buffer the next bytes of the stream are to be appended to, then passed to {@link #received}, or released if none
     * came.
     */
    ByteBuf nextBuffer(ByteBufAllocator allocator) {
        if (rest != null && rest.isWritable()) {
            return rest.retain();
        }
        // A socket that the other side closes is read although deliveries are stopped. Nothing was made ready for that,
        // and frames delivered from this buffer may still be in use, by other threads too.
        boolean ready = rest != null && rest.readerIndex() == 0 && rest.readableBytes() >= LENGTH_BYTES;
        int missing = ready ? LENGTH_BYTES + lengthAt(rest) - rest.readableBytes() : 0;
        if (missing <= 0) {
            int bytes = Math.max(readBytes, likelyBytes);
            return allocator.ioBuffer(smallReads.getAsBoolean() ? Math.min(bytes, SMALL_READ_BYTES) : bytes);
        }
        // Only a frame over trustedBytes comes here. It is alone in its buffer, so nobody else sees the memory move.
        rest.capacity(rest.capacity() + Math.min(missing, rest.capacity()));
        return rest.retain();
    }

    /** What a read of so many bytes, with room for so many, says about how large the next buffer should be. */
    void adapt(int attempted, int actual) {
        shortReads = actual < readBytes / 4 ? shortReads + 1 : 0;
        if (actual == attempted && attempted >= readBytes) {
            readBytes = Math.min(readBytes * 4, largeReads.getAsBoolean() ? LARGE_READ_BYTES : MAX_READ_BYTES);
        } else if (shortReads == SHRINK_AFTER_READS) {
            shortReads = 0;
            readBytes = Math.max(readBytes / 2, MIN_READ_BYTES);
        }
    }

    /** The size of the next buffer that is not the continuation of an earlier one. */
    int readBytes() {
        return readBytes;
    }

    /** Takes over a buffer with the next bytes, usually from {@link #nextBuffer}, also when there is no memory to keep them. */
    void received(ByteBufAllocator allocator, ByteBuf buffer) {
        if (buffer == rest) {
            buffer.release();
        } else if (rest == null) {
            rest = buffer;
        } else {
            try {
                ByteBuf both = allocator.ioBuffer(rest.readableBytes() + buffer.readableBytes());
                both.writeBytes(rest).writeBytes(buffer);
                close();
                rest = both;
            } finally {
                buffer.release();
            }
        }
    }

    /** A client set to use TLS begins with what would be a length of 369 MB, which tells nobody what is wrong. */
    private String refusal(int length) {
        return length >>> 16 == TLS_HANDSHAKE
                ? "the client speaks TLS, and this listener does not; it needs another port, or security.protocol=PLAINTEXT or SASL_PLAINTEXT"
                : "a frame of " + length + " bytes was announced; allowed are 0 to " + maxFrameBytes;
    }

    /**
     * Delivers complete frames until there is none, or a delivery stopped it. The consumer owns each frame.
     *
     * @param flow asked before each frame
     * @throws BadFrameException when a length is negative or over the limit
     */
    void deliver(ByteBufAllocator allocator, Flow flow, Consumer<ByteBuf> consumer) throws BadFrameException {
        while (rest != null && flow.open()) {
            if (!rest.isReadable()) {
                close();
                return;
            }
            if (rest.readableBytes() < LENGTH_BYTES) {
                makeRoom(allocator, LENGTH_BYTES);
                return;
            }
            int length = lengthAt(rest);
            if (length < 0 || length > maxFrameBytes) {
                throw new BadFrameException(refusal(length));
            }
            if (length >= Short.BYTES && rest.readableBytes() < LENGTH_BYTES + Short.BYTES) {
                // A frame gets its buffer only once it is admitted, which takes its API key.
                makeRoom(allocator, LENGTH_BYTES + Short.BYTES);
                return;
            }
            if (length >= Short.BYTES && !flow.admits(length, rest, rest.readerIndex() + LENGTH_BYTES)) {
                return;
            }
            if (rest.readableBytes() - LENGTH_BYTES < length) {
                makeRoom(allocator, LENGTH_BYTES + length);
                return;
            }
            if (length >= Short.BYTES && !flow.hasTurn(length, rest.getShort(rest.readerIndex() + LENGTH_BYTES))) {
                return;
            }
            int alike = length + length / 16;
            likelyBytes = length > MAX_READ_BYTES && alike <= MOST_LIKELY_BYTES ? alike : 0;
            trustedBytes = Math.max(trustedBytes, Math.min(LENGTH_BYTES + length, MOST_TRUSTED_BYTES));
            rest.skipBytes(LENGTH_BYTES);
            consumer.accept(cut(allocator, length));
        }
    }

    /** Whether frames may be delivered now. */
    interface Flow {
        boolean open();

        /** See {@link io.flotilla.broker.env.FrameAdmission#admits}. */
        default boolean admits(int frameBytes, ByteBuf arrived, int start) {
            return true;
        }

        /** Asked last, when the whole frame has arrived. */
        default boolean hasTurn(int frameBytes, short apiKey) {
            return true;
        }
    }

    /** Gives up what was received and not delivered. */
    void close() {
        if (rest != null) {
            rest.release();
            rest = null;
        }
    }

    private static int lengthAt(ByteBuf buffer) {
        return buffer.getInt(buffer.readerIndex());
    }

    private ByteBuf cut(ByteBufAllocator allocator, int length) {
        if (rest.capacity() > MIN_READ_BYTES && length < rest.capacity() / SLICE_FRACTION) {
            return allocator.ioBuffer(length, length).writeBytes(rest, length);
        }
        if (rest.readableBytes() == length) {
            ByteBuf frame = rest;
            rest = null;
            return frame;
        }
        return rest.readRetainedSlice(length);
    }

    /** Makes sure the incomplete frame is in a buffer that has room for all of it, or may grow because it holds nothing else. */
    private void makeRoom(ByteBufAllocator allocator, int frameBytes) {
        boolean fits = frameBytes <= rest.capacity() - rest.readerIndex();
        boolean growing = rest.readerIndex() == 0 && rest.capacity() >= trustedBytes;
        if (fits || growing) {
            return;
        }
        ByteBuf moved = allocator.ioBuffer(Math.max(readBytes, Math.min(frameBytes, trustedBytes)));
        moved.writeBytes(rest);
        close();
        rest = moved;
    }
}
