package io.flotilla.broker.net;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.ConnectionLimits;
import io.flotilla.broker.env.ConnectionUsage;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.ListenerSecurity;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.Network;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.env.TlsContext;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.ConnectionSlots.Admission;
import io.flotilla.broker.net.ConnectionSlots.ListenerSlots;
import io.flotilla.broker.peer.BrokersOnly;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TCP through Netty, on the loops of a {@link NettyScheduler}. */
public final class NettyNetwork implements Network {
    private static final Logger LOG = LoggerFactory.getLogger(NettyNetwork.class);
    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int DNS_THREADS = 8;
    private static final long DNS_REFRESH_SECONDS = 30;
    private static final String TRUSTED_PROXIES = "listener.name.NAME.proxy.protocol.trusted.proxies";

    /**
     * What the system holds of the frames for another broker and has not begun to send. It would take megabytes, behind which heartbeats
     * wait for seconds where the network is slow.
     */
    private static final long MOST_UNSENT_BYTES = 256 << 10;

    private static final WriteBufferWaterMark WATER_MARKS = new WriteBufferWaterMark(256 << 10, 1 << 20);

    private final NettyScheduler scheduler;
    private final NetworkLimits limits;
    private final Metrics metrics;
    private final ConnectionSlots slots;
    private final HostOverrides overrides;
    private final HostResolver resolver;

    private final ConnectionMemory unauthenticated;
    private final ConnectionMemory unfinished;
    private final PausedReads pausedReads;
    private final ByteBufAllocator allocator;
    private final LogThrottle logThrottle = new LogThrottle(new SystemClock());

    public NettyNetwork(NettyScheduler scheduler, NetworkLimits limits, Metrics metrics) {
        this(scheduler, limits, metrics, MemoryPlan.ofJvm(System::nanoTime));
    }

    NettyNetwork(NettyScheduler scheduler, NetworkLimits limits, Metrics metrics, MemoryPlan memory) {
        this.unauthenticated = new ConnectionMemory(memory.pool(Pool.LOGINS));
        this.unfinished = new ConnectionMemory(memory.pool(Pool.PARTIAL_REQUESTS));
        this.pausedReads = new PausedReads(memory.pool(Pool.PARTIAL_REQUESTS));
        this.allocator = memory.direct().watch(PooledByteBufAllocator.DEFAULT);
        this.scheduler = scheduler;
        this.limits = limits;
        this.metrics = metrics;
        Executor dnsThreads = scheduler.pool("dns", DNS_THREADS);
        this.overrides = new HostOverrides(InetAddress::getAllByName, dnsThreads, logThrottle);
        this.slots = new ConnectionSlots(
                limits.maxConnections(), limits.maxConnectionsPerIp(), limits.backlog(), overrides::limitOf);
        this.resolver = new HostResolver(InetAddress::getByName, dnsThreads, logThrottle);
        metrics.connections.follow(slots::open);
        metrics.unauthenticatedBytes.follow(memory.pool(Pool.LOGINS)::usedBytes);
    }

    @Override
    public Listener listen(InetSocketAddress address, int maxFrameBytes, Supplier<ConnectionHandler> handlers)
            throws IOException {
        return listen(address, maxFrameBytes, null, handlers);
    }

