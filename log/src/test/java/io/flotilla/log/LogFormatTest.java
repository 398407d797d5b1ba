package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.verdict.VoteFloor;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** What format version 6 stores about a log's faults keeps its meaning. */
final class LogFormatTest extends RecoveryFixture {

    @Test
    void anIncompleteLogKeepsItsVoteFloor() throws Exception {
        load("vote-floor");

        LogFlags flags = fixture.open().flags();

        assertThat(flags.isIncomplete()).isTrue();
        assertThat(flags.isForgetful()).isFalse();
        assertThat(flags.voteFloor()).isEqualTo(new VoteFloor(2, 4));
        fixture.close();
    }

    @Test
    void aTrimmedLogQuarantinesASegmentThatReturns() throws Exception {
        load("trimmed");
        byte[] returned = SmallFiles.read(fixture.disk, segment(0));

        assertThat(fixture.open().logStartOffset()).isPositive();

        assertThat(contents().get(segment(0).getFileName() + ".0.quarantine")).isEqualTo(returned);
        fixture.close();
    }

    @Test
    void theVoteJournalKnowsTheTermOfItsCommitMark() throws Exception {
        load("uncommitted");

        assertThat(fixture.open().flags().isIncomplete()).isFalse();

        assertThat(fixture.directory.journal().load(LogFixture.ID.group())).isEqualTo(new HardState(7, 1));
        assertThat(fixture.directory.journal().committedTerm(LogFixture.ID.group()))
                .isEqualTo(2);
        fixture.close();
    }

    @Test
    void theSealOfAStopExposesALostUncommittedBatch() throws Exception {
        load("uncommitted");
        ByteBuffer batches = ByteBuffer.wrap(SmallFiles.read(fixture.disk, segment(0)));
        int last = 0;
        for (int at = 0; at < batches.limit(); at += TERM_AT + batches.getInt(at + LENGTH_AT)) {
            last = at;
        }
        truncate(segment(0), last);

        assertThat(fixture.open().flags().isIncomplete()).isTrue();
        fixture.close();
    }

    private void load(String subject) throws IOException {
        fixture.hasPeers = true;
        fixture.unpack("format-6-" + subject);
    }
}
