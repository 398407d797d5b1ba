package io.flotilla.iceberg.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.memory.Lease;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.table.CommittedRecords;
import io.flotilla.iceberg.catalog.CatalogClient;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.rows.Decoding;
import io.flotilla.iceberg.rows.TableWriter;
import io.flotilla.iceberg.rows.WholeRecords;
import io.flotilla.wire.message.ExportTableResponse.Export;
import io.flotilla.wire.message.ExportTableResponse.File;
import io.flotilla.wire.message.ExportTableResponse.Range;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/** Runs one job: copies its partitions, one after the other, to their last stable offsets or until the job reaches a limit. */
public final class Exporter {
    /** Lets other topics take turns with a backlog, and bounds what a failure repeats. */
    private static final long MAX_JOB_NANOS = SECONDS.toNanos(15);

    /** Bounds the answer to the committer, because scattered timestamps need a file for each day. */
    private static final int MAX_FILES = 200;

    private static final int READ_BYTES = 1 << 20;
    private static final long READ_TIMEOUT_SECONDS = 60;
    private static final long MIN_MEMORY_BYTES = 8 << 20;
    private static final long MAX_MEMORY_BYTES = 256 << 20;

    private record Output(Table table, TableWriter writer, Lease memory) {}

    private final BrokerCore core;
    private final CatalogClient catalog;
    private final Job job;
    private final List<Cursor> cursors = new ArrayList<>();

    /** Null until the first record, so that an idle topic costs no call to the catalog. */
    private @Nullable Output output;

    private @Nullable String problem;
    private long readNanos;

    private Exporter(BrokerCore core, CatalogClient catalog, Job job) {
        this.core = core;
        this.catalog = catalog;
        this.job = job;
    }

    /** Blocks, and never throws: the export of a failed job has a problem, no files and only empty ranges. */
    public static Export run(BrokerCore core, CatalogClient catalog, Job job) {
        long startedMs = core.clock().millis();
        Exporter exporter = new Exporter(core, catalog, job);
        try {
            List<File> files = exporter.writeFiles();
            return new Export(
                    startedMs, exporter.cursors.stream().map(Cursor::copied).toList(), files, exporter.problem);
        } catch (RuntimeException | Error e) {
            catalog.noteFailure(e);
            return new Export(
                    startedMs,
                    exporter.cursors.stream().map(Cursor::empty).toList(),
                    List.of(),
                    core.tables().explain(e));
        }
    }

    private List<File> writeFiles() {
        try {
            job.offsets().forEach(this::addCursor);
            copyAll();
            if (output == null) {
                return List.of();
            }
            var specs = output.table().specs();
            return output.writer().finish().stream()
                    .map(file -> new File(ContentFileParser.toJson(file, specs.get(file.specId()))
                            .getBytes(UTF_8)))
                    .toList();
        } finally {
            if (output != null) {
                output.memory().close();
                output.writer().close();
            }
        }
    }

    /** Finds the partition's end before anything is written, so that the lag is known while the store is away. */
    private void addCursor(int partition, long offset) {
        CommittedRecords first = read(partition, offset, 1);
        if (first == null) {
            return;
        }
        long commonEnd = core.tables()
                .commonEnd(
                        new PartitionId(job.target().topicId(), partition),
                        offset,
                        Progress.leaderEpoch(job.leaderEpochs(), partition))
                .orTimeout(READ_TIMEOUT_SECONDS, SECONDS)
                .join();
        if (commonEnd >= offset && offset > first.lastStableOffset()) {
            problem = "The table has partition " + partition + " up to offset " + offset + ", but the log ends at "
                    + first.lastStableOffset() + ". Set iceberg.table to another name, or roll the table back";
        } else {
            cursors.add(new Cursor(partition, offset, first, commonEnd < offset ? commonEnd : -1));
        }
    }

    private void copyAll() {
        List<Cursor> behind = cursors.stream()
                .filter(Cursor::isBehind)
                .sorted(Comparator.comparingLong(cursor -> cursor.end - cursor.next))
                .toList();
        long deadline = core.clock().nanoTime() + MAX_JOB_NANOS;
        // Each gets an equal share of the remaining time. The shortest go first, and leave their rest to the others.
        for (int i = 0; i < behind.size(); i++) {
            long now = core.clock().nanoTime();
            behind.get(i).copyUntil(now + (deadline - now) / (behind.size() - i));
        }
    }

