package io.flotilla.wire.frame;

import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.RecordsSink;
import io.flotilla.wire.message.RequestHeader;
import io.flotilla.wire.message.ResponseHeader;
import io.flotilla.wire.message.UnwritableMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes messages for a transport that adds the length itself and can send a buffer made of several. Large records are not
 * copied: they become parts of the returned buffer.
 *
 * <p>Unlike in {@link Frames}, ownership of the records in a message passes: when they are copied they are released, and
 * otherwise they are released with the returned buffer.
 *
 * <p>A frame in one buffer has {@link Frames#LENGTH_BYTES} free bytes before its reader index, where the transport may put the length.
 */
public final class FrameEncoder {
    /** Records up to this size are copied: cheaper than one more part for the operating system to gather. */
    static final int COPIED_BYTES = 4 << 10;

    /**
     * A request up to this size is one buffer, whatever records it has. Not so a response, whose records may be in files, where to copy
     * them is to read them.
     */
    static final int SMALL_REQUEST_BYTES = 33 << 10;

    /**
     * The first capacity for a message with records, whose size counts bytes that are not copied. Any other message gets its exact
     * size, because a buffer that grows needs its old and its new memory at once.
     */
    private static final int INITIAL_BYTES = 16 << 10;

    private FrameEncoder() {}

    /** A request frame without its length. */
    public static ByteBuf request(
            ByteBufAllocator allocator, ApiMessage request, short version, int correlationId, String clientId) {
        ApiKey api = ApiKey.of(request.apiKey()).orElseThrow();
        RequestHeader header = RequestHeader.builder()
                .requestApiKey(api.number())
                .requestApiVersion(version)
                .correlationId(correlationId)
                .clientId(clientId)
                .build();
        return encode(allocator, header, api.requestHeaderVersion(version), request, version);
    }

    /** A response frame without its length. */
    public static ByteBuf response(ByteBufAllocator allocator, ApiMessage response, short version, int correlationId) {
        ApiKey api = ApiKey.of(response.apiKey()).orElseThrow();
        return encode(
                allocator, new ResponseHeader(correlationId), api.responseHeaderVersion(version), response, version);
    }

    /** A response frame without its length, around a body that is encoded already; ownership of the body passes. */
    public static ByteBuf response(
            ByteBufAllocator allocator, ApiKey api, ByteBuf body, short version, int correlationId) {
        ResponseHeader header = new ResponseHeader(correlationId);
        short headerVersion = api.responseHeaderVersion(version);
        ByteBuf out = allocator.ioBuffer(header.size(headerVersion));
        header.write(out, headerVersion);
        return allocator.compositeBuffer(2).addComponent(true, out).addComponent(true, body);
    }

    /** A message alone, without a header. */
    public static ByteBuf body(ByteBufAllocator allocator, Message message, short version) {
        return encode(allocator, null, (short) 0, message, version);
    }

    private static ByteBuf encode(
            ByteBufAllocator allocator, Message header, short headerVersion, Message body, short version) {
        int size = (header == null ? 0 : Frames.LENGTH_BYTES + header.size(headerVersion)) + body.size(version);
        boolean whole = !body.hasRecordsField() || (header instanceof RequestHeader && size <= SMALL_REQUEST_BYTES);
        Parts parts = new Parts(whole ? size : COPIED_BYTES);
        ByteBuf out = null;
        try {
            out = allocator.ioBuffer(whole ? size : Math.min(size, INITIAL_BYTES), size);
            if (header != null) {
                out.setIndex(Frames.LENGTH_BYTES, Frames.LENGTH_BYTES);
                header.write(out, headerVersion);
            }
            body.write(out, version, parts);
            return parts.joined(allocator, out);
        } catch (RuntimeException | OutOfMemoryError e) {
            // Memory outside the heap is bounded; running out of it must not lose what the records hold of it.
            if (out != null) {
                out.release();
            }
            parts.release();
            release(body, version, parts.taken);
            throw e;
        }
    }

    /** Releases the records in a message that will not be encoded. */
    public static void release(Message message, short version) {
        release(message, version, 0);
    }

    /** Releases the records in a message but the first few; of one that cannot be written, those that writing gets to. */
    private static void release(Message message, short version, int spared) {
        try {
            message.write(Unpooled.buffer(), version, new Releaser(spared));
        } catch (UnwritableMessageException e) {
            // The caller hears of it when it encodes the message.
        }
    }

    /** Keeps no output: a message that did not fit the direct memory may not fit the heap either. */
    private static final class Releaser implements RecordsSink {
        private int spared;

        Releaser(int spared) {
            this.spared = spared;
        }

        @Override
        public void accept(ByteBuf out, ByteBuf records) {
            out.clear();
            if (spared-- <= 0) {
                records.release();
            }
        }

        @Override
        public boolean discardsOutput() {
            return true;
        }
    }

    /** Remembers which records go where between the bytes that were written. */
    private static final class Parts implements RecordsSink {
        private final int copiedBytes;
        private List<ByteBuf> records = List.of();
        private List<Integer> positions = List.of();
        /** Records that were copied and released, or kept. */
        private int taken;

        /** @param copiedBytes records up to this size are copied */
        Parts(int copiedBytes) {
            this.copiedBytes = copiedBytes;
        }

        @Override
        public void accept(ByteBuf out, ByteBuf bytes) {
            // Read-only records may be in a file, and to copy them would block.
            if (bytes.readableBytes() <= copiedBytes && !bytes.isReadOnly()) {
                out.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
                bytes.release();
                taken++;
                return;
            }
            if (records.isEmpty()) {
                records = new ArrayList<>();
                positions = new ArrayList<>();
            }
            records.add(bytes);
            positions.add(out.writerIndex());
            taken++;
        }

        ByteBuf joined(ByteBufAllocator allocator, ByteBuf out) {
            if (records.isEmpty()) {
                return out;
            }
            CompositeByteBuf frame = allocator.compositeBuffer(2 * records.size() + 1);
            for (int i = 0; i < records.size(); i++) {
                frame.addComponent(true, out.readRetainedSlice(positions.get(i) - out.readerIndex()));
                frame.addComponent(true, records.get(i));
            }
            frame.addComponent(true, out);
            return frame;
        }

        void release() {
            records.forEach(ByteBuf::release);
        }
    }
}
