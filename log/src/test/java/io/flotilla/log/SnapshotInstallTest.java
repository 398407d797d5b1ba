package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.index.RaftEntries;
import io.flotilla.log.index.TermStarts;
import io.flotilla.log.mirror.MirrorHistory;
import io.flotilla.log.model.Configuration;
import io.flotilla.log.model.LogSnapshot;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.snapshot.CompactionMarks;
import io.flotilla.log.snapshot.InvalidSnapshotException;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower behind the leader's first entry gets the leader's snapshot, then the entries after it. */
class SnapshotInstallTest {
    private final LogFixture leader = new LogFixture();

    /** A leader's log that begins in the middle. */
    private LogSnapshot lead() throws IOException {
        leader.open();
        leader.log.append(Batches.leaderChange(1, 1), 1, 0);
        leader.log.append(Batches.voters(new byte[] {1}), 1, 0);
        // A producer that falls silent before the log's beginning.
        leader.log.append(Batches.produced(77, 3, 0, 2, 10), 1, 0);
        for (int i = 0; i < 30; i++) {
            int term = 1 + i / 10;
            if (term > leader.log.lastTerm()) {
                leader.log.append(Batches.leaderChange(1, term), term, 0);
            }
            leader.log.append(Batches.produced(1, 0, i, 1, 100), term, 0);
            if (i == 12 || i == 25) {
                leader.log.append(Batches.voters(new byte[] {(byte) i}), term, 0);
            }
        }
        leader.tasks.runAll();
        leader.log.committed(leader.log.lastIndex());
        leader.log.retention().advanceLogStart(17);
        leader.tasks.runAll();
        assertThat(leader.log.firstIndex()).isGreaterThan(10);
        return leader.log.snapshotForInstall();
    }

    private static LogFixture follower() throws IOException {
        LogFixture follower = new LogFixture();
        follower.open();
        follower.log.append(Batches.leaderChange(9, 1), 1, 0);
        for (int i = 0; i < 10; i++) {
            follower.log.append(Batches.produced(5, 0, i, 1, 100), 1, 0);
        }
        follower.tasks.runAll();
        return follower;
    }

    private void assertReplacedAndCatchesUp(LogFixture follower, LogSnapshot snapshot) {
        PartitionLog log = follower.log;
        assertThat(log.lastIndex()).isEqualTo(snapshot.index());
        assertThat(log.firstIndex()).isEqualTo(snapshot.index() + 1);
        assertThat(log.lastTerm()).isEqualTo(snapshot.term());
        assertThat(log.committedIndex()).isEqualTo(snapshot.index());
        assertThat(log.logStartOffset()).isEqualTo(17);
        assertThat(log.configurations())
                .as("the one in force, and none that is still to come")
                .isNotEmpty()
                .allMatch(configuration -> configuration.index() <= snapshot.index());
        long next = snapshot.index() + 1;
        while (next <= leader.log.lastIndex()) {
            ReadResult.Batches batches = leader.entries(next, leader.log.lastIndex(), 700);
            next = batches.lastIndex() + 1;
            log.appendReplicated(batches.bytes(), 0, true);
        }
        follower.tasks.runAll();
        assertThat(log.lastIndex()).isEqualTo(leader.log.lastIndex());
        assertThat(log.durableIndex()).isEqualTo(leader.log.lastIndex());
        assertThat(log.logEndOffset()).isEqualTo(leader.log.logEndOffset());
        assertThat(log.termStarts()).isEqualTo(leader.log.termStarts());
        assertThat(log.producers().describe())
                .containsExactlyInAnyOrderElementsOf(leader.log.producers().describe());
        assertThat(log.configurations()).hasSize(leader.log.configurations().size());
        assertThat(log.configurations().get(0).bytes())
                .isEqualTo(leader.log.configurations().get(0).bytes());
        for (long offset = 17; offset < log.logEndOffset(); offset++) {
            assertThat(log.indexOf(offset)).isEqualTo(leader.log.indexOf(offset));
        }
    }

    @Test
    void aFollowerAcceptsNoRetryOfABatchThatItNeverCopied() throws IOException {
        lead();
        // With this append, the leader forgets all but the producer's last committed batches.
        leader.log.append(Batches.produced(1, 0, 30, 1, 100), leader.log.lastTerm(), 0);
        leader.tasks.runAll();
        LogSnapshot snapshot = leader.log.snapshotForInstall();
        LogFixture follower = follower();
        follower.log.installSnapshot(snapshot.bytes());
        follower.tasks.runAll();
        assertReplacedAndCatchesUp(follower, snapshot);

        ProducerState producers = follower.log.producers();
        assertThat(leader.log.producers().check(1, (short) 0, 0, 0)).isEqualTo(new ProducerState.Check.OldDuplicate());
        assertThat(producers.check(1, (short) 0, 0, 0)).isEqualTo(new ProducerState.Check.OutOfOrder(31));
        assertThat(producers.check(1, (short) 0, 26, 26)).isInstanceOf(ProducerState.Check.Duplicate.class);
    }

