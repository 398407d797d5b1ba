package io.flotilla.broker.net;

import io.flotilla.broker.env.ClientTurns;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.FrameAdmission;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.wire.frame.ApiKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One socket. Frames sent on the loop go to Netty at once and are flushed when the loop's turn ends; frames sent from other
 * threads pass through a {@link SendQueue}.
 */
sealed class NettyConnection extends ChannelInboundHandlerAdapter implements Connection permits TlsConnection {
    private static final Logger LOG = LoggerFactory.getLogger(NettyConnection.class);
    /** How long a closing connection may take to send what is queued. */
    private static final long LINGER_SECONDS = 5;

    private static final int MAX_BYTES_WITHOUT_TURN = 16 << 10;

    private final Channel channel;
    /** Changes only in {@link #moveTo}. */
    private volatile NettyLoop loop;

    private final ConnectionHandler handler;
    private final FrameReader reader;
    private final FrameWriter writer;
    private final ConnectionGuard guard;
    private final ReadGate gate;
    private final IdleTimer idle;

    private final LogThrottle logThrottle;
    private final String remoteAddress;

    private final Runnable flush = this::flushInTurn;
    private final SendQueue queue = new SendQueue(this::write, flush);
    private final FrameReader.Flow flow = new ReadFlow();
    private final Consumer<ByteBuf> deliverFrame = this::deliverFrame;

    /** True from the decision to close, whoever made it; the loop's, but read by senders. */
    private volatile boolean closing;

    private Closed why = new Closed(Closed.Cause.REMOTE, "closed by the other side");
    private boolean reading = true;
    /** A turn is in the loop's {@link ClientTurns}, and the socket is not read until then. */
    private boolean awaitsTurn;

    /** Decrypted bytes behind the frame that waits for its turn. To append them, the reader would copy that frame. */
    private final List<ByteBuf> behind = new ArrayList<>(0);

    /** The socket failed while a frame waited for its turn. An idle loop would have delivered that frame, so a busy one must too. */
    private boolean resetBeforeTurn;

    private boolean delivering;
    private boolean flushScheduled;

    private FrameAdmission admission = (frameBytes, apiKey) -> true;

    /** @param copier null without TLS */
    NettyConnection(
            Channel channel,
            InetSocketAddress remote,
            NettyLoop loop,
            ConnectionHandler handler,
            FrameReader reader,
            long maxIdleMs,
            LogThrottle logThrottle,
            FileCopier copier) {
        this.channel = channel;
        this.remoteAddress = describe(remote);
        this.loop = loop;
        this.handler = handler;
        this.reader = reader;
        this.writer = new FrameWriter(channel, copier);
        this.guard = new ConnectionGuard(this, reader, logThrottle);
        this.gate = new ReadGate(channel);
        this.idle = new IdleTimer(
                channel,
                maxIdleMs,
                writer::unsentBytes,
                () -> close(new Closed(Closed.Cause.LOCAL, "idle for too long")));
        this.logThrottle = logThrottle;
    }

    static String describe(InetSocketAddress address) {
        String host = address.isUnresolved()
                ? address.getHostString()
                : address.getAddress().getHostAddress();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }

    ReadGate gate() {
        return gate;
    }

    /** Joins the channel's pipeline. */
    void install() {
        reader.setSmallReads(this::needsSmallRead);
        FrameBuffers.install(channel, reader, gate);
        installHandlers();
    }

    /** Whether the next read begins a frame that may have to wait while memory is short. Another broker's frames never wait. */
    final boolean needsSmallRead() {
        return admission.isClient() && reader.heldBytes() == 0 && guard.isShortOfMemory();
    }

    final boolean isWithBroker() {
        return !admission.isClient() && !guard.awaitsLogin();
    }

    final void installHandlers() {
        writer.install();
        channel.pipeline().addLast(this);
    }

    ConnectionGuard guard() {
        return guard;
    }

    @Override
    public void authenticated() {
        guard.endLoginLimits();
    }

    boolean isClosing() {
        return closing;
    }

    @Override
    public NettyLoop loop() {
        return loop;
    }

    @Override
    public void moveTo(EventLoop target) {
        if (target != loop) {
            setReading(false);
            loop.execute(() -> channel.deregister().addListener(removed -> leaveFor((NettyLoop) target)));
        }
    }

