package io.flotilla.broker.replica;

import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.mirror.MirrorCodec;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.raft.core.ProposeResult;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RefusalPhrases;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a mirror's offsets for its source: it refuses local writes, and appends what the leader copies. The metadata can close a
 * partition, but only its log opens it or lets it copy, so stale metadata does no harm. Used on the replica's loop.
 *
 * <p>Each append returns false, and changes nothing, if the partition cannot take it now. Nothing queues here, because the source keeps
 * the records.
 */
@NullMarked
public final class ReplicaMirror {
    /** The answer to transaction markers before a promotion. Coordinators do not retry it. */
    static final ErrorCode READ_ONLY = ErrorCode.POLICY_VIOLATION;

    private final Replica replica;
    private final Shard shard;
    private final PartitionLog log;
    private final Backlog backlog;
    private final Waiters commits;
    private final MirrorRules rules;

    private volatile @Nullable MirrorTopic topic;

    /** False only while the partition is known to take writes; this is all that other topics' produces read. */
    private volatile boolean mayBeClosed = true;

    ReplicaMirror(Replica replica, Shard shard, PartitionLog log, Backlog backlog, Waiters commits, MirrorRules rules) {
        this.rules = rules;
        this.replica = replica;
        this.shard = shard;
        this.log = log;
        this.backlog = backlog;
        this.commits = commits;
    }

    void assign(@Nullable MirrorTopic record) {
        if (record != null && replica.id().partition() < record.partitions()) {
            topic = record;
            mayBeClosed = true;
            MirrorCut cut = record.cut();
            if (cut != null) {
                log.release(cut.mark(replica.id().partition()).stableOffset());
                shard.loop().execute(replica.events::holdMoved);
            }
            reportChange();
        }
    }

    public MirrorRules rules() {
        return rules;
    }

    /** What the metadata says; null for a partition that never was a mirror. */
    public @Nullable MirrorTopic topic() {
        return topic;
    }

    /** The log's newest mirror entry, committed or not; null if it has none. */
    public @Nullable MirrorMark latestMark() {
        return log.mirror().latest();
    }

    /** The log's newest committed mirror entry; null if it has none. */
    public @Nullable MirrorMark committedMark() {
        return log.mirror().at(log.committedIndex());
    }

    /** Whether this replica's files may still have records that a failover gave up. */
    public boolean isRemoving() {
        return log.pendingRemoval() != null;
    }

    /** An earlier leader may have appended mirror entries. */
    void elected() {
        mayBeClosed = true;
    }

    /** Takes a turn of its own, because the group defers what is proposed inside its callbacks. */
    void reportChange() {
        if (topic != null) {
            shard.loop().execute(() -> shard.mirrorChanged.accept(replica));
        }
    }

    // ---- local writes

    /** Whether a leader refuses local writes. */
    public boolean isClosed() {
        if (!mayBeClosed) {
            return false;
        }
        MirrorTopic known = topic;
        MirrorMark latest = latestMark();
        MirrorMark committed = committedMark();
        boolean opened = latest == null
                ? known == null
                : latest.isPromoted()
                        && latest.equals(committed)
                        && (known == null || known.generation() <= latest.generation());
        mayBeClosed = !opened;
        return !opened;
    }

    /** Why a leader refuses a producer's batch, or null. Producers retry, and so keep their records. */
    public @Nullable ProduceResult refusal() {
        if (!isClosed() || !replica.isElected()) {
            return null;
        }
        MirrorTopic known = topic;
        MirrorMark mark = latestMark();
        boolean isCurrent = known != null && (mark == null || known.generation() >= mark.generation());
        boolean armed = isCurrent && known != null && known.stage() != MirrorStage.MIRRORING;
        boolean opening = mark != null
                && (mark.isPromoted() || mark.end() instanceof MirrorMark.Opening)
                && (known == null || known.generation() <= mark.generation());
        if (armed || opening) {
            return ProduceResult.failed(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    replica.name() + " is a mirror that is being promoted; it takes writes once that is done");
        }
        return ProduceResult.closed(replica.name() + " is a read-only mirror " + RefusalPhrases.REFUSES_WRITES
                + ". Write to its source, or run `flotilla mirror promote " + (known == null ? "LINK" : known.link())
                + "` to open it for writes");
    }

