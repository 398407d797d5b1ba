package io.flotilla.iceberg.export;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.flotilla.broker.env.Clock;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.ExportTableResponse;
import io.flotilla.wire.message.ExportTableResponse.Export;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One topic's export jobs on this broker. A finished job stays until the table's offsets change, so a failed commit or a new committer
 * reuses its files. Not thread-safe; no call blocks.
 */
public final class Jobs {
    /** Older files are not offered, because the user's removal of orphan files may have deleted them. */
    private static final long MAX_AGE_NANOS = HOURS.toNanos(1);

    private static final long OVERDUE_NANOS = MINUTES.toNanos(2);

    private record Entry(Job job, long createdNanos, AtomicBoolean cancelled, CompletableFuture<Export> result) {
        boolean continues(ExportTableRequest table) {
            return job.tableId().equals(table.tableId())
                    && job.offsets().lastKey() < table.offsets().size()
                    && job.offsets().entrySet().stream()
                            .allMatch(start ->
                                    start.getValue().equals(table.offsets().get(start.getKey())));
        }
    }

    private final Target target;
    private final Function<Job, CompletableFuture<Export>> exporter;
    private final int threads;
    private final Clock clock;

    /** No two have a partition in common. */
    private final List<Entry> entries = new ArrayList<>();

    /** @param exporter starts a job; its result never fails, but may name a problem */
    public Jobs(Target target, Function<Job, CompletableFuture<Export>> exporter, int threads, Clock clock) {
        this.target = target;
        this.exporter = exporter;
        this.threads = threads;
        this.clock = clock;
    }

    /** Drops the jobs that no longer fit the table, starts those that are missing, and returns what has finished. */
    public ExportTableResponse answer(ExportTableRequest request) {
        long now = clock.nanoTime();
        cancel(entry -> !entry.continues(request) || now - entry.createdNanos() > MAX_AGE_NANOS);
        List<Export> finished = new ArrayList<>();
        for (Entry entry : List.copyOf(entries)) {
            if (entry.result().isDone()) {
                Export export = entry.result().join();
                finished.add(export);
                // No commit will ever replace a job that made no progress.
                if (export.ranges().stream().allMatch(range -> range.from() == range.to())) {
                    entry.cancelled().set(true);
                }
            }
        }
        boolean running = finished.size() < entries.size();
        entries.removeIf(entry -> entry.cancelled().get());
        running |= start(request, now);
        if (entries.stream()
                .anyMatch(entry -> !entry.result().isDone() && now - entry.createdNanos() > OVERDUE_NANOS)) {
            String message = "An export has taken over two minutes; check the store, or raise iceberg.threads";
            return new ExportTableResponse(ErrorCode.REQUEST_TIMED_OUT.code(), message, running, finished);
        }
        return new ExportTableResponse(ErrorCode.NONE.code(), null, running, finished);
    }

    /** Returns whether it started any. */
    private boolean start(ExportTableRequest request, long now) {
        Set<Integer> taken = new HashSet<>();
        entries.forEach(entry -> taken.addAll(entry.job().offsets().keySet()));
        List<Integer> missing = request.partitions().stream().filter(taken::add).toList();
        int count = Math.min(missing.size(), request.backlog() ? threads : 1);
        for (int first = 0; first < count; first++) {
            SortedMap<Integer, Long> offsets = new TreeMap<>();
            for (int i = first; i < missing.size(); i += count) {
                offsets.put(missing.get(i), request.offsets().get(missing.get(i)));
            }
            AtomicBoolean cancelled = new AtomicBoolean();
            Job job = new Job(target, request.tableId(), offsets, request.leaderEpochs(), cancelled::get);
            entries.add(new Entry(job, now, cancelled, exporter.apply(job)));
        }
        return count > 0;
    }

    public void cancelAll() {
        cancel(entry -> true);
    }

    /** Deletes no finished file: a commit that names it may still be on its way. */
    private void cancel(Predicate<Entry> unwanted) {
        entries.stream().filter(unwanted).forEach(entry -> entry.cancelled().set(true));
        entries.removeIf(unwanted);
    }
}
