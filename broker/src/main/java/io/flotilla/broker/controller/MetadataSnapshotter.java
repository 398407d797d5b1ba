package io.flotilla.broker.controller;

import io.flotilla.broker.coordinator.LoadingException;
import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.NotLeaderException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.wire.frame.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the metadata log short while this broker leads it: appends a snapshot when one is due, and moves the log start to the last
 * committed snapshot. It remembers nothing between polls, so a new leader finishes what the old one left. Runs on the metadata
 * partition's loop.
 */
@NullMarked
public final class MetadataSnapshotter {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataSnapshotter.class);

    private static final long POLL_MS = 500;
    private static final long RETRY_MINUTES = 10;
    private static final long COMMIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Clock clock;
    private final MachineHost<ClusterController> controller;
    private final Supplier<@Nullable ReplicaView> replica;
    private final PeriodicTask task;

    /**
     * Creates a snapshotter that does nothing until its {@link #task} starts.
     *
     * @param replica this broker's replica of the metadata log, or null until it is open
     */
    public MetadataSnapshotter(
            EventLoop loop,
            Clock clock,
            MachineHost<ClusterController> controller,
            Supplier<@Nullable ReplicaView> replica) {
        this.clock = clock;
        this.controller = controller;
        this.replica = replica;
        this.task = PeriodicTask.adaptive(loop, POLL_MS, this::poll);
    }

    /** The task that polls, for the caller to start and stop. */
    public PeriodicTask task() {
        return task;
    }

    private CompletionStage<Long> poll() {
        ReplicaView log = replica.get();
        if (log == null || !log.isLeading()) {
            return CompletableFuture.completedFuture(POLL_MS);
        }
        return controller
                .submit(machine -> machine.snapshotIfDue(clock.millis()))
                .thenCompose(committed -> controller.submit(ClusterController::snapshotOffset))
                .thenCompose(offset -> dropBefore(log, offset))
                .handle((dropped, failure) -> failure == null ? POLL_MS : delayAfter(failure));
    }

    private CompletionStage<ErrorCode> dropBefore(ReplicaView log, long offset) {
        if (offset <= log.logStartOffset()) {
            return CompletableFuture.completedFuture(ErrorCode.NONE);
        }
        CompletableFuture<ErrorCode> done = new CompletableFuture<>();
        log.retention().deleteBelow(offset, clock.nanoTime() + COMMIT_TIMEOUT_NANOS, result -> {
            if (result.error() == ErrorCode.NONE) {
                LOG.info("The metadata log now starts with the snapshot at offset {}", offset);
            }
            done.complete(result.error());
        });
        return done;
    }

    private static long delayAfter(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof NotLeaderException || cause instanceof LoadingException) {
            return POLL_MS;
        }
        LOG.error(
                "Failed to write a snapshot of the cluster metadata; its log grows until the next attempt in {} minutes",
                RETRY_MINUTES,
                cause);
        return TimeUnit.MINUTES.toMillis(RETRY_MINUTES);
    }
}