    /** Returns null after a failure, which does not hold up the job's other partitions. */
    private @Nullable CommittedRecords read(int partition, long offset, int maxBytes) {
        if (job.cancelled().getAsBoolean()) {
            throw new CancellationException();
        }
        try {
            CommittedRecords records = core.tables()
                    .read(new PartitionId(job.target().topicId(), partition), offset, maxBytes)
                    .orTimeout(READ_TIMEOUT_SECONDS, SECONDS)
                    .join();
            readNanos = core.clock().nanoTime();
            return records;
        } catch (CompletionException e) {
            problem =
                    "Cannot read partition " + partition + ": " + core.tables().explain(e);
            return null;
        }
    }

    private TableWriter writer() {
        if (output == null) {
            Table table = catalog.load(job.target().table());
            if (!table.uuid().equals(job.tableId())) {
                throw new IllegalStateException("The table was dropped during an export");
            }
            MemoryPool pool = core.memory().pool(Pool.ICEBERG);
            // The upkeep thread takes a share too.
            long share = pool.limitBytes() / (core.config().get(IcebergProperties.THREADS) + 1);
            long bytes = Math.max(MIN_MEMORY_BYTES, Math.min(MAX_MEMORY_BYTES, share));
            Decoding decoding = job.target().decode()
                    ? new RegistryLookup(core, job.target().topic(), () -> readNanos)
                            .decoding(job.target().settings().defaultSchema())
                    : null;
            output = new Output(table, new TableWriter(table, decoding, bytes - READ_BYTES), pool.lease(bytes));
        }
        return output.writer();
    }

    private boolean isFull() {
        return output != null && output.writer().fileCount() >= MAX_FILES;
    }

    private final class Cursor {
        private final int partition;
        private final long from;
        private final long end;

        /** From where the log has lost the table's records; -1 if it has not. */
        private final long divergedOffset;

        private int leaderEpoch;

        /** The writer has exactly the records from {@link #from} up to here. */
        private long next;

        private long skipped;
        private long errorRows;

        /** Whether it stopped before the last read's last record, because the writer was full or a record too large. */
        private boolean cutShort;

        Cursor(int partition, long from, CommittedRecords first, long divergedOffset) {
            this.partition = partition;
            this.from = from;
            this.next = from;
            this.end = first.lastStableOffset();
            this.leaderEpoch = first.leaderEpoch();
            this.divergedOffset = divergedOffset;
        }

        boolean isBehind() {
            return divergedOffset < 0 && next < end;
        }

        void copyUntil(long deadlineNanos) {
            while (isBehind() && !cutShort && !isFull() && core.clock().nanoTime() - deadlineNanos < 0) {
                CommittedRecords records = read(partition, next, READ_BYTES);
                if (records == null) {
                    return;
                }
                leaderEpoch = records.leaderEpoch();
                next = records.nextOffset();
                records.forEach(this::write);
                skipped += records.skippedBelow(next);
            }
        }

        private void write(RecordReader reader) {
            if (cutShort) {
                return;
            }
            Record record = isFull() ? null : readWhole(reader);
            if (record == null) {
                cutShort = true;
                next = reader.offset();
            } else if (!writer().write(partition, record)) {
                errorRows++;
            }
        }

        /** Returns null if the record is too large, which holds up only its partition. */
        private @Nullable Record readWhole(RecordReader reader) {
            try {
                return WholeRecords.read(reader, core.memory());
            } catch (WholeRecords.TooLargeException e) {
                problem = "Cannot export partition " + partition + ": " + e.getMessage();
                return null;
            }
        }

        Range copied() {
            return new Range(partition, from, next, skipped, end, errorRows, leaderEpoch, divergedOffset);
        }

        Range empty() {
            return new Range(partition, from, from, 0, end, 0, leaderEpoch, divergedOffset);
        }
    }
}
