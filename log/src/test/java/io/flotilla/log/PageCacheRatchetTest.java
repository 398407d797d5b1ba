package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which appends stay in the page cache, and what the writes that bypass it leave after a failure. */
class PageCacheRatchetTest {
    private static final int MIN_DIRECT_BYTES = 32 << 10;
    private static final int SMALL = 10_000;
    private static final int LARGE = 100_000;
    private static final int BATCHES = 20;

    private final LogFixture fixture = new LogFixture();
    private final Path segment = SegmentFiles.log(fixture.path(), 0);

    @BeforeEach
    void open() throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(64 << 20)
                .segmentMs(Long.MAX_VALUE / 2)
                .build();
        fixture.redoBytes = 0;
        fixture.disk.setMinDirectBytes(MIN_DIRECT_BYTES);
        fixture.open();
    }

    @AfterEach
    void close() {
        fixture.disk.setFaults(Faults.none());
        fixture.close();
    }

    private void replicate(int batches, int valueBytes) {
        for (int i = 0; i < batches; i++) {
            ByteBuf batch = Batches.records(Compression.NONE, valueBytes, 0);
            RecordBatch view = new RecordBatch().wrap(batch, 0);
            view.setBaseOffset(fixture.log.logEndOffset());
            view.setPartitionLeaderEpoch(1);
            fixture.log.appendReplicated(batch, fixture.now, true);
            fixture.tasks.runAll();
            fixture.log.committed(fixture.log.durableIndex());
        }
    }

    private long cachedBytes() throws IOException {
        return fixture.disk.cachedBytes(segment);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, SMALL, LARGE})
    void anUnreadFollowerKeepsOnlyThePageOfItsNextAppend(int valueBytes) throws IOException {
        replicate(BATCHES * 5, valueBytes);

        assertThat(cachedBytes()).isPositive().isEqualTo(fixture.log.sizeInBytes() % FileHandle.PAGE_BYTES);
        assertThat(fixture.disk.directWrites() > 0).isEqualTo(valueBytes >= MIN_DIRECT_BYTES);
    }

    @Test
    void journaledAppendsLeaveWithTheSyncOfTheirSegment() throws IOException {
        fixture.redoBytes = 8 << 20;
        fixture.closeAndReopen();
        replicate(BATCHES * 5, 500);
        assertThat(cachedBytes()).isEqualTo(fixture.log.sizeInBytes());

        fixture.log.writer().requestSync();
        fixture.tasks.runAll();
        assertThat(cachedBytes()).isLessThan(FileHandle.PAGE_BYTES);
    }

    @Test
    void writeCachingNeverWaitsForADirectWrite() throws IOException {
        fixture.log.reconfigure(fixture.config.toBuilder().writeCaching(true).build());
        replicate(BATCHES, LARGE);
        assertThat(fixture.disk.directWrites()).isZero();

        fixture.log.sync();
        fixture.tasks.runAll();
        assertThat(cachedBytes()).isLessThan(FileHandle.PAGE_BYTES);
    }

    @Test
    void aNewLeaderKeepsWhatItAppendsAndServesWhatItDropped() throws IOException {
        replicate(BATCHES, LARGE);
        long replicated = fixture.log.sizeInBytes();
        for (int i = 0; i < BATCHES; i++) {
            fixture.log.append(Batches.records(Compression.NONE, LARGE, 0), 1, fixture.now);
            fixture.tasks.runAll();
        }
        assertThat(cachedBytes()).isGreaterThanOrEqualTo(fixture.log.sizeInBytes() - replicated);

        var cold = fixture.log.fetchToSend(0, BATCHES, Integer.MAX_VALUE, true);
        fixture.tasks.runLoop();
        assertThat(cachedBytes()).as("the loop reads nothing").isLessThan(fixture.log.sizeInBytes() - LARGE);
        ByteBuf read = ((ReadResult.Batches) fixture.await(cold)).bytes();
        assertThat(read.readableBytes()).isEqualTo(replicated);
        assertThat(cachedBytes()).as("sendfile finds all pages").isEqualTo(fixture.log.sizeInBytes());
        read.release();
    }

    @Test
    void aFollowerKeepsItsPagesUntilAMinuteAfterItsLastConsumer() throws IOException {
        fixture.fetch(0, 0, 1).bytes().release();
        replicate(BATCHES, LARGE);
        fixture.now += 59_000;
        replicate(BATCHES, LARGE);
        long kept = fixture.log.sizeInBytes();
        assertThat(cachedBytes()).isEqualTo(kept);

        fixture.now += 1_000;
        replicate(BATCHES, LARGE);
        assertThat(cachedBytes()).isBetween(kept, kept + 2 * FileHandle.PAGE_BYTES);
    }

    @Test
    void aFollowerKeepsWhatTheBrokerReads() throws IOException {
        fixture.log.setReadByBroker(true);
        replicate(BATCHES, LARGE);

        assertThat(cachedBytes()).isEqualTo(fixture.log.sizeInBytes());
    }

    @ParameterizedTest
    @MethodSource("io.flotilla.log.Seeds#one")
    void aCrashAroundADirectWriteLeavesAnUnfinishedWrite(long seed) throws IOException {
        Random random = Seeds.random(seed);
        record Crash(MemoryFileSystem disk, long durableIndex) {}
        List<Crash> crashes = new ArrayList<>();
        fixture.disk.setFaults((operation, path) -> {
            if (path.equals(segment) && operation.isChange()) {
                crashes.add(new Crash(fixture.disk.copy(), fixture.log.durableIndex()));
            }
        });
        for (int i = 0; i < 5; i++) {
            replicate(1, MIN_DIRECT_BYTES + random.nextInt(MIN_DIRECT_BYTES));
        }
        assertThat(fixture.disk.directWrites()).isEqualTo(5);

        for (Crash crash : crashes) {
            MemoryFileSystem killed = crash.disk().copy();
            killed.killProcess();
            assertThat(restart(killed, crash.durableIndex())).isEmpty();
            for (int i = 0; i < 10; i++) {
                MemoryFileSystem inOrder = crash.disk().copy();
                inOrder.powerLoss(random, true);
                assertThat(restart(inOrder, crash.durableIndex()))
                        .as("a disk that writes in order leaves no hole")
                        .isEmpty();
            }
            crash.disk().powerLoss(random);
            restart(crash.disk(), crash.durableIndex());
        }
    }

    /** Returns the files with bytes that recovery could not take for an unfinished write. */
    private List<String> restart(MemoryFileSystem disk, long durableIndex) throws IOException {
        LogFixture restarted = new LogFixture(disk);
        restarted.config = fixture.config;
        assertThat(restarted.open().lastIndex()).isGreaterThanOrEqualTo(durableIndex);
        restarted.close();
        return disk.list(fixture.path()).stream()
                .filter(name -> name.endsWith(".quarantine"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aWriteResumesAfterAnyOfItsPartsFindsTheDiskFull(int part) throws IOException {
        replicate(1, LARGE);
        AtomicInteger writes = new AtomicInteger();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.WRITE && path.equals(segment) && writes.getAndIncrement() >= part) {
                throw new NoSpaceException("full", null);
            }
        });
        replicate(1, LARGE);
        assertThat(fixture.log.durableIndex()).isEqualTo(1);

        fixture.openFreely();
        assertThat(fixture.log.durableIndex()).isEqualTo(2);
        fixture.kill();
        assertThat(fixture.open().lastIndex()).isEqualTo(2);
    }
}
