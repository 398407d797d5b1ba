package io.flotilla.broker.http.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.FullHttpMessage;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import org.jspecify.annotations.Nullable;

/** Collects the body of each request, counts its memory, and explains the refusal of one that is too large. Lives on the I/O thread. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the connection
final class Bodies extends HttpObjectAggregator {
    private final ServerOptions options;
    private final Connections connections;

    Bodies(ServerOptions options, Connections connections) {
        super(options.maxBodyBytes());
        this.options = options;
        this.connections = connections;
    }

    @Override
    protected void aggregate(FullHttpMessage whole, HttpContent part) throws Exception {
        super.aggregate(whole, part);
        connections.update(ctx().channel(), whole.content().readableBytes());
    }

    /** Leaves a body that is announced as too large to {@link #handleOversizedMessage}. */
    @Override
    protected @Nullable Object newContinueResponse(HttpMessage start, int maxBytes, ChannelPipeline pipeline) {
        return isContentLengthInvalid(start, maxBytes) ? null : super.newContinueResponse(start, maxBytes, pipeline);
    }

    /** The connection stays open and discards the body, because a client that is still sending would miss the answer. */
    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
        connections.update(context.channel(), 0);
        Response refusal = options.refusal(
                413, "The request is too large: its body may have at most " + options.maxBodyBytes() + " bytes.");
        boolean bodyFollows = !HttpUtil.is100ContinueExpected(oversized);
        context.writeAndFlush(Exchanges.message(refusal, bodyFollows)).addListener(written -> {
            if (!bodyFollows) {
                context.close();
            }
        });
    }
}
