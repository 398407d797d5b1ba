package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.lifecycle.ReplicaSlots.Slot;
import io.flotilla.broker.lifecycle.WantedTopics.Wanted;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.loop.TaskBatch;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a metadata image does to each replica: opens, reconfigures, deletes or sets it aside. On the loop of {@link Replicas}. */
@NullMarked
final class ReplicaChanges implements ImageApplier.Target {
    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);
    private static final long REFRESH_RETRY_MS = 1_000;

    private final int nodeId;
    private final EventLoop loop;
    private final LogDirectories directories;
    private final ReplicaOpener opener;
    private final ReplicaSlots slots;
    private final Obstacles obstacles;
    private final ReplicaOpenings openings;
    private final TaskBatch passed = new TaskBatch();

    /** See {@link Beginning#of}. */
    private long deletedUntil = -1;
    /** What {@link MetadataHistory#advance} has said of the images that wait to be applied; else -1. */
    private long doubtfulUntil = -1;

    private boolean isDoubtful;

    ReplicaChanges(
            int nodeId,
            EventLoop loop,
            LogDirectories directories,
            ReplicaOpener opener,
            ReplicaSlots slots,
            Obstacles obstacles,
            ReplicaOpenings openings) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.directories = directories;
        this.opener = opener;
        this.slots = slots;
        this.obstacles = obstacles;
        this.openings = openings;
    }

    void setDeletedUntil(long offset) {
        deletedUntil = offset;
    }

    void doubtUntil(long offset) {
        doubtfulUntil = Math.max(doubtfulUntil, offset);
    }

    @Override
    public boolean begin(MetadataImage image) {
        isDoubtful = doubtfulUntil >= 0;
        deletedUntil = Math.max(deletedUntil, doubtfulUntil);
        doubtfulUntil = -1;
        openings.follow(image, Beginning.of(nodeId, image, deletedUntil, directories.rolledBackUntil()));
        return directories.failed() > 0;
    }

    @Override
    public Collection<PartitionId> obstructed() {
        return obstacles.partitions();
    }

    @Override
    public void removeUnwanted(MetadataImage image, PartitionId id) {
        Slot slot = slots.get(id);
        if (slot == null) {
            return;
        }
        TopicInfo topic = image.topic(id.topicId());
        if (topic == null && image.isDeleted(id.topicId())) {
            slots.remove(id);
            slots.vacate(id, slot, Replica::discard, () -> delete(id, slot, "its topic was deleted"));
        } else if (topic == null || !topic.hasPartition(id.partition())) {
            // An image that comes from a snapshot can lack a partition without recording its deletion.
            slots.remove(id);
            setAside(id, slot, "it is unknown to the cluster's metadata");
        } else if (!topic.assignments().get(id.partition()).isHostedBy(nodeId)) {
            slots.remove(id);
            if (isDoubtful) {
                setAside(id, slot, FoundLogs.MAY_HAVE_MOVED_HERE);
            } else {
                slots.vacateIf(
                        id,
                        slot,
                        () -> isStillElsewhere(id),
                        () -> delete(id, slot, "its partition is assigned to other brokers"));
            }
        } else if (isToBeMadeAnew(slot, topic.assignments().get(id.partition()))) {
            slots.remove(id);
            leave(id, slot);
        }
    }

    @Override
    public void ensure(Wanted now, PartitionId id, boolean isChanged) {
        Replica replica = slots.open().get(id);
        if (!slots.contains(id)) {
            // Also if a removed replica is still open: it closes in a later turn.
            openings.open(now, id);
        } else if (replica != null && isChanged) {
            passed.add(replica.loop(), () -> openings.pass(now, replica));
        }
    }

    @Override
    public void sliceEnded() {
        passed.post();
    }

    @Override
    public void walkEnded() {
        obstacles.removeIf(id -> !slots.contains(id) && !openings.isWanted(id));
    }

    /** Whether a replica's directory has failed, and others can give what it has lost, or it has moved by now. */
    private boolean isToBeMadeAnew(Slot slot, Assignment assignment) {
        return slot.directory().failure() != null
                && (!assignment.isOnlyOn(nodeId) || directories.holding(slot.logId()) != null)
                && directories.working().findAny().isPresent();
    }

    /** Asks current metadata. If this broker's image lags, the partition may have moved back and made the replica a voter again. */
    private CompletableFuture<Boolean> isStillElsewhere(PartitionId id) {
        return Retry.run(loop, REFRESH_RETRY_MS, opener.assignments()::refreshed, failure -> true)
                .thenApplyAsync(nothing -> !openings.isWanted(id), loop);
    }

    private void delete(PartitionId id, Slot slot, String why) {
        LogDirectory holding = directories.holding(slot.logId());
        FoundLogs.delete(
                holding == null ? slot.directory() : holding,
                slot.logId(),
                why,
                opener.shards().logBursts());
        obstacles.remove(id);
    }

    private void setAside(PartitionId id, Slot slot, String why) {
        slots.vacate(id, slot, Replica::close, () -> {
            LogDirectory holding = directories.holding(slot.logId());
            if (holding != null) {
                FoundLogs.setAside(holding, slot.logId(), why);
            }
            obstacles.remove(id);
        });
    }

    /** Stops using a replica whose directory has failed; its files stay as they are. */
    private void leave(PartitionId id, Slot slot) {
        LOG.warn(
                "{}: log directory {} has failed; re-replicating the partition into another one",
                slot.logId().directoryName(),
                slot.directory().path());
        slots.open().remove(id);
        slots.vacate(id, slot, Replica::close, () -> {});
    }
}
