package io.flotilla.broker.peer;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.wire.frame.ApiKey;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/** Keeps a connection only if it soon begins with another broker's greeting; a client's is closed. */
public final class BrokersOnly implements ConnectionHandler {
    private final ConnectionHandler handler;
    private final Consumer<String> refused;
    private boolean greeted;

    /**
     * @param handler hears of everything but a client's frames
     * @param refused told the address of whoever was not kept
     */
    public BrokersOnly(ConnectionHandler handler, Consumer<String> refused) {
        this.handler = handler;
        this.refused = refused;
    }

    @Override
    public void opened(Connection connection) {
        handler.opened(connection);
        connection.loop().schedule(() -> closeUnlessGreeted(connection), PeerReception.SILENCE_MS);
    }

    private void closeUnlessGreeted(Connection connection) {
        if (!greeted) {
            connection.close();
        }
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        greeted = greeted || AcceptedConnection.startsWith(frame, ApiKey.PEER_HELLO);
        if (greeted) {
            handler.frame(connection, frame);
        } else {
            frame.release();
            connection.close();
        }
    }

    @Override
    public void writable(Connection connection) {
        handler.writable(connection);
    }

    @Override
    public void closed(Connection connection, Closed why) {
        handler.closed(connection, why);
        if (!greeted) {
            refused.accept(connection.remoteAddress());
        }
    }
}
