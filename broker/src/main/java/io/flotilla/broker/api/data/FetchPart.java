package io.flotilla.broker.api.data;

import io.flotilla.broker.env.ClientLoop;
import io.flotilla.broker.metadata.leaders.LeaderTable.Leader;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.index.EpochEnd;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.log.model.ReadResult;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One partition of a fetch under way: what is wanted, and what has been found so far. Used by its {@link Fetch} only.
 *
 * <p>Any replica serves what it knows to be committed. A follower may know less than the consumer does, of offsets and of
 * leader epochs; the consumer then waits for it to catch up, and is sent back to the leader when it does not, or when the leader
 * says so.
 */
final class FetchPart {
    private static final short FIRST_VERSION_WITH_STORAGE_ERROR = 6;
    private static final short FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE = 11;
    private static final short FIRST_VERSION_WITH_LEADERS = 12;

    /** A replica without a leader for this long is cut off. Until then, the leader may have died and an election be under way. */
    private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(5);

    final SessionPartition wanted;

    /** Whether the fetch visits it in its next pass. */
    boolean pending;

    private final Partitions.Found found;
    private final boolean readCommitted;
    private final boolean hasRack;
    private final boolean isNear;
    private final NodeSet nearer;
    private ErrorCode error = ErrorCode.NONE;
    /** The high watermark that was looked at; what is committed past it is news. */
    private long highWatermark;
    /** Where reading ended then: at the last stable offset for {@code read_committed}, else at the high watermark. */
    private long readableEnd;

    /** The replica's running count of bytes at {@link #readableEnd}, or a little less. */
    private long readableBytes;

    /** What {@link #count} last found available. */
    private long counted;

    /** The version of the replica's state that was looked at. */
    private long seenVersion;
    /** The consumer knows of more than this replica does. */
    private boolean behind;

    private ByteBuf records = Unpooled.EMPTY_BUFFER;

    /** The offset after {@link #records}, or -1 if they came from the object store. */
    private long recordsEnd = -1;

    /** The aborted transactions that overlap the records; empty unless {@code read_committed}. */
    private List<FetchResponse.AbortedTransaction> aborted = List.of();
    /** However long the consumer waits, it gets no more of this partition at once. */
    private boolean full;

    /** What the last read waits for, or null. */
    private CompletableFuture<Void> download;
    /** The download that will wake the fetch. */
    private CompletableFuture<Void> awaitedDownload;
    /** The object store has failed a read. The consumer hears of it only when the fetch ends, so that it does not retry in a tight loop. */
    private boolean storeFailed;

    private FetchResponse.EpochEndOffset diverging;
    private int readFrom = NearestReplica.LEADER;
    /** Whether the leader has looked for a nearer replica during this fetch. */
    private boolean triedNearer;
    /** Whether a quorum has confirmed that what is known here is not out of date; null while it was not asked. */
    private Boolean confirmed;

    /** @param nearer the brokers in the consumer's rack that have a replica of the partition */
    FetchPart(SessionPartition wanted, Partitions.Found found, FetchSession.Reader reader, NodeSet nearer) {
        this.wanted = wanted;
        this.found = found;
        this.readCommitted = reader.readCommitted();
        this.hasRack = reader.hasRack();
        this.isNear = reader.isNear();
        this.nearer = nearer;
    }

