package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.compact.CompactionPlan;
import io.flotilla.log.compact.Compactor;
import io.flotilla.log.model.CompactionSettings;
import io.flotilla.log.model.HashSecret;
import io.flotilla.log.model.ReadResult;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A log that a test appends to and compacts, with what is left of it as text. */
abstract class CompactedLog {
    static final long RETENTION_MS = 5000;
    static final long EVERYWHERE = Long.MAX_VALUE;

    final LogFixture fixture = new LogFixture();
    int term = 1;

    @BeforeEach
    void open() throws IOException {
        fixture.open();
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    static ByteBuf record(String key, String value, long timestamp) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            return builder.append(timestamp, key, value).build();
        }
    }

    void append(String key, String value) {
        fixture.log.append(record(key, value, fixture.now), term, fixture.now);
    }

    /** Closes the active segment, and commits all. */
    void roll() {
        fixture.tasks.runAll();
        fixture.log.committed(fixture.log.lastIndex());
        fixture.now += fixture.config.segmentMs();
        fixture.log.tick(fixture.now);
        fixture.log.tick(fixture.now);
        fixture.tasks.runAll();
    }

    CompactionPlan plan(long minLagMs, long everywhere) {
        return fixture.log
                .compaction()
                .plan(
                        new CompactionSettings(minLagMs, RETENTION_MS, -1, 1 << 20, new HashSecret(1, 2)),
                        everywhere,
                        fixture.now);
    }

    void compact(long everywhere) throws IOException {
        compact(plan(0, everywhere));
    }

    void compact(CompactionPlan plan) throws IOException {
        assertThat(plan).isNotNull();
        try (Compactor compactor = new Compactor(fixture.disk, plan)) {
            for (Compactor.Progress next = compactor.step(1 << 20); ; next = compactor.step(1 << 20)) {
                if (next instanceof Compactor.Progress.Done done) {
                    fixture.log.compaction().cleaned(done);
                    fixture.tasks.runAll();
                    return;
                } else if (next instanceof Compactor.Progress.Compacted compacted) {
                    assertThat(fixture.await(fixture.log.compaction().swap(compacted.segment())))
                            .isTrue();
                }
            }
        }
    }

    List<String> records() {
        return records(fixture.log.firstIndex());
    }

    List<String> records(long fromIndex) {
        List<String> result = new ArrayList<>();
        long next = fromIndex;
        while (next <= fixture.log.lastIndex()) {
            ReadResult.Batches batches = fixture.entries(next, fixture.log.lastIndex(), 1 << 20);
            BatchCursor cursor = new BatchCursor().wrap(batches.bytes());
            while (cursor.next() == BatchCursor.Step.BATCH) {
                RecordBatch batch = cursor.batch();
                if (batch.recordCount() == 0) {
                    result.add(batch.baseOffset() + ".." + batch.lastOffset());
                } else if (!batch.isRaftEntry()) {
                    Records.forEach(batch, 1 << 20, record -> result.add(record.keyText() + "=" + record.valueText()));
                }
            }
            next = batches.lastIndex() + 1;
            batches.bytes().release();
        }
        return result;
    }

    /** The offsets that each batch spans. */
    static List<String> spans(ByteBuf batches) {
        List<String> spans = new ArrayList<>();
        BatchCursor cursor = new BatchCursor().wrap(batches);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            assertThat(cursor.batch().isCrcValid()).isTrue();
            spans.add(cursor.batch().baseOffset() + ".." + cursor.batch().lastOffset());
        }
        return spans;
    }
}