    @Test
    void replacesTheWholeLogAtOnceAndOnDisk() throws IOException {
        LogSnapshot snapshot = lead();
        LogFixture follower = follower();
        follower.durable.clear();
        follower.log.installSnapshot(snapshot.bytes());
        assertThat(follower.log.lastIndex()).isEqualTo(snapshot.index());
        assertThat(follower.durable).isEmpty();
        follower.tasks.runAll();
        assertThat(follower.durable).containsExactly(snapshot.index());
        follower.closeAndReopen();
        assertReplacedAndCatchesUp(follower, snapshot);
        follower.closeAndReopen();
        assertThat(follower.log.lastIndex()).isEqualTo(leader.log.lastIndex());
        follower.close();
        leader.close();
    }

    @Test
    void theLogThatWasReplacedIsRemoved() throws IOException {
        LogSnapshot snapshot = lead();
        LogFixture follower = follower();
        follower.log.installSnapshot(snapshot.bytes());
        follower.tasks.runAll();
        assertThat(follower.disk.list(LogFixture.ROOT)).noneMatch(name -> name.endsWith(LogFiles.DELETE));
        follower.close();
        leader.close();
    }

    @Test
    void entriesMayFollowBeforeTheInstallationIsDurable() throws IOException {
        LogSnapshot snapshot = lead();
        LogFixture follower = follower();
        follower.log.installSnapshot(snapshot.bytes());
        assertReplacedAndCatchesUp(follower, snapshot);
        follower.kill();
        follower.open();
        assertThat(follower.log.lastIndex()).isEqualTo(leader.log.lastIndex());
        follower.close();
        leader.close();
    }

    @Test
    void aPowerLossAtAnyPointLeavesTheOldLogOrTheNew() throws IOException {
        LogSnapshot snapshot = lead();
        boolean sawOld = false;
        boolean sawNew = false;
        for (int operation = 0; operation < 30; operation++) {
            for (int seed = 0; seed < 8; seed++) {
                LogFixture follower = follower();
                int[] left = {operation};
                follower.disk.setFaults((kind, path) -> {
                    if (kind.isChange() && left[0]-- <= 0) {
                        throw new IOException("Power is gone");
                    }
                });
                follower.log.installSnapshot(snapshot.bytes());
                follower.tasks.runAll();
                boolean reported = follower.durable.contains(snapshot.index());
                follower.disk.setFaults((kind, path) -> {});
                follower.kill();
                follower.disk.powerLoss(Seeds.random(seed * 100L + operation));
                follower.open();
                boolean isNew = follower.log.lastIndex() == snapshot.index();
                assertThat(isNew || !reported).isTrue();
                if (isNew) {
                    assertReplacedAndCatchesUp(follower, snapshot);
                } else {
                    assertThat(follower.log.lastIndex()).isEqualTo(11);
                }
                sawOld |= !isNew;
                sawNew |= isNew;
                follower.close();
            }
        }
        assertThat(sawOld && sawNew).isTrue();
        leader.close();
    }

    @Test
    void aLogThatWasNotPutInPlaceIsNeverTakenForOneOnceItsRemovalHasBegun() throws IOException {
        LogSnapshot snapshot = lead();
        for (int seed = 0; seed < 20; seed++) {
            LogFixture follower = follower();
            stopAt(follower, Operation.RENAME, follower.path());
            follower.log.installSnapshot(snapshot.bytes());
            follower.tasks.runAll();
            follower.kill();
            stopAt(follower, Operation.SYNC_DIRECTORY, LogFixture.ROOT);
            assertThatThrownBy(follower::tryOpen).isInstanceOf(IOException.class);
            follower.kill();
            follower.disk.setFaults(Faults.none());
            follower.disk.powerLoss(Seeds.random(seed));
            follower.open();
            assertThat(follower.log.lastIndex()).isEqualTo(11);
            follower.close();
        }
        leader.close();
    }

    private static void stopAt(LogFixture follower, Operation last, Path at) {
        follower.disk.setFaults((operation, path) -> {
            if (operation == last && path.equals(at)) {
                throw new IOException("Power is gone");
            }
        });
    }

