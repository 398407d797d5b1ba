package io.flotilla.broker.table;

import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.ApiException;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.model.ReadResult;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.BatchCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** One attempt at {@link TableHost#read}. Lives on the replica's loop. */
final class CommittedRead {
    private final ReplicaView replica;
    private final Executor blocking;
    private final int maxBytes;
    private final long logStart;
    private final long stableEnd;
    private final int term;
    private final CommittedRecords.Compacted compacted;
    private final long from;
    /** The first offset that the table needs; at most {@link #from}. */
    private final long needed;

    private CommittedRead(ReplicaView replica, Executor blocking, long offset, int maxBytes) {
        this.replica = replica;
        this.blocking = blocking;
        this.maxBytes = maxBytes;
        this.logStart = replica.logStartOffset();
        this.stableEnd = replica.lastStableOffset();
        this.from = Math.max(offset, logStart);
        this.needed =
                offset < 0 ? Math.min(from, replica.retention().tableHold().initialLogStart()) : offset;
        this.term = replica.term();
        this.compacted = new CommittedRecords.Compacted(
                Math.max(from, replica.retention().tableHold().initialCleanedOffset()),
                replica.offsets().cleanedOffset());
    }

    /** Any thread. */
    static CompletableFuture<CommittedRecords> start(
            ReplicaView replica, Executor blocking, long offset, int maxBytes) {
        return replica.loop().call(() -> new CommittedRead(replica, blocking, offset, maxBytes).run());
    }

    private CompletableFuture<CommittedRecords> run() {
        if (!replica.isLeading()) {
            throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER, replica.name() + " is changing its leader");
        }
        return from >= stableEnd
                ? nothingUpTo(from)
                : replica.reads().readStable(from, maxBytes, true).thenCompose(this::take);
    }

    private CompletableFuture<CommittedRecords> take(ReadResult result) {
        return switch (result) {
            case ReadResult.Batches batches -> {
                if (!batches.bytes().isReadable()) {
                    batches.bytes().release();
                    // The read passed only what compaction has emptied.
                    yield nothingUpTo(
                            Math.max(from, Math.min(stableEnd, replica.offsets().offsetAfter(batches.lastIndex()))));
                }
                long pauseMs =
                        replica.directory().background().record(batches.bytes().readableBytes());
                yield copy(batches.bytes(), batches.aborted())
                        .thenCombine(pause(pauseMs), (records, paused) -> records);
            }
            case ReadResult.Tiered tiered -> copy(tiered.bytes(), tiered.aborted());
            case ReadResult.Downloading downloading ->
                downloading
                        .done()
                        .exceptionally(failure -> {
                            throw unreadable("the object store of tiered storage failed");
                        })
                        .thenCompose(done -> start(replica, blocking, needed, maxBytes));
            case ReadResult.OutOfRange _
            when replica.logStartOffset() > from -> start(replica, blocking, needed, maxBytes);
            case ReadResult.Damaged damaged -> {
                replica.damaged(damaged.damage());
                throw unreadable("a corrupt batch awaits repair");
            }
            case ReadResult.StoreUnavailable _ -> throw unreadable("the object store of tiered storage is unavailable");
            default -> throw unreadable("its log is unavailable");
        };
    }

    private ApiException unreadable(String why) {
        return new ApiException(
                ErrorCode.KAFKA_STORAGE_ERROR, "Cannot read " + replica.name() + " at offset " + from + ": " + why);
    }

    private CompletableFuture<Void> pause(long ms) {
        return ms == 0
                ? CompletableFuture.completedFuture(null)
                : replica.loop().delay(ms);
    }

    /** Off the loop, because the bytes may still be in their file. */
    private CompletableFuture<CommittedRecords> copy(ByteBuf bytes, List<AbortedTransaction> aborted) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            ByteBuf batches = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes));
                            BatchCursor cursor = new BatchCursor().wrap(batches);
                            long next = from;
                            while (cursor.next() == BatchCursor.Step.BATCH) {
                                next = cursor.batch().nextOffset();
                            }
                            return records(next, batches, aborted);
                        },
                        blocking)
                .whenComplete((records, failure) -> bytes.release());
    }

    private CompletableFuture<CommittedRecords> nothingUpTo(long next) {
        return CompletableFuture.completedFuture(records(next, Unpooled.EMPTY_BUFFER, List.of()));
    }

    private CommittedRecords records(long next, ByteBuf batches, List<AbortedTransaction> aborted) {
        FetchResponse.Partition fetched = FetchResponse.Partition.builder()
                .logStartOffset(logStart)
                .lastStableOffset(stableEnd)
                .abortedTransactions(aborted.stream()
                        .map(each -> new FetchResponse.AbortedTransaction(each.producerId(), each.firstOffset()))
                        .toList())
                .records(batches)
                .build();
        return new CommittedRecords(from, next, from - needed, compacted, term, fetched);
    }
}
