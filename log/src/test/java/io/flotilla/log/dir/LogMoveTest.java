package io.flotilla.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.Batches;
import io.flotilla.log.LogFixture;
import io.flotilla.log.Seeds;
import io.flotilla.log.SettledParts;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.meta.Ids;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A moved log has the records, the commit mark and the flags that it had at the end of its move. */
class LogMoveTest {
    private static final MetaProperties OTHER = new MetaProperties("cluster", 1, new UUID(5, 6));

    private final LogFixture fixture = new LogFixture();
    private final Path moved = Path.of("/other").resolve(LogFixture.ID.directoryName());
    private LogDirectory to;
    private LogMove move;
    private SettledParts parts;

    @BeforeEach
    void begin() throws IOException {
        fixture.open();
        fixture.fill(20, 20);
        to = LogDirectory.open(fixture.disk, moved.getParent(), OTHER, fixture.tasks.background);
        parts = new SettledParts(fixture.log);
        move = new LogMove(LogFixture.ID, fixture.directory, to);
        move.begin();
    }

    @AfterEach
    void abandon() {
        to.abandon();
        fixture.kill();
    }

    private void copy() throws IOException {
        for (int i = 0; i < fixture.log.segments().size(); i++) {
            move.copy(parts.look());
        }
    }

    private void finish() throws IOException {
        fixture.await(fixture.log.close());
        move.finish(parts.all());
        fixture.await(move.adopt(fixture.tasks.loop));
        move.commit();
    }

    @Test
    void theCommitMarkMovesWithTheLog() throws IOException {
        finish();
        assertThat(to.journal().committed(LogFixture.ID.group())).isEqualTo(21);
    }

    @Test
    void aSegmentThatRetentionDeletedAfterItsCopyDoesNotMove() throws IOException {
        copy();
        fixture.log.retention().advanceLogStart(15);
        finish();

        assertThat(fixture.disk.exists(SegmentFiles.log(moved, 0))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 2000})
    void aSegmentThatIsReplacedAfterItsCopyIsCopiedAgain(int valueBytes) throws IOException {
        copy();
        LogFixture leader = new LogFixture();
        fixture.log.installSnapshot(leader.open().snapshotForInstall().bytes());
        fixture.log.append(Batches.zeros(valueBytes), 1, 0);
        fixture.log.committed(1);
        fixture.tasks.runAll();
        copy();
        byte[] expected = SmallFiles.read(fixture.disk, SegmentFiles.log(fixture.path(), 0));
        finish();

        assertThat(SmallFiles.read(fixture.disk, SegmentFiles.log(moved, 0))).isEqualTo(expected);
    }

    /** A compaction that merges segments can end while the log closes. */
    @Test
    void aClosedSegmentThatGrewAtTheLastMomentIsCopiedFromItsStart() throws IOException {
        copy();
        fixture.await(fixture.log.close());
        byte[] merged = new byte[2000];
        SmallFiles.replace(fixture.disk, SegmentFiles.log(fixture.path(), 0), ByteBuffer.wrap(merged));
        finish();

        assertThat(SmallFiles.read(fixture.disk, SegmentFiles.log(moved, 0))).isEqualTo(merged);
    }

    @Test
    void theOldFilesStayIfAPartOfThemCannotBeRead() throws IOException {
        fixture.disk.spoil(SegmentFiles.log(fixture.path(), 0), 0);
        finish();

        assertThat(fixture.disk.list(LogFixture.ROOT)).anyMatch(name -> name.endsWith(LogFiles.STRAY));
    }

    /** With the note, a start would give way to any log of that name in the old directory. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aFinishedMoveStaysFinishedAfterAPowerLoss(long seed) throws IOException {
        finish();
        fixture.disk.powerLoss(Seeds.random(seed));

        assertThat(LogMove.movedFrom(to, LogFixture.ID)).isNull();
    }

    /** If each of two copies named the other as its source, neither would count. */
    @Test
    void aMoveRemovesTheNoteOfAnEarlierOne() throws IOException {
        SmallFiles.replace(fixture.disk, fixture.path().resolve("moved-from"), Ids.format(OTHER.directoryId()));
        assertThat(LogMove.movedFrom(fixture.directory, LogFixture.ID)).isNotNull();
        move.begin();

        assertThat(LogMove.movedFrom(fixture.directory, LogFixture.ID)).isNull();
    }

    /** Either copy may have the log's name after a restart, so the directory that failed must take no more writes. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedRenameFencesOnlyItsDirectory(boolean inTarget) {
        LogDirectory failing = inTarget ? to : fixture.directory;
        LogDirectory other = inTarget ? fixture.directory : to;
        fixture.await(fixture.log.close());
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.RENAME && failing.path().equals(path.getParent())) {
                throw new IOException("broken");
            }
        });
        assertThatThrownBy(this::finish).hasMessage("broken");

        assertThat(failing.failure()).isNotNull();
        assertThat(other.failure()).isNull();
    }

    /** Both directories have the log then, and only the note says which one counts. */
    @Test
    void aCopyWhoseSourceIsStillThereNamesItAfterAPowerLoss() throws IOException {
        failBeforeTheSourceIsDeleted();
        fixture.disk.powerLoss(Seeds.nothingKept());

        assertThat(LogMove.movedFrom(to, LogFixture.ID)).isEqualTo(LogFixture.IDENTITY.directoryId());
    }

    /** The copy takes new records next, so the source must not count again if its disk returns. */
    @Test
    void aCopyThatDisownsItsSourceCountsAfterAPowerLoss() throws IOException {
        failBeforeTheSourceIsDeleted();
        LogMove.disownSource(to, LogFixture.ID);
        fixture.disk.powerLoss(Seeds.nothingKept());

        assertThat(LogMove.movedFrom(to, LogFixture.ID)).isNull();
    }

    private void failBeforeTheSourceIsDeleted() {
        fixture.await(fixture.log.close());
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.RENAME && LogFixture.ROOT.equals(path.getParent())) {
                throw new IOException("broken");
            }
        });
        assertThatThrownBy(this::finish).hasMessage("broken");
    }

    /** A directory seals and recovers only the logs that it lists. */
    @Test
    void onlyTheTargetListsAMovedLog() throws IOException {
        finish();

        assertThat(to.logs().list()).containsExactly(LogFixture.ID);
        assertThat(fixture.directory.logs().list()).isEmpty();
    }

    @Test
    void aMoveThatBeginsAgainCopiesEverythingAgain() throws IOException {
        copy();
        move.begin();
        byte[] expected = SmallFiles.read(fixture.disk, SegmentFiles.log(fixture.path(), 0));
        finish();
        fixture.disk.powerLoss(Seeds.nothingKept());

        assertThat(SmallFiles.read(fixture.disk, SegmentFiles.log(moved, 0))).isEqualTo(expected);
    }
}
