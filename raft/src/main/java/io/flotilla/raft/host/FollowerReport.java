package io.flotilla.raft.host;

import io.flotilla.raft.message.AppendResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The payload of an {@link AppendResponse}: one byte of {@link DiskSpace}, then one of {@link Consumers}. A missing byte means the first
 * value, and brokers ignore the bytes that they do not know.
 */
@NullMarked
@SuppressWarnings("EnumOrdinal") // Both enums promise their order.
final class FollowerReport {
    /** What a follower does with consumers. Brokers exchange the ordinals, so the order must stay. */
    enum Consumers {
        NONE,
        SERVED,
        /** It sends consumers to the leader, until the leader says otherwise. */
        REDIRECTED
    }

    private static final List<DiskSpace> SPACES = List.of(DiskSpace.values());
    private static final List<Consumers> CONSUMERS = List.of(Consumers.values());

    /** Every possible payload, so that a response allocates none. The outbox only copies them. */
    private static final List<ByteBuf> PAYLOADS = SPACES.stream()
            .flatMap(space -> CONSUMERS.stream()
                    .map(consumers -> new byte[] {(byte) space.ordinal(), (byte) consumers.ordinal()}))
            .map(bytes -> Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(bytes)))
            .toList();

    private FollowerReport() {}

    /** Returns null if there is nothing to report. */
    static @Nullable ByteBuf of(DiskSpace space, Consumers consumers) {
        int index = space.ordinal() * CONSUMERS.size() + consumers.ordinal();
        return index == 0 ? null : PAYLOADS.get(index);
    }

    static DiskSpace spaceIn(ByteBuf payload) {
        return read(payload, 0, SPACES);
    }

    static Consumers consumersIn(ByteBuf payload) {
        return read(payload, 1, CONSUMERS);
    }

    private static <T> T read(ByteBuf payload, int at, List<T> values) {
        int ordinal = payload.readableBytes() > at ? payload.getUnsignedByte(payload.readerIndex() + at) : 0;
        return values.get(Math.min(ordinal, values.size() - 1));
    }
}
