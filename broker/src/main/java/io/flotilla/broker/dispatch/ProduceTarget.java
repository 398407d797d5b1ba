package io.flotilla.broker.dispatch;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.message.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The first partition that a produce names, which precedes all its records.
 *
 * @param topic the name or id, in hexadecimal
 */
@NullMarked
record ProduceTarget(String topic, int partition) {
    private static final int FIRST_FLEXIBLE_VERSION = 9;
    private static final int FIRST_VERSION_WITH_IDS = 13;
    private static final int ID_BYTES = 16;
    private static final int MAX_NAME_BYTES = 249;

    /** Reads the first bytes of a produce's frame. Returns null if they are too few or malformed. */
    static @Nullable ProduceTarget read(ByteBuf head) {
        try {
            short version = Frames.readRequestHeader(head).requestApiVersion();
            if (!ApiKey.PRODUCE.supports(version)) {
                return null;
            }
            boolean flexible = version >= FIRST_FLEXIBLE_VERSION;
            int transactionalIdBytes = flexible ? compactLength(head) : head.readShort();
            head.skipBytes(Math.max(0, transactionalIdBytes)).skipBytes(Short.BYTES + Integer.BYTES); // acks, timeout
            int topics = flexible ? compactLength(head) : head.readInt();
            int topicBytes =
                    version >= FIRST_VERSION_WITH_IDS ? ID_BYTES : flexible ? compactLength(head) : head.readShort();
            if (topics < 1 || topicBytes < 0 || topicBytes > MAX_NAME_BYTES) {
                return null;
            }
            String topic = ByteBufUtil.hexDump(head.readSlice(topicBytes));
            int partitions = flexible ? compactLength(head) : head.readInt();
            return partitions < 1 ? null : new ProduceTarget(topic, head.readInt());
        } catch (MalformedMessageException | IndexOutOfBoundsException e) {
            return null;
        }
    }

    private static int compactLength(ByteBuf in) {
        int value = 0;
        for (int shift = 0; shift < 28; shift += 7) {
            byte next = in.readByte();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value - 1;
            }
        }
        throw new MalformedMessageException("a length is too large");
    }
}
