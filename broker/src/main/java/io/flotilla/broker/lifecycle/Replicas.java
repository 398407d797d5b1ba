package io.flotilla.broker.lifecycle;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogBursts;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.lifecycle.OpeningQueue.Priority;
import io.flotilla.broker.lifecycle.ReplicaSlots.Slot;
import io.flotilla.broker.lifecycle.WantedTopics.Wanted;
import io.flotilla.broker.membership.Goal;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.Shards;
import io.flotilla.broker.replica.upkeep.Duty;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Remains;
import io.flotilla.log.remote.Origin;
import io.flotilla.raft.host.RaftGroup;
import io.flotilla.raft.host.RaftGroup.FirstElection;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.wire.message.ClusterRestoreRecord;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas on this broker: opened, reconfigured and removed as the cluster's metadata says. A replica is removed only
 * when metadata says that its topic was deleted or that its partition lives elsewhere; data that metadata does not know is
 * set aside. Changes are made on one loop; {@link #get} and the other look-ups may be called from any thread.
 */
public final class Replicas {
    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);
    private static final long REFRESH_RETRY_MS = 1_000;

    /** Asks what a topic's configuration is, all layers considered. */
    public interface TopicSettings extends BiFunction<TopicInfo, MetadataImage, TopicConfig> {}

    /** Asks who wants to hear of a replica. */
    public interface Listeners extends Function<LogId, List<ReplicaListener>> {}

    private final int nodeId;
    private final EventLoop loop;
    private final Scheduler scheduler;
    private final Clock clock;
    private final LogDirectories directories;
    private final ReplicaOpener opener;
    private final ImageApplier applier;
    private final Listeners listeners;

    private final ReplicaSlots slots;
    private final MetadataMembers metadataMembers;
    private final WantedTopics wanted = new WantedTopics();

    private MetadataImage applied = MetadataImage.EMPTY;
    private Beginning beginning;
    private long deletedUntil = -1;
    /** What {@link MetadataHistory#advance} has said of the images that wait to be applied; else -1. */
    private long doubtfulUntil = -1;

    private final Map<PartitionId, Replica> open;
    private final AtomicLong listed = new AtomicLong();
    private final Obstacles obstacles;
    private final MetadataOpening metadataOpening;

    /**
     * @param loop the metadata partition's, on which changes are made
     * @param configs a topic's configuration with all that is set for this broker
     * @param listeners whom to tell what becomes of a replica
     */
    public Replicas(
            int nodeId,
            EventLoop loop,
            Scheduler scheduler,
            Clock clock,
            LogDirectories directories,
            ReplicaOpener opener,
            TopicSettings configs,
            Listeners listeners) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.scheduler = scheduler;
        this.clock = clock;
        this.directories = directories;
        this.opener = opener;
        this.obstacles = new Obstacles(opener.shards()::setOffline);
        this.applier = new ImageApplier(nodeId, loop, configs, wanted, new Changes());
        this.listeners = listeners;
        this.slots = new ReplicaSlots(loop, scheduler);
        this.metadataMembers = new MetadataMembers(nodeId, loop, scheduler.blocking());
        this.metadataOpening = new MetadataOpening(nodeId, directories, obstacles);
        this.open = slots.open();
    }

    /** The open replica, or null. Any thread. */
    public Replica get(PartitionId id) {
        return open.get(id);
    }

    /** This broker's replica of the metadata log; null until it is open. Any thread. */
    public Replica metadata() {
        return open.get(PartitionId.METADATA);
    }

    /** All open replicas. Any thread. */
    public Collection<Replica> all() {
        listed.addAndGet(open.size());
        return open.values();
    }

    /** The number of open replicas. Any thread. */
    public int count() {
        return open.size();
    }

    /** Replicas whose files are damaged, and how. Any thread. */
    public Map<PartitionId, String> damaged() {
        return obstacles.all();
    }

    /** What a replica would go on with that is damaged ({@link #openWithLosses}), or null. Any thread. */
    public Remains remains(PartitionId id) {
        return obstacles.remains(id);
    }

    /** Has every partition led here let go of what its retention no longer asks for. Any thread. */
    public void enforceRetention() {
        opener.shards().enforceRetention();
    }

    /** The open replicas that have a duty now. Any thread. */
    public List<Replica> with(Duty duty) {
        return opener.shards().replicasWith(duty);
    }

    /** See {@link Shards#groupChanges}. Any thread. */
    long groupChanges() {
        return opener.shards().groupChanges();
    }

    /** Counts the replicas that upkeep has visited and that {@link #all} has listed, for tests. */
    public long visits() {
        return opener.shards().upkeepVisits() + listed.get();
    }

    /** The log directories, whether they work or not. */
    public LogDirectories directories() {
        return directories;
    }

    /**
     * Opens the replica of the metadata log. On the loop.
     *
     * @param voters its group, if there is no log yet; empty for a replica that is to learn it from a leader
     * @return where the only log is lost, completes once somebody has had the metadata begin anew ({@link #openWithLosses})
     */
    public CompletableFuture<Replica> openMetadata(Collection<Integer> voters, TopicConfig config) {
        return metadataOpening.run(
                voters, config, joining -> open(PartitionId.METADATA, LogDirectories.METADATA, joining));
    }

    /** Whether the metadata may begin anew with the replica here, if there is nothing of it. Any thread. */
    public boolean mayBeginMetadataAnew() {
        return metadataOpening.mayBeginAnew();
    }

    /**
     * Settles what becomes of the logs found on disk, by an image that is newer than this broker's registration: what it does not
     * know is set aside; what it knows to have been deleted, or to have moved to other brokers, is deleted; of several logs of
     * a partition the newest is kept. To be called once, before {@link #apply}. Completes on the loop.
     */
    public CompletableFuture<Void> settle(MetadataImage image) {
        deletedUntil = metadataOpening.isNew() ? image.registeredAt(nodeId) : -1;
        FoundLogs found = new FoundLogs(nodeId, directories, image, metadataOpening.mayHaveKnownMore(), logBursts());
        return CompletableFuture.runAsync(found::settle, scheduler.blocking()).thenRunAsync(() -> {}, loop);
    }

    /**
     * Carries out a new image: opens what is new, removes what was deleted or moved away, passes on changes. A large change takes
     * several turns ({@link #isApplying}). On the loop.
     */
    public void apply(MetadataImage image) {
        doubtfulUntil = Math.max(doubtfulUntil, metadataOpening.advance(image));
        Replica metadata = open.get(PartitionId.METADATA);
        if (metadata != null && !image.metadataVoters().isEmpty()) {
            metadataMembers.want(metadata, Goal.ofMetadata(image));
        }
        applier.apply(image);
    }

    /** Whether replicas have yet to hear of metadata up to this offset that was passed to {@link #apply}. On the loop. */
    public boolean isApplying(long offset) {
        return applier.isApplying(offset);
    }

    /** Counts the partitions that images have made this broker look at. On the loop. */
    public long partitionsVisited() {
        return applier.visits();
    }

    /** What an image does to single replicas. */
    private final class Changes implements ImageApplier.Target {
        private final TaskBatch passed = new TaskBatch();
        private boolean isDoubtful;

        @Override
        public boolean begin(MetadataImage image) {
            isDoubtful = doubtfulUntil >= 0;
            deletedUntil = Math.max(deletedUntil, doubtfulUntil);
            doubtfulUntil = -1;
            applied = image;
            beginning = Beginning.of(nodeId, image, deletedUntil);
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
            Replica replica = open.get(id);
            if (!slots.contains(id)) {
                // Also if a removed replica is still open: it closes in a later turn.
                open(now, id);
            } else if (replica != null && isChanged) {
                passed.add(replica.loop(), () -> pass(now, replica));
            }
        }

        @Override
        public void sliceEnded() {
            passed.post();
        }

        @Override
        public void walkEnded() {
            obstacles.removeIf(id -> !slots.contains(id) && !isWanted(id));
        }
    }

    /** Whether a replica's directory has failed, and others can give what it has lost, or it has moved by now. */
    private boolean isToBeMadeAnew(Slot slot, Assignment assignment) {
        return slot.directory().failure() != null
                && (!assignment.isOnlyOn(nodeId) || directories.holding(slot.logId()) != null)
                && directories.working().findAny().isPresent();
    }

    private void open(Wanted now, PartitionId id) {
        TopicInfo topic = now.topic();
        Assignment assignment = now.assignment(id);
        LogId logId = new LogId(topic.name(), topic.id(), id.partition());
        String obstacle = beginning.obstacle(assignment, logId, directories);
        if (obstacle != null) {
            obstacles.put(id, obstacle, null);
            return;
        }
        open(id, logId, joining(id, now));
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
    private void pass(Wanted now, Replica replica) {
        if (!now.config().equals(replica.config())) {
            replica.configure(now.config());
            replica.log().reconfigure(opener.logConfig(now.config(), replica.id()));
        }
        replica.mirror().assign(now.mirror());
        replica.want(Goal.of(now.assignment(replica.id())));
    }

    private CompletableFuture<Replica> open(PartitionId id, LogId logId, Joining joining) {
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
        replica.onBeginAnew(why -> loop.execute(() -> beginAnew(id, replica, why)));
        replica.onFailedAlone(why -> loop.execute(() -> reopen(id, replica, why)));
        Wanted known = wanted.of(id);
        if (known != null) {
            // Before any producer can find it.
            replica.mirror().assign(known.mirror());
        }
        open.put(id, replica);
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
            whileClosed(replica, () -> CompletableFuture.completedFuture(null));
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

    /**
     * Opens a replica that is damaged, and gives up what is: <b>unsafe</b>, and for people to decide. What is given up is kept aside. Any
     * thread.
     *
     * @return fails where it is not damage that keeps the replica from being opened
     */
    public CompletableFuture<Replica> openWithLosses(PartitionId id) {
        return CompletableFuture.supplyAsync(() -> openDamaged(id), loop).thenCompose(opened -> opened);
    }

    private CompletableFuture<Replica> openDamaged(PartitionId id) {
        boolean isMetadata = id.equals(PartitionId.METADATA);
        Slot slot = slots.get(id);
        Wanted now = wanted.of(id);
        if (slot == null || now == null && !isMetadata || remains(id) == null) {
            throw new IllegalStateException("there is no corrupt replica here");
        }
        LOG.warn(
                "UNSAFE RECOVERY of {}: opening it without its corrupt part. {}",
                slot.logId().directoryName(),
                damaged().get(id));
        Joining joining =
                isMetadata ? metadataOpening.beginAnew() : joining(id, now).acceptingLosses();
        obstacles.remove(id);
        slots.vacate(id, slot, Replica::close, () -> {});
        CompletableFuture<Replica> opened = open(id, slot.logId(), joining);
        if (isMetadata) {
            opened.thenAccept(metadataOpening::begun);
        }
        return opened;
    }

    /** Asks current metadata. If this broker's image lags, the partition may have moved back and made the replica a voter again. */
    private CompletableFuture<Boolean> isStillElsewhere(PartitionId id) {
        return Retry.run(loop, REFRESH_RETRY_MS, opener.assignments()::refreshed, failure -> true)
                .thenApplyAsync(nothing -> !isWanted(id), loop);
    }

    private void delete(PartitionId id, Slot slot, String why) {
        LogDirectory holding = directories.holding(slot.logId());
        FoundLogs.delete(holding == null ? slot.directory() : holding, slot.logId(), why, logBursts());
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

    /** Sets a log aside that is of no use as it is; the replica copies all of it from the others. */
    private void beginAnew(PartitionId id, Replica replica, String why) {
        Slot slot = slots.get(id);
        Wanted now = wanted.of(id);
        if (slot == null || now == null || open.get(id) != replica) {
            return;
        }
        slots.remove(id);
        open.remove(id);
        LogId logId = slot.logId();
        slots.vacate(id, slot, Replica::close, () -> FoundLogs.setAside(slot.directory(), logId, why));
        boolean internal = now.topic().internal();
        RaftGroup.Options options = new RaftGroup.Options(internal, internal, FirstElection.AS_ALWAYS);
        open(id, logId, new Joining(new JoiningTerms(Configuration.NONE, false, options), now.config()));
    }

    /** Stops using a replica whose directory has failed; its files stay as they are. */
    private void leave(PartitionId id, Slot slot) {
        LOG.warn(
                "{}: log directory {} has failed; re-replicating the partition into another one",
                slot.logId().directoryName(),
                slot.directory().path());
        open.remove(id);
        slots.vacate(id, slot, Replica::close, () -> {});
    }

    /**
     * Closes a replica, has something done with its files, and opens it again where they are then, if it is still wanted. On the
     * loop.
     *
     * @return completes on the loop when that is done, or has failed
     */
    public CompletableFuture<Void> whileClosed(Replica replica, Supplier<CompletableFuture<Void>> work) {
        PartitionId id = replica.id();
        Slot before = slots.get(id);
        if (before == null || open.get(id) != replica) {
            return CompletableFuture.failedFuture(new IllegalStateException(replica.name() + " is not open"));
        }
        CompletableFuture<Replica> over = new CompletableFuture<>();
        Slot pause = new Slot(before.logId(), before.directory(), new AtomicBoolean(true), over);
        slots.put(id, pause);
        // At once: nobody is to begin it anew where it may not be any more.
        open.remove(id, replica);
        return slots.close(id, before)
                .thenCompose(nothing -> work.get())
                .whenCompleteAsync(
                        (nothing, failure) -> {
                            over.completeExceptionally(new IllegalStateException("temporarily closed"));
                            if (slots.get(id) == pause) {
                                slots.remove(id);
                                open(wanted.of(id), id);
                            }
                        },
                        loop);
    }

    /** Whether a replica is to be here, as the last image has it. On the loop. */
    public boolean isWanted(PartitionId id) {
        Assignment assignment = wanted.assignment(id);
        return assignment != null && assignment.isHostedBy(nodeId);
    }

    /** How far opening has come. Any thread. */
    public OpeningProgress opening() {
        return opener.progress();
    }

    /** See {@link OpeningOwner#noteGoingOn}. Any thread. */
    public CompletableFuture<Void> noteGoingOn(PartitionId id) {
        return wanted(id, new AtomicBoolean(true)).noteGoingOn();
    }

    private WantedReplica wanted(PartitionId id, AtomicBoolean isWanted) {
        return new WantedReplica(nodeId, id, isWanted, wanted, opener.assignments(), obstacles);
    }

    /** For log lines that come once for each replica. */
    public LogBursts logBursts() {
        return opener.shards().logBursts();
    }

    /** Whether every replica wanted so far is open, or known to be damaged; on the loop. */
    public boolean allOpened() {
        return !isApplying(Long.MAX_VALUE) && slots.allOpened(obstacles::contains);
    }

    /** Closes all replicas and completes once their logs are closed. On the loop. */
    public CompletableFuture<Void> close() {
        applier.cancel();
        return slots.closeAll();
    }
}
