package io.flotilla.broker.http;

import io.flotilla.broker.net.NetworkErrors;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP/1.1 server for read-only pages. One thread of its own does all I/O and rendering, so no client can delay a partition or a
 * sync, and it never waits for a client. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // nothing waits for a connection to close
final class NettyHttpServer {
    private static final int MAX_LINE_BYTES = 8 << 10;
    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final int MAX_BODY_BYTES = 8 << 10;
    private static final long SHUTDOWN_SECONDS = 5;

    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("flotilla-http", true), NioIoHandler.newFactory());

    /** Open connections, ordered by their last response, oldest first. Only the server's thread touches it. */
    private final Set<Channel> connections = new LinkedHashSet<>();

    private final Map<String, Page.Source> pages;
    private final HttpLimits limits;
    private final Channel listener;

    /**
     * Starts serving.
     *
     * @param pages by path
     * @throws IOException when the address cannot be bound
     */
    NettyHttpServer(InetSocketAddress address, Map<String, Page.Source> pages, HttpLimits limits) throws IOException {
        this.pages = pages;
        this.limits = limits;
        ChannelFuture bound = new ServerBootstrap()
                .group(thread)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.ALLOCATOR, new UnpooledByteBufAllocator(false))
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            thread.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS);
            throw new IOException(
                    address.isUnresolved() ? "there is no host of that name" : NetworkErrors.describe(bound.cause()),
                    bound.cause());
        }
        this.listener = bound.channel();
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /** Closes the port and all connections, and waits for the thread to end. Does nothing the second time. */
    void close() {
        if (thread.isShuttingDown()) {
            return;
        }
        thread.execute(() -> {
            listener.close();
            List.copyOf(connections).forEach(Channel::close);
        });
        thread.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
    }

    private void accept(Channel channel) {
        if (connections.size() >= limits.maxConnections()) {
            // Refusing the new one would let stalled clients lock out the health probes.
            Channel oldest = connections.iterator().next();
            connections.remove(oldest);
            oldest.close();
        }
        connections.add(channel);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
        channel.pipeline()
                .addLast(
                        new HttpServerCodec(new HttpDecoderConfig()
                                .setMaxInitialLineLength(MAX_LINE_BYTES)
                                .setMaxHeaderSize(MAX_HEADER_BYTES)),
                        new HttpServerKeepAliveHandler(),
                        new HttpObjectAggregator(MAX_BODY_BYTES),
                        new HttpConnection(channel, pages, limits.timeoutMs(), () -> served(channel)));
    }

    private void served(Channel channel) {
        if (connections.remove(channel)) {
            connections.add(channel);
        }
    }
}
