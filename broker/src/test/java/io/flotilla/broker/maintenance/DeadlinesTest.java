package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.model.ReadResult;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Settings that bound time hold on every replica, however much is written. Runs in virtual time. */
class DeadlinesTest {
    private static final String TIMED = "timed";
    private static final long LIMIT_MS = 20_000;
    private static final long STEP_MS = 1_000;
    /** The log's upkeep every 5 s, and the cleaner's or the retention check's interval. */
    private static final long SLACK_MS = 8_000;

    private static final String LIMIT = String.valueOf(LIMIT_MS);

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final List<Cleaner> cleaners = new ArrayList<>();
    private boolean withTimestamps = true;

    /** What else is written in each second. */
    enum Load {
        IDLE(0, 0),
        TRICKLING(1, 10),
        BUSY(2, 20_000);

        final int records;
        final int valueBytes;

        Load(int records, int valueBytes) {
            this.records = records;
            this.valueBytes = valueBytes;
        }
    }

    private void create(String... settings) {
        Map<String, String> configs =
                new TreeMap<>(Map.of("segment.bytes", "100000", "min.cleanable.dirty.ratio", "1"));
        for (int i = 0; i < settings.length; i += 2) {
            configs.put(settings[i], settings[i + 1]);
        }
        cluster.createTopic(TIMED, 1, configs);
        startCleaners();
    }

    private void startCleaners() {
        for (int broker : cluster.brokersRunning(true)) {
            Cleaner cleaner = cluster.broker(broker).cleaner(STEP_MS, new Metrics());
            cleaners.add(cleaner);
            cleaner.start();
        }
    }

    @AfterEach
    void stopCleaners() {
        cleaners.forEach(Cleaner::stop);
        cleaners.clear();
    }

    private void restart() {
        stopCleaners();
        cluster.stopAll();
        cluster.startAll();
        cluster.await(() -> leader().isPresent());
        startCleaners();
    }

    private Optional<Integer> leader() {
        return cluster.brokersRunning(true).stream()
                .filter(broker -> cluster.replica(TIMED, broker).isLeading())
                .findFirst();
    }

