package io.flotilla.broker.replica;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.coordinator.NotLeaderException;
import io.flotilla.broker.coordinator.PartitionTransactions;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.membership.Assignments;
import io.flotilla.broker.membership.Goal;
import io.flotilla.broker.membership.Membership;
import io.flotilla.broker.membership.Reconciler;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ForcedSyncs;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.LogFailedException;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.producer.Transactions;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.raft.core.MembersNews;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.host.GroupListener;
import io.flotilla.raft.host.RaftGroup;
import io.flotilla.raft.host.ReadIndexCallback;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of a partition on this broker: its Raft group, its log and those who wait for either. Methods are called on
 * {@link #loop()}, except those that say any thread.
 */
public final class Replica extends ReplicaView {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /** The furthest deadline that compares as later than any other within the clock's range. */
    static final long NO_DEADLINE = Long.MAX_VALUE / 2;

    private final Shard shard;
    private final PartitionLog log;
    private final List<ReplicaListener> listeners = new ArrayList<>();
    private final Backlog backlog;
    private final TransactionChecks transactions;
    private final Appender appender;
    private final ReplicaWrites writes;
    private final ReplicaReads records;
    private final RecordDeletion deletion;
    private final ServingRules rules;
    private final MinInSync minInSync;
    private final InSyncReport inSyncReport;
    private final ForcedSyncs forcedSyncs;
    private final RecoveryWatch recoveries = new RecoveryWatch();

    /** Those who wait for a record to read, by the high watermark that makes it readable. */
    private final Waiters reads = new Waiters();

    /** The same for {@code read_committed}, by the last stable offset. */
    private final Waiters stableReads = new Waiters();

    private final ReplicaRepair repair;
    private final Reconciler reconciler;
    private RaftGroup group;
    private ReplicaStorage storage;
    private Role role = Role.FOLLOWER;
    private boolean resting;

    private volatile Consumer<String> beginAnew = why -> {};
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
            ServingRules rules) {
        super(id, name, shard, directory);
        this.shard = shard;
        this.log = log;
        this.backlog = new Backlog(this, shard, log);
        this.transactions = new TransactionChecks(this, log, backlog, rules);
        this.appender = new Appender(this, shard, log, backlog, transactions, rules);
        this.deletion = new RecordDeletion(this, log, appender, shard.clock());
        this.rules = rules;
        this.records = new ReplicaReads(name, log, shard);
        this.minInSync = new MinInSync(this, shard);
        this.inSyncReport = new InSyncReport(this, shard);
        this.writes = new ReplicaWrites(this, shard.clock(), backlog, transactions, appender, minInSync);
        this.forcedSyncs = new ForcedSyncs(log, shard.loop());
        this.repair = new ReplicaRepair(this, log, peers, shard.logThrottle());
        this.reconciler = new Reconciler(id, name, shard.loop(), assignments);
        configure(config);
    }

    /** What this replica's group is to be opened with. */
    public GroupListener groupListener() {
        return new GroupEvents();
    }

    /** Takes part in its group from now on. */
    public void start(RaftGroup startedGroup, ReplicaStorage startedStorage, List<ReplicaListener> startListeners) {
        group = startedGroup;
        reconciler.start(startedGroup);
        storage = startedStorage;
        term = group.core().term();
        sizeBytes = log.sizeInBytes();
        listeners.addAll(startListeners);
        long firstIndex = log.firstIndex();
        log.start(shard.loop(), new DiskEvents());
        configureDurability();
        // Not before: it may have taken in only now that records are deleted.
        publishPositions();
        tellFirstIndex(firstIndex);
        listeners.forEach(listener -> listener.committed(this, highWatermark));
    }

    @Override
    public void configure(TopicConfig changed) {
        super.configure(changed);
        wake();
        if (group != null) {
            configureDurability();
        }
    }

    private void configureDurability() {
        minInSync.configure();
        forcedSyncs.configure(config);
    }

    /** Tells the group if the log has let go of segments: who needs what was in them gets a snapshot (Raft section 7). */
    private void tellFirstIndex(long before) {
        if (log.firstIndex() > before) {
            group.compacted(log.firstIndex());
        }
    }

    /** How far this replica, if it leads, has brought its group's members to what metadata wants. Any thread. */
    public Membership membership() {
        return reconciler.membership();
    }

    /** Metadata wants these members in the group. */
    public void want(Goal goal) {
        minInSync.setReplicationFactor(goal.voters().size());
        reconciler.want(goal);
    }

    // ---- produce

    /**
     * Appends one validated batch and reports when it is committed, or what prevented that. Ownership of the batch passes.
     *
     * @param deadlineNanos when to answer REQUEST_TIMED_OUT; the batch may be committed all the same. Time in the {@link Backlog} does
     *     not count, and for {@link Acks#MAJORITY} the deadline holds only while the partition is stalled
     */
    public void produce(ByteBuf batch, long deadlineNanos, Consumer<ProduceResult> done) {
        produce(batch, Acks.MAJORITY, deadlineNanos, done);
    }

    /** Appends a batch as the shorter form does, and reports when the replicas that {@code acks} names hold it. */
    public void produce(ByteBuf batch, Acks acks, long deadlineNanos, Consumer<ProduceResult> done) {
        produce(batch, VerificationGuard.NONE, acks, deadlineNanos, done);
    }

    /**
     * Appends a batch that may be transactional. If it would open a transaction, the guard must be from {@link #transactions} and the
     * coordinator must have verified the partition since; a batch whose transaction has ended gets INVALID_TXN_STATE.
     */
    public void produce(
            ByteBuf batch, VerificationGuard guard, Acks acks, long deadlineNanos, Consumer<ProduceResult> done) {
        writes.produce(batch, guard, acks, deadlineNanos, done);
    }

    /**
     * Appends a transaction marker unless {@link PartitionTransactions#checkMarker} refuses it, and reports when it is committed. A
     * shortage of disk space does not stop it.
     */
    public void appendMarker(
            TransactionMarker marker, int transactionVersion, long deadlineNanos, Consumer<ProduceResult> done) {
        writes.appendMarker(marker, transactionVersion, deadlineNanos, done);
    }

    @Override
    public PartitionTransactions transactions() {
        return transactions;
    }

    MinInSync minInSync() {
        return minInSync;
    }

    /** Whether this replica has won its term; unlike {@link #isLeading}, it may not have committed in it yet. */
    boolean isElected() {
        return role == Role.LEADER;
    }

    @Override
    public CompletableFuture<Long> append(ByteBuf batch) {
        return writes.append(batch);
    }

    /**
     * Deletes the records below an offset, as agreed on through the group. The result carries the new log start offset.
     *
     * @param offset at most the high watermark
     */
    public void deleteRecords(long offset, long deadlineNanos, Consumer<ProduceResult> done) {
        deletion.deleteBelow(offset, deadlineNanos, done);
    }

    /** Commits a change of the manifest. Fails with {@link NotLeaderException} if the term ends first; it may commit all the same. */
    public CompletableFuture<Void> changeManifest(ManifestChange change) {
        CompletableFuture<Void> committed = new CompletableFuture<>();
        appender.changeManifest(change, result -> loop().execute(() -> {
            if (result.error() == ErrorCode.NONE) {
                committed.complete(null);
            } else {
                committed.completeExceptionally(new NotLeaderException(name + ": " + result.error()));
            }
        }));
        return committed;
    }

    // ---- read

    @Override
    public CompletableFuture<Boolean> confirm() {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        group.readIndex(new ReadIndexCallback() {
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

    /**
     * Reads committed batches from the one that holds {@code offset} on, to be sent to a consumer: the bytes may stay in a file
     * ({@link io.flotilla.log.fs.FileBytes}). Completes on the loop, at once when they are in memory. It never waits
     * for the object store: below the local start the result is {@code Tiered}, {@code Downloading} or {@code StoreUnavailable}.
     *
     * @param atLeastOne return the first batch even if it is larger than {@code maxBytes}
     */
    public CompletableFuture<ReadResult> read(long offset, int maxBytes, boolean atLeastOne) {
        return records.readToSend(offset, readable(), maxBytes, atLeastOne);
    }

    /** Reads like {@link #read}, up to the last stable offset and with the aborted transactions. */
    public CompletableFuture<ReadResult> readStable(long offset, int maxBytes, boolean atLeastOne) {
        return records.readCommitted(offset, lastStableOffset, maxBytes, atLeastOne);
    }

    /** Like {@link PartitionLog#findByTimestamp}, tiered records included. Fails on any thread if the object store does. */
    public CompletableFuture<RecordPosition> findByTimestamp(long timestamp, long limitOffset) {
        return records.findByTimestamp(timestamp, limitOffset);
    }

    /** Like {@link PartitionLog#findMaxTimestamp}, tiered records included. */
    public CompletableFuture<RecordPosition> findMaxTimestamp(long limitOffset) {
        return records.findMaxTimestamp(limitOffset);
    }

    private long readable() {
        return rules.readable(highWatermark, log.logEndOffset());
    }

    /** Waits until a record at {@code offset} is committed, or will not be known to be here. */
    public void awaitRecord(long offset, long deadlineNanos, Waiters.Wait wait) {
        await(reads, highWatermark, offset, deadlineNanos, wait);
    }

    /** Waits like {@link #awaitRecord}, until the last stable offset is above {@code offset}. */
    public void awaitStableRecord(long offset, long deadlineNanos, Waiters.Wait wait) {
        await(stableReads, lastStableOffset, offset, deadlineNanos, wait);
    }

    private void await(Waiters waiters, long position, long offset, long deadlineNanos, Waiters.Wait wait) {
        if (!isServing()) {
            wait.failed(unavailable());
        } else if (offset < position) {
            wait.reached();
        } else {
            waiters.await(offset + 1, deadlineNanos, wait);
            shard.hasWaiters(this);
        }
    }

    @Override
    public CompletableFuture<ByteBuf> readCommitted(long offset, int maxBytes) {
        return records.readCopy(offset, readable(), maxBytes).thenApply(result -> {
            if (result instanceof ReadResult.Batches batches) {
                return batches.bytes();
            }
            if (result instanceof ReadResult.Tiered tiered) {
                return tiered.bytes();
            }
            if (result instanceof ReadResult.Damaged damaged) {
                damaged(damaged.damage());
            }
            throw new NotLeaderException(name + " cannot be read at offset " + offset + ": " + result);
        });
    }

    @Override
    public long logEndOffset() {
        return log.logEndOffset() + backlog.offsets();
    }

    /** The log itself, to look things up in: offsets by time, epochs, producers. */
    public PartitionLog log() {
        return log;
    }

    /** The group itself, to look at. */
    public RaftGroup group() {
        return group;
    }

    /**
     * What to answer where only the leader may, and only once it has committed in its term (KIP-207): {@code NONE} when that is
     * this replica, {@code OFFSET_NOT_AVAILABLE} when it leads and has not committed yet.
     */
    public ErrorCode checkLeading() {
        if (leading) {
            return ErrorCode.NONE;
        }
        return role == Role.LEADER ? ErrorCode.OFFSET_NOT_AVAILABLE : unavailable();
    }

    // ---- upkeep

    /** Lets go of segments that {@code retention.ms} and {@code retention.bytes} no longer ask for, if this replica leads. */
    public void enforceRetention() {
        deletion.enforceRetention();
    }

    /**
     * Runs the log's periodic work; called every few seconds.
     *
     * @return true if nothing is due for {@code restMs}: the replica then rests, and tells {@link ReplicaUpkeep} when it changes
     */
    boolean tick(long nowMs, long restMs) {
        log.tick(nowMs);
        sizeBytes = log.sizeInBytes();
        deletion.rollExpired(nowMs);
        // Compaction and tiered storage change a log in the background.
        resting = !config.compact()
                && !config.tiering().uploads()
                && !deletion.rollsBy(nowMs + restMs)
                && log.mayRest(nowMs, restMs);
        return resting;
    }

    private void wake() {
        if (resting) {
            resting = false;
            shard.upkeep().wake(this);
        }
    }

    /** Ends waits that have taken too long, some of them early if others need their memory; false when nobody waits any more. */
    boolean expireWaiters(long nowNanos, boolean budgetExhausted) {
        if (budgetExhausted && heldBytes() > 0) {
            backlog.expireEarly(appender.commits(), nowNanos);
            minInSync.expireEarly(nowNanos);
        }
        boolean backlogged = backlog.expire();
        appender.commits().expire(nowNanos);
        reads.expire(nowNanos);
        stableReads.expire(nowNanos);
        return minInSync.expire(nowNanos)
                || backlogged
                || !appender.commits().isEmpty()
                || !reads.isEmpty()
                || !stableReads.isEmpty();
    }

    /** Stops taking part because of a broken invariant or a failed disk. */
    public void stop(Throwable cause) {
        group.fail(cause);
    }

    /** A read found bytes that are not what was written: they are repaired from other replicas. Any thread. */
    public void damaged(Damage damage) {
        loop().execute(() -> repair.found(damage));
    }

    /** Something here is damaged that is not repaired yet. On its loop. */
    public boolean isRepairing() {
        return repair.isNeeded();
    }

    /** What to do when the log is to be copied anew from the other replicas, given the reason. Any thread. */
    public void onBeginAnew(Consumer<String> action) {
        beginAnew = action;
    }

    /** What to do when this log cannot be written any more, though its directory works. Any thread. */
    public void onFailedAlone(Consumer<LogFailure> action) {
        failedAlone = action;
    }

    /** The log is of no use as it is, and the other replicas have all of it. */
    void beginAnew(String why) {
        beginAnew.accept(why);
    }

    /**
     * Records of an outdated log may be deleted everywhere else, by tombstones that are gone. Once there is a leader, elected without this
     * replica, the others need nothing of it.
     */
    private void replaceIfOutdated() {
        if (role != Role.LEADER
                && leaderId != RaftCore.NO_NODE
                && config.compact()
                && log.isOutdated()
                && group.core().isForgetful()) {
            beginAnew("it may hold records that all other replicas have deleted, so it is re-replicated");
        }
    }

    @Override
    public void giveUpLeading() {
        if (role == Role.LEADER && !group.handOver()) {
            shard.logThrottle().log(LOG.atWarn(), "{}: no other replica can take over from this one now", name);
        }
    }

    /** A snapshot has taken the log's place. */
    public void replaced() {
        recoveries.began(group.core().term());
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

    private void leave() {
        closed = true;
        forcedSyncs.stop();
        shard.host().close(group.id());
        shard.remove(this);
        resign(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    /** Takes part no more: if this replica led, nobody is to be told so from now on. */
    private void resign(ErrorCode why) {
        role = Role.FOLLOWER;
        lead(false);
        inSyncReport.changed(NodeSet.EMPTY);
        shard.announcer().offline(id, !closed);
        endWaits(why);
    }

    private void endWaits(ErrorCode error) {
        backlog.failAll(error);
        appender.commits().failAll(error);
        minInSync.failAll(error);
        reads.failAll(error);
        stableReads.failAll(error);
    }

    private void lead(boolean now) {
        if (leading == now) {
            return;
        }
        leading = now;
        reconciler.lead(now);
        for (ReplicaListener listener : listeners) {
            if (now) {
                listener.leading(this);
            } else {
                listener.notLeading();
            }
        }
    }

    private void publishPositions() {
        wake();
        highWatermark = log.offsetAfter(log.committedIndex());
        lastStableOffset = rules.lastStableOffset(log.lastStableOffset(), highWatermark);
        logStartOffset = log.logStartOffset();
        if (!hasManifest && log.manifest().isUsed()) {
            hasManifest = true;
        }
        Transactions undecided = log.producers().transactions();
        if (undecided.openCount() != openTransactions || undecided.oldestStartMs() != oldestTransactionMs) {
            openTransactions = undecided.openCount();
            oldestTransactionMs = undecided.oldestStartMs();
        }
    }

    /** Hears of the group. */
    private final class GroupEvents implements GroupListener {
        @Override
        public void roleChanged(Role newRole, int leader, int newTerm) {
            boolean lost = role == Role.LEADER && (newRole != Role.LEADER || newTerm != term);
            boolean anotherTerm = newTerm != term;
            if (newRole == Role.LEADER && (role != Role.LEADER || anotherTerm)) {
                shard.metrics().elections.increment();
            }
            // Only a transfer makes a candidate of a follower that has a leader: other elections begin with a pre-vote.
            if (role == Role.FOLLOWER && leaderId != RaftCore.NO_NODE && newRole == Role.CANDIDATE) {
                inSyncReport.takingOver(newTerm);
            }
            role = newRole;
            term = newTerm;
            leaderId = leader;
            minInSync.membersChanged();
            if (lost) {
                shard.electionLog().lost(name, newTerm);
                lead(false);
                endWaits(ErrorCode.NOT_LEADER_OR_FOLLOWER);
                repair.leadershipLost();
            } else if (anotherTerm) {
                // Who waits to read may have waited for just this leader epoch, or knows an old one only.
                reads.failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
                stableReads.failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            }
            shard.announcer().known(id, leader, newTerm);
            replaceIfOutdated();
        }

        @Override
        public void committed(long commitIndex) {
            long firstIndex = log.firstIndex();
            log.committed(commitIndex);
            publishPositions();
            if (role == Role.LEADER) {
                backlog.progressed();
                backlog.resume();
            }
            appender.commits().advance(commitIndex);
            if (role == Role.LEADER && !leading && log.termAt(commitIndex) == term) {
                shard.electionLog().won(name, term, highWatermark);
                lastLedTerm = term;
                lead(true);
            }
            reads.advance(highWatermark);
            stableReads.advance(lastStableOffset);
            for (ReplicaListener listener : listeners) {
                listener.committed(Replica.this, highWatermark);
            }
            tellFirstIndex(firstIndex);
        }

        @Override
        public void membersChanged(MembersNews news) {
            minInSync.membersChanged();
            reconciler.changed(news);
        }

        @Override
        public void stale() {
            beginAnew("it may hold records whose tombstones or transaction markers the leader has purged,"
                    + " so it is re-replicated");
        }

        /**
         * The others kept no tombstones for this replica while it was no member. The metadata log has none. Unlike {@link #stale}, this
         * also covers purges from before format version 4, which left no marks.
         */
        @Override
        public boolean keepsLogWhenAddedBack() {
            if (!config.compact() || id.equals(PartitionId.METADATA)) {
                return true;
            }
            beginAnew("it predates this broker's removal from the partition and may hold deleted records,"
                    + " so it is re-replicated");
            return false;
        }

        /**
         * A snapshot brings a manifest that is ahead of the log. So after an unsafe recovery the survivors of a tiered partition may know
         * other objects than their leader, and no entry would reconcile them.
         */
        @Override
        public boolean takesEntries(AppendRequest request) {
            if (log.lastIndex() == 0) {
                recoveries.began(request.term());
            } else if ((log.manifest().isUsed() || config.tiering().uploads())
                    && recoveries.isCrossedBy(log.lastTerm(), request.entries())) {
                beginAnew("its manifest may differ from the leader's after an unsafe recovery, so it is re-replicated");
                return false;
            }
            return true;
        }

        @Override
        public void inSyncChanged(NodeSet inSync) {
            if (rules.announces(!inSync.isEmpty())) {
                inSyncReport.changed(inSync);
            }
        }

        @Override
        public void copied(long index) {
            minInSync.copied(index);
        }

        @Override
        public void refused(int from, String reason) {
            shard.logThrottle().log(LOG.atWarn(), "{}: entries from broker {} were refused: {}", name, from, reason);
        }

        @Override
        public void failed(Throwable cause) {
            // A failed disk stops many replicas at once, and its own report has the trace.
            LOG.error(
                    "{}: this replica has stopped; its data is kept as it is. Cause: {}",
                    name,
                    cause.getMessage(),
                    cause instanceof LogFailedException ? null : cause);
            failure = String.valueOf(cause.getMessage());
            resign(ErrorCode.KAFKA_STORAGE_ERROR);
        }
    }

    /** Hears of the disk. */
    private final class DiskEvents implements LogListener {
        @Override
        public void durable(long lastIndex, int lastTerm) {
            wake();
            forcedSyncs.written();
            storage.durable(lastIndex);
            group.appended(lastIndex);
            backlog.resume();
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
