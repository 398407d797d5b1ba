package io.flotilla.log.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogFixture;
import io.flotilla.log.Seeds;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** After a power loss, a zeroed sector of the vote journal is an interrupted write only if it had not been synced. */
class LostVoteSectorTest {
    private static final Path FILE = LogFixture.ROOT.resolve(HardStateJournal.FILE);
    private static final GroupId GROUP = LogFixture.ID.group();
    private static final int SECTOR = 512;

    /** So many frames fill more than four sectors. */
    private static final int FRAMES = 40;

    private final LogFixture fixture = new LogFixture();

    private void open() throws IOException {
        fixture.hasPeers = true;
        fixture.open();
        fixture.tasks.runAll();
    }

    private void vote(int term) {
        fixture.await(fixture.directory.journal().save(GROUP, new HardState(term, 2), fixture.tasks.loop));
    }

    private void losePowerAndTheSecondSector() throws IOException {
        byte[] content = SmallFiles.read(fixture.disk, FILE);
        Arrays.fill(content, SECTOR, 2 * SECTOR, (byte) 0);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        SmallFiles.replace(fixture.disk, FILE, ByteBuffer.wrap(content));
        fixture.open();
    }

    @Test
    void aReplicaThatLostSyncedVotesKeepsItsLaterTermAndAbstains() throws IOException {
        open();
        for (int term = 1; term <= FRAMES; term++) {
            vote(term);
        }

        losePowerAndTheSecondSector();

        assertThat(fixture.directory.journal().load(GROUP)).isEqualTo(new HardState(FRAMES, 2));
        assertThat(fixture.log.flags().isForgetful()).isTrue();
    }

    @Test
    void aReplicaThatLostOnlyUnsyncedCommitMarksStillVotes() throws IOException {
        open();
        vote(1);
        for (int index = 1; index <= FRAMES; index++) {
            fixture.directory.journal().markCommitted(new GroupId(GROUP.topicId(), 1), index);
            fixture.tasks.runAll();
        }

        losePowerAndTheSecondSector();

        assertThat(fixture.directory.journal().load(GROUP)).isEqualTo(new HardState(1, 2));
        assertThat(fixture.log.flags().isForgetful()).isFalse();
    }
}
