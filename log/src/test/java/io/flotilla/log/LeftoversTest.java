package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.Losses;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.write.LogWriter;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** What a truncated segment or a closed log leaves behind must not affect the records that take its place. */
class LeftoversTest {
    private final LogFixture fixture = new LogFixture();

    @Test
    void aTruncatedSegmentThatRegainsItsLengthDoesNotUseItsOldIndex() throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder().segmentBytes(1 << 20).build();
        fixture.open();
        append(1, 0);
        fixture.log.roll();
        fixture.log.committed(1);
        append(1, 1, 2, 3, 4, 5, 6);
        fixture.log.roll();
        append(1, 7);
        fixture.log.truncateFrom(4);
        // The last entry of the old time index fits these too, so a search would trust it and skip the first.
        append(1, 103, 4, 5, 6);
        fixture.log.committed(7);
        // Deleting a segment writes a snapshot, so recovery loads the index instead of replaying the records.
        fixture.log.retention().advanceLogStart(1);
        fixture.disk.setFaults((operation, path) -> {
            if (path.equals(SegmentFiles.index(fixture.path(), 1))) {
                throw new IOException("killed before the index files follow the snapshot");
            }
        });
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.setFaults((operation, path) -> {});

        fixture.open();

        assertThat(fixture.report.scannedBytes()).isZero();
        assertThat(fixture.await(fixture.log.findByTimestamp(100, 7)).offset()).isEqualTo(3);
    }

    @Test
    void theJournaledEntriesOfAnIdleLogThatWasSetAsideDoNotOverwriteItsSuccessor() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        append(1, 1);
        fixture.log.committed(1);
        fixture.closeAndReopen();
        fixture.log.append(Batches.leaderChange(1, 2), 2, 0);
        fixture.tasks.runAll();
        fixture.log.committed(2);
        fixture.await(fixture.log.close());
        fixture.directory.logs().setAside(LogFixture.ID, "it is re-replicated");

        reopenLog();
        // Too large for the journal, so nothing newer there replaces the old entry.
        fixture.log.append(Batches.records(Compression.NONE, 40_000, 1), 3, 0);
        fixture.tasks.runAll();
        losePower();

        assertThat(fixture.log.lastIndex()).isEqualTo(1);
        assertThat(fixture.log.lastTerm()).isEqualTo(3);
    }

    /** Other threads can wake a writer at any time, for example to have it close its file. */
    @Test
    void aFailedWriterThatWakesLateDoesNotVoidTheJournaledEntriesOfItsSuccessor() throws IOException {
        fixture.hasPeers = true;
        fixture.config = LogConfig.DEFAULT;
        LogWriter failed = fixture.open().writer();
        append(1, 1, 2);
        fixture.disk.spoil(SegmentFiles.log(fixture.path(), 0), 0);
        append(1, 3);
        assertThat(fixture.failure.kind()).isEqualTo(LogFailure.Kind.UNREADABLE);
        fixture.await(fixture.log.close());
        reopenLog();
        append(2, 1, 2, 3);
        assertThat(fixture.log.durableIndex()).isEqualTo(3);

        failed.kick();
        fixture.tasks.runAll();
        assertThat(fixture.directory.failure()).isNull();
        losePower();

        assertThat(fixture.log.lastIndex()).isEqualTo(3);
    }

    private void append(int term, long... timestamps) {
        for (long timestamp : timestamps) {
            fixture.log.append(Batches.records(Compression.NONE, 100, timestamp), term, 0);
            fixture.tasks.runAll();
        }
    }

    /** Opens the log while its directory stays open. */
    private void reopenLog() throws IOException {
        fixture.start(fixture.directory.logs().open(LogFixture.ID, new byte[] {42}, fixture.config, 0, Losses.FETCHED));
    }

    private void losePower() throws IOException {
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        fixture.open();
    }
}