    /** Only a local transaction from before the topic became a mirror still gets its marker, and only until the copy begins. */
    boolean refusesMarker(long producerId) {
        if (!isClosed()) {
            return false;
        }
        MirrorMark mark = latestMark();
        return (mark != null && !mark.isPromoted())
                || !log.producers().transactions().isOpen(producerId);
    }

    // ---- the copy

    /** Whether the partition takes the source's records now: it has free space, and its disk and followers keep up. */
    public boolean hasCapacity() {
        return !backlog.mustWait() && replica.writes().spaceShortage() == null;
    }

    /** Appends a mirror entry. */
    public boolean append(MirrorMark mark) {
        mayBeClosed = true;
        ByteBuf entry = RaftEntryBatch.build(
                ReplicaStorage.HEAP,
                log.logEndOffset(),
                replica.term(),
                shard.clock().millis(),
                RaftEntryBatch.Type.MIRROR,
                MirrorCodec.encode(mark));
        return propose(EntryKind.CONTROL, 1, entry);
    }

    /**
     * Appends a source's batch unchanged but for its leader epoch, whatever its size, sequence and timestamps.
     *
     * @param batch intact, and beginning at the log's end; ownership passes
     */
    public boolean appendCopy(ByteBuf batch) {
        RecordBatch header = new RecordBatch().wrap(batch, batch.readerIndex());
        if (!isCopying() || header.baseOffset() != log.logEndOffset() || header.isRaftEntry()) {
            batch.release();
            return false;
        }
        int bytes = header.sizeInBytes();
        int records = header.isControl() ? 0 : header.recordCount();
        boolean appended = propose(EntryKind.RECORDS, Math.toIntExact(header.offsetCount()), batch);
        if (appended && records > 0) {
            replica.traffic().produced(bytes, records);
        }
        return appended;
    }

    /** Appends empty batches until the log ends at an offset. If it returns false, some may have been appended. */
    public boolean fillTo(long offset) {
        while (log.logEndOffset() < offset) {
            long from = log.logEndOffset();
            int count = (int) Math.min(offset - from, Integer.MAX_VALUE);
            ByteBuf batch = ReplicaStorage.HEAP.buffer(RecordBatch.HEADER_BYTES);
            EmptyBatch.write(batch, from, from + count, replica.term());
            if (!appendCopy(batch)) {
                return false;
            }
        }
        return true;
    }

    /** Deletes the records below an offset, which is at most the log's end, once the entries before are committed. */
    public boolean startLogAt(long offset) {
        MirrorMark mark = latestMark();
        if (mark == null || mark.isPromoted() || offset > log.logEndOffset()) {
            return false;
        }
        long now = shard.clock().millis();
        return propose(
                EntryKind.CONTROL,
                1,
                RaftEntryBatch.buildLogStart(ReplicaStorage.HEAP, log.logEndOffset(), replica.term(), now, offset));
    }

    /** Appends a marker of the promotion. Works even when the disk is short of free space. */
    public boolean appendMarker(TransactionMarker marker) {
        MirrorMark mark = latestMark();
        return mark != null
                && mark.end() instanceof MirrorMark.Opening
                && propose(
                        EntryKind.RECORDS,
                        1,
                        marker.toBatch(ReplicaStorage.HEAP, shard.clock().millis()));
    }

    /** Runs a task, in a turn of its own, once all that was appended is committed or this replica no longer leads. */
    public void afterCommit(Runnable task) {
        if (log.committedIndex() >= log.lastIndex() || !replica.isElected()) {
            shard.loop().execute(task);
            return;
        }
        commits.await(log.lastIndex(), Replica.NO_DEADLINE, new Waiters.Wait() {
            @Override
            protected void reached() {
                shard.loop().execute(task);
            }

            @Override
            protected void failed(ErrorCode error) {
                reached();
            }

            @Override
            boolean mayExpire() {
                return false;
            }
        });
    }

    private boolean isCopying() {
        MirrorMark mark = latestMark();
        return mark != null && mark.end() == null;
    }

    /** A deferred proposal would not be in the log yet when the next one is checked against it. */
    private boolean propose(EntryKind kind, int indexes, ByteBuf bytes) {
        if (!replica.isLeading() || replica.group().defersProposals()) {
            bytes.release();
            return false;
        }
        return replica.group().propose(kind, indexes, bytes) instanceof ProposeResult.Accepted
                && !replica.group().isClosed();
    }
}
