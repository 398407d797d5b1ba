package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.LogMove;
import io.flotilla.log.model.LogId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The end of a replica's move to another log directory where the one that it was in has failed, or is away, before the old log was gone
 * there: the copy is opened all the same. First it is noted that the old log does not count any more, should its directory come back when this
 * one is away.
 */
final class UnfinishedMove {
    private static final long RETRY_MS = 1_000;

    private final LogId logId;
    private final LogDirectory directory;
    private final Executor blocking;
    private final EventLoop loop;
    private final OpeningOwner owner;

    UnfinishedMove(LogId logId, LogDirectory directory, Executor blocking, EventLoop loop, OpeningOwner owner) {
        this.logId = logId;
        this.directory = directory;
        this.blocking = blocking;
        this.loop = loop;
        this.owner = owner;
    }

    /**
     * Completes, on any thread, once the log may be opened, at once if it has not moved like that. Tries as long as the replica is wanted, then
     * fails with {@link ReplicaOpener.DamagedException}.
     */
    CompletableFuture<Void> finish() {
        if (!directory.logs().contains(logId)) {
            return CompletableFuture.completedFuture(null);
        }
        return Retry.run(loop, RETRY_MS, this::attempt, this::isWantedStill);
    }

    private CompletableFuture<Void> attempt() {
        return CompletableFuture.supplyAsync(this::isUnfinished, blocking)
                .thenCompose(isUnfinished -> isUnfinished
                        ? owner.noteGoingOn().thenRunAsync(this::disownSource, blocking)
                        : CompletableFuture.completedFuture(null));
    }

    private boolean isUnfinished() {
        try {
            // What is forgetful may be older than what it was copied from.
            return LogMove.movedFrom(directory, logId) != null && !FoundLogs.isForgetful(directory, logId);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void disownSource() {
        try {
            LogMove.disownSource(directory, logId);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isWantedStill(Throwable failure) {
        if (!owner.wants()) {
            throw new ReplicaOpener.DamagedException("not wanted any more");
        }
        owner.damaged(
                "it was moved here from a log directory that is missing, and the"
                        + " broker cannot record yet that the copy there is obsolete: " + failure.getMessage(),
                null);
        return true;
    }
}
