package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.segment.PurgeMarksFile;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log takes no entries from a source that has purged a tombstone which it needs. */
class LogPurgesTest extends CompactedLog {
    private LogPurges purges() {
        return fixture.log.purges();
    }

    private void copyUpTo(long index) {
        while (fixture.log.lastIndex() < index) {
            ByteBuf batch = record("a", "1", fixture.now);
            RecordBatch header = new RecordBatch().wrap(batch, 0);
            header.setBaseOffset(fixture.log.logEndOffset());
            header.setPartitionLeaderEpoch(term);
            fixture.log.appendReplicated(batch, fixture.now, true);
        }
        fixture.tasks.runAll();
    }

    /** Purges the tombstone at index 2. */
    private void purgeATombstone() throws IOException {
        append("a", "1");
        append("a", null);
        roll();
        compact(EVERYWHERE);
        fixture.now += RETENTION_MS;
        append("b", "1");
        roll();
        compact(EVERYWHERE);
        assertThat(records()).containsExactly("0..1", "b=1");
    }

    @Test
    void aLogWithRecordsIsStaleOnlyIfItEndsBeforeTheSourcesPurges() {
        copyUpTo(3);
        assertThat(purges().continueFrom(3, 4, 0)).isFalse();
        assertThat(purges().continueFrom(3, 4, 9)).isFalse();
        assertThat(purges().continueFrom(3, 3, 9)).isTrue();
    }

    @Test
    void aCopyContinuesUntilItsSourcePurgesWhatWasNotCleanedWhenItBegan() {
        assertThat(purges().continueFrom(0, 5, 8)).isTrue();
        copyUpTo(3);
        assertThat(purges().continueFrom(3, 8, 20)).isTrue();
        assertThat(purges().continueFrom(3, 9, 20)).isFalse();
    }

    @Test
    void aCopyIsAsPurgedAsItsSourceAlsoAfterACrash() throws IOException {
        purges().continueFrom(0, 5, 8);
        copyUpTo(8);
        fixture.kill();
        fixture.open();

        assertThat(purges().purgedIndex()).isEqualTo(5);
    }

    @Test
    void aCopyIsNoCleanerThanItsLatestSource() {
        purges().continueFrom(0, 5, 8);
        copyUpTo(3);
        assertThat(purges().continueFrom(3, 0, 0)).isTrue();

        assertThat(purges().continueFrom(3, 5, 8)).isFalse();
    }

    @Test
    void aPartialCopyThatLeadsIsCleanOnlyAsFarAsItCopied() {
        purges().continueFrom(0, 5, 8);
        copyUpTo(3);
        append("a", "its own");

        assertThat(purges().cleanedIndex()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPurgeIsRememberedAfterACrashEvenIfItsFileIsCorrupt(boolean corrupt) throws IOException {
        purgeATombstone();
        fixture.kill();
        if (corrupt) {
            fixture.disk.flip(fixture.path().resolve(PurgeMarksFile.NAME), 10, 1);
        }
        fixture.open();

        assertThat(purges().purgedIndex()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void aLaterCompactionThatMayPurgeLessForgetsNoPurge() throws IOException {
        purgeATombstone();
        append("b", "2");
        roll();
        compact(0);

        assertThat(purges().purgedIndex()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void aLogThatASnapshotReplacesNoLongerCountsAsCleaned() throws IOException {
        purgeATombstone();
        LogFixture leader = new LogFixture();
        fixture.log.installSnapshot(leader.open().snapshotForInstall().bytes());

        assertThat(purges().cleanedIndex()).isZero();
    }
}
