package io.flotilla.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import net.jpountz.xxhash.XXHashFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConvertingCursorTest {
    private static final int LOG_APPEND_TIME = 0x08;

    @Test
    void oldMessagesKeepTheirOffsetsAmongNewBatches() {
        ByteBuf recent = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)
                .baseOffset(10)
                .append(70, "k", "new")
                .build();
        ByteBuf fetched = join(
                message(3, 0, 0, 0, text("a")),
                message(4, 1, 0, 40, text("b")),
                message(7, 1, 0, 50, null),
                message(8, 1, LOG_APPEND_TIME, 60, text("c")),
                message(9, 1, LOG_APPEND_TIME, 61, text("d")),
                recent,
                message(11, 1, 0, 80, text("e")),
                message(12, 1, 0, 90, text("incomplete")).slice(0, 30));

        assertThat(read(fetched))
                .containsExactly("3 -1 a", "4 40 b", "7 50 null", "8 60 c", "9 61 d", "10 70 new", "11 80 e");
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "SNAPPY", "LZ4"})
    void aCompressedMessageOfFormat1HasRelativeOffsetsWithGaps(Compression codec) {
        ByteBuf inner = compress(
                codec,
                join(
                        message(0, 1, 0, 10, text("a")),
                        message(1, 1, 0, 20, text("b")),
                        message(4, 1, 0, 30, text("c"))));

        assertThat(read(message(104, 1, codec.id(), 30, inner))).containsExactly("100 10 a", "101 20 b", "104 30 c");
        assertThat(read(message(104, 1, codec.id() | LOG_APPEND_TIME, 99, inner)))
                .containsExactly("100 99 a", "101 99 b", "104 99 c");
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "SNAPPY", "LZ4"})
    void aCompressedMessageOfFormat0HasAbsoluteOffsets(Compression codec) {
        ByteBuf inner = compress(codec, join(message(5, 0, 0, 0, text("a")), message(6, 0, 0, 0, text("b"))));
        if (codec == Compression.LZ4) {
            // Kafka included the frame's magic number in the header's checksum.
            inner.setByte(6, XXHashFactory.safeInstance().hash32().hash(ByteBufUtil.getBytes(inner), 0, 6, 0) >> 8);
        }

        assertThat(read(message(6, 0, codec.id(), 0, inner))).containsExactly("5 -1 a", "6 -1 b");
    }

    @Test
    void aCorruptMessageFailsAfterTheIntactOnes() {
        ByteBuf fetched = join(message(0, 1, 0, 1, text("a")), message(1, 1, 0, 1, text("b")));
        fetched.setByte(fetched.writerIndex() - 1, 'x');
        ConvertingCursor cursor = new ConvertingCursor(fetched);

        assertThat(cursor.next()).isTrue();
        assertThat(cursor.batch().recordCount()).isOne();
        assertThatThrownBy(cursor::next)
                .isInstanceOf(InvalidBatchException.class)
                .hasMessageContaining("CRC");
    }

    /** Returns each record's offset, timestamp and value. */
    private static List<String> read(ByteBuf fetched) {
        List<String> lines = new ArrayList<>();
        ConvertingCursor cursor = new ConvertingCursor(fetched);
        while (cursor.next()) {
            assertThat(cursor.batch().isCrcValid()).isTrue();
            Records.forEach(
                    cursor.batch(),
                    1 << 20,
                    record -> lines.add(record.offset() + " " + record.timestamp() + " "
                            + (record.value() == null ? null : record.value().toString(UTF_8))));
        }
        return lines;
    }

    private static ByteBuf message(long offset, int format, int attributes, long timestamp, @Nullable ByteBuf value) {
        ByteBuf body = Unpooled.buffer().writeByte(format).writeByte(attributes);
        if (format == 1) {
            body.writeLong(timestamp);
        }
        body.writeInt(-1).writeInt(value == null ? -1 : value.readableBytes());
        if (value != null) {
            body.writeBytes(value.duplicate());
        }
        CRC32 crc = new CRC32();
        crc.update(body.nioBuffer());
        return Unpooled.buffer()
                .writeLong(offset)
                .writeInt(Integer.BYTES + body.readableBytes())
                .writeInt((int) crc.getValue())
                .writeBytes(body);
    }

    private static ByteBuf compress(Compression codec, ByteBuf plain) {
        ByteBuf compressed = Unpooled.buffer();
        codec.compress(plain, compressed);
        return compressed;
    }

    private static ByteBuf join(ByteBuf... parts) {
        return Unpooled.copiedBuffer(parts);
    }

    private static ByteBuf text(String value) {
        return Unpooled.copiedBuffer(value, UTF_8);
    }
}
