package io.flotilla.broker.logdir;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.LogBursts;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.lifecycle.Retry;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.SettledParts;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.LogMove;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.rate.RateLimiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one replica to another log directory of this broker: copies its files while it is in use, has another replica lead once
 * little is left, closes it, copies the rest, and has it opened where it is then. Used once, on one loop; blocking work runs in
 * the background.
 */
final class ReplicaMove {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMove.class);
    private static final LogBursts.Kind MOVES =
            new LogBursts.Kind(LOG, "Moved {} more replicas between log directories");

    /** With at most so many bytes left to copy, the replica is closed for the rest. */
    private static final long LITTLE_BYTES = 4L << 20;

    private static final long LOOK_MS = 100;
    /** How often to look for more to be settled, and for another leader, before going on without. */
    private static final int MOST_LOOKS = 100;

    private final Replicas replicas;
    private final Replica replica;
    private final LogDirectory to;
    private final EventLoop loop;
    private final Executor blocking;
    private final RateLimiter limiter;
    private final LogMove move;
    private final SettledParts parts;
    private final CompletableFuture<Outcome> done = new CompletableFuture<>();
    private volatile long copiedBytes;
    private boolean cancelled;
    private boolean closing;
    private int looks;
    private String cause = "";

    /** How a move ends. */
    enum Outcome {
        MOVED,
        /** It was called off, the replica has stopped, or a directory has failed: another try may do better. */
        PUT_OFF,
        /** Another try would fail as well. */
        GIVEN_UP
    }

    /** @param limiter of the bytes copied */
    ReplicaMove(
            Replicas replicas,
            Replica replica,
            LogDirectory to,
            EventLoop loop,
            Executor blocking,
            RateLimiter limiter) {
        this.replicas = replicas;
        this.replica = replica;
        this.to = to;
        this.loop = loop;
        this.blocking = blocking;
        this.limiter = limiter;
        this.move = new LogMove(replica.logId(), replica.directory(), to);
        this.parts = replica.settledParts();
    }

    /** Completes on the loop when the replica is where it was to go, or stays where it was. */
    CompletableFuture<Outcome> run() {
        inBackground(move::begin)
                .whenCompleteAsync(
                        (nothing, failure) -> {
                            if (failure == null) {
                                copyOn();
                            } else {
                                giveUp(failure);
                            }
                        },
                        loop);
        return done;
    }

    /** Gives up, unless it is too late for that. */
    void cancel() {
        cancelled = true;
    }

    /** Why the replica did not move, once the move has ended. */
    String cause() {
        return cause;
    }

    /** Bytes copied so far. Any thread. */
    long copiedBytes() {
        return copiedBytes;
    }

    private interface Work {
        void run() throws IOException;
    }

    private CompletableFuture<Void> inBackground(Work work) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                blocking);
    }

    private String obstacle() {
        if (cancelled) {
            return "the move was cancelled";
        } else if (replicas.directories().isCordoned(to)) {
            return to.path() + " is cordoned";
        } else if (!isOpen()) {
            return "the replica has stopped";
        } else if (to.failure() != null || to.isShortOfSpace()) {
            return to.path() + " has failed or is short of space";
        }
        return null;
    }

    private boolean isOpen() {
        return replicas.get(replica.id()) == replica && replica.isServing();
    }

    /** Copies what there is, part by part, unless something has come between. */
    private void copyOn() {
        String obstacle = obstacle();
        if (obstacle != null) {
            giveUp(obstacle);
            return;
        }
        CompletableFuture.supplyAsync(parts::look, replica.loop())
                .thenApplyAsync(this::copy, blocking)
                .whenCompleteAsync(
                        (bytes, broken) -> {
                            if (broken != null) {
                                giveUp(broken);
                            } else if (bytes > 0) {
                                looks = 0;
                                after(pauseMs(bytes), this::copyOn);
                            } else {
                                weighWhatIsLeft();
                            }
                        },
                        loop);
    }

    private long pauseMs(int bytes) {
        long forDisks = Math.max(
                replica.directory().background().record(bytes), to.background().record(bytes));
        return Math.max(limiter.record(bytes), forDisks);
    }

    private int copy(List<SettledParts.Part> settled) {
        try {
            int bytes = move.copy(settled);
            copiedBytes = move.copiedBytes();
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void after(long delayMs, Runnable task) {
        if (delayMs == 0) {
            loop.execute(task);
        } else {
            loop.schedule(task, delayMs);
        }
    }

    private void weighWhatIsLeft() {
        CompletableFuture.supplyAsync(parts::all, replica.loop())
                .thenAcceptAsync(
                        all -> {
                            if (move.left(all) <= LITTLE_BYTES || ++looks > MOST_LOOKS) {
                                looks = 0;
                                standBack();
                            } else {
                                after(LOOK_MS, this::copyOn);
                            }
                        },
                        loop);
    }

    /** Has another replica lead, so that the partition can be used while this one is closed. */
    private void standBack() {
        CompletableFuture.supplyAsync(
                        () -> replica.leadership().handOver(node -> true, "its replica moves to another disk"),
                        replica.loop())
                .thenAcceptAsync(
                        begun -> {
                            if (begun) {
                                awaitAnotherLeader();
                            } else {
                                change();
                            }
                        },
                        loop);
    }

    private void awaitAnotherLeader() {
        if (replica.isLeading() && ++looks <= MOST_LOOKS) {
            after(LOOK_MS, this::awaitAnotherLeader);
        } else {
            change();
        }
    }

    private void change() {
        String obstacle = obstacle();
        if (obstacle != null) {
            giveUp(obstacle);
            return;
        }
        closing = true;
        LogDirectory from = replica.directory();
        replicas.whileClosed(
                        replica,
                        () -> CompletableFuture.supplyAsync(parts::all, replica.loop())
                                .thenCompose(all -> inBackground(() -> {
                                    if (from.failure() != null) {
                                        throw new IOException(from.failure().message());
                                    }
                                    move.finish(all);
                                }))
                                .thenCompose(finished -> move.adopt(blocking))
                                .thenCompose(adopted -> commit()))
                .whenCompleteAsync(
                        (nothing, failure) -> {
                            if (failure == null) {
                                replicas.logBursts()
                                        .log(MOVES, "{}: moved from {} to {}", replica.name(), from.path(), to.path());
                                done.complete(Outcome.MOVED);
                                looks = 0;
                                tellOfDamage();
                            } else {
                                giveUp(failure);
                            }
                        },
                        loop);
    }

    /** What the old disk did not give is repaired from other replicas where it is now, if there are any. */
    private void tellOfDamage() {
        Replica moved = replicas.get(replica.id());
        if (moved != null) {
            move.damage().forEach(moved::damaged);
        } else if (!move.damage().isEmpty() && ++looks <= MOST_LOOKS) {
            after(LOOK_MS, this::tellOfDamage);
        }
    }

    /** Once it has begun it is not given up: a shortage is waited out. */
    private CompletableFuture<Void> commit() {
        return Retry.run(
                loop,
                LOOK_MS,
                () -> inBackground(move::commit),
                failure -> failure.getCause() instanceof UncheckedIOException unchecked
                        && unchecked.getCause() instanceof ShortageException);
    }

    private void giveUp(Throwable failure) {
        Throwable root = Futures.cause(failure);
        giveUp((root instanceof UncheckedIOException unchecked ? unchecked.getCause() : root).toString());
    }

    private void giveUp(String why) {
        cause = why;
        Outcome outcome = mayDoBetterLater() ? Outcome.PUT_OFF : Outcome.GIVEN_UP;
        inBackground(move::cancel)
                .whenCompleteAsync(
                        (nothing, failure) -> {
                            LOG.warn(
                                    "{}: not moved from {} to {}{}: {}",
                                    replica.name(),
                                    replica.directory().path(),
                                    to.path(),
                                    outcome == Outcome.PUT_OFF ? " now" : "",
                                    why);
                            done.complete(outcome);
                        },
                        loop);
    }

    private boolean mayDoBetterLater() {
        boolean hasStopped = !closing && !isOpen();
        return cancelled
                || hasStopped
                || replicas.directories().isCordoned(to)
                || to.failure() != null
                || replica.directory().failure() != null;
    }
}
