package io.flotilla.broker.tier.restore;

import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.tier.StoreCalls;
import io.flotilla.broker.tier.backup.Backups;
import io.flotilla.broker.tier.backup.Revision;
import io.flotilla.wire.message.SavedTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Has the metadata leader save the settings of tiered topics whenever they change. Runs on the metadata loop. */
public final class TopicBackups {
    private final EventLoop loop;
    private final StoreCalls store;
    private final Clock clock;

    /** What the store has, as far as this term knows, without the time; empty for a topic whose tiering was switched off. */
    private final Map<UUID, Optional<SavedTopic>> saved = new HashMap<>();

    private Revision complete = Revision.ONLY;
    private int term;

    public TopicBackups(EventLoop loop, StoreCalls store, Clock clock) {
        this.loop = loop;
        this.store = store;
        this.clock = clock;
    }

    /** Saves what has changed, one topic at a time, and stops at the first failure. Calls must not overlap. */
    public CompletableFuture<Void> save(MetadataImage image, ConfigLayers layers, int leaderTerm) {
        Revision revision = new Revision(leaderTerm, image.offset());
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        if (revision.equals(complete)) {
            return done;
        }
        saved.keySet().removeIf(id -> term != leaderTerm || image.topic(id) == null);
        term = leaderTerm;
        for (TopicInfo topic : image.topics()) {
            boolean tiered = TopicProperties.REMOTE_STORAGE.value(topic.configs(), layers);
            Optional<SavedTopic> now = tiered ? Optional.of(describe(topic, layers)) : Optional.empty();
            boolean concerned = tiered
                    || saved.containsKey(topic.id())
                    || TopicProperties.REMOTE_DELETE_ON_DISABLE.value(topic.configs(), layers);
            if (concerned && !now.equals(saved.get(topic.id()))) {
                done = done.thenCompose(nothing -> save(image.clusterId(), topic.id(), revision, now));
            }
        }
        return done.thenRun(() -> complete = revision);
    }

    private CompletableFuture<Void> save(String clusterId, UUID id, Revision revision, Optional<SavedTopic> topic) {
        long nowMs = clock.millis();
        // A call that fails may have taken effect.
        saved.remove(id);
        return store.run(loop, objects -> {
                    Backups backups = new Backups(objects);
                    if (topic.isPresent()) {
                        backups.saveTopic(clusterId, id, revision, at(nowMs, topic.get()));
                    } else {
                        backups.forgetTopic(clusterId, id, revision);
                    }
                    return topic;
                })
                .thenAccept(stored -> saved.put(id, stored));
    }

    private static SavedTopic at(long nowMs, SavedTopic topic) {
        return new SavedTopic(
                topic.name(),
                topic.partitions(),
                topic.replicationFactor(),
                topic.configs(),
                topic.retentionMs(),
                topic.retentionBytes(),
                nowMs);
    }

    private static SavedTopic describe(TopicInfo topic, ConfigLayers layers) {
        List<SavedTopic.Config> configs = topic.configs().entrySet().stream()
                .map(entry -> new SavedTopic.Config(entry.getKey(), entry.getValue()))
                .toList();
        return SavedTopic.builder()
                .name(topic.name())
                .partitions(topic.partitions())
                .replicationFactor((short) topic.targets().get(0).size())
                .configs(configs)
                .retentionMs(TopicProperties.RETENTION_MS.value(topic.configs(), layers))
                .retentionBytes(TopicProperties.RETENTION_BYTES.value(topic.configs(), layers))
                .build();
    }
}