    private void put(String key, String value) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT)) {
            builder.append(withTimestamps ? cluster.loop.millis() : RecordBatch.NO_TIMESTAMP, key, value);
            assertThat(cluster.produce(TIMED, leader().orElseThrow(), builder.build())
                            .error())
                    .isEqualTo(ErrorCode.NONE);
        }
    }

    private void pass(long millis, Load load) {
        long end = cluster.loop.millis() + millis;
        while (cluster.loop.millis() < end) {
            for (int i = 0; i < load.records; i++) {
                put("other" + i, "x".repeat(load.valueBytes));
            }
            cluster.enforceRetention();
            cluster.loop.advance(STEP_MS);
        }
    }

    /** Every running replica serves a consumer exactly these values of a key. */
    private void assertServed(String key, String... values) {
        for (int broker : cluster.brokersRunning(true)) {
            Replica replica = cluster.replica(TIMED, broker);
            List<String> served = new ArrayList<>();
            for (long next = replica.logStartOffset(); next < replica.highWatermark(); ) {
                next = read(replica, next, key, served);
            }
            assertThat(served).as("broker %d", broker).containsExactly(values);
        }
    }

    private long read(Replica replica, long offset, String key, List<String> values) {
        CompletableFuture<ReadResult> read = replica.reads().read(offset, 1 << 20, true);
        cluster.await(read::isDone);
        ByteBuf bytes = ((ReadResult.Batches) read.join()).bytes();
        long next = offset;
        BatchCursor cursor = new BatchCursor().wrap(bytes);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            assertThat(cursor.batch().recordCount()).isPositive();
            Records.forEach(cursor.batch(), 1 << 20, record -> {
                if (record.offset() >= offset && key.equals(record.keyText())) {
                    values.add(String.valueOf(record.valueText()));
                }
            });
            next = cursor.batch().nextOffset();
        }
        bytes.release();
        assertThat(next).isGreaterThan(offset);
        return next;
    }

    @ParameterizedTest
    @EnumSource
    void aDeletedValueIsGoneAfterTheMaximumLag(Load load) {
        create("cleanup.policy", "compact", "max.compaction.lag.ms", LIMIT);
        for (String key : List.of("first", "second")) {
            put(key, "secret");
            put(key, null);
            pass(LIMIT_MS + SLACK_MS, load);
            assertServed(key, "null");
        }
    }

    @Test
    void theMaximumLagHoldsAcrossARestartWithoutTimestamps() {
        withTimestamps = false;
        create("cleanup.policy", "compact", "max.compaction.lag.ms", LIMIT, "segment.ms", "1000");
        put("clean", "value");
        pass(SLACK_MS, Load.IDLE);
        put("key", "secret");
        put("key", null);
        pass(SLACK_MS, Load.IDLE);
        assertServed("key", "secret", "null");
        restart();
        pass(LIMIT_MS, Load.IDLE);
        assertServed("key", "null");
    }

    @ParameterizedTest
    @CsvSource({"IDLE, true", "TRICKLING, true", "BUSY, true", "BUSY, false"})
    void compactionWaitsForTheMinimumLagAndStillMeetsTheMaximum(Load load, boolean timestamps) {
        withTimestamps = timestamps;
        create(
                "cleanup.policy",
                "compact",
                "min.compaction.lag.ms",
                LIMIT,
                "max.compaction.lag.ms",
                String.valueOf(2 * LIMIT_MS));
        put("key", "old");
        put("key", "new");
        pass(LIMIT_MS - 2 * STEP_MS, load);
        assertServed("key", "old", "new");
        pass(LIMIT_MS + SLACK_MS, load);
        assertServed("key", "new");
    }

    private void compactATombstone(Load load) {
        create("cleanup.policy", "compact", "segment.ms", "1000", "delete.retention.ms", LIMIT);
        put("key", "secret");
        put("key", null);
        put("last", null);
        pass(SLACK_MS, load);
        assertServed("key", "null");
    }

    @ParameterizedTest
    @EnumSource
    void aTombstoneGoesAfterItsRetentionWithoutFurtherDirtyData(Load load) {
        compactATombstone(load);
        pass(LIMIT_MS - SLACK_MS - STEP_MS, load);
        assertServed("key", "null");
        pass(2 * SLACK_MS, load);
        assertServed("key");
    }

    @Test
    void theLastRecordStaysUntilAnotherFollows() {
        compactATombstone(Load.IDLE);
        pass(2 * LIMIT_MS, Load.IDLE);
        assertServed("last", "null");
        put("another", "value");
        pass(SLACK_MS, Load.IDLE);
        assertServed("last");
    }

    @Test
    void aTombstoneGoesAfterARestartToo() {
        compactATombstone(Load.IDLE);
        restart();
        pass(LIMIT_MS + SLACK_MS, Load.IDLE);
        assertServed("key");
    }

    @Test
    void anExpiredTombstoneWaitsForAnOfflineReplicaAndThenGoes() {
        compactATombstone(Load.IDLE);
        stopCleaners();
        cluster.stop(3);
        startCleaners();
        pass(2 * LIMIT_MS, Load.IDLE);
        assertServed("key", "null");
        stopCleaners();
        cluster.start(3);
        startCleaners();
        pass(2 * LIMIT_MS, Load.IDLE);
        assertServed("key");
    }

    @ParameterizedTest
    @CsvSource({"IDLE, true", "TRICKLING, true", "BUSY, true", "IDLE, false", "TRICKLING, false", "BUSY, false"})
    void aRecordExpiresWithinTwiceItsRetention(Load load, boolean timestamps) {
        withTimestamps = timestamps;
        create("retention.ms", LIMIT);
        put("key", "value");
        pass(LIMIT_MS - 2 * STEP_MS, load);
        assertServed("key", "value");
        pass(LIMIT_MS + SLACK_MS, load);
        assertServed("key");
    }

    @Test
    void aRestartNeitherShortensNorRenewsTheRetentionOfRecordsWithoutTimestamps() {
        withTimestamps = false;
        create("retention.ms", LIMIT, "segment.ms", "1000");
        put("key", "value");
        pass(LIMIT_MS / 2, Load.IDLE);
        restart();
        pass(LIMIT_MS / 4, Load.IDLE);
        assertServed("key", "value");
        pass(LIMIT_MS / 2, Load.IDLE);
        assertServed("key");
    }

    @ParameterizedTest
    @CsvSource({"IDLE, true", "TRICKLING, true", "BUSY, true", "TRICKLING, false"})
    void mergingCompactedSegmentsDoesNotRenewTheirRetention(Load load, boolean timestamps) {
        withTimestamps = timestamps;
        create("cleanup.policy", "compact,delete", "retention.ms", LIMIT, "max.compaction.lag.ms", "2000");
        put("key", "value");
        pass(LIMIT_MS - 2 * STEP_MS, load);
        assertServed("key", "value");
        pass(2 * SLACK_MS, load);
        assertServed("key");
    }

    @ParameterizedTest
    @EnumSource
    void zeroRetentionBytesTakeTheActiveSegmentToo(Load load) {
        create("retention.bytes", "0");
        put("key", "value");
        pass(SLACK_MS, load);
        assertServed("key");
        for (int broker : cluster.brokersRunning(true)) {
            assertThat(cluster.replica(TIMED, broker).log().segments().get(0).baseOffset())
                    .isPositive();
        }
    }
}