    @Test
    void refusesADamagedSnapshotAndKeepsTheLog() throws IOException {
        LogSnapshot snapshot = lead();
        LogFixture follower = follower();
        byte[] damaged = snapshot.bytes().clone();
        damaged[30] ^= 1;
        assertThatThrownBy(() -> follower.log.installSnapshot(damaged)).isInstanceOf(InvalidSnapshotException.class);
        assertThat(follower.log.lastIndex()).isEqualTo(11);
        follower.close();
        leader.close();
    }

    @Test
    void refusesASnapshotWhoseSegmentDoesNotMatchItsIndexAndKeepsTheLog() throws IOException {
        LogFixture follower = follower();
        byte[] misplaced = fiveRaftEntries(1);
        assertThatThrownBy(() -> follower.log.installSnapshot(misplaced)).isInstanceOf(InvalidSnapshotException.class);
        assertThat(follower.log.lastIndex()).isEqualTo(11);
        follower.close();
    }

    /** Its first segment may have the name of the one that was written to before. */
    @Test
    void whatTheReplacedLogHadIsNotWrittenIntoTheNewOneAfterAPowerLoss() throws IOException {
        LogFixture follower = new LogFixture();
        follower.hasPeers = true;
        follower.open();
        follower.log.append(Batches.leaderChange(1, 1), 1, 0);
        follower.tasks.runAll();
        follower.log.installSnapshot(fiveRaftEntries());
        follower.tasks.runAll();
        follower.kill();
        follower.disk.powerLoss(Seeds.nothingKept());
        follower.open();
        assertThat(follower.log.lastIndex()).isEqualTo(5);
        assertThat(follower.log.flags().isForgetful()).isFalse();
        follower.close();
    }

    /** It waited until the entries that it stands for were committed, and the new log has others of the same indexes. */
    @Test
    void whatWasToBecomeASnapshotOfTheReplacedLogIsForgotten() throws IOException {
        LogFixture follower = follower();
        long last = follower.log.lastIndex();
        assertThat(follower.log.segments()).hasSizeGreaterThan(1);
        follower.log.installSnapshot(fiveRaftEntries());
        while (follower.log.lastIndex() < last) {
            follower.log.append(Batches.records(Compression.NONE, 10, 1), 3, 0);
        }
        follower.log.committed(last);
        follower.tasks.runAll();
        follower.kill();
        follower.open();
        assertThat(follower.log.lastIndex()).isEqualTo(last);
        follower.close();
    }

    /** A snapshot of a log that has no records yet. */
    private static byte[] fiveRaftEntries() {
        return fiveRaftEntries(0);
    }

    private static byte[] fiveRaftEntries(long segment) {
        TermStarts terms = new TermStarts();
        terms.append(3, 5, 0);
        return new Snapshot(
                        5,
                        3,
                        0,
                        List.of(new SegmentState(segment, 6, 0, RecordBatch.NO_TIMESTAMP, 0)),
                        RaftEntries.readFrom(Unpooled.buffer().writeLong(5).writeInt(0)),
                        terms,
                        List.of(new Configuration(0, new byte[] {42})),
                        new ProducerState(),
                        CompactionMarks.NONE,
                        Manifest.EMPTY,
                        new MirrorHistory())
                .encode();
    }

    @Test
    void whatWasDurableOfTheReplacedLogDoesNotCountForTheNewOne() throws IOException {
        LogFixture follower = follower();
        follower.log.installSnapshot(fiveRaftEntries());
        follower.log.append(Batches.records(Compression.NONE, 10, 1), 3, 0);
        assertThat(follower.log.durableIndex()).isLessThan(5);

        follower.tasks.runAll();
        assertThat(follower.durable).last().isEqualTo(6L);
        follower.close();
    }

    @Test
    void aSnapshotThatEndsWithTheEntryThatOpensATermKeepsTheLeadersOffsets() throws IOException {
        LogFixture source = new LogFixture();
        source.open().append(Batches.zeros(10), 1, 0);
        source.log.append(Batches.leaderChange(1, 2), 2, 0);
        source.log.committed(2);
        source.log.retention().advanceLogStart(1);
        LogFixture follower = follower();
        follower.log.installSnapshot(source.log.snapshotForInstall().bytes());

        assertThat(follower.log.lastIndex()).isEqualTo(2);
        assertThat(follower.log.lastTerm()).isEqualTo(2);
        assertThat(follower.log.logEndOffset()).isEqualTo(1);
        follower.close();
        source.close();
    }
}
