package io.flotilla.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.FrameAdmission;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ResponseHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** A connection in memory: the test is the client, and moves the loop. Keeps the promises of a real one. */
public final class TestConnection implements Connection {
    private final TestLoop loop;
    private final ConnectionHandler handler;
    private final Queue<ByteBuf> sent = new ArrayDeque<>();
    private final Queue<ByteBuf> waiting = new ArrayDeque<>();
    private FrameAdmission admission = (frameBytes, apiKey) -> true;
    private boolean writable = true;
    private boolean reading = true;
    private boolean closed;
    private long pendingBytes;

    public TestConnection(TestLoop loop, ConnectionHandler handler) {
        this.loop = loop;
        this.handler = handler;
        loop.execute(() -> handler.opened(this));
        loop.run();
    }

    /** The client sends a request; it is delivered when the broker reads. */
    public void request(ApiMessage request, int version, int correlationId) {
        bytes(FrameEncoder.request(
                PooledByteBufAllocator.DEFAULT, request, (short) version, correlationId, "client-1"));
    }

    /** The client sends a frame. */
    public void bytes(ByteBuf frame) {
        waiting.add(frame);
        deliver();
    }

    private void deliver() {
        loop.execute(() -> {
            while (reading && !closed && !waiting.isEmpty() && admits(waiting.element())) {
                handler.frame(this, waiting.poll());
            }
        });
        loop.run();
    }

    private boolean admits(ByteBuf frame) {
        return frame.readableBytes() < Short.BYTES
                || admission.admits(frame.readableBytes(), frame.getShort(frame.readerIndex()));
    }

    /** The client sends the first bytes of a produce, and never the rest. */
    public void announceProduce(int bytes) {
        loop.execute(() -> admission.admits(bytes, ApiKey.PRODUCE.number()));
        loop.run();
    }

    /** The announced frame has arrived in full, and waits for its turn on a busy loop. */
    public void queueAnnounced() {
        admission.queued();
    }

    /** The next response, which must be to this request. Records in it are not valid any more. */
    public ApiMessage response(ApiKey api, int version, int correlationId) {
        return response(api, version, correlationId, response -> {});
    }

    /** Like the other one, but lets the consumer look at records too. */
    public ApiMessage response(ApiKey api, int version, int correlationId, Consumer<ApiMessage> consumer) {
        ByteBuf frame = sent.remove();
        try {
            ResponseHeader header = ResponseHeader.read(frame, api.responseHeaderVersion((short) version));
            assertThat(header.correlationId()).isEqualTo(correlationId);
            ApiMessage response = api.readResponse(frame, (short) version);
            assertThat(frame.isReadable()).as("bytes after the response").isFalse();
            consumer.accept(response);
            return response;
        } finally {
            frame.release();
        }
    }

    public int responses() {
        return sent.size();
    }

    /** Frames the broker has not read. */
    public int unread() {
        return waiting.size();
    }

    public boolean isReading() {
        return reading;
    }

    public boolean isClosed() {
        return closed;
    }

    public void setPendingBytes(long bytes) {
        pendingBytes = bytes;
    }

    /** The client stops, or goes on, taking responses. */
    public void setWritable(boolean writable) {
        this.writable = writable;
        if (writable) {
            loop.execute(() -> handler.writable(this));
            loop.run();
        }
    }

    /** The client goes away. */
    public void drop() {
        loop.execute(() -> end(new Closed(Closed.Cause.REMOTE, "the client went away")));
        loop.run();
        sent.forEach(ByteBuf::release);
        sent.clear();
    }

    /** The client's last requests arrive together with the connection's end, so the broker gets them even if it does not read. */
    public void leaveAfter(int version, ApiMessage... requests) {
        for (ApiMessage request : requests) {
            ByteBuf frame =
                    FrameEncoder.request(PooledByteBufAllocator.DEFAULT, request, (short) version, 0, "client-1");
            loop.execute(() -> handler.frame(this, frame));
        }
        drop();
    }

    private void end(Closed why) {
        if (!closed) {
            closed = true;
            waiting.forEach(ByteBuf::release);
            waiting.clear();
            handler.closed(this, why);
        }
    }

    @Override
    public TestLoop loop() {
        return loop;
    }

    @Override
    public String remoteAddress() {
        return "10.0.0.7:4711";
    }

    @Override
    public void send(ByteBuf frame) {
        if (closed) {
            frame.release();
        } else {
            sent.add(frame);
        }
    }

    @Override
    public long pendingBytes() {
        return pendingBytes;
    }

    @Override
    public boolean isWritable() {
        return writable;
    }

    @Override
    public void setReading(boolean reading) {
        this.reading = reading;
        if (reading) {
            loop.execute(this::deliver);
        }
    }

    @Override
    public void setAdmission(FrameAdmission admission) {
        this.admission = admission;
    }

    @Override
    public void close() {
        loop.execute(() -> end(new Closed(Closed.Cause.LOCAL, "closed")));
    }
}
