package io.flotilla.broker.request;

import io.flotilla.broker.env.ClientMemory;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.LogThrottle;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hard limit on the direct memory of responses that clients have not read. {@link UnsentResponses} only shrinks each fetch, so
 * hundreds of frozen consumers could still take all of it. Thread-safe.
 */
@NullMarked
final class ClientBacklogs {
    private static final Logger LOG = LoggerFactory.getLogger(ClientBacklogs.class);

    /** A backlog up to this size does not count, which keeps most responses out of the map. */
    static final int FREE_BYTES = 64 << 10;

    /** At the limit, the broker closes a connection whose backlog is this old. */
    static final int STALL_MS = 10_000;

    static final int SWEEP_INTERVAL_MS = 10;

    private record Backlog(long bytes, long sinceNanos, boolean closing) {}

    /** The limit and its reserve of half as much, unless {@link #account} allows less. */
    private final long maxBytes;

    private final Clock clock;
    private final LogThrottle logThrottle;

    /** A connection does not report that its client has read a response, so an entry stays until the next response or sweep. */
    private final Map<Connection, Backlog> backlogs = new ConcurrentHashMap<>();

    /** The sum of {@link #backlogs}. */
    private final ClientMemory.Account account;

    private volatile long nextSweepNanos;

    ClientBacklogs(long limitBytes, ClientMemory memory, Clock clock) {
        this.maxBytes = limitBytes / 2 * 3;
        this.account = memory.newAccount();
        this.clock = clock;
        this.logThrottle = new LogThrottle(clock);
        this.nextSweepNanos = clock.nanoTime();
    }

    /**
     * Sends a response on an open connection, and counts it. Only fetches can be throttled, so at one and a half times the limit it closes
     * the connection instead of adding to its backlog. Call it on the connection's loop.
     */
    void send(Connection connection, ByteBuf response) {
        long pending = connection.pendingBytes();
        if (pending + response.readableBytes() <= FREE_BYTES) {
            connection.send(response);
            return;
        }
        Backlog earlier = pending == 0 ? null : backlogs.get(connection);
        // The pending bytes may include records that are still in their files.
        long total = connection.memoryBytes(response) + Math.min(pending, FREE_BYTES + bytesOf(earlier));
        if (total > FREE_BYTES && isOverfull()) {
            response.release();
            logThrottle.log(
                    LOG.atWarn(),
                    "Closing the connection with {}: its response does not fit, because unread responses exceed their {}"
                            + " bytes of memory",
                    connection.remoteAddress(),
                    limitBytes());
            connection.close();
            return;
        }
        Backlog backlog = new Backlog(total, earlier == null ? clock.nanoTime() : earlier.sinceNanos(), false);
        connection.send(response);
        account.add(total - bytesOf(backlogs.put(connection, backlog)));
    }

    void closed(Connection connection) {
        account.add(-bytesOf(backlogs.remove(connection)));
    }

    /** Returns whether the backlogs have reached the limit. If so, it closes the connections of stalled clients. */
    boolean isFull() {
        long limitBytes = limitBytes();
        if (account.usedBytes() < limitBytes) {
            return false;
        }
        long nowNanos = clock.nanoTime();
        if (nowNanos - nextSweepNanos >= 0) {
            nextSweepNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(SWEEP_INTERVAL_MS);
            backlogs.forEach(this::dropIfSent);
            if (account.usedBytes() >= limitBytes) {
                backlogs.forEach((connection, backlog) -> closeIfStalled(connection, backlog, nowNanos));
            }
        }
        return account.usedBytes() >= limitBytes;
    }

    private boolean isOverfull() {
        if (!isFull() || !exceedsReserve()) {
            return false;
        }
        // The sum may be one sweep interval old, which is no reason to close a connection.
        backlogs.forEach(this::dropIfSent);
        return exceedsReserve();
    }

    private boolean exceedsReserve() {
        return account.usedBytes() >= account.limitBytes(maxBytes);
    }

    private long limitBytes() {
        return account.limitBytes(maxBytes) / 3 * 2;
    }

    private void dropIfSent(Connection connection, Backlog backlog) {
        if (connection.pendingBytes() == 0 && backlogs.remove(connection, backlog)) {
            account.add(-backlog.bytes());
        }
    }

    private void closeIfStalled(Connection connection, Backlog backlog, long nowNanos) {
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - backlog.sinceNanos());
        if (waitedMs >= STALL_MS
                && !backlog.closing()
                && backlogs.replace(connection, backlog, new Backlog(backlog.bytes(), backlog.sinceNanos(), true))) {
            logThrottle.log(
                    LOG.atWarn(),
                    "Closing the connection with {}: it has left a response unread for {} s, and unread responses fill"
                            + " their {} bytes of memory",
                    connection.remoteAddress(),
                    waitedMs / 1000,
                    limitBytes());
            connection.close();
        }
    }

    private static long bytesOf(@Nullable Backlog backlog) {
        return backlog == null ? 0 : backlog.bytes();
    }
}
