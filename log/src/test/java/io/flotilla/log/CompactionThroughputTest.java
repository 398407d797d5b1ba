package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.compact.CompactionPlan;
import io.flotilla.log.compact.Compactor;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.model.CompactionSettings;
import io.flotilla.log.model.HashSecret;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How fast a log on a disk is compacted: {@code -Dflotilla.compaction=MB} says how large it is before compression. */
@EnabledIfSystemProperty(named = "flotilla.compaction", matches = "\\d+")
class CompactionThroughputTest {
    private static final int SEGMENT_BYTES = 8 << 20;
    private static final int BATCH_BYTES = 64 << 10;
    private static final int RECORDS_PER_KEY = 6;
    private static final long LENGTH = Long.getLong("flotilla.compaction", 0) << 20;

    private final Tasks tasks = new Tasks();
    private int appended;

    @ParameterizedTest
    @CsvSource({"LZ4, 200, false", "LZ4, 200, true", "NONE, 1000, true"})
    void ofJsonRecords(Compression compression, int valueBytes, boolean randomKeys, @TempDir Path path)
            throws IOException {
        LogDirectory directory = LogDirectory.open(new JdkFileSystem(), path, LogFixture.IDENTITY, tasks.background);
        LogConfig config = LogFixture.SMALL.toBuilder()
                .segmentBytes(SEGMENT_BYTES)
                .segmentMs(1L << 40)
                .indexIntervalBytes(4096)
                .cacheBytes(0)
                .build();
        OpenResult.Opened opened =
                (OpenResult.Opened) directory.logs().open(LogFixture.ID, new byte[] {1}, config, 1000, Losses.REFUSED);
        PartitionLog log = opened.log();
        log.start(tasks.loop, new LogListener() {
            @Override
            public void durable(long lastIndex) {
                log.committed(lastIndex);
            }

            @Override
            public void failed(LogFailure cause) {
                throw new AssertionError(cause.toString());
            }
        });
        Random random = new Random(1);
        int keys = (int) (LENGTH / valueBytes / RECORDS_PER_KEY);
        IntSupplier key = () -> randomKeys ? random.nextInt(keys) : appended % keys;
        while (appended < keys * RECORDS_PER_KEY) {
            log.append(batch(compression, valueBytes, key, random), 1, 1000);
            tasks.runAll();
        }
        log.tick(1000);
        log.tick(1000);
        tasks.runAll();
        CompactionPlan plan = log.compaction()
                .plan(new CompactionSettings(0, 1000, -1, 128 << 20, new HashSecret(1, 2)), log.committedIndex(), 2000);
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        long before = log.sizeInBytes();
        try (Compactor compactor = new Compactor(log.compaction().files(), plan)) {
            Compactor.Progress progress = compactor.step(1 << 20);
            while (!(progress instanceof Compactor.Progress.Done)) {
                if (progress instanceof Compactor.Progress.Compacted compacted) {
                    log.compaction().swap(compacted.segment());
                    tasks.runAll();
                }
                progress = compactor.step(1 << 20);
            }
            double seconds = (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 1e9;
            System.out.printf(
                    "%s: %d MB with %d keys to %d MB in %.2f CPU s: read %d MB, wrote %d MB%n",
                    compression,
                    before >> 20,
                    keys,
                    log.sizeInBytes() >> 20,
                    seconds,
                    compactor.bytesRead() >> 20,
                    compactor.bytesWritten() >> 20);
        }
        assertThat(log.sizeInBytes()).isLessThan(before * 2 / 3);
        log.close();
        tasks.runAll();
        directory.close();
        tasks.runAll();
    }

    private ByteBuf batch(Compression compression, int valueBytes, IntSupplier key, Random random) {
        String padding = "x".repeat(valueBytes - 190);
        try (RecordBatchBuilder builder =
                new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT).compression(compression)) {
            for (int i = 0; i < BATCH_BYTES / valueBytes; i++, appended++) {
                int id = key.getAsInt();
                String value = "{\"id\":" + id + ",\"customer\":\"c" + random.nextInt(100_000)
                        + "\",\"status\":\"shipped\",\"currency\":\"EUR\",\"total\":" + random.nextInt(90_000)
                        + ",\"lines\":[{\"sku\":\"s" + random.nextInt(5_000) + "\",\"quantity\":1}],\"trace\":\""
                        + Long.toHexString(random.nextLong()) + Integer.toHexString(random.nextInt())
                        + "\",\"source\":\"checkout-service\",\"note\":\"" + padding + "\"}";
                builder.append(1000, "order-" + id, value);
            }
            return builder.build();
        }
    }
}
