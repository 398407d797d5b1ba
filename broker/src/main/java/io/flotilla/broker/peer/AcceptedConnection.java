package io.flotilla.broker.peer;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.FrameAdmission;
import io.flotilla.wire.frame.ApiKey;
import io.netty.buffer.ByteBuf;
import java.util.function.Supplier;

/** A connection of which nobody knows yet whether a client or a broker made it: its first frame tells. */
final class AcceptedConnection implements ConnectionHandler {
    private final Supplier<ConnectionHandler> client;
    private final Supplier<ConnectionHandler> broker;
    private ConnectionHandler handler;
    private boolean fromBroker;

    AcceptedConnection(Supplier<ConnectionHandler> client, Supplier<ConnectionHandler> broker) {
        this.client = client;
        this.broker = broker;
    }

    @Override
    public void opened(Connection connection) {
        // The handler to come is told when it is known.
        connection.setAdmission(new FrameAdmission() {
            @Override
            public boolean admits(int frameBytes, short apiKey) {
                return AcceptedConnection.this.admits(connection, apiKey);
            }

            @Override
            public boolean isClient() {
                return !fromBroker;
            }
        });
    }

    /** Only a client produces. Its handler must decide whether the records are read, so the connection is made to ask again. */
    private boolean admits(Connection connection, short apiKey) {
        if (handler != null || apiKey != ApiKey.PRODUCE.number()) {
            return true;
        }
        connection.setReading(false);
        connection.setReading(true);
        handler = client.get();
        handler.opened(connection);
        return false;
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        if (handler == null) {
            fromBroker = startsWith(frame, ApiKey.PEER_HELLO);
            handler = (fromBroker ? broker : client).get();
            handler.opened(connection);
        }
        handler.frame(connection, frame);
    }

    @Override
    public void writable(Connection connection) {
        if (handler != null) {
            handler.writable(connection);
        }
    }

    @Override
    public void closed(Connection connection, Closed why) {
        if (handler != null) {
            handler.closed(connection, why);
        }
    }

    /** Whether a request frame is for this API. */
    static boolean startsWith(ByteBuf frame, ApiKey api) {
        return frame.readableBytes() >= Short.BYTES && frame.getShort(frame.readerIndex()) == api.number();
    }
}
