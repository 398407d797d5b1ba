package io.flotilla.testkit.internal;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.ConnectionLimits;
import io.flotilla.broker.env.ConnectionUsage;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.FrameAdmission;
import io.flotilla.broker.env.ListenerSecurity;
import io.flotilla.broker.env.Network;
import io.flotilla.broker.env.TlsContext;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The network of one run of a broker, which a test can cut. Thread-safe. */
final class BreakableNetwork implements Network {
    private final Network network;
    private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private volatile boolean cut;

    BreakableNetwork(Network network) {
        this.network = network;
    }

    /** Lets no frame pass from now on, in either direction. Connections stay open until {@link #closeConnections}. */
    void cut() {
        cut = true;
    }

    void closeConnections() {
        links.forEach(Link::close);
    }

    void closeListeners() {
        listeners.forEach(Listener::close);
    }

    /** Lets new connections work. */
    void heal() {
        cut = false;
    }

    @Override
    public Listener listen(InetSocketAddress address, int maxFrameBytes, Supplier<ConnectionHandler> handlers)
            throws IOException {
        return remember(network.listen(address, maxFrameBytes, () -> new Handler(handlers.get())));
    }

    @Override
    public Listener listen(
            InetSocketAddress address,
            int maxFrameBytes,
            ListenerSecurity security,
            Supplier<ConnectionHandler> handlers)
            throws IOException {
        return remember(network.listen(address, maxFrameBytes, security, () -> new Handler(handlers.get())));
    }

    @Override
    public void limitConnections(ConnectionLimits limits) {
        network.limitConnections(limits);
    }

    @Override
    public ConnectionUsage connectionUsage() {
        return network.connectionUsage();
    }

    private Listener remember(Listener listener) {
        listeners.add(listener);
        return listener;
    }

    @Override
    public void connect(InetSocketAddress address, int maxFrameBytes, EventLoop loop, ConnectionHandler handler) {
        if (cut) {
            refuse(loop, handler);
        } else {
            network.connect(address, maxFrameBytes, loop, new Handler(handler));
        }
    }

    @Override
    public void connect(
            InetSocketAddress address, int maxFrameBytes, TlsContext tls, EventLoop loop, ConnectionHandler handler) {
        if (cut) {
            refuse(loop, handler);
        } else {
            network.connect(address, maxFrameBytes, tls, loop, new Handler(handler));
        }
    }

    private static void refuse(EventLoop loop, ConnectionHandler handler) {
        loop.execute(() -> handler.closed(null, new Closed(Closed.Cause.LOCAL, "the test has cut this broker off")));
    }

    /** Shows the broker a {@link Link} in place of the real connection. On the connection's loop. */
    private final class Handler implements ConnectionHandler {
        private final ConnectionHandler broker;
        private @Nullable Link link;

        Handler(ConnectionHandler broker) {
            this.broker = broker;
        }

        @Override
        public void opened(Connection connection) {
            link = new Link(connection);
            links.add(link);
            broker.opened(link);
            if (cut) {
                link.close();
            }
        }

        @Override
        public void frame(Connection connection, ByteBuf frame) {
            if (link != null && link.passes()) {
                broker.frame(link, frame);
            } else {
                frame.release();
            }
        }

        @Override
        public void writable(Connection connection) {
            broker.writable(link);
        }

        @Override
        public void closed(Connection connection, Closed why) {
            if (link != null) {
                links.remove(link);
            }
            broker.closed(link == null ? connection : link, why);
        }
    }

    private final class Link implements Connection {
        private final Connection real;
        /** Stays set after healing: a connection that has lost a frame must carry no later one. */
        private volatile boolean broken;

        Link(Connection real) {
            this.real = real;
        }

        boolean passes() {
            if (cut) {
                broken = true;
            }
            return !broken;
        }

        @Override
        public void send(ByteBuf frame) {
            if (passes()) {
                real.send(frame);
            } else {
                frame.release();
            }
        }

        @Override
        public EventLoop loop() {
            return real.loop();
        }

        @Override
        public void moveTo(EventLoop loop) {
            real.moveTo(loop);
        }

        @Override
        public ByteBufAllocator allocator() {
            return real.allocator();
        }

        @Override
        public String remoteAddress() {
            return real.remoteAddress();
        }

        @Override
        public long pendingBytes() {
            return real.pendingBytes();
        }

        @Override
        public long partialFrameBytes() {
            return real.partialFrameBytes();
        }

        @Override
        public boolean isWritable() {
            return real.isWritable();
        }

        @Override
        public void setReading(boolean reading) {
            real.setReading(reading);
        }

        @Override
        public void setAdmission(FrameAdmission admission) {
            real.setAdmission(admission);
        }

        @Override
        public long memoryBytes(ByteBuf frame) {
            return real.memoryBytes(frame);
        }

        @Override
        public void setShortOfMemory(boolean isShort) {
            real.setShortOfMemory(isShort);
        }

        @Override
        public void setMaxFrameBytes(int bytes) {
            real.setMaxFrameBytes(bytes);
        }

        @Override
        public void authenticated() {
            real.authenticated();
        }

        @Override
        public @Nullable X509Certificate peerCertificate() {
            return real.peerCertificate();
        }

        @Override
        public @Nullable X509Certificate localCertificate() {
            return real.localCertificate();
        }

        @Override
        public void close() {
            real.close();
        }
    }
}
