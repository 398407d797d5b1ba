package io.flotilla.iceberg.commit;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.table.TableStatus;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.ExportTableResponse;
import io.flotilla.wire.message.ExportTableResponse.Export;
import io.flotilla.wire.message.ExportTableResponse.File;
import io.flotilla.wire.message.ExportTableResponse.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one table up with its topic. In each round it reads the table's offsets, has the leaders export from there, and appends their
 * files. Several committers of one table waste work but add no row twice: each appends only to the version whose offsets it checked.
 *
 * <p>Steps must not overlap. {@link #stop} may be called from any thread.
 */
public final class Committer {
    private static final Logger LOG = LoggerFactory.getLogger(Committer.class);

    private static final long MIN_POLL_MS = 20;
    private static final long MAX_POLL_MS = 500;
    private static final long RETRY_STEP_MS = 2_000;

    /** A round commits without the leaders that take longer. Their exports join a later round. */
    private static final long MAX_ROUND_MS = 30_000;

    /** An older round commits nothing, so that upkeep can delete the files that no commit has taken for a day. */
    private static final long STALE_ROUND_MS = 3_600_000;

    private static final int MAX_CONFLICTS = 3;
    private static final long SLOW_INTERVAL_MINUTES = 30;

    /**
     * What all committers of a broker share.
     *
     * @param executor runs the calls that block
     * @param maxMetadataBytes above this size of its metadata, a table gets fewer commits, so that it grows more slowly
     * @param explain describes a failure for an operator, without secrets
     */
    public record Context(
            Tables tables,
            Executor executor,
            Clock clock,
            long intervalMs,
            long maxMetadataBytes,
            Function<Throwable, String> explain) {}

    private final Target target;
    private final Brokers brokers;
    private final Context context;
    private final TableOwnership ownership;
    private final CommitLock lock = new CommitLock(MAX_ROUND_MS);
    private volatile boolean stopped;

    /** Null between rounds. */
    private @Nullable Round round;

    private boolean backlog = true;
    private int failedRounds;

    // Only for the status: every decision reads the table again.
    private Progress known;
    private long lag = -1;
    private long caughtUpMs = -1;
    private @Nullable String problem;

    public Committer(Target target, Brokers brokers, Context context) {
        this.target = target;
        this.brokers = brokers;
        this.context = context;
        this.ownership = new TableOwnership(target, brokers, context.tables());
        this.known = Progress.initial(target.topicId(), 0);
    }

    /** Starts or continues a round. Never fails; completes with the milliseconds to wait before the next step. */
    public CompletableFuture<Long> step() {
        return CompletableFuture.supplyAsync(this::currentRound, context.executor())
                .thenCompose(this::poll)
                .thenApplyAsync(this::finishIfDue, context.executor())
                .exceptionally(this::failed);
    }

    /** Call between steps. */
    public TableStatus status() {
        return new TableStatus(
                target.table(),
                lag,
                caughtUpMs,
                known.skippedOffsets(),
                known.lastGapMs(),
                known.errorRows(),
                known.lastErrorMs(),
                problem,
                null);
    }

    /** The table's upkeep shares it. */
    public CommitLock lock() {
        return lock;
    }

    /** Starts no further commit. One that has begun may still succeed. */
    public void stop() {
        stopped = true;
    }

    private Round currentRound() {
        if (round == null) {
            long now = context.clock().nanoTime();
            round = new Round(open(), brokers, now);
        }
        return round;
    }

    private Tables.Version open() {
        if (stopped) {
            throw new CancellationException();
        }
        Tables.Version table = ownership.open();
        known = table.progress();
        return table;
    }

    private CompletableFuture<Round> poll(Round current) {
        Map<Integer, CompletableFuture<ExportTableResponse>> calls = new TreeMap<>();
        current.pending()
                .forEach((broker, partitions) -> calls.put(
                        broker,
                        brokers.call(broker, request(current.tableId, current.start, partitions))
                                .exceptionally(this::noAnswer)));
        return CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    calls.forEach((broker, call) -> current.answered(broker, call.join()));
                    return current;
                });
    }

    private ExportTableRequest request(UUID tableId, Progress progress, List<Integer> partitions) {
        List<Long> offsets = IntStream.range(0, brokers.partitions())
                .mapToObj(progress::offset)
                .toList();
        return new ExportTableRequest(
                target.topicId(), target.table(), tableId, offsets, partitions, backlog, progress.leaderEpochs());
    }

    private ExportTableResponse noAnswer(Throwable failure) {
        String message = "No answer; check that it runs and has iceberg.catalog.uri: "
                + context.explain().apply(failure);
        return new ExportTableResponse(ErrorCode.BROKER_NOT_AVAILABLE.code(), message, false, List.of());
    }

    private long finishIfDue(Round current) {
        boolean unfinished = !current.pending().isEmpty();
        if (unfinished && ageMs(current) < MAX_ROUND_MS) {
            return Math.min(MAX_POLL_MS, MIN_POLL_MS + ageMs(current) / 8);
        }
        round = null;
        Progress reached = lock.call(() -> commit(current));
        ownership.resolveDivergence(current);
        announce(request(current.tableId, reached, List.of()));

        known = reached;
        long behind = current.lag(reached);
        lag = current.coversAllPartitions() ? behind : -1;
        if (lag == 0 && current.problem() == null) {
            caughtUpMs = current.exports().stream()
                    .mapToLong(Export::startedMs)
                    .min()
                    .orElse(caughtUpMs);
        }
        backlog = unfinished || behind > 0;
        return pauseAfter(current, !reached.equals(current.start));
    }

    /** Updates the problem, and returns the milliseconds until the next round. */
    private long pauseAfter(Round ended, boolean advanced) {
        String cause = ended.problem();
        if (cause != null) {
            long retryMs = delayed(cause);
            return advanced && ended.wasCutShort() ? MIN_POLL_MS : retryMs;
        }
        long intervalMs = context.intervalMs();
        if (ended.metadataBytes > context.maxMetadataBytes()) {
            intervalMs = Math.max(intervalMs, MINUTES.toMillis(SLOW_INTERVAL_MINUTES));
            setProblem("The table has " + ended.snapshotCount + " snapshots, so it gets rows only every "
                    + SLOW_INTERVAL_MINUTES
                    + " minutes. Set iceberg.upkeep=on, or shorten its history.expire.max-snapshot-age-ms");
        } else if (advanced || ended.pending().isEmpty()) {
            recovered();
        }
        return backlog ? MIN_POLL_MS : Math.max(0, intervalMs - ageMs(ended));
    }

    /** Appends the exports that continue the table, and returns its progress after that. */
    private Progress commit(Round current) {
        List<Export> exports = current.exports();
        if (exports.stream().flatMap(export -> export.ranges().stream()).noneMatch(current.start::isChangedBy)) {
            return current.start;
        }
        for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
            Tables.Version table = open();
            if (!table.tableId().equals(current.tableId)) {
                throw new IllegalStateException("The table was dropped; the export restarts at the log's start");
            }
            if (ageMs(current) > STALE_ROUND_MS) {
                throw new IllegalStateException("A commit waited for over an hour; the export repeats it");
            }
            Optional<Progress> reached = append(table, exports);
            if (reached.isPresent()) {
                return reached.get();
            }
        }
        throw new IllegalStateException(
                "The catalog refused " + MAX_CONFLICTS + " commits in a row, because another writer changed the table");
    }

    /** Returns empty if the table has changed. */
    private Optional<Progress> append(Tables.Version table, List<Export> exports) {
        long nowMs = context.clock().millis();
        Progress next = table.progress();
        List<File> files = new ArrayList<>();
        List<Range> ranges = new ArrayList<>();
        for (Export export : exports) {
            Optional<Progress> after = next.after(export.ranges(), nowMs);
            if (after.isPresent()) {
                next = after.get();
                files.addAll(export.files());
                ranges.addAll(export.ranges());
            }
        }
        if (!next.equals(table.progress())) {
            if (!table.append(files, next)) {
                return Optional.empty();
            }
            ranges.stream().filter(range -> range.skipped() > 0).forEach(this::logGap);
        }
        return Optional.of(next);
    }

    private void logGap(Range range) {
        LOG.warn(
                "Table {} has a gap: {}-{} deleted {} offsets between {} and {} before their export",
                target.table(),
                target.topic(),
                range.partition(),
                range.skipped(),
                range.from(),
                range.to());
    }

    /** Lets all replicas delete and compact what the table has. */
    @SuppressWarnings("FutureReturnValueIgnored") // the next round repeats a lost message
    private void announce(ExportTableRequest offsets) {
        for (int broker : brokers.hosts()) {
            brokers.call(broker, offsets);
        }
    }

    private long failed(Throwable failure) {
        round = null;
        lag = -1;
        return delayed(context.explain().apply(failure));
    }

    /** Returns the milliseconds until the retry. One failed round is no problem yet: any election can cause it. */
    private long delayed(String cause) {
        if (++failedRounds > 1) {
            setProblem(cause);
        }
        return Math.min(context.intervalMs(), failedRounds * RETRY_STEP_MS);
    }

    /** Logs only the first cause, because its wording may change with every attempt. */
    private void setProblem(String cause) {
        if (problem == null && !stopped) {
            LOG.warn("Table {} of topic {} is delayed: {}", target.table(), target.topic(), cause);
        }
        problem = cause;
    }

    private void recovered() {
        if (problem != null) {
            LOG.info("Table {} of topic {} continues", target.table(), target.topic());
        }
        problem = null;
        failedRounds = 0;
    }

    private long ageMs(Round current) {
        return NANOSECONDS.toMillis(context.clock().nanoTime() - current.startedNanos);
    }
}
