package io.flotilla.broker.maintenance;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.recovery.UnopenedLog;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ReadCommittedRequest;
import io.flotilla.wire.message.ReadCommittedResponse;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** ReadCommitted (32030), private to brokers: gives another replica what it lost, whatever this one's role. */
public final class ReadCommittedHandler implements Handler<ReadCommittedRequest, ReadCommittedResponse> {
    private static final int MOST_BYTES = 4 << 20;

    private final Replicas replicas;
    private final Executor blocking;

    public ReadCommittedHandler(Replicas replicas, Executor blocking) {
        this.replicas = replicas;
        this.blocking = blocking;
    }

    @Override
    public CompletableFuture<ReadCommittedResponse> handle(RequestContext context, ReadCommittedRequest request) {
        PartitionId id = new PartitionId(request.topicId(), request.partition());
        int maxBytes = Math.min(request.maxBytes(), MOST_BYTES);
        UnopenedLog unopened = replicas.unopened(id);
        if (unopened != null && request.uncommitted()) {
            return CompletableFuture.supplyAsync(
                    () -> readUnopened(id, unopened, request.firstIndex(), maxBytes), blocking);
        }
        Replica replica = replicas.get(id);
        if (replica == null || !replica.isServing()) {
            return CompletableFuture.completedFuture(error(ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }
        return replica.ask(() -> {
            PartitionLog log = replica.log();
            long committed = log.committedIndex();
            return read(log, request.firstIndex(), request.uncommitted() ? log.lastIndex() : committed, maxBytes)
                    .thenApply(result -> answer(replica, result, committed));
        });
    }

    private ReadCommittedResponse readUnopened(PartitionId id, UnopenedLog log, long firstIndex, int maxBytes) {
        try {
            ByteBuf batches = log.read(firstIndex, maxBytes);
            if (!batches.isReadable() && log.startsAfter(firstIndex)) {
                return outOfRange(log.startOffset());
            }
            // A log that opened meanwhile may have changed under the read.
            return batches.isReadable() && replicas.unopened(id) == log
                    ? entries(batches, log.committedIndex())
                    : error(ErrorCode.KAFKA_STORAGE_ERROR);
        } catch (IOException e) {
            return error(ErrorCode.KAFKA_STORAGE_ERROR);
        }
    }

    private static ReadCommittedResponse entries(ByteBuf batches, long committedIndex) {
        return ReadCommittedResponse.builder()
                .records(batches)
                .committedIndex(committedIndex)
                .build();
    }

    /** Where compaction has been there may be other bytes than the one who asks has to repair. */
    private static CompletableFuture<ReadResult> read(PartitionLog log, long firstIndex, long lastIndex, int maxBytes) {
        // If this does not repair the other log, that is re-replicated, but only after this one has synced as much.
        log.sync();
        return firstIndex <= log.alteredIndex()
                ? CompletableFuture.completedFuture(new ReadResult.OutOfRange())
                : log.readEntries(firstIndex, lastIndex, maxBytes).thenApply(result -> {
                    // A read that meets a swap starts again, on the compacted segment.
                    if (firstIndex <= log.alteredIndex() && result instanceof ReadResult.Batches batches) {
                        batches.bytes().release();
                        return new ReadResult.OutOfRange();
                    }
                    return result;
                });
    }

    private static ReadCommittedResponse answer(Replica replica, ReadResult result, long committedIndex) {
        if (result instanceof ReadResult.Batches batches && batches.bytes().isReadable()) {
            return entries(batches.bytes(), committedIndex);
        }
        if (result instanceof ReadResult.Damaged damaged) {
            replica.damaged(damaged.damage());
            return error(ErrorCode.KAFKA_STORAGE_ERROR);
        }
        if (result instanceof ReadResult.Unavailable) {
            return error(ErrorCode.REPLICA_NOT_AVAILABLE);
        }
        return outOfRange(replica.log().localStartOffset());
    }

    private static ReadCommittedResponse outOfRange(long startOffset) {
        return ReadCommittedResponse.builder()
                .errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code())
                .startOffset(startOffset)
                .build();
    }

    @Override
    public Access<ReadCommittedRequest, ReadCommittedResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    private static ReadCommittedResponse error(ErrorCode error) {
        return ReadCommittedResponse.builder().errorCode(error.code()).build();
    }
}
