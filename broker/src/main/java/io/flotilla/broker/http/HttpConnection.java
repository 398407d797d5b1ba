package io.flotilla.broker.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of one HTTP connection, one at a time: it renders the next page only after the previous one has left, so a
 * client that does not read holds one page of memory. Lives on the server's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // nothing waits for a connection to close
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final int MAX_PIPELINED_REQUESTS = 32;

    /** What a request asks for; the path is null if the request is malformed. */
    private record Request(HttpMethod method, @Nullable String path, boolean keepAlive) {}

    private final Channel channel;
    private final Map<String, Page.Source> pages;
    private final long timeoutMs;
    private final Runnable served;

    /** Requests whose responses have not left; the first one is being answered. */
    private final Queue<Request> requests = new ArrayDeque<>();

    private Future<?> timeout;

    /** Starts the connection's timeout; runs {@code served} after each response. */
    HttpConnection(Channel channel, Map<String, Page.Source> pages, long timeoutMs, Runnable served) {
        this.channel = channel;
        this.pages = pages;
        this.timeoutMs = timeoutMs;
        this.served = served;
        this.timeout = closeLater(channel, timeoutMs);
    }

    private static Future<?> closeLater(Channel channel, long delayMs) {
        return channel.eventLoop().schedule(() -> channel.close(), delayMs, TimeUnit.MILLISECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (requests.size() == MAX_PIPELINED_REQUESTS) {
            channel.close();
            return;
        }
        String path = pathOf(request);
        requests.add(new Request(request.method(), path, path != null && HttpUtil.isKeepAlive(request)));
        if (requests.size() == 1) {
            respond();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        timeout.cancel(false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("Closing the HTTP connection with {}", channel.remoteAddress(), cause);
        channel.close();
    }

    private static @Nullable String pathOf(FullHttpRequest request) {
        try {
            return request.decoderResult().isSuccess() ? new URI(request.uri()).getPath() : null;
        } catch (URISyntaxException e) {
            return null;
        }
    }

    private void respond() {
        Request request = requests.element();
        Page page = render(request);
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(page.status()), Unpooled.wrappedBuffer(page.body()));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, page.contentType())
                .setInt(HttpHeaderNames.CONTENT_LENGTH, page.body().length)
                .set(
                        HttpHeaderNames.CONNECTION,
                        request.keepAlive() ? HttpHeaderValues.KEEP_ALIVE : HttpHeaderValues.CLOSE);
        // The next response waits for a later turn, so that other connections get theirs in between.
        channel.writeAndFlush(response)
                .addListener(written -> channel.eventLoop().schedule(this::responded, 0, TimeUnit.MILLISECONDS));
    }

    private void responded() {
        if (!channel.isActive()) {
            return;
        }
        timeout.cancel(false);
        timeout = closeLater(channel, timeoutMs);
        served.run();
        requests.remove();
        if (!requests.isEmpty()) {
            respond();
        }
    }

    private Page render(Request request) {
        if (request.path() == null) {
            return Page.text(400, "malformed or oversized request\n");
        }
        Page.Source source = pages.get(request.path());
        if (source == null) {
            return Page.text(404, "no such page; there are " + String.join(", ", pages.keySet()) + "\n");
        }
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            return Page.text(405, "only GET and HEAD are allowed\n");
        }
        try {
            return source.render();
        } catch (IOException | RuntimeException e) {
            LOG.error("Failed to render {}", request.path(), e);
            return Page.text(500, "failed to render the page; see the broker's log\n");
        }
    }
}
