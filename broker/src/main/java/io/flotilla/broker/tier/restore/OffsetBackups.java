package io.flotilla.broker.tier.restore;

import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.tier.StoreCalls;
import io.flotilla.broker.tier.backup.Backups;
import io.flotilla.broker.tier.backup.Revision;
import io.flotilla.log.remote.Origin;
import io.flotilla.wire.message.SavedOffsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Has each group coordinator of this broker save its groups' offsets in tiered topics, if they changed. Runs on the metadata loop. */
public final class OffsetBackups {
    private record Saved(int term, SavedOffsets offsets) {}

    private final EventLoop loop;
    private final StoreCalls store;
    private final Replicas replicas;
    private final GroupCoordinators groups;
    private final Map<PartitionId, Saved> saved = new HashMap<>();

    public OffsetBackups(EventLoop loop, StoreCalls store, Replicas replicas, GroupCoordinators groups) {
        this.loop = loop;
        this.store = store;
        this.replicas = replicas;
        this.groups = groups;
    }

    /** Saves what has changed. Completes once every coordinator has tried, and fails if one did. Calls must not overlap. */
    public CompletableFuture<Void> save(MetadataImage image, ConfigLayers layers) {
        Map<String, UUID> tiered = image.topics().stream()
                .filter(topic -> TopicProperties.REMOTE_STORAGE.value(topic.configs(), layers))
                .collect(Collectors.toMap(TopicInfo::name, TopicInfo::id));
        TopicInfo topic = image.topic(GroupCoordinators.TOPIC);
        List<CompletableFuture<?>> saves = new ArrayList<>();
        for (int partition = 0; topic != null && partition < topic.partitions(); partition++) {
            PartitionId id = new PartitionId(topic.id(), partition);
            Replica replica = replicas.get(id);
            if (replica == null || !replica.isLeading()) {
                saved.remove(id);
            } else if (!tiered.isEmpty() || saved.containsKey(id)) {
                Revision revision = new Revision(replica.term(), replica.highWatermark());
                saves.add(groups.read(id, machine -> Outcome.read(collect(machine, tiered)))
                        .thenComposeAsync(offsets -> save(image.clusterId(), id, revision, offsets), loop));
            }
        }
        return CompletableFuture.allOf(saves.toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> save(String clusterId, PartitionId id, Revision revision, SavedOffsets offsets) {
        Saved now = new Saved(revision.term(), offsets);
        if (now.equals(saved.get(id))) {
            return CompletableFuture.completedFuture(now);
        }
        // A call that fails may have taken effect.
        saved.remove(id);
        return store.run(loop, objects -> {
                    new Backups(objects)
                            .saveOffsets(new Origin(clusterId, id.topicId(), id.partition()), revision, offsets);
                    return now;
                })
                .thenAccept(stored -> saved.put(id, stored));
    }

    private static SavedOffsets collect(GroupMachine machine, Map<String, UUID> tiered) {
        List<SavedOffsets.Offset> all = new ArrayList<>();
        for (ListedGroup group : machine.list().response()) {
            machine.fetchAll(group.groupId(), false).response().forEach((topic, offsets) -> {
                UUID topicId = tiered.get(topic);
                if (topicId != null) {
                    add(group.groupId(), topicId, offsets, all);
                }
            });
        }
        return new SavedOffsets(all);
    }

    private static void add(
            String group, UUID topicId, Map<Integer, CommittedOffset> offsets, List<SavedOffsets.Offset> all) {
        offsets.forEach((partition, committed) -> {
            if (committed.offset() >= 0 && committed.isFor(topicId)) {
                all.add(new SavedOffsets.Offset(group, topicId, partition, committed.offset(), committed.metadata()));
            }
        });
    }
}
