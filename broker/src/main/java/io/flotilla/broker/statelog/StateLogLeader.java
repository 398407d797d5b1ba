package io.flotilla.broker.statelog;

import io.flotilla.broker.coordinator.LedPartition;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AppendStateLogRequest;
import io.flotilla.wire.message.AppendStateLogResponse;
import io.flotilla.wire.message.ReadStateLogResponse;
import io.netty.buffer.ByteBufUtil;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One leadership of a partition whose writers decide on a copy of its log. An append succeeds only if its writer has seen every
 * record, so no two writers decide on the same state. Writers that collide take turns; otherwise the nearest would always win.
 *
 * <p>{@link #read} and {@link #append} may be called from any thread; all else runs on the partition's loop.
 */
public final class StateLogLeader {
    private static final int CHUNK_BYTES = 512 << 10;

    /** How long the others wait for a writer whose turn it is. */
    private static final long TURN_MS = 500;

    private record Turn(int brokerId, EventLoop.Timer expiry) {}

    private final LedPartition partition;

    /** The refusals that are held back until it is their broker's turn, in order. */
    private final Map<Integer, CompletableFuture<AppendStateLogResponse>> waiting = new LinkedHashMap<>();

    private @Nullable Turn turn;
    private boolean appending;
    private boolean ended;

    public StateLogLeader(LedPartition partition) {
        this.partition = partition;
    }

    public LedPartition partition() {
        return partition;
    }

    static ReadStateLogResponse readError(ErrorCode error) {
        return new ReadStateLogResponse(error.code(), 0, 0, 0, new byte[0]);
    }

    static AppendStateLogResponse appendResult(ErrorCode error) {
        return new AppendStateLogResponse(error.code(), null);
    }

    /** Reads from an offset. Never fails. */
    public CompletableFuture<ReadStateLogResponse> read(long offset) {
        return CompletableFuture.completedFuture(partition)
                .thenComposeAsync(LedPartition::confirm, partition.loop())
                .thenComposeAsync(
                        confirmed -> confirmed && !ended
                                ? readConfirmed(offset)
                                : CompletableFuture.completedFuture(readError(ErrorCode.NOT_LEADER_OR_FOLLOWER)),
                        partition.loop())
                .exceptionally(failure -> readError(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }

    private CompletableFuture<ReadStateLogResponse> readConfirmed(long offset) {
        long start = partition.logStartOffset();
        long end = partition.highWatermark();
        long from = Math.max(offset, start);
        CompletableFuture<byte[]> batches = from >= end
                ? CompletableFuture.completedFuture(new byte[0])
                : partition.readCommitted(from, CHUNK_BYTES).thenApply(chunk -> {
                    try {
                        return ByteBufUtil.getBytes(chunk);
                    } finally {
                        chunk.release();
                    }
                });
        return batches.thenApply(
                bytes -> new ReadStateLogResponse(ErrorCode.NONE.code(), start, end, partition.maxBatchBytes(), bytes));
    }

    /** Appends in a turn of the loop of its own: inside a callback of the Raft group, the log does not show the latest proposals. */
    public CompletableFuture<AppendStateLogResponse> append(AppendStateLogRequest request) {
        return CompletableFuture.completedFuture(request).thenComposeAsync(this::tryAppend, partition.loop());
    }

    private CompletableFuture<AppendStateLogResponse> tryAppend(AppendStateLogRequest request) {
        if (ended) {
            return CompletableFuture.completedFuture(appendResult(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }
        if (turn != null && turn.brokerId() == request.brokerId()) {
            turn.expiry().cancel();
            turn = null;
        }
        if (request.batch().length == 0) {
            grantTurn();
            return CompletableFuture.completedFuture(appendResult(ErrorCode.NONE));
        }
        if (turn != null || appending || request.endOffset() != partition.logEndOffset()) {
            CompletableFuture<AppendStateLogResponse> refusal =
                    waiting.computeIfAbsent(request.brokerId(), broker -> new CompletableFuture<>());
            grantTurn();
            return refusal;
        }
        CompletableFuture<Long> committed = partition.append(
                partition.allocator().buffer(request.batch().length).writeBytes(request.batch()));
        appending = true;
        return committed.handle((offset, failure) -> {
            appending = false;
            grantTurn();
            return failure == null
                    ? appendResult(ErrorCode.NONE)
                    : new AppendStateLogResponse(ErrorCode.REQUEST_TIMED_OUT.code(), failure.getMessage());
        });
    }

    /** Call when the high watermark has risen. */
    public void committed() {
        grantTurn();
    }

    /** Call when the leadership has ended. */
    public void end() {
        ended = true;
        waiting.values().forEach(refusal -> refusal.complete(appendResult(ErrorCode.NOT_LEADER_OR_FOLLOWER)));
        waiting.clear();
    }

    /** A writer can read only what is committed, so its turn starts once everything is. */
    private void grantTurn() {
        if (turn != null || appending || waiting.isEmpty() || partition.highWatermark() < partition.logEndOffset()) {
            return;
        }
        int next = waiting.keySet().iterator().next();
        turn = new Turn(next, partition.loop().schedule(this::expireTurn, TURN_MS));
        Objects.requireNonNull(waiting.remove(next)).complete(appendResult(ErrorCode.OFFSET_OUT_OF_RANGE));
    }

    private void expireTurn() {
        turn = null;
        grantTurn();
    }
}
