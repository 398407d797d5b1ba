package io.flotilla.iceberg.verify;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.memory.Lease;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.table.CommittedRecords;
import io.flotilla.iceberg.catalog.CatalogClient;
import io.flotilla.iceberg.catalog.StoredProgress;
import io.flotilla.iceberg.export.RegistryLookup;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.rows.TableReader;
import io.flotilla.iceberg.rows.WholeRecords;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.VerifyTableRequest;
import io.flotilla.wire.message.VerifyTableResponse;
import java.util.concurrent.TimeUnit;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/** Answers one VerifyTable request from the table's current snapshot. Blocks; for one thread. */
final class Verifier {
    private static final int MAX_OFFSETS = 1 << 20;
    private static final int READ_BYTES = 1 << 20;
    private static final long READ_TIMEOUT_SECONDS = 60;

    private final BrokerCore core;
    private final VerifyTableRequest request;
    private final PartitionId partition;
    private final Table table;
    private final long tableOffset;
    private final TableReader reader;
    private long readNanos;

    Verifier(BrokerCore core, CatalogClient catalog, TopicInfo topic, VerifyTableRequest request) {
        this.core = core;
        this.request = request;
        this.partition = new PartitionId(topic.id(), request.partition());
        String name = IcebergTopic.of(topic.configs())
                .tableName(topic.name(), core.config().get(IcebergProperties.NAMESPACE));
        this.table = catalog.load(name);
        Progress progress = StoredProgress.read(table);
        if (!progress.topicId().equals(topic.id())) {
            // The sender has no right to learn anything about its rows.
            throw new ApiException(ErrorCode.INVALID_CONFIG, "Table " + name + " belongs to another topic");
        }
        this.tableOffset = Math.max(0, progress.offset(request.partition()));
        this.reader = new TableReader(table, new RegistryLookup(core, topic.name(), () -> readNanos));
    }

    VerifyTableResponse run() {
        CommittedRecords bounds = read(Long.MAX_VALUE);
        if (bounds.lastStableOffset() < tableOffset) {
            // A deposed leader sees this too, so the sender retries.
            throw new ApiException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "The table reaches offset " + tableOffset + ", and the partition only "
                            + bounds.lastStableOffset());
        }
        long start = Math.max(request.offset(), bounds.logStartOffset());
        long last = Math.max(start, Math.min(request.endOffset(), tableOffset));
        long end = start + Math.min(last - start, Math.max(1, Math.min(request.maxOffsets(), MAX_OFFSETS)));
        Lease memory = core.memory().pool(Pool.ICEBERG).lease((end - start) * RangeComparison.BYTES_PER_OFFSET);
        try (memory) {
            RangeComparison comparison = new RangeComparison(start, end);
            scan(start, end, comparison::row);
            if (end == last) {
                scan(tableOffset, Long.MAX_VALUE, (offset, fingerprint) -> comparison.extraRow(offset));
            }
            compareLog(start, end, comparison);
            return comparison
                    .result()
                    .tableOffset(tableOffset)
                    .lastStableOffset(bounds.lastStableOffset())
                    .build();
        }
    }

    private void scan(long from, long to, TableReader.RowConsumer rows) {
        Snapshot snapshot = table.currentSnapshot();
        if (snapshot != null && from < to) {
            reader.scan(snapshot.snapshotId(), request.partition(), from, to, rows);
        }
    }

    private void compareLog(long start, long end, RangeComparison comparison) {
        long offset = start;
        while (offset < end) {
            CommittedRecords records = read(offset);
            if (records.nextOffset() == offset) {
                throw new ApiException(ErrorCode.OFFSET_NOT_AVAILABLE, "The log returns nothing at offset " + offset);
            }
            // Retention may overtake the comparison.
            comparison.skip(offset, records.startOffset());
            records.forEach(
                    record -> comparison.record(
                            record.offset(),
                            row -> reader.matches(request.partition(), WholeRecords.read(record, core.memory()), row)),
                    batch -> comparison.hidden(batch.baseOffset(), batch.nextOffset()));
            offset = records.nextOffset();
        }
    }

    private CommittedRecords read(long offset) {
        CommittedRecords records = core.tables()
                .read(partition, offset, READ_BYTES)
                .orTimeout(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        readNanos = core.clock().nanoTime();
        return records;
    }
}
