package io.flotilla.wire.record;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The headers of a dead letter. Stored letters depend on these names and on the checksum, so neither may change. */
@NullMarked
public final class DeadLetterHeaders {
    // Kafka's (KIP-1191).
    public static final String TOPIC = "__dlq.errors.topic";
    public static final String PARTITION = "__dlq.errors.partition";
    public static final String OFFSET = "__dlq.errors.offset";
    public static final String GROUP = "__dlq.errors.group";
    public static final String DELIVERY_COUNT = "__dlq.errors.delivery.count";
    public static final String MESSAGE = "__dlq.errors.message";

    public static final String TOPIC_ID = "__dlq.errors.topic.id";

    /** The original's {@link #checksum}; absent if the broker could not read it. */
    public static final String CHECKSUM = "__dlq.errors.checksum";

    /** How many headers the original has; present only if the letter copies the whole record. */
    public static final String HEADER_COUNT = "__dlq.errors.header.count";

    /** The built-in topic that has the job's copy. A letter with this header only informs, and a redrive passes over it. */
    public static final String KEPT_IN = "__dlq.errors.kept.in";

    /** Precedes the name of each copied header, so that a job's header cannot pass for the broker's. */
    public static final String COPY_PREFIX = "__dlq.header.";

    /**
     * The producer epoch of a batch of letters that a broker wrote. Any writer of a topic can imitate headers, but brokers refuse this
     * mark from users whose rights are limited. Such a batch has no producer id, so readers ignore its epoch.
     */
    public static final short BROKER_EPOCH = (short) 0xDEAD;

    private DeadLetterHeaders() {}

    /**
     * Tells a record from another at the same offset. A topic id cannot: a restore or a mirror changes it and keeps the records, and a
     * forced recovery keeps it and reuses offsets.
     */
    public static String checksum(Record record) {
        Checksum checksum = new Checksum(record.timestamp());
        checksum.add(record.key());
        checksum.add(record.value());
        for (RecordHeader header : record.headers()) {
            checksum.add(Unpooled.wrappedBuffer(header.key().getBytes(StandardCharsets.UTF_8)));
            checksum.add(header.value());
        }
        return checksum.text();
    }

    /** Computes the {@link #checksum} of a record that streams by. Not thread-safe. */
    public static final class Checksum implements FieldSink {
        private final CRC32C crc = new CRC32C();
        private final byte[] number = new byte[Long.BYTES];

        public Checksum(long timestamp) {
            crc.update(ByteBuffer.wrap(number).putLong(0, timestamp));
        }

        @Override
        public void begin(RecordProbe.Field field, int length) {
            addLength(length);
        }

        @Override
        public void accept(byte[] bytes, int offset, int length) {
            crc.update(bytes, offset, length);
        }

        private void add(@Nullable ByteBuf bytes) {
            addLength(bytes == null ? -1 : bytes.readableBytes());
            if (bytes != null) {
                crc.update(bytes.nioBuffer());
            }
        }

        private void addLength(int length) {
            crc.update(ByteBuffer.wrap(number, 0, Integer.BYTES).putInt(0, length));
        }

        /** The header's value. */
        public String text() {
            return HexFormat.of().toHexDigits((int) crc.getValue());
        }
    }
}
