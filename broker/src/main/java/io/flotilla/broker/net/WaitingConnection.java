package io.flotilla.broker.net;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.wire.frame.ApiKey;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A connection past {@code max.connections}: a client's first request waits until the connection has a slot. Kafka leaves such a
 * connection unaccepted; here it may come from another broker, which must not wait, and only its first frame tells. Lives on its
 * connection's loop.
 */
@NullMarked
final class WaitingConnection implements ConnectionHandler {
    private final ConnectionHandler handler;
    private final ConnectionSlots slots;
    private Runnable onSlot = () -> {};
    private boolean admitted;

    /** The client's first frame, while reading is stopped for it. */
    private @Nullable ByteBuf first;

    WaitingConnection(ConnectionHandler handler, ConnectionSlots slots) {
        this.handler = handler;
        this.slots = slots;
    }

    @Override
    public void opened(Connection connection) {
        handler.opened(connection);
        onSlot = () -> connection.loop().execute(() -> admit(connection));
        slots.await(onSlot);
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        if (admitted || first != null || isHandshake(frame)) {
            // A second frame comes only with the end of the connection, which then needs no slot.
            admit(connection);
            handler.frame(connection, frame);
        } else {
            first = frame;
            connection.setReading(false);
        }
    }

    @Override
    public void writable(Connection connection) {
        handler.writable(connection);
    }

    @Override
    public void closed(Connection connection, Closed why) {
        slots.cancel(onSlot);
        admit(connection);
        handler.closed(connection, why);
    }

    private static boolean isHandshake(ByteBuf frame) {
        return frame.readableBytes() >= Short.BYTES
                && frame.getShort(frame.readerIndex()) == ApiKey.PEER_HELLO.number();
    }

    private void admit(Connection connection) {
        admitted = true;
        ByteBuf frame = first;
        if (frame != null) {
            first = null;
            connection.setReading(true);
            handler.frame(connection, frame);
        }
    }
}
