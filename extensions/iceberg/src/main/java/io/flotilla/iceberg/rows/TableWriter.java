package io.flotilla.iceberg.rows;

import io.flotilla.iceberg.rows.RollingFiles.Destination;
import io.flotilla.wire.record.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to new data files of a table, and adds the columns that they need. The caller commits the files.
 *
 * <p>One file is open at a time. Rows of the table's other partitions, usually other days, wait in memory. When that is full, the partition
 * with the most waiting bytes gets the next file.
 *
 * <p>Methods block, and are not thread-safe. They throw unchecked exceptions if the registry, the catalog or the store fails; after that,
 * only {@link #close} may be called.
 */
public final class TableWriter implements AutoCloseable {
    private static final class Backlog {
        final List<Row> rows = new ArrayList<>();
        long bytes;
    }

    private final Table table;
    private final RowMapper mapper;
    private final RollingFiles files;
    private final long maxWaitingBytes;
    private final Map<PartitionKey, Backlog> waiting = new LinkedHashMap<>();

    /** The layout of the open file and of all waiting rows. */
    private TableLayout layout;

    private PartitionSpec spec;
    /** Overwritten for each row. */
    private PartitionKey key;

    private @Nullable Destination current;
    private long waitingBytes;

    /**
     * Creates a writer, which opens no file before its first record.
     *
     * @param decoding null to keep values as bytes
     * @param memoryBytes roughly the heap that it takes, beside the current record
     */
    public TableWriter(Table table, @Nullable Decoding decoding, long memoryBytes) {
        this.table = table;
        this.mapper = RowMapper.forWriting(table, decoding);
        this.maxWaitingBytes = memoryBytes / 3;
        this.files = new RollingFiles(table, memoryBytes - maxWaitingBytes);
        adoptLayout();
    }

    /** Writes a row, and returns false if it is an error row. Keeps no reference to the record. */
    public boolean write(int partition, Record record) {
        Row row = mapper.toRow(partition, record);
        try {
            if (mapper.layout() != layout) {
                drain();
                adoptLayout();
            }
            place(row);
            return !layout.hasError(row);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** About how many files {@link #finish} would return now. Each stays in memory, so the caller should finish at a few hundred. */
    public int fileCount() {
        return files.count() + waiting.size();
    }

    /** Stores all rows and returns their files, which now belong to the caller. Call it once. */
    public List<DataFile> finish() {
        try {
            drain();
            return files.handOver();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Tries to delete the files, unless {@link #finish} has returned them. Never throws. */
    @Override
    public void close() {
        files.abort();
    }

    private void adoptLayout() {
        layout = mapper.layout();
        spec = table.spec();
        key = new PartitionKey(spec, layout.tableSchema());
    }

    private void place(Row row) throws IOException {
        key.partition(row);
        Destination destination = current == null ? switchTo(key.copy()) : current;
        if (destination.partition().equals(key)) {
            files.write(destination, row);
            return;
        }
        Backlog backlog = waiting.computeIfAbsent(key.copy(), _ -> new Backlog());
        long bytes = Row.heapBytes(row);
        backlog.rows.add(row);
        backlog.bytes += bytes;
        waitingBytes += bytes;
        if (waitingBytes > maxWaitingBytes) {
            switchTo(Collections.max(waiting.entrySet(), Comparator.comparingLong(entry -> entry.getValue().bytes))
                    .getKey());
        }
    }

    private Destination switchTo(PartitionKey partition) throws IOException {
        files.endFile();
        Destination destination = new Destination(layout.tableSchema(), spec, partition);
        Backlog backlog = waiting.remove(partition);
        if (backlog != null) {
            waitingBytes -= backlog.bytes;
            for (Row row : backlog.rows) {
                files.write(destination, row);
            }
        }
        current = destination;
        return destination;
    }

    private void drain() throws IOException {
        for (PartitionKey partition : List.copyOf(waiting.keySet())) {
            switchTo(partition);
        }
        current = null;
    }
}
