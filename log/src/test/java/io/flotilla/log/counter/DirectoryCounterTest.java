package io.flotilla.log.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.StateFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryCounterTest {
    private static final Path ROOT = Path.of("/");
    private static final Path FILE = StateFile.COUNTER.visible(ROOT);
    private static final UUID ID = new UUID(1, 2);

    private final MemoryFileSystem disk = new MemoryFileSystem();
    private DirectoryCounter counter;
    private long run;

    private DirectoryCounter restart() throws IOException {
        run++;
        counter = new DirectoryCounter(disk, ROOT, () -> ID);
        return counter;
    }

    private DirectoryStamp advance() throws IOException {
        counter.advance(run, -1);
        counter.save();
        return counter.published();
    }

    /** Returns the two stamps that a restore of the file has lost. */
    private List<DirectoryStamp> rollBack() throws IOException {
        restart();
        advance();
        byte[] copy = SmallFiles.read(disk, FILE);
        List<DirectoryStamp> lost = List.of(advance(), advance());
        SmallFiles.replace(disk, FILE, ByteBuffer.wrap(copy));
        restart();
        return lost;
    }

    @Test
    void aRestoredCopyCannotCountPastWhatItLost() throws IOException {
        List<DirectoryStamp> lost = rollBack();
        for (int i = 0; i < 100; i++) {
            assertThat(lost).allMatch(restart()::lacks);
            advance();
            advance();
        }
    }

    @Test
    void aRestoredCopyCannotCountPastWhatItLostInOneLongRun() throws IOException {
        List<DirectoryStamp> lost = rollBack();
        for (int i = 0; i < 2 * CounterHistory.MAX_RUNS; i++) {
            advance();
        }
        assertThat(lost).allMatch(counter::lacks);
    }

    @Test
    void theLossOfOneCountIsARollbackButAnotherDirectorysStampIsNot() throws IOException {
        DirectoryStamp lost = rollBack().get(0);

        assertThat(counter.lacks(lost)).isTrue();
        assertThat(counter.lacks(new DirectoryStamp(new UUID(3, 3), lost.run(), lost.count())))
                .isFalse();
    }

    /** The broker decides by this offset which replicas of the restored copy may vote. */
    @Test
    void theCopysMetadataOffsetStaysUntilItsRollbackIsHandled() throws IOException {
        restart().advance(run, 7);
        DirectoryStamp last = advance();
        assertThat(restart().metadataOffset()).isEqualTo(7);

        counter.markRolledBack(new DirectoryStamp(ID, last.run(), last.count() + 1));
        counter.advance(run, 90);
        counter.save();
        assertThat(restart().metadataOffset()).isEqualTo(7);

        counter.finishRollback(80);
        counter.advance(run, 90);
        assertThat(counter.metadataOffset()).isEqualTo(90);
    }

    @Test
    void closingSavesTheStampsOfPeersAndEndsAllWrites() throws IOException {
        DirectoryStamp stamp = new DirectoryStamp(new UUID(3, 3), 1, 1);
        restart().remember(2, List.of(stamp));
        counter.close();
        byte[] closed = SmallFiles.read(disk, FILE);
        advance();

        assertThat(SmallFiles.read(disk, FILE)).isEqualTo(closed);
        assertThat(restart().stampsOf(2)).containsExactly(stamp);
    }

    @Test
    void aRollbackCountsOnceAndKeepsItsEvidenceUntilItIsStored() throws IOException {
        List<DirectoryStamp> lost = rollBack();
        advance();
        counter.markRolledBack(lost.get(0));
        assertThat(counter.published()).isNull();
        assertThat(advance()).isNotNull();

        assertThat(restart().isRolledBack()).isTrue();
        counter.finishRollback(42);
        assertThat(restart().isRolledBack()).isFalse();
        assertThat(counter.lostUntil()).isEqualTo(42);
        assertThat(lost).noneMatch(counter::lacks);
    }

    @Test
    void noCrashLosesAPublishedStamp() throws IOException {
        Random random = new Random(1);
        List<DirectoryStamp> published = new ArrayList<>();
        for (int i = 0; i < 3 * CounterHistory.MAX_RUNS; i++) {
            assertThat(published).noneMatch(restart()::lacks);
            disk.setFaults((operation, path) -> {
                if (random.nextInt(12) == 0) {
                    if (random.nextBoolean()) {
                        disk.killProcess();
                    }
                    throw new IOException("crash");
                }
            });
            assertThatThrownBy(() -> {
                        for (int count = 0; count < 1_000; count++) {
                            published.add(advance());
                        }
                    })
                    .hasMessage("crash");
            disk.setFaults(MemoryFileSystem.Faults.none());
            if (random.nextBoolean()) {
                disk.powerLoss(random);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 4096 + 20})
    void oneCorruptSlotIsNoRollback(int position) throws IOException {
        restart();
        advance();
        advance();
        advance();
        DirectoryStamp newest = advance();
        disk.flip(FILE, position, 1);
        assertThat(restart().lacks(newest)).isFalse();
        disk.spoil(FILE, position);
        assertThat(restart().lacks(newest)).isFalse();
    }

    @Test
    void aFullDiskStopsOnlyTheFirstWriteOfARun() throws IOException {
        restart();
        advance();
        disk.setCapacity(SmallFiles.read(disk, FILE).length);
        DirectoryStamp newest = advance();

        assertThat(restart().lacks(newest)).isFalse();
        assertThatThrownBy(this::advance).isInstanceOf(NoSpaceException.class);
        assertThat(counter.published()).isNull();
    }

    @Test
    void keepsTheStampsOfManyPeersAndOfTheirAbsentDirectories() throws IOException {
        DirectoryStamp absent = new DirectoryStamp(new UUID(3, 3), 1, 1);
        DirectoryStamp newest = new DirectoryStamp(new UUID(4, 4), 2, 9);
        restart();
        for (int broker = 0; broker < 100; broker++) {
            counter.remember(broker, List.of(absent, new DirectoryStamp(newest.directory(), 1, 1)));
            counter.remember(broker, List.of(newest));
            counter.save();
        }
        disk.powerLoss(new Random(1));
        assertThat(restart().stampsOf(99)).containsExactly(absent, newest);
    }

    @Test
    void twoCorruptSlotsCountAsARollback() throws IOException {
        restart();
        advance();
        DirectoryStamp newest = advance();
        disk.flip(FILE, 20, 1);
        disk.flip(FILE, 4096 + 20, 1);

        assertThat(restart().lacks(newest)).isTrue();
    }
}
