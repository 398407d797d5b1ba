package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.model.LogConfig;
import io.flotilla.log.redo.RedoJournal;
import io.flotilla.log.redo.RedoLap;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica votes as before only if the redo journal has restored all that it acknowledged. */
class RedoLossTest extends RecoveryFixture {
    private static final int SECTOR = 512;

    private final Path first = RedoJournal.file(LogFixture.ROOT, 0);

    @BeforeEach
    void open() throws IOException {
        fixture.hasPeers = true;
        fixture.redoBytes = 16 << 10;
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
    }

    private long lap(int file) throws IOException {
        return RedoLap.read(fixture.disk, RedoJournal.file(LogFixture.ROOT, file), LogFixture.IDENTITY.directoryId())
                .lap();
    }

    private void fillFirstLap() throws IOException {
        for (int i = 0; i < 100 && lap(1) == RedoLap.NONE; i++) {
            append(1);
        }
        assertThat(lap(1)).isGreaterThan(lap(0));
    }

    private LogFlags reopenAfterPowerLoss() throws IOException {
        fixture.disk.powerLoss(Seeds.nothingKept());
        return fixture.open().flags();
    }

    @Test
    void anIntactJournalCostsNoVote() throws IOException {
        fillFirstLap();
        long last = fixture.log.lastIndex();
        fixture.kill();

        assertThat(reopenAfterPowerLoss().isForgetful()).isFalse();
        assertThat(fixture.log.flags().isIncomplete()).isFalse();
        assertThat(fixture.log.lastIndex()).isEqualTo(last);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aMissingJournalCostsTheVote(int files) throws IOException {
        append(3);
        fixture.kill();
        for (int file = 0; file < files; file++) {
            fixture.disk.delete(RedoJournal.file(LogFixture.ROOT, file));
        }
        fixture.disk.syncDirectory(LogFixture.ROOT);

        assertThat(reopenAfterPowerLoss().isForgetful()).isTrue();
    }

    @Test
    void aMissingNewerLapCostsTheVote() throws IOException {
        fillFirstLap();
        fixture.kill();
        fixture.disk.delete(RedoJournal.file(LogFixture.ROOT, 1));
        fixture.disk.syncDirectory(LogFixture.ROOT);

        assertThat(reopenAfterPowerLoss().isForgetful()).isTrue();
    }

    @Test
    void aJournalThatEndsWithAFrameCostsTheVoteAndRestoresTheRest() throws IOException {
        append(1);
        append(1);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        truncate(first, 2 * SECTOR);

        assertThat(fixture.open().flags().isForgetful()).isTrue();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
    }

    @Test
    void aCorruptFirstFrameOfTheOlderLapCostsTheVote() throws IOException {
        fillFirstLap();
        fixture.kill();
        fixture.disk.flip(first, 20, 1);

        assertThat(reopenAfterPowerLoss().isForgetful()).isTrue();
    }

    @Test
    void aLastFrameThatIsTornOrCorruptLeavesTheLogIncomplete() throws IOException {
        append(10);
        fixture.kill();
        fixture.disk.flip(first, 2 * SECTOR + 100, 1);

        assertThat(reopenAfterPowerLoss().isIncomplete()).isTrue();
    }

    @Test
    void aJournaledSegmentThatIsMissingLeavesTheLogIncomplete() throws IOException {
        append(1);
        fixture.log.roll();
        append(1);
        append(1);
        fixture.kill();
        fixture.disk.delete(segment(1));

        assertThat(fixture.open().flags().isIncomplete()).isTrue();
    }

    @Test
    void aTruncationVoidsTheAppendsOfTheLapBefore() throws IOException {
        fillFirstLap();
        fixture.log.truncateFrom(2);
        fixture.tasks.runAll();
        fixture.kill();

        assertThat(reopenAfterPowerLoss().isForgetful()).isFalse();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
    }

    /** The missing file may hold the truncation's barrier. */
    @Test
    void aJournalThatLacksALapBringsBackNothingTruncatedAfterAKill() throws IOException {
        fillFirstLap();
        fixture.log.truncateFrom(2);
        fixture.log.append(Batches.zeros(20_000), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.delete(RedoJournal.file(LogFixture.ROOT, 1));

        assertThat(fixture.open().lastIndex()).isEqualTo(2);
    }
}
