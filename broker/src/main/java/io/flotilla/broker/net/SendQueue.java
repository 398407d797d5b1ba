package io.flotilla.broker.net;

import io.flotilla.broker.env.EventLoop;
import io.netty.buffer.ByteBuf;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Carries frames from other threads to a connection's loop. The first frame wakes the loop for all. Thread-safe. */
@NullMarked
final class SendQueue {
    private final Queue<ByteBuf> frames = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean waking = new AtomicBoolean();
    private final Consumer<ByteBuf> write;
    private final Runnable drainAndFlush;

    SendQueue(Consumer<ByteBuf> write, Runnable flush) {
        this.write = write;
        this.drainAndFlush = () -> {
            waking.set(false);
            drain();
            flush.run();
        };
    }

    void add(ByteBuf frame, EventLoop loop) {
        bytes.addAndGet(FrameReader.LENGTH_BYTES + frame.readableBytes());
        frames.add(frame);
        if (waking.compareAndSet(false, true)) {
            try {
                loop.execute(drainAndFlush);
            } catch (RejectedExecutionException e) {
                // The loop has ended, so only the senders can empty the queue.
                waking.set(false);
                drainTo(ByteBuf::release);
            }
        }
    }

    long bytes() {
        return bytes.get();
    }

    /** Writes the queued frames. Call it on the loop. */
    void drain() {
        drainTo(write);
    }

    private void drainTo(Consumer<ByteBuf> sink) {
        for (ByteBuf frame = frames.poll(); frame != null; frame = frames.poll()) {
            bytes.addAndGet(-(FrameReader.LENGTH_BYTES + frame.readableBytes()));
            sink.accept(frame);
        }
    }
}
