package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.log.redo.RedoJournal;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several logs of a directory flush in one round. Each reports only what is durable, and none reports after the disk has failed. */
class SharedRoundTest {
    private static final int LOGS = 6;

    /** Goes to the redo journal. */
    private static final int SMALL = 300;

    /** Needs a sync of its segment. */
    private static final int LARGE = 40_000;

    private final LogFixture fixture = new LogFixture();
    private final List<PartitionLog> logs = new ArrayList<>();

    private void open() throws IOException {
        fixture.open();
        logs.clear();
        for (int partition = 1; partition <= LOGS; partition++) {
            LogId id = new LogId("topic", LogFixture.ID.topicId(), partition);
            OpenResult opened =
                    fixture.directory.logs().open(id, new byte[] {42}, LogConfig.DEFAULT, 0, Losses.REFUSED);
            PartitionLog log = ((OpenResult.Opened) opened).log();
            log.start(fixture.tasks.loop, new LogListener() {
                @Override
                public void durable(long lastIndex) {}

                @Override
                public void failed(LogFailure cause) {}
            });
            logs.add(log);
        }
        fixture.tasks.runAll();
    }

    /** The logs take the sizes in turn. */
    private void appendToAll(int... valueBytes) {
        for (int i = 0; i < LOGS; i++) {
            logs.get(i).append(Batches.records(Compression.NONE, valueBytes[i % valueBytes.length], 1), 1, 0);
        }
        fixture.tasks.runAll();
    }

    private void assertAllReportAndKeep(long index) throws IOException {
        assertThat(logs).extracting(PartitionLog::durableIndex).containsOnly(index);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        open();
        assertThat(logs).extracting(PartitionLog::lastIndex).containsOnly(index);
    }

    private static boolean isJournal(Path path) {
        return RedoJournal.isFile(path.getFileName().toString());
    }

    @Test
    void smallAndLargeAppendsOfOneRoundAllBecomeDurable() throws IOException {
        open();
        appendToAll(SMALL, LARGE);
        appendToAll(LARGE, SMALL);
        assertAllReportAndKeep(2);
    }

    @Test
    void appendsThatOverflowTheJournalsFrameAllBecomeDurable() throws IOException {
        fixture.redoBytes = 4096;
        open();
        for (int i = 0; i < 4; i++) {
            appendToAll(SMALL);
        }
        assertAllReportAndKeep(4);
    }

    @Test
    void logsSyncTheirSegmentsWhileTheJournalFindsNoSpace() throws IOException {
        open();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.WRITE && isJournal(path)) {
                throw new NoSpaceException("full", null);
            }
        });
        appendToAll(SMALL);
        assertThat(logs).extracting(PartitionLog::durableIndex).containsOnly(1L);

        fixture.disk.setFaults(Faults.none());
        appendToAll(SMALL);
        assertAllReportAndKeep(2);
    }

    /** A later sync could succeed although the kernel has dropped pages. Each log writes its segment, and then one write goes to the journal. */
    @ParameterizedTest
    @CsvSource({"WRITE, 2, " + SMALL, "WRITE, " + (LOGS + 1) + ", " + SMALL, "SYNC, 1, " + SMALL, "SYNC, 1, " + LARGE})
    void oneFailureEndsTheRoundForAllLogs(Operation failing, int number, int valueBytes) throws IOException {
        open();
        appendToAll(SMALL);
        int[] left = {number};
        List<Path> changedAfterwards = new ArrayList<>();
        fixture.disk.setFaults((operation, path) -> {
            boolean hasRecords = isJournal(path) || path.toString().endsWith(SegmentFiles.LOG);
            if (hasRecords && left[0] == 0 && operation.isChange()) {
                changedAfterwards.add(path);
            } else if (hasRecords && operation == failing && --left[0] == 0) {
                throw new IOException("broken");
            }
        });
        appendToAll(valueBytes);

        assertThat(changedAfterwards).isEmpty();
        assertThat(logs).allMatch(PartitionLog::hasFailed);
        assertThat(logs).extracting(PartitionLog::durableIndex).containsOnly(1L);
    }

    /** The failure drops the queued truncation, so the late append would overwrite an entry that is still in the file. */
    @Test
    void anAppendThatFollowsADroppedTruncationIsNotWritten() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        PartitionLog log = fixture.open();
        log.append(Batches.zeros(LARGE), 1, 0);
        log.append(Batches.zeros(LARGE), 1, 0);
        log.sync();
        log.truncateFrom(1);
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.WRITE) {
                fixture.disk.setFaults(Faults.none());
                fixture.directory.fail("another log", new IOException("broken"));
                // Its loop has yet to hear of the failure.
                log.append(Batches.zeros(LARGE), 2, 0);
            }
        });
        fixture.tasks.runAll();

        assertThat(fixture.closeAndReopen().termAt(1)).isOne();
        assertThat(fixture.log.lastIndex()).isEqualTo(2);
    }
}
