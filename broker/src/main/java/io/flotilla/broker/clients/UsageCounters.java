package io.flotilla.broker.clients;

import io.flotilla.broker.quota.QuotaPause;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeTopicUsageResponse;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a connection, or a client over several connections, has written to one topic or read from it. One thread writes at a time. The
 * fields are plain, so another thread may read values that are slightly behind. Times are by the broker's monotonic clock.
 */
final class UsageCounters {
    /** Rates cover the current window and the one before it. All counters share the windows, so they can be added. */
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double DAY_NANOS = TimeUnit.DAYS.toNanos(1);

    final UUID topicId;
    final boolean writes;

    /** Set only in the sums of an answer. */
    boolean connected;

    /** Null until the first fetch of an open connection that has a position. */
    FetchPositions.@Nullable Key positionsKey;

    private long firstNanos;
    private long lastNanos;
    private long connections;
    private long bytes;
    private long batches;
    private long records;

    /** The bytes in the window of {@link #lastNanos}, and in the one before. */
    private long windowBytes;

    private long earlierWindowBytes;

    private long refusals;
    private ErrorCode refusal = ErrorCode.NONE;
    private long refusalNanos;
    private @Nullable QuotaPause pause;

    UsageCounters(UUID topicId, boolean writes, long nowNanos) {
        this.topicId = topicId;
        this.writes = writes;
        this.firstNanos = nowNanos;
        this.lastNanos = nowNanos;
    }

    /** Returns counters at zero that can take this one's {@link #add addition}. */
    UsageCounters blank() {
        return new UsageCounters(topicId, writes, lastNanos);
    }

    boolean isOf(UUID topic, boolean writer) {
        return writes == writer && topicId.equals(topic);
    }

    void transferred(int size, long nowNanos) {
        advance(nowNanos);
        bytes += size;
        windowBytes += size;
    }

    void appended(int size, int recordCount, long nowNanos) {
        transferred(size, nowNanos);
        batches++;
        records += recordCount;
    }

    void refused(ErrorCode error, long nowNanos) {
        advance(nowNanos);
        refusals++;
        refusalNanos = nowNanos;
        refusal = error;
    }

    void paused(@Nullable QuotaPause other) {
        if (other != null && (pause == null || other.atNanos() - pause.atNanos() > 0)) {
            pause = other;
        }
    }

    void countConnection() {
        connections++;
    }

    private void advance(long nowNanos) {
        if (nowNanos - lastNanos > 0) {
            long window = window(nowNanos);
            earlierWindowBytes = bytesIn(window - 1);
            windowBytes = bytesIn(window);
            lastNanos = nowNanos;
        }
    }

    private static long window(long nanos) {
        return Math.floorDiv(nanos, WINDOW_NANOS);
    }

    private long bytesIn(long window) {
        long age = window(lastNanos) - window;
        return age == 0 ? windowBytes : age == 1 ? earlierWindowBytes : 0;
    }

    void add(UsageCounters other) {
        advance(other.lastNanos);
        windowBytes += other.bytesIn(window(lastNanos));
        earlierWindowBytes += other.bytesIn(window(lastNanos) - 1);
        if (other.firstNanos - firstNanos < 0) {
            firstNanos = other.firstNanos;
        }
        connections += other.connections;
        bytes += other.bytes;
        batches += other.batches;
        records += other.records;
        if (other.refusals > 0 && (refusals == 0 || other.refusalNanos - refusalNanos >= 0)) {
            refusal = other.refusal;
            refusalNanos = other.refusalNanos;
        }
        refusals += other.refusals;
        paused(other.pause);
    }

    long bytes() {
        return bytes;
    }

    long idleNanos(long nowNanos) {
        return Math.max(0, nowNanos - lastNanos);
    }

    /** Grows slowly with the client's connections and the time over which it used the topic, and fades over days without use. */
    double steadiness(long nowNanos) {
        double seconds = (double) (lastNanos - firstNanos) / SECOND_NANOS;
        return Math.log1p(connections + seconds) / (1 + idleNanos(nowNanos) / DAY_NANOS);
    }

    long bytesPerSecond(long nowNanos) {
        long window = window(nowNanos);
        long coveredNanos = Math.min(WINDOW_NANOS + Math.floorMod(nowNanos, WINDOW_NANOS), nowNanos - firstNanos);
        double recent = (double) (bytesIn(window) + bytesIn(window - 1));
        return (long) Math.ceil(recent * SECOND_NANOS / Math.max(SECOND_NANOS, coveredNanos));
    }

    DescribeTopicUsageResponse.Client describe(TopicClient who, RackTraffic racks, long nowNanos) {
        ClientNames names = who.names();
        var client = DescribeTopicUsageResponse.Client.builder()
                .writes(writes)
                .others(names == null)
                .rack(who.rack())
                .crossRack(racks.crosses(who.rack()))
                .connected(connected)
                .bytes(bytes)
                .bytesPerSecond(bytesPerSecond(nowNanos))
                .batches(batches)
                .records(records)
                .idleMs(ageMs(lastNanos, nowNanos))
                .refusals(refusals)
                .refusalCode(refusal.code())
                .refusalAgeMs(refusals == 0 ? 0 : ageMs(refusalNanos, nowNanos))
                .throttle(
                        pause == null
                                ? null
                                : new DescribeTopicUsageResponse.Throttle(
                                        ageMs(pause.atNanos(), nowNanos),
                                        pause.pauseMs(),
                                        pause.key().title(),
                                        ClientNames.clip(pause.entity().toString()),
                                        pause.value()));
        if (names != null) {
            client.user(names.user()).clientId(names.clientId()).address(names.address());
        }
        return client.build();
    }

    private static long ageMs(long thenNanos, long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - thenNanos));
    }
}
