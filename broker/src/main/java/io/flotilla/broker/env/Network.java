package io.flotilla.broker.env;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Supplier;

/**
 * Frames over connections: the whole network as the broker sees it. A frame on the wire is a 4-byte big-endian length
 * and that many bytes, as Kafka's protocol has it; the adapter adds and removes the length.
 */
public interface Network {
    /** The lowest {@link #maxLanes}. */
    int MIN_LANES = 128;

    /**
     * Accepts connections; each gets its own handler and a loop of the scheduler's.
     *
     * @throws IOException when the address cannot be bound; the message names it
     */
    Listener listen(InetSocketAddress address, int maxFrameBytes, Supplier<ConnectionHandler> handlers)
            throws IOException;

    /** Accepts connections that must authenticate. Networks in memory have neither TLS nor limits. */
    default Listener listen(
            InetSocketAddress address,
            int maxFrameBytes,
            ListenerSecurity security,
            Supplier<ConnectionHandler> handlers)
            throws IOException {
        if (security.tls() != null) {
            throw new IOException("this network has no TLS");
        }
        return listen(address, maxFrameBytes, handlers);
    }

    /** Connects from the given loop; the handler hears either {@code opened} or {@code closed}. */
    void connect(InetSocketAddress address, int maxFrameBytes, EventLoop loop, ConnectionHandler handler);

    /** Connects over TLS; the handler hears {@code opened} once the handshake has verified the other end's certificate. */
    default void connect(
            InetSocketAddress address, int maxFrameBytes, TlsContext tls, EventLoop loop, ConnectionHandler handler) {
        throw new UnsupportedOperationException("this network has no TLS");
    }

    /** Changes the limits of all listeners together. Open connections stay open. Does not block. */
    default void limitConnections(ConnectionLimits limits) {}

    /** How many lanes of other brokers may be open at once, so that they leave slots for the links themselves. Never decreases. */
    default int maxLanes() {
        return MIN_LANES;
    }

    default ConnectionUsage connectionUsage() {
        return ConnectionUsage.UNLIMITED;
    }

    /** A bound address that accepts connections until closed. */
    interface Listener {
        /** The address actually bound (a requested port 0 is resolved). */
        InetSocketAddress address();

        /**
         * Changes how many connections this listener serves at once; further ones wait. Open connections stay open.
         *
         * @param servesBrokers whether a connection past a limit may be another broker's, which is then served
         */
        default void limitConnections(int max, boolean servesBrokers) {}

        /** Stops accepting; connections that are open stay open. */
        void close();
    }
}
