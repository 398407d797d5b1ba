package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.read.ReadQueues;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who waits for whom while many readers wait for the disk. A stalled read holds its thread until the test ends. */
class BackfillTest {
    private static final int OLD_RECORDS = 40;
    private static final int READERS = 32;

    private final LogFixture fixture = new LogFixture();
    private final CountingFiles disk = new CountingFiles(fixture.disk);
    private final List<Runnable> waitingForDisk = new ArrayList<>();
    private final List<CompletableFuture<ReadResult>> reads = new ArrayList<>();

    /** One segment, of which nothing is in memory: old records, and two fresh ones. */
    @BeforeEach
    void fill() throws IOException {
        fixture.files = disk;
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(1 << 20)
                .segmentMs(1_000_000)
                .indexIntervalBytes(4096)
                .cacheBytes(0)
                .build();
        fixture.open();
        append(OLD_RECORDS);
        fixture.nanos += TimeUnit.MINUTES.toNanos(1);
        append(2);
    }

    @AfterEach
    void everyReadEnds() {
        waitingForDisk.forEach(Runnable::run);
        fixture.tasks.runAll();
        for (CompletableFuture<ReadResult> read : reads) {
            assertThat(read.getNow(null)).isInstanceOfSatisfying(ReadResult.Batches.class, batches -> {
                assertThat(batches.bytes().isReadable()).isTrue();
                batches.bytes().release();
            });
        }
        fixture.close();
    }

    @Test
    void onlyColdConsumersWaitBehindABackfill() {
        consumeFromTheDisk(0);
        stall(() -> consume(1));

        assertDone(consume(OLD_RECORDS), "a consumer of fresh records");
        assertDone(replicate(OLD_RECORDS + 1), "a follower in sync");
        assertDone(replicate(1), "a follower that catches up");
        assertDone(load(1), "a coordinator that loads");
        assertDone(consume(20), "a consumer of older, cached records");
        assertDone(fixture.log.findByTimestamp(0, OLD_RECORDS), "a search by time");
        assertWaits(consume(1));
    }

    @Test
    void freshRecordsAndCoordinatorsDoNotWaitForNewReplicasOrSearches() {
        stall(() -> replicate(1));
        stall(() -> consume(10));
        stall(() -> fixture.log.findByTimestamp(0, OLD_RECORDS));

        assertDone(consume(OLD_RECORDS), "a consumer of fresh records");
        assertDone(replicate(OLD_RECORDS + 1), "a follower in sync");
        assertDone(load(0), "a coordinator that loads");
    }

    @Test
    void aBackfillGoesOnWhileAllOtherReadsAreBusy() {
        consumeFromTheDisk(0);
        stall(() -> consume(OLD_RECORDS));
        stall(() -> consume(10));
        stall(() -> replicate(1));
        stall(() -> load(10));

        assertDone(consume(1), "a cold consumer");
    }

    @Test
    void aConsumerOfFreshRecordsStaysAheadAfterOneSlowRead() {
        consumeFromTheDisk(0);
        consumeFromTheDisk(OLD_RECORDS);
        stall(() -> consume(1));

        assertDone(consume(OLD_RECORDS + 1), "its next read");
    }

    @Test
    void aColdConsumerThatReachesCachedRecordsLeavesTheBackfill() {
        consumeFromTheDisk(0);
        consumeFromTheDisk(20);
        assertDone(consume(21), "a read that finds the cache");
        stall(() -> consume(1));

        assertDone(consume(22), "its next read");
    }

    @Test
    void coldConsumersTakeTurns() {
        IntStream.range(0, 8).forEach(reader -> consumeFromTheDisk(4L * reader));
        disk.cold = true;
        List<Integer> turns = new ArrayList<>();

        for (int i = 0; i < 8; i++) {
            int reader = i;
            var _ = consume(4L * reader + 1)
                    .thenRun(() -> turns.add(reader))
                    .thenCompose(first -> consume(4L * reader + 2))
                    .thenRun(() -> turns.add(reader));
        }
        fixture.tasks.runAll();

        assertThat(turns).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 0, 1, 2, 3, 4, 5, 6, 7);
    }

    private void append(int records) {
        for (int i = 0; i < records; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 1_000, i), 1, 0);
        }
        fixture.log.committed(fixture.log.lastIndex());
        fixture.tasks.runAll();
    }

    private void consumeFromTheDisk(long offset) {
        disk.cold = true;
        assertDone(consume(offset), "a read from the disk");
        disk.cold = false;
    }

    /** Starts many reads, and keeps those that get a thread from finishing. */
    private void stall(Supplier<CompletableFuture<?>> read) {
        for (int i = 0; i < READERS; i++) {
            assertThat(read.get()).isNotDone();
        }
        waitingForDisk.addAll(fixture.tasks.takeBackground());
        assertThat(waitingForDisk).hasSizeLessThanOrEqualTo(ReadQueues.THREADS);
    }

    private CompletableFuture<ReadResult> consume(long offset) {
        return track(fixture.log.fetchToSend(offset, fixture.log.logEndOffset(), 1, true));
    }

    private CompletableFuture<ReadResult> load(long offset) {
        return track(fixture.log.fetch(offset, fixture.log.logEndOffset(), 1, true));
    }

    private CompletableFuture<ReadResult> replicate(long index) {
        return track(fixture.log.readEntries(index, fixture.log.lastIndex(), 1));
    }

    private CompletableFuture<ReadResult> track(CompletableFuture<ReadResult> read) {
        reads.add(read);
        return read;
    }

    private void assertDone(CompletableFuture<?> read, String reader) {
        assertThat(read).as("%s needs the file", reader).isNotDone();
        fixture.tasks.runAll();
        assertThat(read).as(reader).isCompleted();
    }

    private void assertWaits(CompletableFuture<?> read) {
        fixture.tasks.runAll();
        assertThat(read).isNotDone();
    }
}
