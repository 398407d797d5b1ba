package io.flotilla.broker.replica.report;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.metrics.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** What all replicas of a broker count together. Thread-safe. */
@NullMarked
public final class ReplicaMetrics {
    public final Timing commits;
    public final Counter elections;

    /** Outlives the replicas, so that a topic's counters do not fall when a partition moves away. */
    private final Map<UUID, TopicTraffic> topics = new ConcurrentHashMap<>();

    private long lastDeletion = -1;

    public ReplicaMetrics(Metrics metrics) {
        this.commits = metrics.commits;
        this.elections = metrics.counter("flotilla_elections_won", "Elections that replicas on this broker won");
    }

    public TopicTraffic traffic(UUID topicId) {
        return topics.computeIfAbsent(topicId, id -> new TopicTraffic());
    }

    /** Like {@link #traffic}, but creates no counters, so the id may come from a client. */
    public Optional<TopicTraffic> find(UUID topicId) {
        return Optional.ofNullable(topics.get(topicId));
    }

    /** Returns the counters of applications' topics, without those in which brokers keep offsets and transactions. */
    public List<TopicTraffic> ofUserTopics(MetadataImage image) {
        List<TopicTraffic> found = new ArrayList<>();
        topics.forEach((id, traffic) -> {
            TopicInfo topic = image.topic(id);
            if (topic != null && !topic.internal()) {
                found.add(traffic);
            }
        });
        return found;
    }

    /** Drops the counters of deleted topics. For one thread. */
    public void forgetDeleted(MetadataImage image) {
        if (lastDeletion != image.lastDeletion()) {
            lastDeletion = image.lastDeletion();
            topics.keySet().removeIf(image::isDeleted);
        }
    }
}
