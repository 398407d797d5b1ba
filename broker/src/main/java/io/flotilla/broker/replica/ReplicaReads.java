package io.flotilla.broker.replica;

import io.flotilla.broker.coordinator.NotLeaderException;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.objectstore.read.RemoteRange;
import io.flotilla.broker.objectstore.read.RemoteReads;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.raft.quorum.NodeSet;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a partition's whole log: from the object store below the local start, and from disk above it. Lives on the replica's loop. */
@NullMarked
public final class ReplicaReads {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReads.class);

    private final Replica replica;
    private final PartitionLog log;
    private final Shard shard;
    private final EventLoop loop;
    private final ServingRules rules;

    ReplicaReads(Replica replica, PartitionLog log, Shard shard, ServingRules rules) {
        this.replica = replica;
        this.log = log;
        this.shard = shard;
        this.loop = shard.loop();
        this.rules = rules;
    }

    /**
     * Reads committed batches for a consumer, starting with the one that holds {@code offset}, and without the records below the log's start. The bytes may stay in a file
     * ({@link io.flotilla.log.fs.FileBytes}). Completes on the loop, at once if the batches are in memory. Never waits for the object
     * store: below the local start the result is {@code Tiered}, {@code Downloading} or {@code StoreUnavailable}.
     *
     * @param atLeastOne return the first batch even if it is larger than {@code maxBytes}
     */
    public CompletableFuture<ReadResult> read(long offset, int maxBytes, boolean atLeastOne) {
        replica.group.consumerFetched();
        long limitOffset = readableEnd();
        return readForClient(
                offset,
                limitOffset,
                maxBytes,
                atLeastOne,
                from -> log.fetchToSend(from, limitOffset, maxBytes, atLeastOne));
    }

    /** Reads like {@link #read(long, int, boolean)}, up to the last stable offset, and lists the aborted transactions that overlap. */
    public CompletableFuture<ReadResult> readStable(long offset, int maxBytes, boolean atLeastOne) {
        replica.group.consumerFetched();
        long limitOffset = replica.lastStableOffset();
        return readForClient(
                offset,
                limitOffset,
                maxBytes,
                atLeastOne,
                from -> log.fetchCommitted(from, limitOffset, maxBytes, atLeastOne));
    }

    /** On the leader, returns the one of these brokers that a consumer should read from instead, or -1 if none qualifies. */
    public int chooseFollower(NodeSet candidates) {
        return replica.group.chooseReadReplica(candidates);
    }

    /** Reads committed batches for a state machine. Fails with {@link NotLeaderException} if the offset cannot be read here. */
    CompletableFuture<ByteBuf> readIntoMemory(long offset, int maxBytes) {
        return readCopy(offset, maxBytes).thenApply(result -> {
            if (result instanceof ReadResult.Batches batches) {
                return batches.bytes();
            }
            if (result instanceof ReadResult.Tiered tiered) {
                return tiered.bytes();
            }
            if (result instanceof ReadResult.Damaged damaged) {
                replica.damaged(damaged.damage());
            }
            throw new NotLeaderException(replica.name() + " cannot be read at offset " + offset + ": " + result);
        });
    }

    /** Reads at least one committed batch into memory, and waits for the object store if it must. Completes on the loop. */
    public CompletableFuture<ReadResult> readCopy(long offset, int maxBytes) {
        return readCopy(offset, readableEnd(), maxBytes);
    }

    private long readableEnd() {
        return rules.readable(replica.highWatermark(), log.logEndOffset());
    }

    private CompletableFuture<ReadResult> readCopy(long offset, long limitOffset, int maxBytes) {
        return read(offset, limitOffset, maxBytes, true, from -> log.fetch(from, limitOffset, maxBytes, true))
                .thenCompose(result -> result instanceof ReadResult.Downloading downloading
                        ? downloading.done().thenComposeAsync(done -> readCopy(offset, limitOffset, maxBytes), loop)
                        : CompletableFuture.completedFuture(result));
    }

    private CompletableFuture<ReadResult> readForClient(
            long offset,
            long limitOffset,
            int maxBytes,
            boolean atLeastOne,
            LongFunction<CompletableFuture<ReadResult>> local) {
        CompletableFuture<ReadResult> read = read(offset, limitOffset, maxBytes, atLeastOne, local);
        return log.logStartOffset() == 0 ? read : read.thenCompose(log::withoutDeleted);
    }

    private CompletableFuture<ReadResult> read(
            long offset,
            long limitOffset,
            int maxBytes,
            boolean atLeastOne,
            LongFunction<CompletableFuture<ReadResult>> local) {
        if (isRemote(offset)) {
            ReadResult result = readRemote(offset, limitOffset, maxBytes, atLeastOne);
            return result instanceof ReadResult.Tiered tiered
                            && !tiered.bytes().isReadable()
                            && tiered.nextOffset() > offset
                    ? read(tiered.nextOffset(), limitOffset, maxBytes, atLeastOne, local)
                    : CompletableFuture.completedFuture(result);
        }
        CompletableFuture<ReadResult> read = local.apply(offset);
        // The segment may be dropped while the read waits for the disk.
        return read.isDone()
                ? read
                : read.thenCompose(result -> result instanceof ReadResult.OutOfRange && isRemote(offset)
                        ? read(offset, limitOffset, maxBytes, atLeastOne, local)
                        : CompletableFuture.completedFuture(result));
    }

    private boolean isRemote(long offset) {
        return offset < log.localStartOffset() && offset >= log.logStartOffset();
    }

    private ReadResult readRemote(long offset, long limitOffset, int maxBytes, boolean atLeastOne) {
        RemoteReads store = store();
        return store == null
                ? new ReadResult.StoreUnavailable()
                : store.read(remoteRange(offset, limitOffset), limitOffset, maxBytes, atLeastOne);
    }

    /** Like {@link PartitionLog#findByTimestamp}, tiered records included. If the object store fails, the result fails on any thread. */
    public CompletableFuture<RecordPosition> findByTimestamp(long timestamp, long limitOffset) {
        return log.findByTimestamp(timestamp, limitOffset)
                .thenCompose(local ->
                        searchBelow(local, limitOffset, (store, range) -> store.findByTimestamp(range, timestamp)));
    }

    /** Like {@link #findByTimestamp}, but skips tiered records and so never waits for the object store. */
    public CompletableFuture<RecordPosition> findLocalByTimestamp(long timestamp, long limitOffset) {
        return log.findByTimestamp(timestamp, limitOffset);
    }

    /** Like {@link PartitionLog#findMaxTimestamp}, tiered records included. */
    public CompletableFuture<RecordPosition> findMaxTimestamp(long limitOffset) {
        return log.findMaxTimestamp(limitOffset)
                .thenCompose(local ->
                        searchBelow(local, limitOffset, (store, range) -> store.findMaxTimestamp(range, local)));
    }

    /** Runs in the turn that completes the local search, so no offset can slip from the disk to the store between the two. */
    private CompletableFuture<RecordPosition> searchBelow(
            RecordPosition local,
            long limitOffset,
            BiFunction<RemoteReads, RemoteRange, CompletableFuture<RecordPosition>> search) {
        if (!isRemote(log.logStartOffset())) {
            return CompletableFuture.completedFuture(local);
        }
        RemoteReads store = store();
        if (store == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("This broker has no object store"));
        }
        return search.apply(store, remoteRange(log.logStartOffset(), limitOffset))
                .thenApplyAsync(found -> found.offset() < 0 ? local : found, loop);
    }

    private RemoteRange remoteRange(long fromOffset, long limitOffset) {
        return new RemoteRange(log.manifest(), fromOffset, Math.min(limitOffset, log.localStartOffset()));
    }

    private @Nullable RemoteReads store() {
        RemoteReads store = shard.remoteReads();
        if (store == null) {
            shard.logThrottle()
                    .log(
                            LOG.atError(),
                            "{}: records below offset {} are in the object store, and this broker has none. Set"
                                    + " remote.log.storage.system.enable and remote.storage.url",
                            replica.name(),
                            log.localStartOffset());
        }
        return store;
    }
}
