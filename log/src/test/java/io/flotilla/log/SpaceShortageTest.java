package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A full disk is no failure: what finds no room waits for it, and whatever makes room needs none. */
class SpaceShortageTest {
    private final LogFixture fixture = new LogFixture();

    private void append() {
        fixture.log.append(Batches.records(Compression.NONE, 100, 1), 1, 0);
    }

    private static void leaveFree(LogFixture life, long bytes) {
        life.disk.setCapacity(Long.MAX_VALUE - 1);
        life.disk.setCapacity(Long.MAX_VALUE - 1 - life.disk.freeSpace(LogFixture.ROOT) + bytes);
    }

    @Test
    void aFullDiskIsWaitedForAndAllGoesOnInOrderOnceThereIsSpace() throws IOException {
        for (int spare = 0; spare < 3000; spare += 37) {
            LogFixture life = new LogFixture();
            life.open();
            life.disk.setCapacity(Long.MAX_VALUE - 1);
            long used = Long.MAX_VALUE - 1 - life.disk.freeSpace(LogFixture.ROOT);
            life.disk.setCapacity(used + spare);
            for (int i = 0; i < 20; i++) {
                life.log.append(Batches.records(Compression.NONE, 100, i), 1, 0);
                if (i % 3 == 0) {
                    life.tasks.runAll();
                }
                if (i == 8) {
                    life.log.truncateFrom(7);
                }
            }
            life.tasks.runAll();
            assertThat(life.failure).isNull();
            assertThat(life.directory.isShortOfSpace()).isTrue();
            assertThat(life.log.durableIndex()).isLessThan(life.log.lastIndex());
            CompletableFuture<ReadResult> read = life.log.readEntries(1, life.log.lastIndex(), 100);
            ((ReadResult.Batches) life.await(read)).bytes().release();

            life.disk.setCapacity(used + (4 << 20));
            life.directory.upkeep(1 << 20);
            life.tasks.runAll();
            assertThat(life.directory.isShortOfSpace()).isFalse();
            assertThat(life.log.durableIndex()).isEqualTo(life.log.lastIndex());
            long last = life.log.lastIndex();
            life.kill();
            life.disk.powerLoss(Seeds.random(spare));
            life.open();
            assertThat(life.log.lastIndex()).isEqualTo(last);
            life.close();
        }
    }

    /** An operator shortens the retention to make room: all that stands in the way must do without any. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void segmentsAreDroppedFromADiskWithNothingLeft(boolean all) throws IOException {
        fixture.open();
        fixture.fill(50, 50);
        fixture.tasks.runAll();
        int before = fixture.log.segments().size();
        assertThat(before).isGreaterThan(3);
        leaveFree(fixture, 0);
        long offset = all
                ? fixture.log.logEndOffset()
                : fixture.log.segments().get(before - 1).baseOffset();
        fixture.log.retention().advanceLogStart(offset);
        fixture.tasks.runAll();
        fixture.disk.setCapacity(Long.MAX_VALUE);
        fixture.kill();
        assertThat(SegmentFiles.numbers(fixture.disk, fixture.path(), SegmentFiles.LOG))
                .hasSize(1);
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(51);
        fixture.close();
    }

    @Test
    void aLogIsDeletedFromAFullDiskWhateverWaitsToBeWritten() throws IOException {
        for (int spare = 0; spare < 3000; spare += 37) {
            LogFixture life = new LogFixture();
            life.open();
            life.log.append(Batches.records(Compression.NONE, 500, 0), 1, 0);
            life.tasks.runAll();
            leaveFree(life, spare);
            for (int i = 0; i < 20; i++) {
                life.log.append(Batches.records(Compression.NONE, 200, i), 1, 0);
            }
            life.tasks.runAll();
            assertThat(life.directory.isShortOfSpace()).isTrue();
            life.log.append(Batches.records(Compression.NONE, 200, 20), 1, 0);
            life.await(life.log.discard());
            life.directory.logs().delete(LogFixture.ID);
            life.tasks.runAll();
            assertThat(life.disk.freeSpace(LogFixture.ROOT)).isGreaterThan(500);
            assertThat(life.directory.failure()).isNull();
            assertThat(life.log.unflushedBytes()).isZero();
            life.disk.setCapacity(Long.MAX_VALUE);
            life.kill();
            life.open();
            assertThat(life.log.lastIndex()).isZero();
            life.close();
        }
    }

    @Test
    void theBallastLetsWritesAndARestartThroughWhenAnotherProgramFillsTheDisk() throws IOException {
        fixture.open();
        fixture.disk.setCapacity(1 << 30);
        fixture.directory.upkeep(4 << 20);

        takeFreeSpace();
        append();
        fixture.tasks.runAll();
        assertThat(fixture.durable).isEmpty();
        fixture.directory.upkeep(4 << 20);
        fixture.tasks.runAll();
        assertThat(fixture.durable).containsExactly(1L);
        assertThat(fixture.directory.isShortOfSpace()).isTrue();

        for (int second = 0; second < 60; second++) {
            takeFreeSpace();
            fixture.directory.upkeep(4 << 20);
        }
        fixture.kill();
        takeFreeSpace();
        fixture.open();
        append();
        fixture.tasks.runAll();
        assertThat(fixture.log.durableIndex()).isEqualTo(2);
        fixture.close();
    }

    @Test
    void theBallastReturnsBeforeTheReserveDoes() throws IOException {
        fixture.open();
        fixture.disk.setCapacity(32 << 20);
        long free = fixture.disk.freeSpace(LogFixture.ROOT);
        fixture.directory.upkeep(128 << 20);
        assertThat(free - fixture.disk.freeSpace(LogFixture.ROOT)).isGreaterThan(1_000_000);
        fixture.close();
    }

    private void takeFreeSpace() {
        fixture.disk.setCapacity(fixture.disk.totalSpace(LogFixture.ROOT) - fixture.disk.freeSpace(LogFixture.ROOT));
    }

    @Test
    void shortOfSpaceIsToldBeforeTheDiskIsFull() throws IOException {
        fixture.open();
        fixture.disk.setCapacity(10 << 20);
        fixture.directory.upkeep(9 << 20);
        assertThat(fixture.directory.isShortOfSpace()).isFalse();
        fixture.directory.upkeep(11 << 20);
        assertThat(fixture.directory.isShortOfSpace()).isTrue();
        append();
        fixture.tasks.runAll();
        assertThat(fixture.durable).containsExactly(1L);
        fixture.close();
    }

    @Test
    void aKilledProcessOnAFullDiskLosesOnlyWhatWasNotDurable() throws IOException {
        fixture.open();
        append();
        fixture.tasks.runAll();
        fixture.disk.setCapacity(1);
        append();
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.setCapacity(Long.MAX_VALUE);
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
        fixture.close();
    }
}
