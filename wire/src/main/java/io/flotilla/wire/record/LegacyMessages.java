package io.flotilla.wire.record;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import net.jpountz.xxhash.XXHashFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Converts the messages that Kafka wrote before release 0.11. A message has an offset, a length, a CRC-32, its format, attributes, a timestamp
 * (in format 1), a key and a value. The value of a compressed message holds further messages, and its offset is that of their last.
 */
@NullMarked
final class LegacyMessages {
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    /** About how many bytes of uncompressed messages share a batch. */
    private static final int BATCH_BYTES = 64 << 10;

    private static final int MAX_DECOMPRESSED_BYTES = 128 << 20;
    private static final int CODEC_BITS = 0x07;

    /** The place of an LZ4 frame's flags. Its block size and the checksum of both follow, unless the flags announce a content size. */
    private static final int LZ4_FLAGS = 4;

    private static final int LZ4_CONTENT_SIZE_BIT = 0x08;

    private record Message(
            long offset,
            int format,
            int attributes,
            long timestamp,
            @Nullable ByteBuf key,
            @Nullable ByteBuf value) {
        Compression compression() {
            return Compression.forId(attributes & CODEC_BITS);
        }

        boolean hasLogAppendTime() {
            return format > 0 && (attributes & RecordBatch.TIMESTAMP_TYPE_BIT) != 0;
        }

        /** A batch has no gaps, and one log append time. */
        boolean continues(Message previous) {
            return offset == previous.offset + 1
                    && attributes == previous.attributes
                    && (!hasLogAppendTime() || timestamp == previous.timestamp);
        }
    }

    private LegacyMessages() {}

    /**
     * Converts one compressed message, or a run of others, from an index of a buffer on. Returns the index that follows them.
     *
     * @param batches takes unpooled buffers; none if the first message is incomplete
     * @throws InvalidBatchException if the first message is corrupt
     */
    static int convert(ByteBuf source, int index, Consumer<ByteBuf> batches) {
        ByteBuf rest = source.duplicate().readerIndex(index);
        if (!startsWithMessage(rest)) {
            return index;
        }
        Message first = read(rest);
        if (first.compression() != Compression.NONE) {
            unwrap(first, batches);
            return rest.readerIndex();
        }
        List<Message> run = new ArrayList<>(List.of(first));
        int end = rest.readerIndex();
        try {
            while (end - index < BATCH_BYTES && startsWithMessage(rest)) {
                Message next = read(rest);
                if (!next.continues(run.getLast())) {
                    break;
                }
                run.add(next);
                end = rest.readerIndex();
            }
        } catch (InvalidBatchException e) {
            // The run ends here, and the next call throws.
        }
        batches.accept(build(run));
        return end;
    }

    private static void unwrap(Message wrapper, Consumer<ByteBuf> batches) {
        ByteBuf plain = decompress(wrapper);
        try {
            List<Message> inner = new ArrayList<>();
            while (startsWithMessage(plain)) {
                inner.add(read(plain));
            }
            if (inner.isEmpty()
                    || plain.isReadable()
                    || inner.stream().anyMatch(each -> each.compression() != Compression.NONE)) {
                throw malformed();
            }
            // Format 1 stores relative offsets.
            long base = wrapper.format() == 0
                    ? 0
                    : wrapper.offset() - inner.getLast().offset();
            List<Message> run = new ArrayList<>();
            for (Message each : inner) {
                long timestamp = wrapper.hasLogAppendTime() ? wrapper.timestamp() : each.timestamp();
                Message next = new Message(
                        base + each.offset(),
                        wrapper.format(),
                        wrapper.attributes(),
                        timestamp,
                        each.key(),
                        each.value());
                if (!run.isEmpty() && !next.continues(run.getLast())) {
                    if (next.offset() <= run.getLast().offset()) {
                        throw malformed();
                    }
                    batches.accept(build(run));
                    run.clear();
                }
                run.add(next);
            }
            batches.accept(build(run));
        } finally {
            plain.release();
        }
    }

    private static ByteBuf decompress(Message wrapper) {
        ByteBuf value = wrapper.value();
        if (value == null) {
            throw malformed();
        }
        if (wrapper.format() == 0 && wrapper.compression() == Compression.LZ4) {
            value = withLz4HeaderChecksum(ByteBufUtil.getBytes(value));
        }
        return wrapper.compression()
                .decompress(value, value.readerIndex(), value.readableBytes(), MAX_DECOMPRESSED_BYTES);
    }

    /** Format 0 computes this checksum over the wrong bytes. The message's CRC covers the frame. */
    private static ByteBuf withLz4HeaderChecksum(byte[] frame) {
        int length = frame.length > LZ4_FLAGS && (frame[LZ4_FLAGS] & LZ4_CONTENT_SIZE_BIT) != 0 ? 2 + Long.BYTES : 2;
        if (frame.length <= LZ4_FLAGS + length) {
            throw malformed();
        }
        frame[LZ4_FLAGS + length] =
                (byte) (XXHashFactory.safeInstance().hash32().hash(frame, LZ4_FLAGS, length, 0) >> 8);
        return Unpooled.wrappedBuffer(frame);
    }

    private static ByteBuf build(List<Message> run) {
        Message first = run.get(0);
        try (RecordBatchBuilder builder = new RecordBatchBuilder(HEAP)) {
            builder.baseOffset(first.offset()).compression(first.compression());
            if (first.hasLogAppendTime()) {
                builder.logAppendTime(first.timestamp());
            }
            run.forEach(each -> builder.append(each.timestamp(), each.key(), each.value(), List.of()));
            return builder.build();
        }
    }

    /** Whether a whole message of format 0 or 1 follows. */
    private static boolean startsWithMessage(ByteBuf bytes) {
        int start = bytes.readerIndex();
        return bytes.readableBytes() > RecordBatch.MAGIC
                && bytes.getUnsignedByte(start + RecordBatch.MAGIC) < RecordBatch.MAGIC_V2
                && bytes.getInt(start + RecordBatch.BATCH_LENGTH)
                        <= bytes.readableBytes() - RecordBatch.SIZE_PREFIX_BYTES;
    }

    private static Message read(ByteBuf bytes) {
        long offset = bytes.readLong();
        ByteBuf body = readField(bytes);
        if (body == null || body.readableBytes() < Integer.BYTES + 2) {
            throw malformed();
        }
        long stored = body.readUnsignedInt();
        CRC32 crc = new CRC32();
        crc.update(body.nioBuffer());
        if (crc.getValue() != stored) {
            throw new InvalidBatchException(BatchFault.CRC_MISMATCH, "its CRC does not match");
        }
        int format = body.readByte();
        int attributes = body.readByte();
        if (format > 0 && body.readableBytes() < Long.BYTES) {
            throw malformed();
        }
        long timestamp = format == 0 ? RecordBatch.NO_TIMESTAMP : body.readLong();
        return new Message(offset, format, attributes, timestamp, readField(body), readField(body));
    }

    private static @Nullable ByteBuf readField(ByteBuf bytes) {
        if (bytes.readableBytes() < Integer.BYTES) {
            throw malformed();
        }
        int length = bytes.readInt();
        if (length > bytes.readableBytes()) {
            throw malformed();
        }
        return length < 0 ? null : bytes.readSlice(length);
    }

    private static InvalidBatchException malformed() {
        return new InvalidBatchException(BatchFault.OLD_MAGIC, "a message of format 0 or 1 is malformed");
    }
}
