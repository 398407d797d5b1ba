package io.flotilla.broker.monitor;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.dir.DirectoryView;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.DiskTrend;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.TopicGrowth;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures how fast each log directory fills, and with which topics. It looks back 30 to 60 minutes, which spans several rounds of
 * retention, or to the broker's start. Thread-safe.
 */
public final class DiskTrends {
    private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(30);

    /** Replicas publish their sizes only every few seconds. */
    private static final long MIN_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_TOPICS = 3;

    record Usage(long freeBytes, Map<String, Long> topicBytes) {
        long allTopicsBytes() {
            return topicBytes.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private record Sample(long nanos, Map<DirectoryView, Usage> directories) {}

    private final Replicas replicas;
    private final Clock clock;
    private final long reserveBytes;
    private volatile @Nullable Sample older;
    private @Nullable Sample newer;

    public DiskTrends(Replicas replicas, Clock clock, long reserveBytes) {
        this.replicas = replicas;
        this.clock = clock;
        this.reserveBytes = reserveBytes;
    }

    /** Takes a sample if one is due. Call every few seconds on one loop, once the broker has begun to open its replicas. */
    public void tick() {
        // A replica that opens later would look like growth.
        if (newer == null
                ? replicas.opening().waiting() == 0
                : clock.nanoTime() - newer.nanos() >= SAMPLE_INTERVAL_NANOS) {
            Sample now = sample();
            older = newer == null ? now : newer;
            newer = now;
        }
    }

    /** Visits every replica. Empty during the broker's first seconds. */
    public List<DiskTrend> describe() {
        Sample start = older;
        if (start == null || clock.nanoTime() - start.nanos() < MIN_WINDOW_NANOS) {
            return List.of();
        }
        Sample now = sample();
        long windowMs = TimeUnit.NANOSECONDS.toMillis(now.nanos() - start.nanos());
        return now.directories().entrySet().stream()
                .map(entry -> trend(
                        entry.getKey().path().toAbsolutePath().toString(),
                        reserveBytes,
                        windowMs,
                        start.directories().getOrDefault(entry.getKey(), entry.getValue()),
                        entry.getValue()))
                .toList();
    }

    static DiskTrend trend(String path, long reserveBytes, long windowMs, Usage before, Usage now) {
        List<TopicGrowth> growing = now.topicBytes().entrySet().stream()
                .map(topic -> new TopicGrowth(
                        topic.getKey(), topic.getValue() - before.topicBytes().getOrDefault(topic.getKey(), 0L)))
                .filter(topic -> topic.bytes() > 0)
                .sorted(Comparator.comparingLong(TopicGrowth::bytes).reversed())
                .limit(MAX_TOPICS)
                .toList();
        long usedBytes = before.freeBytes() - now.freeBytes();
        long topicsBytes = Math.max(0, now.allTopicsBytes() - before.allTopicsBytes());
        return new DiskTrend(
                path,
                windowMs,
                usedBytes,
                Math.max(0, now.freeBytes() - reserveBytes),
                growing,
                Math.max(0, usedBytes - topicsBytes));
    }

    private Sample sample() {
        Map<DirectoryView, Usage> usages = new LinkedHashMap<>();
        replicas.directories()
                .working()
                .forEach(directory -> usages.put(directory, new Usage(directory.lastFreeSpace(), new HashMap<>())));
        for (ReplicaView replica : replicas.all()) {
            Usage usage = usages.get(replica.directory());
            if (usage != null) {
                usage.topicBytes().merge(replica.topic(), replica.sizeBytes(), Long::sum);
            }
        }
        return new Sample(clock.nanoTime(), usages);
    }
}
