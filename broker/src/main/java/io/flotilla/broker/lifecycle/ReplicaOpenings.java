package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.lifecycle.OpeningQueue.Priority;
import io.flotilla.broker.lifecycle.ReplicaSlots.Slot;
import io.flotilla.broker.lifecycle.WantedTopics.Wanted;
import io.flotilla.broker.membership.Goal;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.remote.Origin;
import io.flotilla.raft.host.RaftGroup;
import io.flotilla.raft.host.RaftGroup.FirstElection;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.wire.message.ClusterRestoreRecord;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides where and on what terms a replica opens, and reopens it after a failure or a move. On the loop of {@link Replicas}. */
@NullMarked
final class ReplicaOpenings {
    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);

    private final int nodeId;
    private final EventLoop loop;
    private final Clock clock;
    private final LogDirectories directories;
    private final ReplicaOpener opener;
    private final Replicas.Listeners listeners;
    private final ReplicaSlots slots;
    private final WantedTopics wanted;
    private final Obstacles obstacles;
    private final MetadataOpening metadataOpening;

    private MetadataImage applied = MetadataImage.EMPTY;
    private Beginning beginning;

    ReplicaOpenings(
            int nodeId,
            EventLoop loop,
            Clock clock,
            LogDirectories directories,
            ReplicaOpener opener,
            Replicas.Listeners listeners,
            ReplicaSlots slots,
            WantedTopics wanted,
            Obstacles obstacles,
            MetadataOpening metadataOpening) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.clock = clock;
        this.directories = directories;
        this.opener = opener;
        this.listeners = listeners;
        this.slots = slots;
        this.wanted = wanted;
        this.obstacles = obstacles;
        this.metadataOpening = metadataOpening;
        this.beginning = Beginning.of(nodeId, applied, -1, -1);
    }

    /** Replicas that open from now on go by this image. */
    void follow(MetadataImage image, Beginning ofNewReplicas) {
        applied = image;
        beginning = ofNewReplicas;
    }

    void open(Wanted now, PartitionId id) {
        TopicInfo topic = now.topic();
        Assignment assignment = now.assignment(id);
        LogId logId = new LogId(topic.name(), topic.id(), id.partition());
        String obstacle = beginning.obstacle(assignment, logId, directories);
        if (obstacle != null) {
            obstacles.put(id, obstacle, null);
            return;
        }
        var _ = open(id, logId, joining(id, now));
    }

    private Joining joining(PartitionId id, Wanted now) {
        JoiningTerms terms = beginning.terms(now.assignment(id), now.topic().internal());
        ClusterRestoreRecord restore = applied.restoreOf(id.topicId());
        if (restore != null && id.partition() < restore.partitions()) {
            terms = terms.restoredFrom(new Origin(applied.clusterId(), id.topicId(), id.partition()));
        }
        return new Joining(terms, now.config());
    }

    /** On the replica's loop. */
    void pass(Wanted now, Replica replica) {
        if (!now.config().equals(replica.config())) {
            replica.configure(now.config());
            replica.log().reconfigure(opener.logConfig(now.config(), replica.logId()));
        }
        replica.assignMirror(now.mirror());
        replica.group().learnRecovery(now.assignment(replica.id()).recoveryTerm());
        replica.want(Goal.of(now.assignment(replica.id())));
    }

    CompletableFuture<Replica> open(PartitionId id, LogId logId, Joining joining) {
        // It may be made anew in another directory than the one that remembers it.
        JoiningTerms terms = directories.haveLost(logId) ? joining.terms().knowingNobody() : joining.terms();
        LogDirectory holding = directories.holding(logId);
        LogDirectory directory = holding != null ? holding : directories.place(id, clock.nanoTime());
        if (directory == null) {
            obstacles.put(id, "no log directory works", null);
            return CompletableFuture.failedFuture(new IllegalStateException("no log directory works"));
        }
        Assignment assignment = wanted.assignment(id);
        Priority priority = assignment == null
                ? Priority.INTERNAL
                : Priority.of(nodeId, assignment, terms.options().internal());
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Replica> opened = slots.free(logId)
                .thenCompose(nothing -> opener.open(
                        id,
                        logId,
                        directory,
                        priority,
                        terms,
                        joining.config(),
                        listeners.apply(logId),
                        wanted(id, isWanted)))
                .whenComplete((replica, failure) -> {
                    if (failure == null) {
                        opened(id, replica);
                    } else if (isWanted.get()) {
                        notOpened(id, logId, failure);
                    }
                });
        slots.put(id, new Slot(logId, directory, isWanted, opened));
        return opened;
    }

    private void opened(PartitionId id, Replica replica) {
        replica.onBeginAnew((why, keepsFiles) -> loop.execute(() -> beginAnew(id, replica, why, keepsFiles)));
        replica.onFailedAlone(why -> loop.execute(() -> reopen(id, replica, why)));
        Wanted known = wanted.of(id);
        if (known != null) {
            // Before any producer can find it.
            replica.assignMirror(known.mirror());
            if (known.topic().hasPartition(id.partition())) {
                replica.loop()
                        .execute(() -> replica.group()
                                .learnRecovery(known.assignment(id).recoveryTerm()));
            }
        }
        slots.open().put(id, replica);
        obstacles.remove(id);
        // The topic may have changed meanwhile.
        loop.execute(() -> {
            Wanted now = wanted.of(id);
            if (now != null && now.topic().hasPartition(id.partition())) {
                replica.loop().execute(() -> pass(now, replica));
            }
        });
    }

    /** What is to be repaired of a log that cannot be written any more is found, and repaired, when it is opened. */
    private void reopen(PartitionId id, Replica replica, LogFailure why) {
        if (id.equals(PartitionId.METADATA)) {
            // No broker does without it for a while.
            replica.directory().fail("the cluster metadata cannot be written", new IOException(why.message()));
        } else if (isWanted(id)) {
            var _ = whileClosed(replica, () -> CompletableFuture.completedFuture(null));
        }
    }

    private void notOpened(PartitionId id, LogId logId, Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        if (!(cause instanceof ReplicaOpener.DamagedException)) {
            obstacles.put(id, String.valueOf(cause.getMessage()), null);
        }
        LOG.error(
                "{} cannot be opened and is left as it is; `flotilla partition explain` says what to do. {}",
                logId.directoryName(),
                cause.getMessage());
    }

    CompletableFuture<Replica> openDamaged(PartitionId id) {
        boolean isMetadata = id.equals(PartitionId.METADATA);
        Slot slot = slots.get(id);
        Wanted now = wanted.of(id);
        if (slot == null || (now == null && !isMetadata) || obstacles.remains(id) == null) {
            throw new IllegalStateException("there is no corrupt replica here");
        }
        LOG.warn(
                "UNSAFE RECOVERY of {}: opening it without its corrupt part. {}",
                slot.logId().directoryName(),
                obstacles.all().get(id));
        Joining joining =
                isMetadata ? metadataOpening.beginAnew() : joining(id, now).acceptingLosses();
        obstacles.remove(id);
        slots.vacate(id, slot, Replica::close, () -> {});
        CompletableFuture<Replica> opened = open(id, slot.logId(), joining);
        if (isMetadata) {
            var _ = opened.thenAccept(metadataOpening::begun);
        }
        return opened;
    }

    /** Sets aside or deletes a log that is of no use as it is; the replica copies all of it from the others. */
    private void beginAnew(PartitionId id, Replica replica, String why, boolean keepsFiles) {
        if (id.equals(PartitionId.METADATA)) {
            metadataOpening.supersede(replica, why);
            return;
        }
        Slot slot = slots.get(id);
        Wanted now = wanted.of(id);
        if (slot == null || now == null || slots.open().get(id) != replica) {
            return;
        }
        slots.remove(id);
        slots.open().remove(id);
        LogId logId = slot.logId();
        slots.vacate(id, slot, Replica::close, () -> {
            if (keepsFiles) {
                FoundLogs.setAside(slot.directory(), logId, why);
            } else {
                FoundLogs.discard(slot.directory(), logId, why);
            }
        });
        boolean internal = now.topic().internal();
        RaftGroup.Options options = new RaftGroup.Options(internal, false, FirstElection.AS_ALWAYS);
        var _ = open(id, logId, new Joining(new JoiningTerms(Configuration.NONE, false, options), now.config()));
    }

    /** See {@link Replicas#whileClosed}. */
    CompletableFuture<Void> whileClosed(Replica replica, Supplier<CompletableFuture<Void>> work) {
        PartitionId id = replica.id();
        Slot before = slots.get(id);
        if (before == null || slots.open().get(id) != replica) {
            return CompletableFuture.failedFuture(new IllegalStateException(replica.name() + " is not open"));
        }
        CompletableFuture<Replica> over = new CompletableFuture<>();
        Slot pause = new Slot(before.logId(), before.directory(), new AtomicBoolean(true), over);
        slots.put(id, pause);
        // At once: nobody is to begin it anew where it may not be any more.
        slots.open().remove(id, replica);
        return slots.close(id, before)
                .thenCompose(nothing -> work.get())
                .whenCompleteAsync(
                        (nothing, failure) -> {
                            over.completeExceptionally(new IllegalStateException("temporarily closed"));
                            if (pause.equals(slots.get(id))) {
                                slots.remove(id);
                                open(wanted.of(id), id);
                            }
                        },
                        loop);
    }

    boolean isWanted(PartitionId id) {
        Assignment assignment = wanted.assignment(id);
        return assignment != null && assignment.isHostedBy(nodeId);
    }

    WantedReplica wanted(PartitionId id, AtomicBoolean isWanted) {
        return new WantedReplica(nodeId, id, isWanted, wanted, opener.assignments(), obstacles);
    }
}