    /** Looks whether this replica can serve what is wanted. */
    void check() {
        behind = false;
        ReplicaView replica = found.replica();
        seenVersion = replica == null ? 0 : replica.stateVersion();
        error = found.error();
        if (error == ErrorCode.NONE && !replica.isServing()) {
            error = replica.unavailable();
        } else if (error == ErrorCode.NONE && Boolean.FALSE.equals(confirmed)) {
            error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        if (error == ErrorCode.NONE) {
            check(replica);
        }
    }

    private void check(ReplicaView replica) {
        // Only a leader that has committed in its term knows where the log ends; another replica may simply be behind.
        boolean knowsTheEnd = replica.isLeading();
        readableBytes = replica.readableBytes(readCommitted);
        long stable = replica.lastStableOffset();
        highWatermark = replica.highWatermark();
        readableEnd = readCommitted ? stable : highWatermark;
        if (offset() >= readableEnd) {
            wanted.mark(offset(), readableBytes);
        }
        ErrorCode epoch = Partitions.checkEpoch(replica, wanted.request.currentLeaderEpoch());
        if (epoch == ErrorCode.UNKNOWN_LEADER_EPOCH && !knowsTheEnd) {
            behind = true;
        } else if (epoch != ErrorCode.NONE) {
            error = epoch;
        } else if (replica.redirectsConsumers() && (hasRack || offset() >= readableEnd)) {
            // Without a rack, the client may have chosen this very replica, and gets what it has.
            error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        } else if (offset() < replica.logStartOffset() || knowsTheEnd && offset() > replica.committedOffset()) {
            error = ErrorCode.OFFSET_OUT_OF_RANGE;
        } else {
            behind = offset() > highWatermark;
        }
    }

    /**
     * Ends the fetch. A replica without a leader serves what it has, and then must not keep a consumer that may find more elsewhere.
     *
     * @param timeUp whether the replica has had all the time to catch up
     */
    void finish(boolean timeUp) {
        if (records.isReadable()) {
            wanted.mark(readableEnd, readableBytes); // A consumer that keeps up continues there.
        }
        if (isLeaderless() && !hasRecords()) {
            error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        } else if (error == ErrorCode.NONE && behind && timeUp) {
            error = ErrorCode.OFFSET_NOT_AVAILABLE;
        }
    }

    /** Whether the replica works, but follows no live leader. */
    boolean isLeaderless() {
        ReplicaView replica = found.replica();
        return error == ErrorCode.NONE && replica != null && replica.leaderId() < 0 && !replica.isLeading();
    }

    /** The topic's id if the client may read the partition and it has a replica here, or else null. */
    UUID servedTopicId() {
        return found.replica() == null ? null : found.id().topicId();
    }

    /** The offset at which the consumer continues, as far as it is known, or -1 if this replica did not serve it. */
    long nextOffset() {
        return isUrgent() ? -1 : Math.max(offset(), recordsEnd);
    }

    boolean hasRecords() {
        return error == ErrorCode.NONE && !behind && offset() < readableEnd;
    }

    /** Whether somebody nearer to the consumer may have what is wanted. */
    boolean mayRedirect() {
        return error == ErrorCode.NONE && !nearer.isEmpty() && found.replica().isLeading();
    }

    private boolean mustTryNearer() {
        return mayRedirect() && !triedNearer;
    }

    /** Whether there is something that the consumer must hear of at once. */
    boolean isUrgent() {
        return error != ErrorCode.NONE || diverging != null || readFrom != NearestReplica.LEADER;
    }

    /** Whether this fetch has nothing to do for the partition until its replica changes. */
    boolean isIdle() {
        return !isUrgent() && !behind && !hasRecords() && !mustTryNearer() && !isLeaderless();
    }

    /** Whether the same holds for later fetches. */
    boolean mayPark() {
        return isIdle() && !mustBeCurrent() && !awaitsFirstCommit();
    }

    /** Whether no waiting would make the answer longer. */
    boolean isFull() {
        return full;
    }

    /** Whether the records that were read take no memory. */
    boolean isInFiles() {
        return FileBytes.areIn(records);
    }

    private long offset() {
        return wanted.request.fetchOffset();
    }

    // ---- counting

    /** Whether {@link #count} can stand in for a read. It cannot if there is something to tell, or more than one fetch may take. */
    boolean isCountable() {
        if (isUrgent() || mustTryNearer()) {
            return false;
        }
        long available = available();
        return available >= 0 && available <= wanted.request.partitionMaxBytes();
    }

    /** Returns by how many bytes the available records have grown since the last call. It may overestimate them a little. */
    long count() {
        long before = counted;
        counted = available();
        return counted - before;
    }

    private long available() {
        return hasRecords() ? wanted.bytesUpTo(readableBytes) : 0;
    }

    // ---- is it still true?

    /** Whether the topic wants no read, from whatever replica, to be older than the request. */
    boolean mustBeCurrent() {
        return found.error() == ErrorCode.NONE && found.replica().config().linearizableReads();
    }

    /** Whether a new leader has yet to commit. Its high watermark may be old, and a consumer would take that for the end. */
    boolean awaitsFirstCommit() {
        ReplicaView replica = found.replica();
        return found.error() == ErrorCode.NONE && !replica.isLeading() && replica.isElected();
    }

    /**
     * Whether a leader is about to say that there is no such offset. A leader that was deposed and does not know it may say
     * so of records that its successor has acknowledged, and consumers would skip or repeat what they believe is not there.
     */
    boolean isDoubtful() {
        return error == ErrorCode.OFFSET_OUT_OF_RANGE && offset() > highWatermark && confirmed == null;
    }

    /**
     * Has a quorum confirm that what this replica knows is not out of date, and waits until it is not (ReadIndex).
     *
     * @return completes on the given loop
     */
    CompletableFuture<Void> confirm(ClientLoop loop) {
        ReplicaView replica = found.replica();
        // A leader that cannot commit, as on full disks, still serves what it has.
        boolean isRequired = mustBeCurrent() || isDoubtful();
        return CompletableFuture.supplyAsync(replica::confirm, home()::dispatch)
                .thenCompose(Function.identity())
                .handleAsync(
                        (current, failure) -> {
                            if (isRequired) {
                                confirmed = failure == null && current;
                            }
                            return null;
                        },
                        loop::dispatch);
    }

    // ---- reading

    /**
     * Reads from the replica, on its loop, or finds out that there is something to tell instead.
     *
     * @param room bytes left in the whole answer; with none left nothing is read
     * @param atLeastOne read one batch even if it is larger than that
     * @param connectionId the consumer's, by which the referrals know it
     */
    CompletableFuture<ReadResult> read(int room, boolean atLeastOne, Referrals referrals, long connectionId) {
        ReplicaView replica = found.replica();
        int epoch = wanted.request.lastFetchedEpoch();
        if (epoch >= 0) {
            EpochEnd end = replica.offsets().endOffsetForEpoch(epoch);
            if (end.epoch() < 0) {
                error = ErrorCode.OFFSET_OUT_OF_RANGE;
                return nothing();
            }
            if (end.epoch() != epoch || end.endOffset() < offset()) {
                diverging = FetchResponse.EpochEndOffset.builder()
                        .epoch(end.epoch())
                        .endOffset(end.endOffset())
                        .build();
                return nothing();
            }
        }
        if (readFrom == NearestReplica.LEADER && !nearer.isEmpty() && replica.isLeading()) {
            triedNearer = true;
            int follower = replica.reads().chooseFollower(nearer);
            if (follower != NearestReplica.LEADER
                    && referrals.tryRefer(connectionId, found.id(), offset(), hasRecords())) {
                readFrom = follower;
            }
        }
        int limit = Math.min(wanted.request.partitionMaxBytes(), room);
        if (readFrom != NearestReplica.LEADER || room <= 0 || !hasRecords()) {
            return nothing();
        }
        return readCommitted
                ? replica.reads().readStable(offset(), limit, atLeastOne).thenApply(this::noteAborted)
                : replica.reads().read(offset(), limit, atLeastOne);
    }

    private ReadResult noteAborted(ReadResult result) {
        if (result instanceof ReadResult.Batches batches) {
            aborted = toWire(batches.aborted());
        } else if (result instanceof ReadResult.Tiered tiered) {
            aborted = toWire(tiered.aborted());
        }
        return result;
    }

    private static List<FetchResponse.AbortedTransaction> toWire(List<AbortedTransaction> ranges) {
        return ranges.stream()
                .map(range -> new FetchResponse.AbortedTransaction(range.producerId(), range.firstOffset()))
                .toList();
    }

    private static CompletableFuture<ReadResult> nothing() {
        return CompletableFuture.completedFuture(new ReadResult.Batches(Unpooled.EMPTY_BUFFER, 1, 0, false));
    }

    /**
     * Takes what a read came to; returns the bytes of it. A lone empty batch counts as none, so the fetch waits for records before it
     * sends that: clients that do not advance past one would otherwise fetch in a tight loop.
     */
    int take(ReadResult result, Throwable failure) {
        if (result instanceof ReadResult.Batches batches) {
            records = batches.bytes();
            full = batches.full();
            recordsEnd = records.isReadable() ? found.replica().offsets().offsetAfter(batches.lastIndex()) : -1;
            // A read also stops at the end of a segment, and before what this replica has yet to write.
            if (records.isReadable() && recordsEnd >= readableEnd) {
                wanted.mark(offset(), readableBytes - records.readableBytes());
            }
            return isLoneEmptyBatch() ? 0 : records.readableBytes();
        }
        if (result instanceof ReadResult.Tiered tiered) {
            records = tiered.bytes();
            full = true;
            return isLoneEmptyBatch() ? 0 : records.readableBytes();
        }
        if (result instanceof ReadResult.Downloading downloading) {
            download = downloading.done();
        } else if (result instanceof ReadResult.StoreUnavailable) {
            storeFailed = true;
        } else if (result instanceof ReadResult.OutOfRange) {
            error = ErrorCode.OFFSET_OUT_OF_RANGE;
        } else if (result instanceof ReadResult.Damaged damaged) {
            // Clients ask again until it is repaired. What nobody can repair their users are to hear of.
            error = found.replica().loss() == null ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.CORRUPT_MESSAGE;
            found.replica().damaged(damaged.damage());
        } else if (result instanceof ReadResult.Unavailable) {
            error = ErrorCode.KAFKA_STORAGE_ERROR;
        } else {
            error = failure == null ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.KAFKA_STORAGE_ERROR;
        }
        return 0;
    }

    private boolean isLoneEmptyBatch() {
        return records.readableBytes() == RecordBatch.HEADER_BYTES;
    }

    /** Whether all that was read is an empty batch, and more has been committed since: the next fetch skips it. */
    private boolean isOutdatedEmptyBatch(long committed) {
        return isLoneEmptyBatch()
                && new RecordBatch().wrap(records, records.readerIndex()).nextOffset() < committed;
    }

    /** Drops what was read, to look again. */
    void reset() {
        records.release();
        records = Unpooled.EMPTY_BUFFER;
        recordsEnd = -1;
        full = false;
        aborted = List.of();
    }

    // ---- waiting

    /** The loop of the partition, which must have a replica here. */
    ClientLoop home() {
        return found.replica().clientLoop(Fetch.class);
    }

    /** Has the replica report to the session once it differs from what was checked. */
    void watch(FetchSession session, TaskBatch tasks) {
        wanted.watch(session, found.replica(), seenVersion, tasks);
    }

    /** Runs a task, on any thread, when the download for the last read ends; once for each download. */
    void awaitDownload(Runnable wake) {
        if (download != null && !download.equals(awaitedDownload)) {
            awaitedDownload = download;
            download.whenComplete((done, failure) -> wake.run());
        }
    }

    // ---- the answer

    /**
     * The leader, if a consumer with a rack should get there what this broker cannot serve; otherwise -1. A consumer that knows another
     * leader epoch needs the error, which makes it refresh its metadata.
     */
    private int leaderToReturnTo(Partitions partitions, int nodeId) {
        boolean cannotServe = error == ErrorCode.NOT_LEADER_OR_FOLLOWER
                || error == ErrorCode.KAFKA_STORAGE_ERROR
                || error == ErrorCode.OFFSET_NOT_AVAILABLE;
        if (!cannotServe
                || !hasRack
                || found.replica() != null && found.replica().isElected()) {
            return NearestReplica.LEADER;
        }
        Leader leader = partitions.leader(found.id());
        int epoch = wanted.request.currentLeaderEpoch();
        return leader != null && leader.brokerId() != nodeId && (epoch < 0 || epoch == leader.term())
                ? leader.brokerId()
                : NearestReplica.LEADER;
    }

    /**
     * Whether the leader is changing. The error then stays, which makes kafkajs refresh its metadata. Without one it would keep to the
     * named broker for minutes, even if that is dead or stops next.
     */
    private boolean isLeaderChanging() {
        ReplicaView replica = found.replica();
        return replica != null
                && (replica.lostLeaderWithin(ELECTION_NANOS) || replica.steppedDownWithin(ELECTION_NANOS));
    }

    /** The answer of broker {@code nodeId} in a version of the response. */
    FetchResponse.Partition answer(Partitions partitions, int nodeId, short version) {
        if (storeFailed && !isUrgent() && !records.isReadable()) {
            error = ErrorCode.KAFKA_STORAGE_ERROR;
        }
        if (error == ErrorCode.OFFSET_NOT_AVAILABLE && version < FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE
                || error == ErrorCode.KAFKA_STORAGE_ERROR && version < FIRST_VERSION_WITH_STORAGE_ERROR) {
            error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE
                && hasRack
                && !found.replica().isElected()) {
            // The leader's log may start earlier, and most clients would reset their position or stop.
            error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        int returnTo = leaderToReturnTo(partitions, nodeId);
        FetchResponse.Partition.Builder answer = FetchResponse.Partition.builder()
                .partitionIndex(wanted.key.partition())
                .errorCode(error.code())
                .highWatermark(-1)
                .preferredReadReplica(returnTo == NearestReplica.LEADER ? readFrom : returnTo)
                .records(records);
        if (returnTo != NearestReplica.LEADER && isNear && !isLeaderChanging()) {
            // Only this moves every client: kafkajs drops a response with an error, and franz-go stays unless a replica
            // is named. A consumer from another rack took this broker for the leader, so it needs the error.
            return answer.errorCode(ErrorCode.NONE.code()).build();
        }
        if (error == ErrorCode.NONE || error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            long stable = found.replica().lastStableOffset();
            long committed = found.replica().highWatermark();
            if (isOutdatedEmptyBatch(readCommitted ? stable : committed)) {
                reset();
                answer.records(records);
            }
            found.replica().traffic().fetched(records.readableBytes());
            answer.highWatermark(committed)
                    .lastStableOffset(stable)
                    .logStartOffset(found.replica().logStartOffset());
        }
        if (found.error() == ErrorCode.NONE) {
            answer.abortedTransactions(readCommitted && error == ErrorCode.NONE ? aborted : null);
        }
        if (diverging != null) {
            answer.divergingEpoch(diverging);
        }
        if (error == ErrorCode.NOT_LEADER_OR_FOLLOWER || error == ErrorCode.FENCED_LEADER_EPOCH) {
            Leader leader = partitions.leader(found.id());
            if (leader != null && version >= FIRST_VERSION_WITH_LEADERS) {
                answer.currentLeader(FetchResponse.Leader.builder()
                        .leaderId(leader.brokerId())
                        .leaderEpoch(leader.term())
                        .build());
            }
        }
        return answer.build();
    }
}