    private void leaveFor(NettyLoop target) {
        if (closing) {
            channel.close();
            return;
        }
        idle.stop();
        // Queued first, so that whoever sees the new loop finds the channel registered there.
        target.execute(() -> {
            loop = target;
            target.netty().register(channel).addListener(added -> arrived());
        });
        loop = target;
    }

    private void arrived() {
        if (!closing) {
            idle.start();
        }
        setReading(true);
    }

    @Override
    public ByteBufAllocator allocator() {
        return channel.alloc();
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public void send(ByteBuf frame) {
        if (closing) {
            frame.release();
        } else if (loop.inEventLoop()) {
            queue.drain();
            write(frame);
            scheduleFlush();
        } else {
            queue.add(frame, loop);
        }
    }

    @Override
    public long pendingBytes() {
        return queue.bytes() + writer.pendingBytes();
    }

    @Override
    public long partialFrameBytes() {
        return reader.undeliveredBytes();
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void setReading(boolean reading) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> setReading(reading));
        } else if (this.reading != reading) {
            this.reading = reading;
            if (reading) {
                // In a turn of its own: the caller may be in the middle of something, and frames may be waiting here.
                loop.execute(this::resume);
            } else {
                gate.stop();
            }
        }
    }

    @Override
    public void setAdmission(FrameAdmission admission) {
        this.admission = admission;
    }

    @Override
    public long memoryBytes(ByteBuf frame) {
        return writer.memoryBytes(frame);
    }

    @Override
    public void setShortOfMemory(boolean isShort) {
        writer.setShortOfMemory(isShort);
    }

    @Override
    public void setMaxFrameBytes(int bytes) {
        reader.setMaxFrameBytes(bytes);
    }

    @Override
    public void close() {
        if (loop.inEventLoop()) {
            close(new Closed(Closed.Cause.LOCAL, "closed by this side"));
        } else {
            loop.execute(this::close);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        idle.start();
        handler.opened(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (closing) {
            ((ByteBuf) message).release();
            return;
        }
        reader.received(channel.alloc(), (ByteBuf) message);
        deliver(flow);
    }

    /** Takes over a buffer that the frame reader did not provide. Copies it only if it continues a frame. */
    void receive(ByteBuf bytes) {
        if (!closing && reader.heldBytes() == 0) {
            reader.received(channel.alloc(), bytes);
            deliver(flow);
            return;
        }
        try {
            while (bytes.isReadable() && !closing) {
                if (awaitsTurn || !behind.isEmpty()) {
                    behind.add(bytes.retain());
                    return;
                }
                reader.receiveCopy(channel.alloc(), bytes);
                deliver(flow);
            }
        } finally {
            bytes.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable() && !closing) {
            handler.writable(this);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        boolean left = !closing || resetBeforeTurn;
        closing = true;
        int bytes = reader.undeliveredBytes();
        if (left && bytes > 0 && admission.isClient() && !loop.turns().mayRun()) {
            loop.turns().add(ClientTurns.request(ApiKey.PRODUCE.number(), bytes), () -> end(true));
        } else {
            end(left);
        }
    }

    /** @param left whether the other side has closed the connection */
    private void end(boolean left) {
        try {
            drain(behind, left ? bytes -> reader.received(channel.alloc(), bytes) : ByteBuf::release);
            if (left) {
                // Whatever reading waited for: a producer that wants no answers leaves when it has sent its records.
                deliver(() -> true);
            }
        } finally {
            reader.close();
            queue.drain();
            idle.stop();
            guard.closed();
            notifyClosed(why);
        }
    }

    void notifyClosed(Closed why) {
        handler.closed(this, why);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof ReadGate.StoppedException) {
            return;
        }
        if (cause instanceof IOException) {
            resetBeforeTurn |= awaitsTurn && !closing;
            abort(new Closed(Closed.Cause.REMOTE, NetworkErrors.describe(cause)));
        } else {
            logThrottle.log(
                    LOG.atError().setCause(cause), "Connection with {} closed by an unexpected failure", remoteAddress);
            abort(new Closed(Closed.Cause.LOCAL, NetworkErrors.describe(cause)));
        }
    }

    private void deliver(FrameReader.Flow flow) {
        delivering = true;
        idle.active();
        try {
            reader.deliver(channel.alloc(), flow, deliverFrame);
            guard.setPausedBytes(pausedBytes());
            if (isReading()) {
                guard.countUnfinishedFrame();
            }
        } catch (FrameReader.BadFrameException e) {
            logThrottle.log(LOG.atWarn(), "Closing the connection with {}: {}", remoteAddress, e.getMessage());
            close(new Closed(Closed.Cause.LOCAL, e.getMessage()));
        } finally {
            delivering = false;
        }
    }

    private final class ReadFlow implements FrameReader.Flow {
        @Override
        public boolean open() {
            return isReading() && !closing;
        }

        /** Before the login, {@link LoginLimits} bounds the memory. */
        @Override
        public boolean admits(int frameBytes, ByteBuf arrived, int start) {
            return guard.awaitsLogin() || admission.admits(frameBytes, arrived, start);
        }

        @Override
        public boolean hasTurn(int frameBytes, short apiKey) {
            if (!admission.isClient() || takeTurn(ClientTurns.request(apiKey, frameBytes))) {
                return true;
            }
            guard.endUnfinished();
            admission.queued();
            return false;
        }
    }

    /** The read buffer while reading is stopped, less a frame that waits for its turn: the request budget counts that. */
    private int pausedBytes() {
        return isReading() ? 0 : reader.heldBytes() - (awaitsTurn ? reader.undeliveredBytes() : 0);
    }

    private boolean isReading() {
        return reading && !awaitsTurn;
    }

    /** Returns whether work of this kind may run now. If not, reading stops until the turn has come. */
    final boolean takeTurn(int kind) {
        if (!awaitsTurn && !loop.turns().mayRun()) {
            awaitsTurn = true;
            gate.stop();
            loop.turns().add(kind, () -> {
                awaitsTurn = false;
                turnCame();
            });
        }
        return !awaitsTurn;
    }

    void turnCame() {
        resume();
    }

    /** Hands all buffers of a list to a consumer, which may add to the list again. Releases the rest if it throws. */
    static void drain(List<ByteBuf> buffers, Consumer<ByteBuf> consumer) {
        Iterator<ByteBuf> taken = List.copyOf(buffers).iterator();
        buffers.clear();
        try {
            while (taken.hasNext()) {
                consumer.accept(taken.next());
            }
        } finally {
            taken.forEachRemaining(ByteBuf::release);
        }
    }

    private void deliverFrame(ByteBuf frame) {
        guard.frameReceived(frame.readableBytes());
        handler.frame(this, frame);
    }

    private void resume() {
        if (reading && !closing) {
            try {
                deliver(flow);
                if (!awaitsTurn && !behind.isEmpty()) {
                    drain(behind, this::receive);
                }
            } catch (RuntimeException | Error e) {
                // As where it comes of a read: the rest of the stream may begin in the middle of a frame.
                channel.pipeline().fireExceptionCaught(e);
                return;
            }
            flush();
            // Only now, and only if no delivery has stopped reading again.
            if (isReading()) {
                gate.resume();
            }
        }
    }

    private void close(Closed why) {
        if (closing) {
            return;
        }
        queue.drain();
        closing = true;
        this.why = why;
        reader.close();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        idle.stop();
        Future<?> linger = loop.netty().schedule(() -> channel.close(), LINGER_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> linger.cancel(false));
    }

    /** Closes at the end of the loop's turn, without writing anything more. */
    void closeLater(Closed why) {
        closing = true;
        this.why = why;
        loop.execute(channel::close);
    }

    void abort(Closed why) {
        if (!closing) {
            closing = true;
            this.why = why;
        }
        channel.close();
    }

    private void write(ByteBuf frame) {
        if (closing) {
            frame.release();
        } else if (!writer.write(frame)) {
            // The other end would count on this frame: it is told by the end of the connection.
            abort(new Closed(Closed.Cause.LOCAL, "no memory to send"));
        }
    }

    private void scheduleFlush() {
        if (!delivering && !flushScheduled) {
            flushScheduled = true;
            loop.execute(flush);
        }
    }

    /** Large responses take long to write, and those of a fleet fall due together. */
    private void flushInTurn() {
        if (admission.isClient() && writer.unsentBytes() > MAX_BYTES_WITHOUT_TURN) {
            loop.runForClient(FrameWriter.class, this::flush);
        } else {
            flush();
        }
    }

    private void flush() {
        flushScheduled = false;
        if (writer.unsentBytes() > 0) {
            idle.active();
            // Not after every read: TLS takes a buffer and calls its engine even to flush nothing.
            channel.flush();
        }
        long unsent = writer.unsentBytes();
        idle.flushed(unsent);
        guard.flushed(unsent);
    }
}