    @Override
    public Listener listen(
            InetSocketAddress address,
            int maxFrameBytes,
            ListenerSecurity security,
            Supplier<ConnectionHandler> handlers)
            throws IOException {
        ProxyAcceptor proxies = security == null || security.proxies() == null
                ? null
                : new ProxyAcceptor(security.proxies(), limits.backlog(), logThrottle);
        ListenerSlots listener = new ListenerSlots();
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(scheduler.group())
                .channel(scheduler.transport().serverChannel())
                .option(ChannelOption.SO_BACKLOG, limits.backlog())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(
                                channel,
                                proxies,
                                client -> serve(channel, client, listener, maxFrameBytes, security, handlers));
                    }
                });
        if (limits.sendBufferBytes() > 0) {
            bootstrap.childOption(ChannelOption.SO_SNDBUF, limits.sendBufferBytes());
        }
        if (limits.receiveBufferBytes() > 0) {
            // Of the listening socket, from which accepted ones have it: they offer a window before they are seen here.
            bootstrap.option(ChannelOption.SO_RCVBUF, limits.receiveBufferBytes());
        }
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            String why =
                    address.isUnresolved() ? "there is no host of that name" : NetworkErrors.describe(bound.cause());
            throw new IOException("cannot listen on " + NettyConnection.describe(address) + ": " + why, bound.cause());
        }
        scheduler.channels().add(bound.channel());
        Future<?> refreshes = bound.channel()
                .eventLoop()
                .scheduleWithFixedDelay(overrides::refresh, DNS_REFRESH_SECONDS, DNS_REFRESH_SECONDS, TimeUnit.SECONDS);
        bound.channel().closeFuture().addListener(closed -> refreshes.cancel(false));
        return new BoundListener(bound.channel(), slots, listener);
    }

    @Override
    public void connect(InetSocketAddress address, int maxFrameBytes, EventLoop loop, ConnectionHandler handler) {
        connect(address, maxFrameBytes, null, loop, handler);
    }

    @Override
    public void connect(
            InetSocketAddress address, int maxFrameBytes, TlsContext tls, EventLoop loop, ConnectionHandler handler) {
        if (!address.isUnresolved()) {
            connectResolved(address, maxFrameBytes, tls, (NettyLoop) loop, handler);
            return;
        }
        resolver.resolve(address.getHostString(), loop).whenComplete((host, unknown) -> {
            if (unknown == null) {
                connectResolved(
                        new InetSocketAddress(host, address.getPort()), maxFrameBytes, tls, (NettyLoop) loop, handler);
            } else {
                loop.execute(() -> handler.closed(
                        null, new Closed(Closed.Cause.UNREACHABLE, "unknown host " + address.getHostString())));
            }
        });
    }

    @Override
    public void limitConnections(ConnectionLimits connections) {
        overrides.set(connections.overrides());
        slots.limit(connections.max(), connections.maxPerHost());
    }

    @Override
    public int maxLanes() {
        return slots.maxLanes();
    }

    @Override
    public ConnectionUsage connectionUsage() {
        return slots.usage();
    }

    private void connectResolved(
            InetSocketAddress address, int maxFrameBytes, TlsContext tls, NettyLoop loop, ConnectionHandler handler) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop.netty())
                .channel(scheduler.transport().channel())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        if (channel.config() instanceof EpollSocketChannelConfig config) {
                            config.setTcpNotSentLowAt(MOST_UNSENT_BYTES);
                        }
                        start(channel, address, maxFrameBytes, loop, handler, 0, tlsSetup(tls, null));
                    }
                });
        bootstrap.connect(address).addListener((ChannelFuture connected) -> {
            if (!connected.isSuccess()) {
                // Where no socket could be had, as too many files are open, this is no thread of ours.
                loop.execute(() -> handler.closed(null, whyNot(connected.cause())));
            }
        });
    }

    private static Closed whyNot(Throwable cause) {
        boolean refused = cause instanceof ConnectException
                && !(cause instanceof ConnectTimeoutException)
                && String.valueOf(cause.getMessage()).contains("refused");
        return new Closed(refused ? Closed.Cause.REFUSED : Closed.Cause.UNREACHABLE, NetworkErrors.describe(cause));
    }

    /** @param proxies null if the listener trusts none */
    private void accept(SocketChannel channel, ProxyAcceptor proxies, Consumer<InetSocketAddress> serve) {
        InetSocketAddress remote = channel.remoteAddress();
        if (remote == null) {
            // Gone again before it was accepted.
            channel.close();
        } else if (proxies == null) {
            channel.pipeline().addLast(new ProxyAcceptor.HeaderRefuser(TRUSTED_PROXIES, logThrottle));
            serve.accept(remote);
        } else {
            scheduler.channels().add(channel);
            channel.config().setAllocator(allocator);
            // A header has no frames: this reader stays empty, and the connection replaces it.
            FrameBuffers.install(channel, new FrameReader(0), new ReadGate(channel));
            proxies.accept(channel, serve);
        }
    }

    private void serve(
            SocketChannel channel,
            InetSocketAddress remote,
            ListenerSlots listener,
            int maxFrameBytes,
            ListenerSecurity security,
            Supplier<ConnectionHandler> handlers) {
        ConnectionSlots.Slot slot = slots.claim(remote.getAddress(), listener);
        channel.closeFuture().addListener(closed -> slots.release(slot));
        if (slot.admission == Admission.REFUSED) {
            channel.close();
            refused(NettyConnection.describe(remote));
        } else {
            metrics.connectionsAccepted.increment();
            NettyLoop loop = scheduler.loopOf(channel.eventLoop());
            ConnectionHandler handler = handlers.get();
            if (slot.admission == Admission.BROKERS_ONLY) {
                handler = new BrokersOnly(handler, this::refused);
            } else if (slot.admission == Admission.WAITING) {
                logThrottle.log(
                        LOG.atWarn(),
                        "The connection from {} waits until another one closes: max.connections of the broker or the listener are open",
                        NettyConnection.describe(remote));
                handler = new WaitingConnection(handler, slot.turn);
            }
            TlsConnection.Setup tls = security == null ? null : tlsSetup(security.tls(), security);
            NettyConnection connection = start(channel, remote, maxFrameBytes, loop, handler, limits.maxIdleMs(), tls);
            connection.guard().limitUnfinishedFrames(unfinished, pausedReads);
            if (security != null && (security.needsLogin() || tls != null)) {
                connection
                        .guard()
                        .limitUntilAuthenticated(security, unauthenticated, metrics.unauthenticatedDropped::increment);
            }
        }
    }

    /** Returns null for plaintext. */
    private TlsConnection.Setup tlsSetup(TlsContext tls, ListenerSecurity listener) {
        return tls == null ? null : new TlsConnection.Setup(tls, listener, scheduler.blocking());
    }

    private void refused(String remote) {
        metrics.connectionsRefused.increment();
        logThrottle.log(
                LOG.atWarn(),
                "Refusing a connection from {}: max.connections are open and {} more wait, or its host has reached"
                        + " max.connections.per.ip or its override",
                remote,
                limits.backlog());
    }

    private NettyConnection start(
            SocketChannel channel,
            InetSocketAddress remote,
            int maxFrameBytes,
            NettyLoop loop,
            ConnectionHandler handler,
            long maxIdleMs,
            TlsConnection.Setup tls) {
        scheduler.channels().add(channel);
        FrameReader reader = new FrameReader(maxFrameBytes);
        NettyConnection connection = tls == null
                ? new NettyConnection(channel, remote, loop, handler, reader, maxIdleMs, logThrottle, null)
                : new TlsConnection(channel, remote, loop, handler, reader, maxIdleMs, logThrottle, tls);
        channel.config().setTcpNoDelay(true);
        channel.config().setKeepAlive(true);
        channel.config().setAllocator(allocator);
        channel.config().setWriteBufferWaterMark(WATER_MARKS);
        channel.config().setMessageSizeEstimator(FileParts.SIZES);
        connection.install();
        return connection;
    }

    private record BoundListener(Channel channel, ConnectionSlots slots, ListenerSlots own) implements Listener {
        @Override
        public void limitConnections(int max, boolean servesBrokers) {
            slots.limit(own, max, servesBrokers);
        }

        @Override
        public InetSocketAddress address() {
            return (InetSocketAddress) channel.localAddress();
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
