package io.flotilla.cli;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Network;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A broker's network, whose outgoing connections a test can block by port. Thread-safe. */
final class FirewalledNetwork implements Network {
    private final Network network;
    private final Set<Integer> blocked = ConcurrentHashMap.newKeySet();
    private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();

    FirewalledNetwork(Network network) {
        this.network = network;
    }

    /** An open connection to this port breaks at its next response. */
    void block(int port) {
        blocked.add(port);
    }

    /** Open connections, such as those of other brokers, keep working. */
    void refuseNewConnections() {
        listeners.forEach(Listener::close);
    }

    @Override
    public Listener listen(InetSocketAddress address, int maxFrameBytes, Supplier<ConnectionHandler> handlers)
            throws IOException {
        Listener listener = network.listen(address, maxFrameBytes, handlers);
        listeners.add(listener);
        return listener;
    }

    @Override
    public void connect(InetSocketAddress address, int maxFrameBytes, EventLoop loop, ConnectionHandler handler) {
        if (blocked.contains(address.getPort())) {
            loop.execute(() -> handler.closed(null, new Closed(Closed.Cause.LOCAL, "blocked")));
            return;
        }
        network.connect(address, maxFrameBytes, loop, new ConnectionHandler() {
            @Override
            public void opened(Connection connection) {
                handler.opened(connection);
            }

            @Override
            public void frame(Connection connection, ByteBuf frame) {
                handler.frame(connection, frame);
                if (blocked.contains(address.getPort())) {
                    connection.close();
                }
            }

            @Override
            public void closed(Connection connection, Closed why) {
                handler.closed(connection, why);
            }
        });
    }
}
