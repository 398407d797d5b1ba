package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.compact.Retention;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A log that gets years of records at once: a new replica, a mirror, or a topic into which a producer loads history. */
class OldRecordsTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);
    private static final long NOW = 500_000 * HOUR;

    private static final class Replica extends LogRules {
        final LogFixture fixture = new LogFixture();
        int snapshots;
        long snapshotBytes;

        Replica(int segmentBytes) throws IOException {
            fixture.config = LogFixture.SMALL.toBuilder()
                    .segmentBytes(segmentBytes)
                    .segmentMs(HOUR)
                    .indexIntervalBytes(4096)
                    .cacheBytes(0)
                    .build();
            fixture.rules = this;
            fixture.now = NOW;
            fixture.open();
        }

        @Override
        byte[] encode(Snapshot snapshot) {
            byte[] bytes = super.encode(snapshot);
            snapshots++;
            snapshotBytes += bytes.length;
            return bytes;
        }

        /** Appends a batch for each timestamp, all in one call. */
        Replica copy(LongStream timestamps) {
            ByteBuf all = Unpooled.buffer();
            long offset = 0;
            for (long timestamp : timestamps.toArray()) {
                ByteBuf bytes = Batches.records(Compression.NONE, 10, timestamp);
                RecordBatch batch = new RecordBatch();
                batch.wrap(bytes, 0);
                batch.setBaseOffset(offset++);
                batch.setPartitionLeaderEpoch(1);
                all.writeBytes(bytes);
                bytes.release();
            }
            fixture.log.appendReplicated(all, NOW, true);
            fixture.log.committed(fixture.log.lastIndex());
            fixture.tasks.runAll();
            return this;
        }

        int segments() {
            return fixture.log.segments().size();
        }
    }

    private static LongStream hourly(int hours) {
        return LongStream.range(0, hours).map(hour -> NOW - (hours - hour) * HOUR);
    }

    @Test
    void tenTimesTheAgeCostsACopyLittleMore() throws IOException {
        Replica young = new Replica(1 << 30).copy(hourly(1_752));
        Replica old = new Replica(1 << 30).copy(hourly(17_520));

        assertThat(old.segments()).isLessThanOrEqualTo(45).isLessThanOrEqualTo(young.segments() + 11);
        assertThat(old.snapshots).isEqualTo(young.snapshots);
        assertThat(old.snapshotBytes).isLessThan(young.snapshotBytes * 3 / 2);
        young.fixture.close();
        old.fixture.close();
    }

    @Test
    void aCopyKeepsAtMostAQuarterMoreThanAnyRetention() throws IOException {
        int hours = 5_000;
        Replica copy = new Replica(1 << 30).copy(hourly(hours));

        for (int retained = 1; retained < hours; retained++) {
            long start =
                    Retention.logStart(copy.fixture.log.segments(), retained * HOUR, Retention.UNLIMITED, NOW, hours);
            assertThat(hours - start).isBetween((long) retained, retained + retained / 4L);
        }
        copy.fixture.close();
    }

    @Test
    void aProducerThatLoadsHistoryBatchByBatchMakesFewSegments() throws IOException {
        Replica leader = new Replica(1 << 30);
        hourly(5_000).forEach(time -> leader.fixture.log.append(Batches.records(Compression.NONE, 10, time), 1, NOW));

        assertThat(leader.segments()).isBetween(30, 40);
        leader.fixture.close();
    }

    @Test
    void timestampsInTheFutureOrOutOfOrderMakeFewSegments() throws IOException {
        Replica future = new Replica(1 << 30).copy(hourly(5_000).map(time -> time + 5_000 * HOUR));
        Replica mixed = new Replica(1 << 30).copy(hourly(1_000).flatMap(time -> LongStream.of(time, 0, -1)));

        assertThat(future.segments()).isLessThan(40);
        assertThat(mixed.segments()).isLessThan(40);
        future.fixture.close();
        mixed.fixture.close();
    }

    @Test
    void anAppendTakesAtMostTwoSnapshotsAndRecoversFromTheLast() throws IOException {
        Replica copy = new Replica(1024).copy(LongStream.generate(() -> NOW).limit(1_000));
        int segments = copy.segments();
        assertThat(segments).isGreaterThan(50);
        assertThat(copy.snapshots).isEqualTo(2);

        copy.fixture.kill();
        copy.fixture.open();
        assertThat(copy.fixture.log.logEndOffset()).isEqualTo(1_000);
        assertThat(copy.segments()).isEqualTo(segments);
        copy.fixture.close();
    }
}
