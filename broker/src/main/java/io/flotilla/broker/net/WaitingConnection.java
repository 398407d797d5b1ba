package io.flotilla.broker.net;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.wire.frame.ApiKey;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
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
    private final CompletableFuture<Void> turn;
    private boolean admitted;

    /** The client's first frame, while reading is stopped for it. */
    private @Nullable ByteBuf first;

    WaitingConnection(ConnectionHandler handler, CompletableFuture<Void> turn) {
        this.handler = handler;
        this.turn = turn;
    }

    @Override
    public void opened(Connection connection) {
        handler.opened(connection);
        var _ = turn.thenRun(() -> connection.loop().execute(() -> admit(connection)));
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
