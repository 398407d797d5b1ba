package io.flotilla.broker.replica;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.coordinator.LedPartition;
import io.flotilla.broker.env.ClientLoop;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.membership.Membership;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.report.TopicTraffic;
import io.flotilla.log.LogOffsets;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.StoredRecords;
import io.flotilla.log.dir.DirectoryView;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.Damage;
import io.flotilla.raft.core.QuorumView;
import io.flotilla.raft.host.LeaderControl;
import io.flotilla.raft.host.RaftGroup;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.BatchLimits;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * All that a feature may use of a {@link Replica}. Any thread may read the state that the replica's loop last published. The roles, from
 * {@link #reads} on, belong to {@link #loop()}: in tests and the simulator, a call from another loop fails.
 */
public abstract class ReplicaView implements LedPartition {
    /** A classic group is one record, and its conversion one batch. For 10,000 members with 50 topics each, that is about 55 MB. */
    private static final int MAX_COORDINATOR_BATCH_BYTES = 64 << 20;

    final PartitionId id;
    final String name;
    final LogDirectory directory;
    final Shard shard;
    final PartitionLog log;
    private final TopicTraffic traffic;

    RaftGroup group;
    volatile TopicConfig config;
    volatile BatchLimits limits;
    volatile int term;
    volatile int leaderId = -1;

    /** When {@link #leaderId} last became -1. Written before it. */
    volatile long leaderLostNanos;

    /** When {@link #elected} last became false. Written before it; 0 if this replica has never led. */
    volatile long steppedDownNanos;

    volatile boolean redirectsConsumers;
    volatile boolean elected;
    volatile boolean leading;
    volatile int lastLedTerm = -1;

    /** Written before the high watermark. */
    volatile long committedOffset;

    volatile long highWatermark;

    /** Written after the high watermark, so a thread that reads it first never finds it above that. */
    volatile long lastStableOffset;

    // Written after the two offsets.
    volatile long committedBytes;
    volatile long stableBytes;

    volatile int openTransactions;
    volatile long oldestTransactionMs = Long.MAX_VALUE;
    volatile long logStartOffset;
    volatile boolean hasManifest;
    volatile long sizeBytes;
    /** Why the replica has stopped, or null. */
    volatile String failure;

    /** See {@link #loss}. */
    volatile String loss;

    volatile boolean closed;

    /** See {@link #isRolledBack}. */
    volatile boolean rolledBack;

    /** The {@link ReplicaWatch}es, which all wait for the next {@link #stateVersion}. */
    final Waiters watches = new Waiters();

    private volatile long stateVersion;
    private volatile long heldBytes;
    private volatile boolean everValidated;

    ReplicaView(PartitionId id, String name, Shard shard, PartitionLog log, LogDirectory directory) {
        this.id = id;
        this.name = name;
        this.shard = shard;
        this.log = log;
        this.traffic = shard.metrics().traffic(id.topicId());
        this.directory = directory;
        this.leaderLostNanos = shard.clock().nanoTime();
    }

    @Override
    public final PartitionId id() {
        return id;
    }

    public final String topic() {
        return log.id().topic();
    }

    /** The partition's name for people, {@code topic-N}. */
    public final String name() {
        return name;
    }

    @Override
    public final EventLoop loop() {
        return shard.loop();
    }

    @Override
    public final ByteBufAllocator allocator() {
        return shard.allocator();
    }

    /** Runs work on a batch that is too costly for an event loop. Any thread. */
    public final void runOnWorker(Runnable work) {
        shard.workers().execute(id.topicId(), work);
    }

    /** Rises after each change of the offsets, role, leader or configuration, and when the replica stops. Read it before those. */
    public final long stateVersion() {
        return stateVersion;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the loop writes
    final void stateChanged() {
        watches.advance(++stateVersion);
    }

    /** The term (leader epoch) of this replica. */
    @Override
    public final int term() {
        return term;
    }

    /** Node id of the leader in this term, or -1. */
    public final int leaderId() {
        return leaderId;
    }

    /** Whether this replica knows no leader, and lost the last one or was opened less than so many nanoseconds ago. */
    public final boolean lostLeaderWithin(long nanos) {
        return leaderId < 0 && shard.clock().nanoTime() - leaderLostNanos < nanos;
    }

    /** Whether this replica has stopped leading less than so many nanoseconds ago. */
    public final boolean steppedDownWithin(long nanos) {
        return steppedDownNanos != 0 && shard.clock().nanoTime() - steppedDownNanos < nanos;
    }

    /** Whether this follower sends its consumers to the leader, because it lags, its link is congested or its broker is unfit. */
    public final boolean redirectsConsumers() {
        return redirectsConsumers;
    }

    /** Whether this replica has won its term; unlike {@link #isLeading}, it may not have committed in it yet. */
    public final boolean isElected() {
        return elected;
    }

    /** Leads, and has committed in its term: its high watermark is the partition's (KIP-207). */
    public final boolean isLeading() {
        return leading;
    }

    /** The last term in which it {@linkplain #isLeading was leading} since it was opened, however briefly, or -1. */
    public final int lastLedTerm() {
        return lastLedTerm;
    }

    /** Has stopped because of damage, a failed disk or a broken invariant. */
    public final boolean isFailed() {
        return failure != null;
    }

    /** Why it has stopped, or null. */
    public final String failure() {
        return failure;
    }

    /** Which records are damaged here that no other replica has, in words; null if there are none. */
    public final String loss() {
        return loss;
    }

    /** Neither failed nor closed. */
    public final boolean isServing() {
        return failure == null && !closed;
    }

    /** First offset not known here to be committed. At least what an earlier call of {@link #highWatermark} has returned. */
    public final long committedOffset() {
        return committedOffset;
    }

    /** First offset that clients must not read here: the {@link #committedOffset}, unless a mirror holds records for a failover. */
    @Override
    public final long highWatermark() {
        return highWatermark;
    }

    /** First offset that {@code read_committed} must not read here. At most what a later call of {@link #highWatermark} returns. */
    public final long lastStableOffset() {
        return lastStableOffset;
    }

    /**
     * The running count of bytes at the last stable offset or at the high watermark; see {@link PartitionLog#committedBytes}. A later
     * call for that offset returns at least the offset that this count belongs to.
     */
    public final long readableBytes(boolean stable) {
        return stable ? stableBytes : committedBytes;
    }

    /** How many transactions had no marker at the last commit. */
    public final int openTransactions() {
        return openTransactions;
    }

    /** When the transaction that holds the last stable offset began, in milliseconds since the epoch, or {@link Long#MAX_VALUE}. */
    public final long oldestTransactionMs() {
        return oldestTransactionMs;
    }

    /** First offset that can be read. */
    @Override
    public final long logStartOffset() {
        return logStartOffset;
    }

    /** Whether the partition uploads records to the object store, or ever did. */
    public final boolean isTiered() {
        return hasManifest || config.tiering().uploads();
    }

    /** Whether the object store may hold objects of the partition. An upload that timed out leaves one even without a manifest. */
    public final boolean mayHaveObjects() {
        return hasManifest || config.tiering().enabled() || config.tiering().discards();
    }

    /** The size of its segments, as of a few seconds ago. */
    public final long sizeBytes() {
        return sizeBytes;
    }

    /** The bytes of the batches whose writers wait for an answer. */
    public final long heldBytes() {
        return heldBytes;
    }

    /** Counts more held bytes, or fewer if negative. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the loop writes
    final void hold(long change) {
        heldBytes += change;
    }

    /** The counters that it shares with its topic's other replicas on this broker. */
    public final TopicTraffic traffic() {
        return traffic;
    }

    /** What the topic asks of a batch. */
    public final BatchLimits limits() {
        return limits;
    }

    /** Whether the topic has schema validation, or had it while this replica was open: batches from then may still be waiting. */
    public final boolean wasEverValidated() {
        return everValidated;
    }

    /** A coordinator's batch may get a segment of its own. Any other must fit the topic's configuration, and a segment too. */
    @Override
    public final int maxBatchBytes() {
        TopicConfig now = config;
        return TopicNames.isInternal(topic())
                ? Math.max(now.maxMessageBytes(), MAX_COORDINATOR_BATCH_BYTES)
                : Math.min(now.maxMessageBytes(), now.segmentBytes());
    }

    /** Where the log lies. */
    public DirectoryView directory() {
        return directory;
    }

    /** The topic's configuration. */
    public final TopicConfig config() {
        return config;
    }

    /** {@link io.flotilla.raft.trust.Trust#isFromSnapshot}, for any thread. */
    public final boolean isRolledBack() {
        return rolledBack;
    }

    /** Whether this replica refuses its term's leader, to keep records that the leader may lack. On the replica's loop. */
    public abstract boolean isDiverged();

    /** What to answer where this replica cannot. */
    public final ErrorCode unavailable() {
        return failure != null ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }

    /** The topic's configuration has changed. On the loop. */
    void configure(TopicConfig changed) {
        config = changed;
        if (changed.validation().isOn()) {
            everValidated = true;
        }
        limits = new BatchLimits(
                changed.maxMessageBytes(),
                changed.compact(),
                changed.logAppendTime() ? Long.MAX_VALUE : changed.timestampBeforeMaxMs(),
                changed.logAppendTime() ? Long.MAX_VALUE : changed.timestampAfterMaxMs(),
                changed.decompression().batchBytes(),
                changed.decompression().recordBytes());
        stateChanged();
    }

    /**
     * What to answer where only the leader may, and only once it has committed in its term (KIP-207): {@code NONE} when that is
     * this replica, {@code OFFSET_NOT_AVAILABLE} when it leads and has not committed yet.
     */
    public final ErrorCode checkLeading() {
        if (leading) {
            return ErrorCode.NONE;
        }
        return isElected() ? ErrorCode.OFFSET_NOT_AVAILABLE : unavailable();
    }

    /** Whether the topic's settings must not delete records now, because they may be outdated. */
    public final boolean isCleanupPaused() {
        return config.cleanupPaused() && !TopicNames.isInternal(topic());
    }

    /** How far this replica, if it leads, has brought its group's members to what metadata wants. Any thread. */
    public abstract Membership membership();

    /** A read found bytes that are not what was written: they are repaired from other replicas. Any thread. */
    public abstract void damaged(Damage damage);

    /** The way onto the replica's loop for one kind of clients' work. */
    public final ClientLoop clientLoop(Object kind) {
        return loop().forClients(kind);
    }

    /** The way onto the replica's loop for clients' batches and markers, which keep their order. */
    public final ClientLoop appendLoop() {
        return clientLoop(ReplicaWrites.class);
    }

    /** Asks in a client's turn on the replica's loop, and at once if the caller is on that loop. */
    public final <T> CompletableFuture<T> ask(Supplier<CompletableFuture<T>> question) {
        return loop().inEventLoop()
                ? question.get()
                : clientLoop(ReplicaView.class).call(question);
    }

    // ---- On the loop only. Ask for a role at each use, because that checks the loop.

    /** Whether the log has corruption that is not repaired yet. */
    public abstract boolean isRepairing();

    /** Reads and searches committed records, tiered ones included. */
    public abstract ReplicaReads reads();

    /** Lets share fetches wait for records. */
    public abstract ReplicaWaiters waiters();

    /** Appends producers' batches and transaction markers. */
    public abstract ReplicaWrites writes();

    /** Closes a mirror to writes, and appends what its source holds. */
    public abstract ReplicaMirror mirror();

    /** Moves and holds the log's start. */
    public abstract RecordDeletion retention();

    public final LogOffsets offsets() {
        return onLoop(log);
    }

    public final StoredRecords stored() {
        return onLoop(log);
    }

    public final QuorumView quorum() {
        return onLoop(group).core();
    }

    public final LeaderControl leadership() {
        return onLoop(group);
    }

    final <T> T onLoop(T part) {
        loop().checkAccess();
        return part;
    }
}
