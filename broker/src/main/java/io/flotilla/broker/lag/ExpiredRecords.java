package io.flotilla.broker.lag;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metrics.Family;
import io.flotilla.broker.metrics.Samples;
import io.flotilla.broker.metrics.SeriesSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Counts the records that this broker, as their leader, let expire before a group had finished them. Kept in memory. Thread-safe. */
public final class ExpiredRecords implements SeriesSource {
    private static final long KEEP_MS = TimeUnit.DAYS.toMillis(7);
    private static final int MAX_COUNTS = 2_000;

    private static final Family RECORDS = Family.counter(
            "flotilla_group_expired_records",
            "Offsets that retention deleted before the group had finished them",
            "group",
            "topic");
    private static final Family AGE = Family.gauge(
            "flotilla_group_expired_age_seconds",
            "Time since retention last deleted records that the group had not finished",
            "group",
            "topic");

    /** What a group has missed of a topic; {@code ageMs} counts from the last deletion. */
    record Loss(String group, String topic, long records, long ageMs) {}

    private record Key(String group, UUID topicId) {}

    private record Count(long records, long lastMs) {}

    private final Map<Key, Count> counts = new ConcurrentHashMap<>();
    private final MetadataCache metadata;
    private final Clock clock;

    public ExpiredRecords(MetadataCache metadata, Clock clock) {
        this.metadata = metadata;
        this.clock = clock;
    }

    void add(String group, UUID topicId, long records) {
        counts.merge(
                new Key(group, topicId),
                new Count(records, clock.millis()),
                (old, added) -> added.lastMs() - old.lastMs() < KEEP_MS
                        ? new Count(old.records() + records, added.lastMs())
                        : added);
        while (counts.size() > MAX_COUNTS) {
            counts.entrySet().stream()
                    .min(Comparator.comparingLong(entry -> entry.getValue().lastMs()))
                    .ifPresent(oldest -> counts.remove(oldest.getKey()));
        }
    }

    List<Loss> losses() {
        MetadataImage image = metadata.image();
        long nowMs = clock.millis();
        List<Loss> losses = new ArrayList<>();
        counts.forEach((key, count) -> {
            TopicInfo topic = image.topic(key.topicId());
            long ageMs = Math.max(0, nowMs - count.lastMs());
            if (topic != null && ageMs < KEEP_MS) {
                losses.add(new Loss(key.group(), topic.name(), count.records(), ageMs));
            }
        });
        return losses;
    }

    @Override
    public List<Family> families() {
        return List.of(RECORDS, AGE);
    }

    @Override
    public void collect(Samples samples) {
        for (Loss loss : losses()) {
            samples.add(Samples.Priority.ACTIVE, RECORDS, loss.records(), loss.group(), loss.topic());
            samples.add(Samples.Priority.ACTIVE, AGE, loss.ageMs() / 1_000, loss.group(), loss.topic());
        }
    }
}
