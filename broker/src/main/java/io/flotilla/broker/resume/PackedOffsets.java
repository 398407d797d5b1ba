package io.flotilla.broker.resume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Offsets of groups as bytes, about 6 for each besides its metadata. As objects, an offset would take ten times as much heap. Equal
 * offsets in equal order have equal bytes. Immutable.
 */
public final class PackedOffsets {
    public static final PackedOffsets NONE = new PackedOffsets(new byte[0]);

    private static final int NEW_GROUP = 1;
    private static final int NEW_TOPIC = 2;
    private static final int SHARED = 4;
    private static final int FLAG_BITS = 3;

    private final byte[] bytes;

    /** Keeps the array, which must not change afterwards. */
    public PackedOffsets(byte[] bytes) {
        this.bytes = bytes;
    }

    /** The caller must not change the array. */
    public byte[] bytes() {
        return bytes;
    }

    /** Receives one offset. {@code shared} marks the start offset of a share group. */
    public interface Visitor {
        void visit(String group, UUID topicId, int partition, long offset, String metadata, boolean shared);
    }

    /** Visits the offsets in the order of their packing. Throws a {@link RuntimeException} for malformed bytes. */
    public void forEach(Visitor visitor) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        String group = "";
        UUID topicId = new UUID(0, 0);
        while (in.isReadable()) {
            long head = readNumber(in);
            group = (head & NEW_GROUP) == 0 ? group : readText(in);
            topicId = (head & NEW_TOPIC) == 0 ? topicId : new UUID(in.readLong(), in.readLong());
            visitor.visit(
                    group,
                    topicId,
                    Math.toIntExact(head >>> FLAG_BITS),
                    readNumber(in),
                    readText(in),
                    (head & SHARED) != 0);
        }
    }

    private static long readNumber(ByteBuf in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.readByte();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number has more than 64 bits");
    }

    private static String readText(ByteBuf in) {
        int length = Math.toIntExact(readNumber(in));
        return length == 0 ? "" : in.readSlice(length).toString(UTF_8);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PackedOffsets that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Packs the offsets that it visits. Not thread-safe. */
    public static final class Packer implements Visitor {
        private final ByteBuf out = Unpooled.buffer();
        private String lastGroup = "";
        private UUID lastTopicId = new UUID(0, 0);

        @Override
        public void visit(String group, UUID topicId, int partition, long offset, String metadata, boolean shared) {
            boolean isNewGroup = !group.equals(lastGroup);
            boolean isNewTopic = !topicId.equals(lastTopicId);
            writeNumber((long) partition << FLAG_BITS
                    | (isNewGroup ? NEW_GROUP : 0)
                    | (isNewTopic ? NEW_TOPIC : 0)
                    | (shared ? SHARED : 0));
            if (isNewGroup) {
                writeText(group);
            }
            if (isNewTopic) {
                out.writeLong(topicId.getMostSignificantBits()).writeLong(topicId.getLeastSignificantBits());
            }
            writeNumber(offset);
            writeText(metadata);
            lastGroup = group;
            lastTopicId = topicId;
        }

        private void writeNumber(long value) {
            long rest = value;
            for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
                out.writeByte((int) (rest & 0x7f) | 0x80);
            }
            out.writeByte((int) rest);
        }

        private void writeText(String text) {
            writeNumber(ByteBufUtil.utf8Bytes(text));
            out.writeCharSequence(text, UTF_8);
        }

        public PackedOffsets pack() {
            return new PackedOffsets(ByteBufUtil.getBytes(out));
        }
    }
}
