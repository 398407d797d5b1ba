package io.flotilla.iceberg.upkeep;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.iceberg.catalog.CatalogClient;
import io.flotilla.iceberg.catalog.TableVersion;
import io.flotilla.iceberg.commit.CommitLock;
import io.flotilla.iceberg.progress.Target;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains one table beside its committer, on another thread. Each step runs all tasks, even if one fails.
 *
 * <p>Steps must not overlap. The other methods may be called from any thread.
 */
public final class TableUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(TableUpkeep.class);

    private static final int COMMITS_PER_STEP = 10;
    private static final long MAX_PAUSE_MS = MINUTES.toMillis(10);
    private static final long OVERDUE_NANOS = HOURS.toNanos(1);

    /**
     * What the upkeep of all tables of a broker shares.
     *
     * @param executor has one thread
     * @param memoryShares how many threads divide the memory pool
     * @param explain describes a failure for an operator, without secrets
     */
    public record Context(
            CatalogClient catalog,
            Executor executor,
            Clock clock,
            long commitIntervalMs,
            MemoryPool memory,
            int memoryShares,
            Function<Throwable, String> explain) {}

    /** Blocks, and throws if the catalog or the store fails. */
    interface Task {
        /** Does a limited amount of work, and returns whether more is waiting. */
        boolean run(TableVersion version) throws IOException;
    }

    private final Context context;
    private final MaintainedTable table;
    private final List<Task> tasks;
    private int failedSteps;
    private volatile @Nullable String failure;

    /** Null while no work is waiting. */
    private volatile @Nullable Long busySinceNanos;

    public TableUpkeep(Target target, CommitLock lock, Context context) {
        this.context = context;
        this.table = new MaintainedTable(target, context.catalog(), lock);
        // The tasks share one version, so expiry comes last: it deletes files of that version.
        this.tasks = List.of(
                new OrphanSweep(table, context.clock()),
                new SmallFileMerge(table, context),
                new SnapshotExpiry(table, context.clock()));
    }

    /** Never fails; completes with the milliseconds to wait before the next step. */
    public CompletableFuture<Long> step() {
        if (busySinceNanos == null) {
            busySinceNanos = context.clock().nanoTime();
        }
        return CompletableFuture.supplyAsync(this::runTasks, context.executor()).handle(this::pauseAfter);
    }

    /** Why the upkeep is delayed; null if it is not. */
    public @Nullable String problem() {
        Long since = busySinceNanos;
        return since != null && context.clock().nanoTime() - since > OVERDUE_NANOS
                ? "It has been behind for over an hour; check the store, or raise iceberg.commit.interval.ms"
                : failure;
    }

    /** Starts no further commit or deletion. */
    public void stop() {
        table.stop();
    }

    private boolean runTasks() {
        TableVersion version = table.load();
        boolean more = false;
        Exception failed = null;
        for (Task task : tasks) {
            try {
                more |= task.run(version);
            } catch (IOException | RuntimeException e) {
                failed = e;
            }
        }
        if (failed != null) {
            throw new CompletionException(failed);
        }
        return more;
    }

    private long pauseAfter(@Nullable Boolean more, @Nullable Throwable thrown) {
        if (thrown == null || thrown.getCause() instanceof CancellationException) {
            failedSteps = 0;
            failure = null;
        } else {
            String cause = context.explain().apply(thrown);
            // One failure is no problem yet: any other writer's commit can cause it.
            failure = ++failedSteps > 1 ? cause : null;
            if (failedSteps == 2) {
                LOG.warn("The upkeep of table {} is delayed: {}", table.name(), failure);
            }
        }
        if (Boolean.TRUE.equals(more)) {
            return 0;
        }
        busySinceNanos = null;
        return Math.min(MAX_PAUSE_MS, context.commitIntervalMs() * COMMITS_PER_STEP * Math.max(1, failedSteps));
    }
}
