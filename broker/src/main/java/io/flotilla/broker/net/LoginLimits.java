package io.flotilla.broker.net;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.ListenerSecurity;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Holds one accepted connection to a small frame limit, a deadline and a share of memory until it has authenticated. Lives on its loop. */
@NullMarked
final class LoginLimits {
    /** An estimate for the engine and its two record buffers. */
    private static final int TLS_ENGINE_BYTES = 48 << 10;

    /** A handler keeps one request that runs and one that waits. */
    private static final int FRAMES_IN_HANDLER = 2;

    private final FrameReader reader;
    private final int usualFrameBytes;
    private final EventLoop.Timer deadline;
    private final ConnectionMemory.Share share;
    private long handshakeBytes;
    private long largestFrame;

    /** Starts the deadline. {@code drop} closes the connection with a reason, on the loop. */
    LoginLimits(
            ListenerSecurity security,
            FrameReader reader,
            ConnectionMemory memory,
            EventLoop loop,
            Consumer<String> drop) {
        this.reader = reader;
        this.usualFrameBytes = reader.maxFrameBytes();
        reader.setMaxFrameBytes(Math.min(usualFrameBytes, security.maxFrameBytes()));
        this.deadline = loop.schedule(
                () -> drop.accept("it did not authenticate within " + security.timeoutMs()
                        + " ms (connection.authentication.timeout.ms)"),
                security.timeoutMs());
        this.share = memory.share(
                () -> loop.execute(() -> drop.accept("connections that have not authenticated hold too much memory")));
    }

    /** Counts bytes of the TLS handshake, which the engine may keep. */
    void handshakeReceived(int bytes) {
        handshakeBytes += bytes + (handshakeBytes == 0 ? TLS_ENGINE_BYTES : 0);
        update(0);
    }

    void frameReceived(int bytes) {
        largestFrame = Math.max(largestFrame, bytes);
    }

    /** Counts what the connection holds now, with this many bytes of unsent responses. */
    void update(long unsentBytes) {
        share.raiseTo(handshakeBytes + FRAMES_IN_HANDLER * largestFrame + reader.heldBytes() + unsentBytes);
    }

    /** Lifts all limits: the connection has authenticated or closed. */
    void end() {
        deadline.cancel();
        share.release();
        reader.setMaxFrameBytes(usualFrameBytes);
    }
}
