package io.flotilla.broker.group.membership;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.wire.message.ConsumerGroupMemberMetadataKey;
import io.flotilla.wire.message.ConsumerGroupMetadataKey;
import io.flotilla.wire.message.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * The key of a group's record in {@code __consumer_offsets}.
 *
 * @param type Kafka's number of the record type
 * @param name a member id or regular expression; null in a record about the whole group
 */
public record RecordKey(int type, String groupId, @Nullable String name) {
    /** The only version that Kafka has of these keys and their values. */
    public static final short VERSION = 0;

    static RecordKey read(short type, ByteBuf in) {
        int start = in.readerIndex();
        String groupId = ConsumerGroupMetadataKey.read(in, VERSION).groupId();
        if (!in.isReadable()) {
            return new RecordKey(type, groupId, null);
        }
        return new RecordKey(
                type,
                groupId,
                ConsumerGroupMemberMetadataKey.read(in.readerIndex(start), VERSION)
                        .memberId());
    }

    /** Returns the record with this key; a tombstone if {@code value} is null. */
    public MachineRecord record(@Nullable Message value) {
        Message key = name == null
                ? new ConsumerGroupMetadataKey(groupId)
                : new ConsumerGroupMemberMetadataKey(groupId, name);
        return new MachineRecord(encode(type, key), value == null ? null : encode(VERSION, value));
    }

    private static byte[] encode(int prefix, Message message) {
        byte[] bytes = new byte[Short.BYTES + message.size(VERSION)];
        message.write(Unpooled.wrappedBuffer(bytes).writerIndex(0).writeShort(prefix), VERSION);
        return bytes;
    }
}
