package io.flotilla.broker.replica;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.coordinator.PartitionTransactions;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.membership.Assignments;
import io.flotilla.broker.membership.Goal;
import io.flotilla.broker.membership.Membership;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.produce.ForcedSyncs;
import io.flotilla.broker.replica.upkeep.Duty;
import io.flotilla.broker.replica.upkeep.TableHold;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.SettledParts;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.LogFailedException;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.producer.Transactions;
import io.flotilla.raft.core.DurableState;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.RaftOptions;
import io.flotilla.raft.core.SafetyRules;
import io.flotilla.raft.host.GroupId;
import io.flotilla.raft.host.RaftGroup;
import io.flotilla.raft.host.ReadIndexCallback;
import io.flotilla.raft.pacing.IntakeBudget;
import io.flotilla.raft.trust.Trust;
import io.flotilla.wire.frame.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of a partition on this broker: its Raft group, its log and those who wait for either. Methods are called on
 * {@link #loop()}, except those that say any thread. Features see only its {@link ReplicaView}.
 */
public final class Replica extends ReplicaView {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** The furthest deadline that compares as later than any other within the clock's range. */
    static final long NO_DEADLINE = Long.MAX_VALUE / 2;

    /** The log counts no bytes up to a hold. Too many cost a waiting fetch one early read, while too few would keep it waiting. */
    private static final long HELD_RECORD_BYTES = 1 << 20;

    private final Backlog backlog;
    private final TransactionChecks transactions;
    private final Appender appender;
    private final ReplicaMirror mirror;
    private final ReplicaWrites writes;
    private final ReplicaReads reads;
    private final ReplicaWaiters waiters;
    private final RecordDeletion deletion;
    private final ServingRules rules;
    private final MinInSync minInSync;
    private final ForcedSyncs forcedSyncs;
    private final ReplicaRepair repair;
    private final Reconciler reconciler;

    final GroupEvents events;
    private ReplicaStorage storage;
    TableHold tableHold;

    /** Null unless it rests. Only {@link ReplicaUpkeep} writes it. */
    ReplicaUpkeep.Rest rest;

    // What the upkeep has added to the memory pools for this replica.
    long countedBytes;
    long countedProducerBytes;

    /** A bit for each {@link Duty} for which it is enlisted. */
    private int duties;

    private boolean loading;

    private volatile Recreation beginAnew = (why, keepsFiles) -> {};
    private volatile Consumer<LogFailure> failedAlone = why -> {};

    /** @param name of the partition for people: {@code topic-N} */
    public Replica(
            PartitionId id,
            String name,
            Shard shard,
            PartitionLog log,
            LogDirectory directory,
            TopicConfig config,
            Assignments assignments,
            PeerCopies peers,
            Rules allRules) {
        super(id, name, shard, log, directory);
        this.rules = allRules.serving();
        this.backlog = new Backlog(this, shard, log);
        this.transactions = new TransactionChecks(this, log, backlog, rules);
        this.appender = new Appender(this, shard, log, backlog, transactions, rules);
        this.mirror = new ReplicaMirror(this, shard, log, backlog, appender.commits(), allRules.mirrors());
        this.deletion = new RecordDeletion(this, log, appender, shard.clock(), rules);
        this.reads = new ReplicaReads(this, log, shard, rules);
        this.minInSync = new MinInSync(this, shard);
        this.waiters = new ReplicaWaiters(this, shard, backlog, appender.commits(), minInSync);
        this.writes = new ReplicaWrites(this, shard.clock(), backlog, transactions, appender, minInSync);
        this.forcedSyncs = new ForcedSyncs(log, shard.loop());
        this.repair = new ReplicaRepair(this, log, peers, shard.logThrottle());
        this.reconciler = new Reconciler(id, name, shard.loop(), assignments, shard.logBursts());

        this.events = new GroupEvents(this, shard, rules, backlog, repair, reconciler);
        this.tableHold = new TableHold(name, log, shard.clock(), config.iceberg());
        configure(config);
    }

    /** The whole directory, for the packages that open, move and repair logs. */
    @Override
    public LogDirectory directory() {
        return directory;
    }

    /** Takes part in its group from now on. */
    public void start(
            RaftOptions options,
            DurableState found,
            RandomGenerator random,
            SafetyRules safety,
            RaftGroup.Options groupOptions,
            IntakeBudget budget,
            List<ReplicaListener> startListeners) {
        storage = new ReplicaStorage(
                options.nodeId(),
                log,
                directory,
                budget,
                shard,
                this::config,
                this::stop,
                this::replaced,
                this::damaged);
        RaftCore core = new RaftCore(options, found, random, safety);
        group = shard.host().open(new GroupId(id.topicId(), id.partition()), core, storage, events, groupOptions);
        publishTrust();
        shard.add(this);
        reconciler.start(group);
        term = group.core().term();
        sizeBytes = log.sizeInBytes();
        events.addListeners(startListeners);
        long firstIndex = log.firstIndex();
        log.start(shard.loop(), new DiskEvents());
        log.compaction().holdFrom(() -> tableHold.limitCompaction());
        if (isInternal()) {
            log.markInternal();
        }
        configureWrites();
        // Not before: it may have taken in only now that records are deleted.
        publishPositions();
        tellFirstIndex(firstIndex);
        events.reportHighWatermark();
        group.start();
    }

    @Override
    public void configure(TopicConfig changed) {
        super.configure(changed);
        tableHold = onLoop(tableHold).with(changed.iceberg());
        wake();
        if (group != null) {
            configureWrites();
            updateDuties();
        }
    }

    private boolean isInternal() {
        return TopicNames.isInternal(topic()) || topic().equals(TopicNames.CLUSTER_METADATA);
    }

    private void configureWrites() {
        log.setReadByBroker(config.compact() || isInternal());
        minInSync.configure();
        forcedSyncs.configure(config);
    }

    /** Tells the group if the log has let go of segments: who needs what was in them gets a snapshot (Raft section 7). */
    void tellFirstIndex(long before) {
        if (log.firstIndex() > before) {
            group.compacted(log.firstIndex());
        }
    }

    @Override
    public Membership membership() {
        return reconciler.membership();
    }

    /** Metadata wants these members in the group. */
    public void want(Goal goal) {
        minInSync.setReplicationFactor(goal.voters().size());
        onLoop(reconciler).want(goal);
    }

    /** Applies the topic's mirror record, if it has one. Any thread until clients can find the replica. */
    public void assignMirror(MirrorTopic record) {
        mirror.assign(record);
    }

    // ---- produce

    @Override
    public ReplicaWrites writes() {
        return onLoop(writes);
    }

    @Override
    public PartitionTransactions transactions() {
        return onLoop(transactions);
    }

    @Override
    public ReplicaMirror mirror() {
        return onLoop(mirror);
    }

    MinInSync minInSync() {
        return minInSync;
    }

    @Override
    public CompletableFuture<Long> append(ByteBuf batch) {
        return writes().append(batch);
    }

    // ---- read

    @Override
    public CompletableFuture<Boolean> confirm() {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        group().readIndex(new ReadIndexCallback() {
            @Override
            public void confirmed(long index) {
                confirmed.complete(true);
            }

            @Override
            public void failed() {
                confirmed.complete(false);
            }
        });
        return confirmed;
    }

    @Override
    public ReplicaReads reads() {
        return onLoop(reads);
    }

    @Override
    public ReplicaWaiters waiters() {
        return onLoop(waiters);
    }

    @Override
    public CompletableFuture<ByteBuf> readCommitted(long offset, int maxBytes) {
        return reads().readIntoMemory(offset, maxBytes);
    }

    @Override
    public long logEndOffset() {
        return log().logEndOffset() + backlog.offsets();
    }

    /** For the packages that open, move and repair logs. */
    public PartitionLog log() {
        return onLoop(log);
    }

    /** For the packages that open, move and repair logs. Only this package may use its core. */
    public RaftGroup group() {
        return onLoop(group);
    }

    /** Any thread. */
    public LogId logId() {
        return log.id();
    }

    /** Tracks what a move can copy. Any thread; the result belongs to the loop. */
    public SettledParts settledParts() {
        return new SettledParts(log);
    }

    // ---- upkeep

    @Override
    public RecordDeletion retention() {
        return onLoop(deletion);
    }

    /**
     * Runs the log's periodic work; called every few seconds.
     *
     * @return when something is due next; until then the replica rests, and tells {@link ReplicaUpkeep} if it changes
     */
    long tick(long nowMs) {
        log.tick(nowMs);
        group.core().retainConfigurations(index -> index > log.committedIndex() || log.hasConfiguration(index));
        sizeBytes = log.sizeInBytes();
        deletion.rollExpired(nowMs);
        deletion.measureHolds();
        updateDuties();
        // Uploads and local retention have no deadlines.
        long dueMs = config.tiering().uploads() ? nowMs : log.nextTickMs(nowMs);
        return dueMs <= nowMs || !isServing() ? dueMs : Math.min(dueMs, deletion.nextDueMs(nowMs));
    }

    private void wake() {
        shard.upkeep().wake(this);
    }

    private void updateDuties() {
        setDuty(
                Duty.COMPACTION,
                config.compact() && !isCleanupPaused() && log.compaction().hasClosedSegments());
        setDuty(Duty.TIERING, mayHaveObjects() || mayHaveBackup());
        setDuty(Duty.TRANSACTIONS, lastStableOffset < highWatermark);
    }

    private boolean mayHaveBackup() {
        return config.tiering().backup() || config.tiering().setsBackup() || topic().equals(TopicNames.SCHEMAS);
    }

    private void setDuty(Duty duty, boolean has) {
        int bit = 1 << duty.ordinal();
        if (has != ((duties & bit) != 0) && !closed) {
            duties ^= bit;
            shard.upkeep().setDuty(this, duty, has);
        }
    }

    /** Stops taking part because of a broken invariant or a failed disk. */
    public void stop(Throwable cause) {
        group().fail(cause);
    }

    @Override
    public void damaged(Damage damage) {
        loop().execute(() -> repair.found(damage));
    }

    @Override
    public boolean isRepairing() {
        return onLoop(repair).isNeeded();
    }

    /** Replaces a replica with an empty one. */
    public interface Recreation {
        /** With {@code keepsFiles}, the old log stays as a stray. */
        void start(String why, boolean keepsFiles);
    }

    /** Sets the action that re-replicates the log from the other replicas. Any thread. */
    public void onBeginAnew(Recreation action) {
        beginAnew = action;
    }

    /** What to do when this log cannot be written any more, though its directory works. Any thread. */
    public void onFailedAlone(Consumer<LogFailure> action) {
        failedAlone = action;
    }

    /** The log is of no use as it is, and the other replicas have all of it. */
    public void beginAnew(String why) {
        beginAnew.start(why, true);
    }

    /** See {@link Recreation#start}. */
    void recreate(String why, boolean keepsFiles) {
        beginAnew.start(why, keepsFiles);
    }

    /** Gives up this replica's vote until a leader readmits it; see {@link RaftCore#forget}. */
    public void forget(Trust.Event cause) {
        group().forget(cause);
        publishTrust();
    }

    void publishTrust() {
        rolledBack = group.core().trust().isFromSnapshot();
    }

    @Override
    public boolean isDiverged() {
        return group().core().checks().refuses(group().core().term());
    }

    /** An operator has chosen another copy, so this one is set aside if it {@linkplain #isDiverged diverges}. */
    public void yieldToLeaders() {
        group().core().checks().yieldToLeaders();
    }

    /** Refuses producers until a majority of the partition's replicas votes again, so that no record is acknowledged on one disk. */
    public void awaitMajorityOfVoters() {
        onLoop(minInSync).awaitMajorityOfVoters();
    }

    @Override
    public void setLoading(boolean loading) {
        this.loading = loading;
    }

    /** Whether a coordinator is replaying this log. On the loop. */
    public boolean isLoading() {
        return loading;
    }

    @Override
    public void giveUpLeading() {
        if (isElected() && !group().handOver(node -> true, "it cannot read all of its log")) {
            shard.logThrottle().log(LOG.atWarn(), "{}: no other replica can take over from this one now", name);
        }
    }

    /** A snapshot has taken the log's place. */
    private void replaced() {
        group.core().checks().logReplaced();
        publishPositions();
    }

    /** Leaves the group and closes the log; completes on the loop once everything is written. */
    public CompletableFuture<Void> close() {
        leave();
        return log.close();
    }

    /** The same for one that is to be deleted: nothing more is written. */
    public CompletableFuture<Void> discard() {
        leave();
        return log.discard();
    }

    /** Leaves the group for good. The log stays open until {@link #close} or {@link #discard}. */
    public void leave() {
        if (closed) {
            return;
        }
        closed = true;
        forcedSyncs.stop();
        shard.host().close(group().id());
        shard.remove(this);
        events.resign(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    void publishPositions() {
        wake();
        long held = log.heldOffset();
        committedOffset = log.offsetAfter(log.committedIndex());
        // A leader with an older cut can renew its hold below what this replica has released. That stays released.
        long stable = Math.max(log.lastStableOffset(), held == Long.MAX_VALUE ? 0 : lastStableOffset);
        highWatermark = Math.min(committedOffset, Math.max(held, highWatermark));
        lastStableOffset = rules.lastStableOffset(stable, highWatermark);
        if (held == Long.MAX_VALUE) {
            committedBytes = log.committedBytes();
            stableBytes = log.stableBytes();
        } else {
            committedBytes = Long.MIN_VALUE / 2 + highWatermark * HELD_RECORD_BYTES;
            stableBytes = Long.MIN_VALUE / 2 + lastStableOffset * HELD_RECORD_BYTES;
            if (log.pendingRemoval() != null) {
                shard.tailRemovals().add(this);
            }
        }
        logStartOffset = log.logStartOffset();
        stateChanged();
        if (!hasManifest && log.manifest().isUsed()) {
            hasManifest = true;
        }
        Transactions undecided = log.producers().transactions();
        if (undecided.openCount() != openTransactions || undecided.oldestStartMs() != oldestTransactionMs) {
            openTransactions = undecided.openCount();
            oldestTransactionMs = undecided.oldestStartMs();
        }
        updateDuties();
    }

    /** Hears of the disk. */
    private final class DiskEvents implements LogListener {
        @Override
        public void durable(long lastIndex) {
            wake();
            forcedSyncs.written();
            storage.durable(lastIndex);
            group.appended(lastIndex);
            backlog.resume();
        }

        @Override
        public void needsTick() {
            wake();
        }

        @Override
        public void droppedSegments() {
            group.compacted(log.firstIndex());
        }

        @Override
        public void failed(LogFailure cause) {
            group.fail(new LogFailedException(cause));
            if (cause.kind() == LogFailure.Kind.UNREADABLE) {
                failedAlone.accept(cause);
            }
        }
    }
}
