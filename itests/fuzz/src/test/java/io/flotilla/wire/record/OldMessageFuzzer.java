package io.flotilla.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.fuzz.Fuzz;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's messages of formats 0 and 1, as a mirror fetches them, are refused with {@link InvalidBatchException}, or become intact batches
 * without gaps. Compressing the messages changes none of their keys and values.
 *
 * <p>An input's first byte selects a format and a codec. The messages that follow are read as they are, and within such a wrapper.
 */
@NullMarked
public final class OldMessageFuzzer {
    private static final int MAX_BYTES = 128 << 20;
    private static final int LOG_APPEND_TIME = 0x08;
    private static final int CRC_POSITION = RecordBatch.SIZE_PREFIX_BYTES;
    private static final List<Compression> CODECS = List.of(Compression.GZIP, Compression.SNAPPY, Compression.LZ4);

    private OldMessageFuzzer() {}

    public static List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        ByteBuf value = Unpooled.copiedBuffer("value", UTF_8);
        ByteBuf recent = new RecordBatchBuilder(new UnpooledByteBufAllocator(false))
                .baseOffset(5)
                .append(1, "key", "value")
                .build();
        for (int selector = 0; selector < 2 * CODECS.size(); selector++) {
            int format = selector % 2;
            ByteBuf plain = Unpooled.copiedBuffer(
                    message(0, format, 0, value), message(1, format, 0, value), message(4, format, 0, value));
            ByteBuf mixed =
                    Unpooled.copiedBuffer(wrap(selector, plain), recent, message(6, format, LOG_APPEND_TIME, value));
            for (ByteBuf messages : List.of(plain, mixed)) {
                seeds.add(ByteBufUtil.getBytes(
                        Unpooled.buffer().writeByte(selector).writeBytes(messages.duplicate())));
            }
        }
        return seeds;
    }

    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length == 0) {
            return;
        }
        ByteBuf messages = Unpooled.copiedBuffer(input, 1, input.length - 1);
        convert(messages);
        correctCrcs(messages);
        List<String> plain = convert(messages);
        List<String> unwrapped = convert(wrap(Byte.toUnsignedInt(input[0]), messages));
        Fuzz.check(
                unwrapped.size() <= plain.size() && unwrapped.equals(plain.subList(0, unwrapped.size())),
                "a wrapper changes its messages");
    }

    /** Returns the key and value of each converted record, up to the first refusal. */
    private static List<String> convert(ByteBuf fetched) {
        List<String> records = new ArrayList<>();
        ConvertingCursor cursor = new ConvertingCursor(fetched);
        while (advances(cursor)) {
            if (cursor.converted() != null) {
                RecordBatch batch = cursor.batch();
                Fuzz.check(batch.isCrcValid(), "a converted batch fails its CRC");
                List<Record> converted = Records.list(batch, MAX_BYTES);
                Fuzz.check(converted.size() == batch.offsetCount(), "a converted batch has gaps");
                converted.forEach(record -> records.add(hex(record.key()) + " " + hex(record.value())));
            }
        }
        return records;
    }

    private static String hex(@Nullable ByteBuf bytes) {
        return bytes == null ? "null" : ByteBufUtil.hexDump(bytes);
    }

    private static boolean advances(ConvertingCursor cursor) {
        try {
            return cursor.next();
        } catch (InvalidBatchException refused) {
            return false;
        }
    }

    /** A source can send any content under a correct CRC, but a mutation almost never does. */
    private static void correctCrcs(ByteBuf messages) {
        int start = 0;
        while (messages.writerIndex() - start > RecordBatch.MAGIC) {
            int length = messages.getInt(start + RecordBatch.BATCH_LENGTH);
            if (length <= Integer.BYTES || length > messages.writerIndex() - start - CRC_POSITION) {
                return;
            }
            if (messages.getByte(start + RecordBatch.MAGIC) != RecordBatch.MAGIC_V2) {
                CRC32 crc = new CRC32();
                crc.update(messages.nioBuffer(start + RecordBatch.MAGIC, length - Integer.BYTES));
                messages.setInt(start + CRC_POSITION, (int) crc.getValue());
            }
            start += RecordBatch.SIZE_PREFIX_BYTES + length;
        }
    }

    private static ByteBuf wrap(int selector, ByteBuf messages) {
        Compression codec = CODECS.get(selector / 2 % CODECS.size());
        ByteBuf compressed = Unpooled.buffer();
        codec.compress(messages.duplicate(), compressed);
        return message(4, selector % 2, codec.id() | (selector & LOG_APPEND_TIME), compressed);
    }

    private static ByteBuf message(long offset, int format, int attributes, ByteBuf value) {
        ByteBuf message = Unpooled.buffer().writeLong(offset).writeZero(2 * Integer.BYTES);
        message.writeByte(format).writeByte(attributes);
        if (format == 1) {
            message.writeLong(1_000 + offset);
        }
        message.writeInt(1).writeByte('k').writeInt(value.readableBytes()).writeBytes(value.duplicate());
        message.setInt(RecordBatch.BATCH_LENGTH, message.writerIndex() - RecordBatch.SIZE_PREFIX_BYTES);
        correctCrcs(message);
        return message;
    }
}
