package io.flotilla.broker.dispatch;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.request.FetchMemory;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps responses within their pool. From a third of its limit, fetches and TLS buffers shrink. When unread responses alone take two thirds, fetches are
 * throttled and stalled readers closed. When they take all, a large response closes its connection. Thread-safe.
 */
@NullMarked
final class ResponseMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseMemory.class);

    /** About one batch, which a fetch returns in any case. */
    static final int SMALL_FETCH_BYTES = 1 << 20;
    /** A backlog up to this size does not count, which keeps most responses out of the map. */
    static final int FREE_BYTES = 64 << 10;

    static final int STALL_MS = 10_000;
    static final int SWEEP_INTERVAL_MS = 10;

    private record Backlog(long bytes, long sinceNanos, boolean closing) {}

    private final MemoryPool pool;
    private final Clock clock;
    private final LogThrottle logThrottle;
    /** A connection does not report that its client has read a response, so an entry stays until the next response or sweep. */
    private final Map<Connection, Backlog> backlogs = new ConcurrentHashMap<>();
    /** The sum of {@link #backlogs}. The pool also counts what running fetches hold. */
    private final AtomicLong unreadBytes = new AtomicLong();

    private volatile long nextSweepNanos;

    ResponseMemory(MemoryPool pool, Clock clock) {
        this.pool = pool;
        this.clock = clock;
        this.logThrottle = new LogThrottle(clock);
        this.nextSweepNanos = clock.nanoTime();
    }

    Account account(Connection connection) {
        return new Account(connection);
    }

    /** One connection's part. A fetch may use it on any thread; the other methods belong to the connection's loop. */
    final class Account implements FetchMemory {
        private final Connection connection;
        private final AtomicLong heldBytes = new AtomicLong();
        private volatile int delayMs;
        private boolean mayHaveBacklog;

        private Account(Connection connection) {
            this.connection = connection;
        }

        @Override
        public int getAsInt() {
            return isShort() ? SMALL_FETCH_BYTES : Integer.MAX_VALUE;
        }

        @Override
        public boolean isExhausted() {
            boolean exhausted = isShort() && isThrottling();
            if (exhausted) {
                pool.refuse();
            }
            return exhausted;
        }

        @Override
        public void hold(int bytes) {
            heldBytes.addAndGet(bytes);
            pool.add(bytes);
        }

        @Override
        public void delayResponse(int ms) {
            delayMs = ms;
        }

        /** Returns the delay that the running fetch asked for, once; 0 if there is no memory to keep its response. */
        int takeDelayMs() {
            int ms = delayMs;
            if (ms == 0) {
                return 0;
            }
            delayMs = 0;
            return isShort() ? 0 : ms;
        }

        /** Frees what the answered fetch held. */
        void release() {
            if (heldBytes.get() > 0) {
                pool.add(-heldBytes.getAndSet(0));
            }
        }

        /** Sends and counts a response, or closes the connection if it does not fit. */
        void send(ByteBuf response) {
            long pending = connection.pendingBytes();
            if (pending + response.readableBytes() <= FREE_BYTES) {
                dropBacklog();
                connection.send(response);
                return;
            }
            Backlog earlier = pending == 0 ? null : backlogs.get(connection);
            connection.setShortOfMemory(isShort());
            // The pending bytes may include records that are still in their files.
            long total = connection.memoryBytes(response) + Math.min(pending, FREE_BYTES + bytesOf(earlier));
            if (total > FREE_BYTES && isFull()) {
                response.release();
                close(connection, "its response does not fit");
                return;
            }
            Backlog backlog = new Backlog(total, earlier == null ? clock.nanoTime() : earlier.sinceNanos(), false);
            connection.send(response);
            mayHaveBacklog = true;
            addUnread(total - bytesOf(backlogs.put(connection, backlog)));
        }

        void dropBacklog() {
            if (mayHaveBacklog) {
                mayHaveBacklog = false;
                addUnread(-bytesOf(backlogs.remove(connection)));
            }
        }
    }

    private boolean isShort() {
        long shortBytes = pool.limitBytes() / 3;
        if (pool.usedBytes() >= shortBytes) {
            sweepIfDue();
        }
        return pool.usedBytes() >= shortBytes;
    }

    private boolean isThrottling() {
        return unreadBytes.get() >= pool.limitBytes() / 3 * 2;
    }

    private boolean isFull() {
        if (!isShort() || unreadBytes.get() < pool.limitBytes()) {
            return false;
        }
        // The sum may be one sweep interval old, which is no reason to close a connection.
        backlogs.forEach(this::dropIfSent);
        return unreadBytes.get() >= pool.limitBytes();
    }

    private void sweepIfDue() {
        long nowNanos = clock.nanoTime();
        if (nowNanos - nextSweepNanos >= 0) {
            nextSweepNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(SWEEP_INTERVAL_MS);
            backlogs.forEach(this::dropIfSent);
            if (isThrottling()) {
                backlogs.forEach((connection, backlog) -> closeIfStalled(connection, backlog, nowNanos));
            }
        }
    }

    private void dropIfSent(Connection connection, Backlog backlog) {
        if (connection.pendingBytes() == 0 && backlogs.remove(connection, backlog)) {
            addUnread(-backlog.bytes());
        }
    }

    private void closeIfStalled(Connection connection, Backlog backlog, long nowNanos) {
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - backlog.sinceNanos());
        if (waitedMs >= STALL_MS
                && !backlog.closing()
                && backlogs.replace(connection, backlog, new Backlog(backlog.bytes(), backlog.sinceNanos(), true))) {
            close(connection, "it has left a response unread for " + waitedMs / 1000 + " s");
        }
    }

    private void close(Connection connection, String reason) {
        logThrottle.log(LOG.atWarn(), "Closing the connection with {}: {}", connection.remoteAddress(), reason);
        pool.refuse();
        connection.close();
    }

    private void addUnread(long bytes) {
        unreadBytes.addAndGet(bytes);
        pool.add(bytes);
    }

    private static long bytesOf(@Nullable Backlog backlog) {
        return backlog == null ? 0 : backlog.bytes();
    }
}
