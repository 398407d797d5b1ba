package io.flotilla.broker.share;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.model.ReadResult;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log for one share partition, with the reads that Fetch uses. It keeps the last chunk while it is in use, because the members
 * take turns at the same records. Lives on the partition's loop.
 */
final class ChunkReader {
    private static final int CHUNK_BYTES = 1 << 20;

    /** For when responses take a third of their pool. Chunks from tiered storage are in memory, and each partition has one. */
    private static final int SMALL_CHUNK_BYTES = 64 << 10;

    private final ReplicaView replica;
    private final Executor blocking;
    private final MemoryPool memory;
    private final Runnable onRead;

    private @Nullable Chunk chunk;

    /** The isolation level of the chunk, or of the read in progress. */
    private boolean readCommitted;

    /** Reading from the chunk's start again would return no more. */
    private boolean full;

    /** The replica's count of readable bytes when the last read began. */
    private long readableBytesAtRead;

    /** The log's start when the last read began. */
    private long startAtRead;

    /** Nobody has had the chunk yet, so it serves even if the log has grown since. */
    private boolean fresh;

    private boolean usedSinceTick;
    private boolean reading;
    private boolean closed;

    /** Set from a failed read until the next tick; NONE if consumers need not hear of it. */
    private @Nullable ErrorCode failure;

    /** {@code onRead} runs after each read that {@link #get} could not wait for, and when reads resume after a failure. */
    ChunkReader(ReplicaView replica, Executor blocking, MemoryPool memory, Runnable onRead) {
        this.replica = replica;
        this.blocking = blocking;
        this.memory = memory;
        this.onRead = onRead;
    }

    /** Returns the offset at which a group's view of the log ends. */
    long readableEnd(boolean committedOnly) {
        return committedOnly ? replica.lastStableOffset() : replica.highWatermark();
    }

    /**
     * Returns a chunk that holds a readable offset, valid until the next call. If there is none yet, {@link #obstacle} says why.
     *
     * @param firstNew the first offset that was never delivered; those before it may be finished or locked
     */
    @Nullable
    Chunk get(long offset, long firstNew, Demand demand, boolean committedOnly) {
        usedSinceTick = true;
        if (chunk != null
                && (readCommitted != committedOnly || isTrimmed(chunk) || !serves(chunk, offset, firstNew, demand))) {
            drop();
        }
        if (chunk == null && !reading && failure == null) {
            readCommitted = committedOnly;
            read(offset);
        }
        fresh = false;
        return chunk;
    }

    /** Whether the last read, with all that has become readable since, has fewer bytes from an offset on. Reads nothing. */
    boolean lacksBytes(long offset, int minBytes, boolean committedOnly) {
        if (chunk == null || full || readCommitted != committedOnly || !chunk.holds(offset)) {
            return false;
        }
        long added = replica.readableBytes(committedOnly) - readableBytesAtRead;
        if (added < 0 || chunk.bytesFrom(offset) + added >= minBytes) {
            return false;
        }
        usedSinceTick = true;
        fresh = false;
        return true;
    }

    Acquired obstacle() {
        if (failure == null) {
            return Acquired.Later.READING;
        }
        return failure == ErrorCode.NONE ? Acquired.Later.WAITING : new Acquired.Failed(failure);
    }

    /** Whether the chunk may hold records that were deleted since its read. */
    private boolean isTrimmed(Chunk candidate) {
        return replica.logStartOffset() > startAtRead && candidate.holds(replica.logStartOffset());
    }

    private boolean serves(Chunk candidate, long offset, long firstNew, Demand demand) {
        return candidate.holds(offset)
                && (fresh
                        || full
                        || candidate.end() >= readableEnd(readCommitted)
                        || (candidate.end() - Math.max(offset, firstNew) >= demand.maxRecords()
                                && candidate.bytesFrom(offset) >= demand.minBytes()));
    }

    private void read(long offset) {
        int maxBytes = memory.usedBytes() < memory.limitBytes() / 3 ? CHUNK_BYTES : SMALL_CHUNK_BYTES;
        startAtRead = replica.logStartOffset();
        readableBytesAtRead = replica.readableBytes(readCommitted);
        CompletableFuture<ReadResult> read = readCommitted
                ? replica.reads().readStable(offset, maxBytes, true)
                : replica.reads().read(offset, maxBytes, true);
        CompletableFuture<Outcome> indexed = read.thenCompose(result -> index(offset, result))
                .exceptionally(thrown -> new Outcome(null, false, ErrorCode.KAFKA_STORAGE_ERROR));
        if (indexed.isDone()) {
            take(indexed.join());
            return;
        }
        reading = true;
        Futures.then(indexed, replica.loop(), outcome -> {
            reading = false;
            take(outcome);
            onRead.run();
        });
    }

    private record Outcome(@Nullable Chunk chunk, boolean full, ErrorCode error) {}

    private CompletionStage<Outcome> index(long offset, ReadResult result) {
        if (result instanceof ReadResult.Tiered tiered && tiered.bytes().isReadable()) {
            Chunk read = Chunk.of(offset, tiered.bytes(), readCommitted ? tiered.aborted() : List.of());
            return CompletableFuture.completedFuture(new Outcome(read, true, ErrorCode.NONE));
        }
        if (result instanceof ReadResult.Downloading downloading) {
            // A wait like that for new records, so that the members' other partitions go on.
            Futures.then(downloading.done(), replica.loop(), done -> resume(), thrown -> resume());
        }
        if (!(result instanceof ReadResult.Batches batches) || !batches.bytes().isReadable()) {
            return CompletableFuture.completedFuture(new Outcome(null, false, errorOf(result)));
        }
        Executor executor = FileBytes.areIn(batches.bytes()) ? blocking : Runnable::run;
        return CompletableFuture.supplyAsync(
                        () -> new Outcome(
                                Chunk.of(offset, batches.bytes(), batches.aborted()), batches.full(), ErrorCode.NONE),
                        executor)
                .whenComplete((outcome, thrown) -> {
                    if (thrown != null) {
                        batches.bytes().release();
                    }
                });
    }

    private ErrorCode errorOf(ReadResult result) {
        if (result instanceof ReadResult.Damaged damaged) {
            replica.damaged(damaged.damage());
            return replica.loss() == null ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.CORRUPT_MESSAGE;
        }
        // Otherwise retention overtook the read or the replica closed, and the next attempt finds that out.
        return result instanceof ReadResult.Unavailable || result instanceof ReadResult.StoreUnavailable
                ? ErrorCode.KAFKA_STORAGE_ERROR
                : ErrorCode.NONE;
    }

    private void take(Outcome outcome) {
        chunk = outcome.chunk();
        memory.add(chunk == null ? 0 : chunk.memoryBytes());
        full = outcome.full();
        fresh = true;
        usedSinceTick = true;
        failure = chunk == null ? outcome.error() : null;
        if (closed) {
            drop();
        }
    }

    /** Frees the chunk if it has nothing from an offset on. */
    void dropBelow(long offset) {
        if (chunk != null && chunk.end() <= offset) {
            drop();
        }
    }

    /** Frees an unused chunk, and allows reads again after a failure. */
    void tick() {
        if (!usedSinceTick) {
            drop();
        }
        usedSinceTick = false;
        resume();
    }

    private void resume() {
        if (failure != null && !closed) {
            failure = null;
            onRead.run();
        }
    }

    void close() {
        closed = true;
        drop();
    }

    private void drop() {
        if (chunk != null) {
            memory.add(-chunk.memoryBytes());
            chunk.release();
            chunk = null;
        }
    }
}
