package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.compact.CompactionPlan;
import io.flotilla.log.compact.Compactor;
import io.flotilla.log.compact.Compactor.Progress;
import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.model.CompactionSettings;
import io.flotilla.log.model.HashSecret;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What compaction reads and writes, and that its shortcuts leave exactly the newest records. */
class CompactionCostTest extends CompactedLog {
    private static final int BATCH_RECORDS = 50;
    private static final int BYTES_PER_KEY = 32;
    private static final String LARGE = "x".repeat(300_000);

    /** In the order of the newest records. */
    private final Map<String, String> newest = new LinkedHashMap<>();

    private final CountingFiles files = new CountingFiles(fixture.disk);
    private long written;

    @Test
    void seventeenTimesMoreKeysThanTheMapHoldsTakeTwoPassesAndNoWrite() throws IOException {
        useSegmentsOf(64 << 10);
        appendKeys(17_000, i -> i);
        long size = fixture.log.sizeInBytes();

        assertThat(compactAll(1_000 * BYTES_PER_KEY)).isEqualTo(2);
        assertThat(files.bytesRead).isLessThan(size * 5 / 2);
        assertThat(written).isZero();
        assertOnlyNewestAreLeft();
    }

    /** From so few repeats that the filter stays on, to so many that it never starts. */
    @ParameterizedTest
    @ValueSource(ints = {40_000, 8_000, 2_000, 150})
    void aSmallMapRemovesEveryReplacedRecord(int keys) throws IOException {
        useSegmentsOf(16 << 10);
        Random random = new Random(keys);
        appendKeys(4_000, i -> random.nextInt(keys));
        compactAll(100 * BYTES_PER_KEY);
        assertOnlyNewestAreLeft();
    }

    @Test
    void aSegmentThatLosesNothingIsReadOnceForItsKeysAndOnceToCleanIt() throws IOException {
        appendLargeSegment();
        roll();
        compactAll(1 << 20);
        // A read that ends within a batch repeats that part.
        assertThat(files.bytesRead).isLessThan(fixture.log.sizeInBytes() * 5 / 2);
        assertThat(written).isZero();
    }

    @Test
    void aSegmentWhoseFirstLossComesLateKeepsItsStart() throws IOException {
        appendLargeSegment();
        put("late", "replaced");
        put("late", "newest");
        roll();
        compactAll(1 << 20);
        assertThat(written).isEqualTo(fixture.log.sizeInBytes());
        fixture.closeAndReopen();
        assertOnlyNewestAreLeft();
    }

    @Test
    void aLargeSegmentThatOnlyJoinsEmptyBatchesKeepsItsStart() throws IOException {
        appendLargeSegment();
        for (int i = 0; i < 2; i++) {
            ByteBuf gone = Unpooled.buffer();
            EmptyBatch.write(gone, fixture.log.logEndOffset(), fixture.log.logEndOffset() + 1, term);
            fixture.log.appendReplicated(gone, fixture.now, true);
        }
        roll();
        compactAll(1 << 20);
        assertThat(records()).endsWith("10..11");
        assertOnlyNewestAreLeft();
    }

    private void useSegmentsOf(int bytes) throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(bytes)
                .indexIntervalBytes(4096)
                .cacheBytes(0)
                .build();
        fixture.closeAndReopen();
    }

    private void appendLargeSegment() throws IOException {
        useSegmentsOf(8 << 20);
        for (int i = 0; i < 10; i++) {
            put("large " + i, LARGE);
        }
    }

    private void put(String key, String value) {
        append(key, value);
        expect(key, value);
    }

    private void expect(String key, String value) {
        newest.remove(key);
        newest.put(key, value);
    }

    private void appendKeys(int records, IntUnaryOperator keyOf) {
        for (int first = 0; first < records; first += BATCH_RECORDS) {
            try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
                for (int i = first; i < first + BATCH_RECORDS; i++) {
                    String key = "key " + keyOf.applyAsInt(i);
                    builder.append(fixture.now, key, "value " + i);
                    expect(key, "value " + i);
                }
                fixture.log.append(builder.build(), term, fixture.now);
            }
        }
        roll();
    }

    /** Returns the number of passes. */
    private int compactAll(long keyMapBytes) throws IOException {
        CompactionSettings settings = new CompactionSettings(0, RETENTION_MS, -1, keyMapBytes, new HashSecret(1, 2));
        int passes = 0;
        for (; fixture.log.compaction().backlog(fixture.now, 0).dirtyBytes() > 0; passes++) {
            CompactionPlan plan = fixture.log.compaction().plan(settings, EVERYWHERE, fixture.now);
            try (Compactor compactor = new Compactor(files, plan)) {
                assertThat(compactor.keyMapBytes()).isLessThanOrEqualTo(keyMapBytes);
                fixture.log.compaction().cleaned(run(compactor));
                written += compactor.bytesWritten();
            }
            fixture.tasks.runAll();
        }
        return passes;
    }

    private Progress.Done run(Compactor compactor) throws IOException {
        while (true) {
            Progress next = compactor.step(1 << 20);
            if (next instanceof Progress.Done done) {
                return done;
            } else if (next instanceof Progress.Compacted compacted) {
                assertThat(fixture.await(fixture.log.compaction().swap(compacted.segment())))
                        .isTrue();
            }
        }
    }

    private void assertOnlyNewestAreLeft() {
        List<String> expected = new ArrayList<>();
        newest.forEach((key, value) -> expected.add(key + "=" + value));
        assertThat(records().stream().filter(record -> record.contains("=")).toList())
                .isEqualTo(expected);
    }
}
