package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.inspect.Dump;
import io.flotilla.log.model.Remains;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A damaged log that nobody else has goes on with what comes before the damage once somebody says so; nothing is deleted. */
class AcceptedLossesTest extends RecoveryFixture {
    private static final int RECORDS = 14;
    /** In the second of four records of the last segment. */
    private static final long IN_RECORD_11 = 250;

    /** Fills segments 0, 5 and 10, all of it committed, and ends the process. */
    private void write() throws IOException {
        fixture.open();
        fixture.log.committed(append(RECORDS));
        fixture.tasks.runAll();
        fixture.directory.markCommitted();
        fixture.tasks.runAll();
        fixture.kill();
    }

    private Remains refused() throws IOException {
        fixture.acceptsLosses = false;
        OpenResult result = fixture.tryOpen();
        assertThat(result).isInstanceOf(OpenResult.Damaged.class);
        fixture.kill();
        return ((OpenResult.Damaged) result).remains();
    }

    /** Opens the damaged log, and then as always. */
    private void accept() throws IOException {
        fixture.acceptsLosses = true;
        fixture.open();
        fixture.acceptsLosses = false;
        fixture.kill();
        fixture.open();
    }

    /** Timestamps of all good records that are in the log or kept beside it: the first has 0, the next 1. */
    private Set<Long> kept() throws IOException {
        Set<Long> kept = new TreeSet<>();
        new Dump(fixture.disk, false, (dumped, record) -> false, fact -> {
                    if (fact.kind().equals("batch")
                            && fact.fields().get("valid").equals(true)) {
                        kept.add(((Instant) fact.fields().get("maxTimestamp")).toEpochMilli());
                    }
                })
                .directory(fixture.path());
        return kept;
    }

    private void assertAllKeptBut(long damaged) throws IOException {
        Set<Long> all = new TreeSet<>();
        for (long record = 0; record < RECORDS; record++) {
            all.add(record);
        }
        all.remove(damaged);
        assertThat(kept()).isEqualTo(all);
    }

    @Test
    void whatComesBeforeADamagedRecordGoesOn() throws IOException {
        write();
        fixture.disk.flip(segment(10), IN_RECORD_11, 1);
        assertThat(refused()).isEqualTo(new Remains(0, 11, 14));
        accept();
        assertThat(fixture.log.logEndOffset()).isEqualTo(11);
        assertAllKeptBut(11);

        fixture.log.append(Batches.records(Compression.NONE, 100, 50), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.open();
        assertThat(fixture.log.logEndOffset()).isEqualTo(12);
        fixture.close();
    }

    @Test
    void whatComesBeforeAMissingSegmentGoesOn() throws IOException {
        write();
        fixture.disk.delete(segment(5));
        assertThat(refused()).isEqualTo(new Remains(0, 5, 14));
        accept();
        assertThat(fixture.log.logEndOffset()).isEqualTo(5);
        assertThat(kept()).containsExactly(0L, 1L, 2L, 3L, 4L, 10L, 11L, 12L, 13L);
        fixture.close();
    }

    /** What is left looks whole, as if there had never been more. */
    @Test
    void whoGoesOnWithoutItsLastSegmentRemembersThatThereWasOne() throws IOException {
        write();
        fixture.disk.delete(segment(10));
        assertThat(refused()).isEqualTo(new Remains(0, 10, 10));
        accept();
        assertThat(fixture.log.logEndOffset()).isEqualTo(10);
        assertThat(fixture.log.flags().isForgetful()).isTrue();
        fixture.close();
    }

    @Test
    void whatIsLeftOfAShortenedSegmentGoesOn() throws IOException {
        write();
        truncate(segment(5), 500);
        assertThat(refused()).isEqualTo(new Remains(0, 7, 14));
        accept();
        assertThat(fixture.log.logEndOffset()).isEqualTo(7);
        assertThat(kept()).contains(6L, 10L, 13L);
        fixture.close();
    }

    /** To go on below the log's start would bring back what was deleted. */
    @Test
    void nothingGoesOnWhereAllThatIsSoundWasDeleted() throws IOException {
        fixture.open();
        fixture.log.committed(append(RECORDS));
        fixture.log.retention().advanceLogStart(13);
        fixture.tasks.runAll();
        fixture.kill();
        truncate(segment(10), IN_RECORD_11);
        assertThat(refused()).isEqualTo(new Remains(13, 11, 11));
        fixture.acceptsLosses = true;
        assertThat(fixture.tryOpen())
                .isInstanceOfSatisfying(
                        OpenResult.Damaged.class,
                        damaged -> assertThat(damaged.canBeSetAside()).isTrue());
        fixture.directory.abandon();
    }

    @Test
    void aSecondDamageInTheSamePlaceDoesNotReplaceWhatIsKeptOfTheFirst() throws IOException {
        write();
        for (int time = 0; time < 2; time++) {
            fixture.disk.flip(segment(10), IN_RECORD_11, 1);
            accept();
            for (int i = 0; i < 3; i++) {
                fixture.log.append(Batches.records(Compression.NONE, 100, 100 * (time + 1) + i), 1, 0);
            }
            fixture.log.committed(fixture.log.lastIndex());
            fixture.tasks.runAll();
            fixture.kill();
        }
        assertThat(kept()).contains(10L, 12L, 13L, 101L, 102L, 200L, 201L, 202L).doesNotContain(100L);
    }

    /** The disk gives an error for it, and not only other bytes. */
    @Test
    void whatComesBeforeABadSectorGoesOn() throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder().segmentBytes(1 << 20).build();
        fixture.open();
        fixture.log.committed(append(100));
        fixture.directory.markCommitted();
        fixture.tasks.runAll();
        fixture.kill();
        long batch = size(segment(0)) / 100;
        fixture.disk.spoil(segment(0), 8192);
        long sound = 8192 / batch;
        assertThat(refused()).isEqualTo(new Remains(0, sound, 100));
        accept();
        assertThat(fixture.log.logEndOffset()).isEqualTo(sound);
        fixture.close();
        assertThat(kept()).contains(sound - 1, 99L).doesNotContain(sound);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 10})
    void aCrashOnTheWayLosesNothingMore(long damaged) throws IOException {
        for (int operation = 0; operation < 40; operation++) {
            AcceptedLossesTest life = new AcceptedLossesTest();
            life.write();
            if (damaged == 5) {
                life.truncate(life.segment(5), 500);
                life.sync(life.segment(5));
            } else {
                life.fixture.disk.flip(life.segment(10), IN_RECORD_11, 1);
            }
            life.acceptAndLosePowerAfter(operation);
            life.accept();
            assertThat(life.fixture.log.logEndOffset())
                    .as("after operation %d", operation)
                    .isEqualTo(damaged == 5 ? 7 : 11);
            assertThat(life.kept()).as("after operation %d", operation).contains(0L, 6L, 10L, 12L, 13L);
            life.fixture.close();
        }
    }

    private void sync(Path file) throws IOException {
        try (FileHandle handle = fixture.disk.open(file, FileSystem.Access.WRITE)) {
            handle.sync();
        }
    }

    private void acceptAndLosePowerAfter(int operation) throws IOException {
        int[] left = {operation};
        fixture.disk.setFaults((kind, path) -> {
            if (kind.isChange() && left[0]-- <= 0) {
                throw new IOException("Power is gone");
            }
        });
        fixture.acceptsLosses = true;
        try {
            fixture.open();
            fixture.kill();
        } catch (IOException e) {
            fixture.tasks.clear();
        }
        fixture.disk.setFaults((kind, path) -> {});
        fixture.disk.powerLoss(Seeds.random(operation));
    }
}
