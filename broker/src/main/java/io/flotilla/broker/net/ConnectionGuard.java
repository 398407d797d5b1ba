package io.flotilla.broker.net;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.ListenerSecurity;
import io.flotilla.broker.env.LogThrottle;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes an accepted connection that takes too much before its login, or for an unfinished frame. Lives on the connection's loop. */
@NullMarked
final class ConnectionGuard {
    private static final Logger LOG = LoggerFactory.getLogger(NettyConnection.class);

    private final NettyConnection connection;
    private final FrameReader reader;
    private final LogThrottle logThrottle;

    /** Null once the other end has authenticated, and where it need not. */
    private @Nullable LoginLimits loginLimits;

    /** Null on a connection that this side opened. */
    private @Nullable UnfinishedFrame unfinished;

    /** Null on a connection that this side opened. */
    private @Nullable PausedReads pausedReads;

    /** This connection's part of {@link #pausedReads}. */
    private int pausedBytes;

    ConnectionGuard(NettyConnection connection, FrameReader reader, LogThrottle logThrottle) {
        this.connection = connection;
        this.reader = reader;
        this.logThrottle = logThrottle;
    }

    /** Applies the listener's limits until {@link #endLoginLimits}; {@code dropped} runs if they end the connection. */
    void limitUntilAuthenticated(ListenerSecurity security, ConnectionMemory memory, Runnable dropped) {
        loginLimits = new LoginLimits(security, reader, memory, connection.loop(), reason -> {
            if (loginLimits != null && !connection.isClosing()) {
                logThrottle.log(
                        LOG.atWarn(),
                        "Closing the unauthenticated connection with {}: {}",
                        connection.remoteAddress(),
                        reason);
                dropped.run();
                connection.abort(new Closed(Closed.Cause.LOCAL, reason));
            }
        });
    }

    /** Counts large frames against this memory while they arrive, and any frame's first bytes while it must wait. */
    void limitUnfinishedFrames(ConnectionMemory memory, PausedReads paused) {
        pausedReads = paused;
        unfinished = new UnfinishedFrame(memory, () -> connection.loop().execute(this::evict));
    }

    private void evict() {
        String reason = "unfinished requests have filled their memory, and this connection's is the oldest";
        logThrottle.log(LOG.atWarn(), "Closing the connection with {}: {}", connection.remoteAddress(), reason);
        connection.abort(new Closed(Closed.Cause.LOCAL, reason));
    }

    /** The frame is complete, or will never be. */
    void endUnfinished() {
        if (unfinished != null) {
            unfinished.end();
        }
    }

    void endLoginLimits() {
        if (loginLimits != null) {
            loginLimits.end();
            loginLimits = null;
        }
    }

    boolean awaitsLogin() {
        return loginLimits != null;
    }

    void handshakeReceived(int bytes) {
        if (loginLimits != null) {
            loginLimits.handshakeReceived(bytes);
        }
    }

    void countUnfinishedFrame() {
        if (unfinished != null) {
            unfinished.update(reader.heldBytes());
        }
    }

    void setPausedBytes(int bytes) {
        if (pausedReads != null && bytes != pausedBytes) {
            pausedReads.add((long) bytes - pausedBytes);
            pausedBytes = bytes;
        }
    }

    boolean isShortOfMemory() {
        return pausedReads != null && pausedReads.isShortOfMemory();
    }

    void frameReceived(int bytes) {
        endUnfinished();
        if (loginLimits != null) {
            loginLimits.frameReceived(bytes);
        }
    }

    void flushed(long unsentBytes) {
        if (loginLimits != null) {
            loginLimits.update(unsentBytes);
        }
    }

    void closed() {
        endLoginLimits();
        endUnfinished();
        setPausedBytes(0);
    }
}
