package io.flotilla.broker.lifecycle;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogBursts;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.membership.Goal;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.PartitionReaders;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.Shards;
import io.flotilla.broker.replica.upkeep.Duty;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Remains;
import io.flotilla.log.recovery.UnopenedLog;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The replicas on this broker: opened, reconfigured and removed as the cluster's metadata says. A replica is removed only
 * when metadata says that its topic was deleted or that its partition lives elsewhere; data that metadata does not know is
 * set aside. Changes are made on one loop; {@link #get} and the other look-ups may be called from any thread.
 */
public final class Replicas {
    /** Asks what a topic's configuration is, all layers considered. */
    public interface TopicSettings extends BiFunction<TopicInfo, MetadataImage, TopicConfig> {}

    /** Asks who wants to hear of a replica. */
    public interface Listeners extends Function<LogId, List<ReplicaListener>> {}

    private final int nodeId;
    private final EventLoop loop;
    private final Scheduler scheduler;
    private final LogDirectories directories;
    private final ReplicaOpener opener;
    private final ImageApplier applier;
    private final ReplicaOpenings openings;
    private final ReplicaChanges changes;

    private final ReplicaSlots slots;
    private final MetadataMembers metadataMembers;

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
        this.directories = directories;
        this.opener = opener;
        this.obstacles = new Obstacles(opener.shards()::setOffline);
        this.slots = new ReplicaSlots(loop, scheduler);
        this.metadataMembers = new MetadataMembers(nodeId, loop, scheduler.blocking());
        this.metadataOpening = new MetadataOpening(nodeId, directories, obstacles);
        this.open = slots.open();
        WantedTopics wanted = new WantedTopics(opener.shards().partitionLoops());
        this.openings = new ReplicaOpenings(
                nodeId, loop, clock, directories, opener, listeners, slots, wanted, obstacles, metadataOpening);
        this.changes = new ReplicaChanges(nodeId, loop, directories, opener, slots, obstacles, openings);
        this.applier = new ImageApplier(nodeId, loop, configs, wanted, changes);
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

    /** The open replicas that a rollback has cost their votes. Any thread. */
    public List<Replica> rolledBack() {
        return directories.rolledBackUntil() < 0
                ? List.of()
                : open.values().stream().filter(Replica::isRolledBack).toList();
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

    /** The log of a replica that waits for a repair before it opens, or null. Any thread. */
    public UnopenedLog unopened(PartitionId id) {
        return opener.unopened(id);
    }

    /** Has every partition led here let go of what its retention no longer asks for. Any thread. */
    public void enforceRetention(PartitionReaders readers) {
        opener.shards().enforceRetention(readers);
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
                voters, config, joining -> openings.open(PartitionId.METADATA, LogDirectories.METADATA, joining));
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
        changes.setDeletedUntil(metadataOpening.isNew() ? image.registeredAt(nodeId) : -1);
        FoundLogs found = new FoundLogs(nodeId, directories, image, metadataOpening.mayHaveKnownMore(), logBursts());
        return CompletableFuture.runAsync(found::settle, scheduler.blocking()).thenRunAsync(() -> {}, loop);
    }

    /**
     * Carries out a new image: opens what is new, removes what was deleted or moved away, passes on changes. A large change takes
     * several turns ({@link #isApplying}). On the loop.
     */
    public void apply(MetadataImage image) {
        changes.doubtUntil(metadataOpening.advance(image));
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

    /**
     * Opens a replica that is damaged, and gives up what is: <b>unsafe</b>, and for people to decide. What is given up is kept aside. Any
     * thread.
     *
     * @return fails where it is not damage that keeps the replica from being opened
     */
    public CompletableFuture<Replica> openWithLosses(PartitionId id) {
        return loop.call(() -> openings.openDamaged(id));
    }

    /**
     * Closes a replica, has something done with its files, and opens it again where they are then, if it is still wanted. On the
     * loop.
     *
     * @return completes on the loop when that is done, or has failed
     */
    public CompletableFuture<Void> whileClosed(Replica replica, Supplier<CompletableFuture<Void>> work) {
        return openings.whileClosed(replica, work);
    }

    /** Whether a replica is to be here, as the last image has it. On the loop. */
    public boolean isWanted(PartitionId id) {
        return openings.isWanted(id);
    }

    /** How far opening has come. Any thread. */
    public OpeningProgress opening() {
        return opener.progress();
    }

    /** See {@link OpeningOwner#noteGoingOn}. Any thread. */
    public CompletableFuture<Void> noteGoingOn(PartitionId id) {
        return openings.wanted(id, new AtomicBoolean(true)).noteGoingOn();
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
        directories.opened().forEach(LogDirectory::prepareToClose);
        return slots.closeAll().thenCompose(nothing -> metadataOpening.closed(scheduler.blocking()));
    }
}
