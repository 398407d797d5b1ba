package io.flotilla.broker.logdir;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.rate.RateLimiter;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that are to move to other log directories of this broker (KIP-113), one at a time. A move that was asked for is
 * carried out, whenever the broker stops, unless it is called off or cannot come about. One whose replica or directory does not
 * work waits. Thread-safe; works on one loop.
 */
public final class ReplicaMoves {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMoves.class);

    static final int MOST_PLANNED = 10_000;
    private static final long LOOK_MS = 1_000;

    /** After so many failures in a row the fault lies with the directory, and not with a replica. */
    private static final int MAX_FAILURES = 3;

    private final Replicas replicas;
    private final EventLoop loop;
    private final Executor blocking;
    private final Supplier<RateLimiter> limiters;
    private final MovePlan plan;
    private final MoveFailures failures;
    private PartitionId moving;
    private LogDirectory target;
    private ReplicaMove move;
    private boolean looking;
    private boolean closed;

    /** @param bytesPerSecond {@code replica.alter.log.dirs.io.max.bytes.per.second}, of the moment */
    public ReplicaMoves(
            Replicas replicas, EventLoop loop, Executor blocking, Clock clock, LongSupplier bytesPerSecond) {
        this.replicas = replicas;
        this.loop = loop;
        this.blocking = blocking;
        // One for each move: a cancelled move leaves no debt to the next one.
        this.limiters = () -> new RateLimiter(() -> Math.max(1, bytesPerSecond.getAsLong()), 0, clock::nanoTime);
        this.plan = new MovePlan(loop, blocking);
        this.failures = new MoveFailures(clock::nanoTime);
    }

    public MoveFailures failures() {
        return failures;
    }

    /**
     * A copy that is to take a replica's place.
     *
     * @param bytes copied so far
     */
    public record Future(PartitionId id, LogDirectory directory, long bytes) {}

    /** Resumes the plan that is stored next to the cluster metadata. */
    public void resume() {
        resume(replicas.metadata().directory());
    }

    /**
     * Goes on with what the last process was asked for and did not do. Once {@link Replicas} has seen an image. Any thread.
     *
     * @param home the log directory that has the cluster metadata; what is planned is noted there
     */
    public void resume(LogDirectory home) {
        loop.execute(() -> plan.load(home)
                .whenCompleteAsync(
                        (nothing, shortage) -> {
                            if (shortage != null) {
                                loop.schedule(() -> resume(home), LOOK_MS);
                            } else if (plan.size() > 0) {
                                resumed();
                            }
                        },
                        loop));
    }

    private void resumed() {
        long away = plan.targets().values().stream()
                .filter(id -> working(id) == null)
                .count();
        LOG.info(
                "{} moves between log directories are pending, {} of them to directories that are missing",
                plan.size(),
                away);
        look();
    }

    private LogDirectory working(UUID id) {
        return replicas.directories()
                .working()
                .filter(directory -> directory.identity().directoryId().equals(id))
                .findFirst()
                .orElse(null);
    }

    /**
     * Has a replica move to a directory; if it is there, a move of it to another is called off. A replica that is not here yet goes
     * there when it comes. Any thread.
     *
     * @return completes on the loop, once no stop can undo that; NONE, or REPLICA_NOT_AVAILABLE for one that is not here, or
     *     INVALID_REPLICA_ASSIGNMENT for a cordoned directory, or KAFKA_STORAGE_ERROR for what cannot be, or cannot be noted
     */
    public CompletableFuture<ErrorCode> ask(PartitionId id, LogDirectory to) {
        return loop.call(() -> accept(id, to));
    }

    private CompletableFuture<ErrorCode> accept(PartitionId id, LogDirectory to) {
        Replica replica = replicas.get(id);
        if (to.failure() != null || closed) {
            return CompletableFuture.completedFuture(ErrorCode.KAFKA_STORAGE_ERROR);
        }
        if (replicas.directories().isCordoned(to) && (replica == null || replica.directory() != to)) {
            return CompletableFuture.completedFuture(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
        }
        if (replica == null) {
            replicas.directories().wish(id, to);
        }
        if (replica == null || !plan.isLoaded()) {
            return CompletableFuture.completedFuture(ErrorCode.REPLICA_NOT_AVAILABLE);
        }
        if (id.equals(moving) && to != target) {
            move.cancel();
        }
        if (replica.directory() == to) {
            plan.remove(id);
        } else if (plan.contains(id) || plan.size() < MOST_PLANNED) {
            plan.put(id, to.identity().directoryId());
            startNext();
        } else {
            return CompletableFuture.completedFuture(ErrorCode.KAFKA_STORAGE_ERROR);
        }
        return plan.save()
                .handle((nothing, failure) -> failure == null ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR);
    }

    /** The copies there are or will be. Any thread; completes on the loop. */
    public CompletableFuture<List<Future>> futures() {
        return CompletableFuture.supplyAsync(
                () -> {
                    List<Future> futures = new ArrayList<>();
                    plan.targets().forEach((id, directoryId) -> {
                        LogDirectory directory = working(directoryId);
                        if (directory != null) {
                            boolean isUnderWay = id.equals(moving) && directory == target;
                            futures.add(new Future(id, directory, isUnderWay ? move.copiedBytes() : 0));
                        }
                    });
                    return futures;
                },
                loop);
    }

    private void startNext() {
        if (moving != null || closed) {
            return;
        }
        for (Map.Entry<PartitionId, UUID> planned : plan.targets().entrySet()) {
            PartitionId id = planned.getKey();
            Replica replica = replicas.get(id);
            LogDirectory to = working(planned.getValue());
            boolean cordoned = to != null && replicas.directories().isCordoned(to);
            if (!replicas.isWanted(id) || cordoned || replica != null && replica.directory() == to) {
                plan.remove(id);
                plan.save();
            } else if (replica != null && to != null && canMove(replica)) {
                start(replica, to);
                return;
            }
        }
        if (plan.size() > 0) {
            look();
        }
    }

    private static boolean canMove(Replica replica) {
        return replica.isServing() && replica.directory().failure() == null;
    }

    /** Some may wait for their replicas to be opened, or for a directory. */
    private void look() {
        if (!looking) {
            looking = true;
            loop.schedule(
                    () -> {
                        looking = false;
                        startNext();
                    },
                    LOOK_MS);
        }
    }

    private void start(Replica replica, LogDirectory to) {
        moving = replica.id();
        target = to;
        move = new ReplicaMove(replicas, replica, to, loop, blocking, limiters.get());
        move.run().thenAccept(this::ended);
    }

    private void ended(ReplicaMove.Outcome outcome) {
        if (outcome == ReplicaMove.Outcome.MOVED) {
            failures.succeeded(target);
        } else if (outcome == ReplicaMove.Outcome.GIVEN_UP
                && !closed
                && failures.failed(target, move.cause()) >= MAX_FAILURES) {
            LOG.warn(
                    "Moves to {} keep failing, so the broker drops the pending ones. Fix the cause and request them again",
                    target.path());
            plan.removeAll(target.identity().directoryId());
        }
        if (outcome != ReplicaMove.Outcome.PUT_OFF && !closed) {
            plan.remove(moving, target.identity().directoryId());
            plan.save();
        }
        moving = null;
        target = null;
        move = null;
        if (outcome == ReplicaMove.Outcome.PUT_OFF) {
            look();
        } else {
            startNext();
        }
    }

    /** Begins nothing more. Completes once what was planned is noted, and nothing more will be. Any thread. */
    public CompletableFuture<Void> close() {
        return loop.call(() -> {
                    closed = true;
                    return plan.isLoaded() ? plan.save() : CompletableFuture.<Void>completedFuture(null);
                })
                .exceptionally(failure -> null);
    }
}
