package io.flotilla.bench.load.clients;

import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.EventLoop;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** A producer's connection without a socket: it answers each response with the next request. Only its event loop touches its state. */
@NullMarked
final class FeedingConnection implements Connection {
    private static final int MAX_IN_FLIGHT = 5;

    /** A full batch of the default {@code batch.size}. */
    private static final int RECORDS = 15;

    private final EventLoop loop;
    private final ConnectionHandler broker;
    private final RawProduce produce;
    private final ByteBuffer request;
    private final Runnable refill = this::refill;

    private CompletableFuture<Long> result = CompletableFuture.completedFuture(0L);
    private long endNanos;
    private long acknowledged;
    private int inFlight;
    private boolean reading = true;

    private FeedingConnection(EventLoop loop, ConnectionHandler broker, String topic, int partition) {
        this.loop = loop;
        this.broker = broker;
        this.produce = new RawProduce(topic);
        this.request = produce.request(partition, RECORDS);
    }

    static FeedingConnection open(EventLoop loop, ConnectionHandler broker, String topic, int partition) {
        FeedingConnection connection = new FeedingConnection(loop, broker, topic, partition);
        loop.execute(() -> broker.opened(connection));
        return connection;
    }

    /** Completes with the number of acknowledged requests, once the time is up and all have their responses. */
    CompletableFuture<Long> feedUntil(long nanos) {
        CompletableFuture<Long> future = new CompletableFuture<>();
        loop.execute(() -> {
            result = future;
            endNanos = nanos;
            acknowledged = 0;
            refill();
        });
        return future;
    }

    private void refill() {
        boolean running = System.nanoTime() - endNanos < 0;
        while (running && reading && inFlight < MAX_IN_FLIGHT) {
            inFlight++;
            // One copy into a pooled buffer, as reading from a socket makes.
            request.position(Integer.BYTES);
            broker.frame(this, allocator().directBuffer(request.remaining()).writeBytes(request));
        }
        if (!running && inFlight == 0) {
            result.complete(acknowledged);
        }
    }

    @Override
    public void send(ByteBuf frame) {
        if (frame.getShort(frame.readerIndex() + produce.errorPosition()) == 0) {
            acknowledged++;
        }
        frame.release();
        inFlight--;
        loop.execute(refill);
    }

    @Override
    public void setReading(boolean reading) {
        this.reading = reading;
        if (reading) {
            loop.execute(refill);
        }
    }

    @Override
    public void close() {
        result.completeExceptionally(new IOException("the broker closed a connection"));
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public String remoteAddress() {
        return "127.0.0.1:0";
    }

    @Override
    public long pendingBytes() {
        return 0;
    }

    @Override
    public boolean isWritable() {
        return true;
    }
}
