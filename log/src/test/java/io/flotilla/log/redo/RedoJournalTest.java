package io.flotilla.log.redo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.Seeds;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two files take turns, and neither is begun anew before what it holds is in the segments. */
class RedoJournalTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final UUID ID = new UUID(1, 2);
    /** Room for the beginning of a lap and three frames of one sector. */
    private static final int LAP = 2048;

    private final MemoryFileSystem disk = new MemoryFileSystem();
    private final List<Log> asked = new ArrayList<>();
    private RedoJournal journal;

    /** Owes a sync until the test settles it. */
    private final class Log implements Debtor {
        private final GroupId group;

        Log(int partition) {
            group = new GroupId(new UUID(3, 4), partition);
        }

        @Override
        public GroupId group() {
            return group;
        }

        @Override
        public void settle() {
            asked.add(this);
        }
    }

    @BeforeEach
    void open() throws IOException {
        disk.createDirectories(DIRECTORY);
        disk.syncDirectory(Path.of("/"));
        journal = new RedoJournal(disk, DIRECTORY, ID, RedoLap.NONE, () -> 0);
        setBytes(2 * LAP);
    }

    /** Commits a frame of a log; false if there is no room. */
    private boolean commit(Log log) throws IOException {
        return commit(List.of(log), 100);
    }

    private boolean commit(List<Log> logs, int bytes) throws IOException {
        journal.checkpoint();
        if (!journal.hasRoomFor(bytes, 1)) {
            return false;
        }
        RedoFrame frame = new RedoFrame();
        frame.clear();
        frame.add(logs.get(0).group(), 0, 0, new ByteBuffer[] {ByteBuffer.allocate(bytes)}, 1);
        journal.commit(frame, logs);
        return true;
    }

    private RedoLap lap(int number) throws IOException {
        return RedoLap.read(SmallFiles.read(disk, RedoJournal.file(DIRECTORY, number)), ID);
    }

    private List<RedoLap.Entry> entries(int number) throws IOException {
        return new LapContent(SmallFiles.read(disk, RedoJournal.file(DIRECTORY, number)), ID).entries();
    }

    private void setBytes(long bytes) {
        journal.setBytes(bytes, bytes);
    }

    @Test
    void barsThatWaitForEachOtherShareAFrame() throws Exception {
        setBytes(100 * LAP);
        List<Thread> threads = new ArrayList<>();
        for (int partition = 0; partition < 5; partition++) {
            Log log = new Log(partition);
            commit(log);
            journal.settled(log);
            threads.add(new Thread(new FutureTask<>(() -> {
                journal.bar(log.group());
                return null;
            })));
        }
        Log staying = new Log(9);
        commit(staying);
        int[] syncs = {0};
        disk.setFaults((operation, path) -> {
            if (operation == MemoryFileSystem.Operation.SYNC && syncs[0]++ == 0) {
                threads.forEach(Thread::start);
                long deadline = System.nanoTime() + 10_000_000_000L;
                while (System.nanoTime() < deadline
                        && !threads.stream().allMatch(thread -> thread.getState() == Thread.State.WAITING)) {
                    Thread.yield();
                }
            }
        });
        commit(staying);
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(syncs[0]).isEqualTo(2);
        assertThat(entries(0).stream().filter(entry -> entry.length() == 0))
                .extracting(entry -> entry.group().partition())
                .containsExactlyInAnyOrder(0, 1, 2, 3, 4);
    }

    @Test
    void aFileIsNotBegunAnewBeforeItsLogsHaveSettled() throws IOException {
        Log first = new Log(1);
        Log second = new Log(2);
        for (int i = 0; i < 3; i++) {
            assertThat(commit(first)).isTrue();
        }
        for (int i = 0; i < 3; i++) {
            assertThat(commit(second)).isTrue();
        }
        assertThat(asked).containsExactly(first);
        assertThat(commit(second)).as("a file for the third lap").isFalse();
        assertThat(entries(0)).hasSize(3);
        journal.settled(first);
        assertThat(commit(second)).isTrue();
        assertThat(lap(0).lap()).isEqualTo(2);
        assertThat(entries(0)).hasSize(1);
        assertThat(entries(1)).hasSize(3);
    }

    @Test
    void theCheckpointKeepsStepWithTheLapAndEndsBeforeIt() throws IOException {
        setBytes(16 << 20);
        List<Log> logs = IntStream.range(0, 100).mapToObj(Log::new).toList();
        commit(logs, 7 << 20);
        for (int quarter = 1; quarter <= 4; quarter++) {
            commit(List.of(new Log(100)), 1 << 20);
            journal.checkpoint();
            assertThat(asked).isEqualTo(logs.subList(0, Math.min(100, 25 * quarter + 1)));
        }
        assertThat(journal.maxFrameBytes()).isGreaterThan(3 << 20);
    }

    @Test
    void aFrameOverwritesAllOfThePageThatItStarts() throws IOException {
        setBytes(32 << 10);
        commit(new Log(1));
        Path file = RedoJournal.file(DIRECTORY, 0);
        disk.flip(file, 8191, 1);
        disk.flip(file, 8192, 1);
        commit(List.of(new Log(1)), 4000);
        assertThat(SmallFiles.read(disk, file)[8191]).isZero();
        assertThat(SmallFiles.read(disk, file)[8192]).isNotZero();
        commit(new Log(1));
        assertThat(entries(0)).hasSize(3);
    }

    /** Else every replica in the directory would lose its vote to an ordinary power loss. */
    @Test
    void aPowerLossAsALapBeginsLeavesTheOldLapWholeOrReplacesIt() throws IOException {
        Log log = new Log(1);
        for (int i = 0; i < 6; i++) {
            commit(log);
        }
        journal.settled(log);
        List<MemoryFileSystem> beforeTheSync = new ArrayList<>();
        disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC && beforeTheSync.isEmpty()) {
                IntStream.range(0, 30).forEach(seed -> beforeTheSync.add(disk.copy()));
            }
        });
        commit(log);

        Random random = Seeds.random(1);
        List<Long> laps = new ArrayList<>();
        for (MemoryFileSystem copy : beforeTheSync) {
            copy.powerLoss(random);
            RedoLap found = RedoLap.read(copy, RedoJournal.file(DIRECTORY, 0), ID);
            assertThat(found.frames()).isEqualTo(found.lap() == 0 ? 4 : 1);
            laps.add(found.lap());
        }
        assertThat(laps).containsOnly(0L, 2L);
    }

    @Test
    void aLogThatHasSettledByItselfIsNotAsked() throws IOException {
        Log log = new Log(1);
        for (int i = 0; i < 3; i++) {
            commit(log);
        }
        journal.settled(log);
        for (int i = 0; i < 6; i++) {
            assertThat(commit(new Log(9))).as("frame %s", i).isTrue();
        }
        assertThat(asked).doesNotContain(log);
    }

    @Test
    void theFirstFrameAfterAStartMakesAllBeforeItVoid() throws IOException {
        for (int i = 0; i < 5; i++) {
            commit(new Log(i));
        }
        assertThat(List.of(lap(0).lap(), lap(1).lap())).containsExactly(0L, 1L);
        journal = new RedoJournal(disk, DIRECTORY, ID, 1, () -> 0);
        assertThat(List.of(lap(0).lap(), lap(1).lap()))
                .as("no lap after another")
                .containsExactly(0L, 3L);
        assertThat(entries(1)).isEmpty();
    }

    @Test
    void oneSyncPerFrameOnceTheFileHasItsSize() throws IOException {
        Log log = new Log(1);
        for (int i = 0; i < 3; i++) {
            commit(log);
        }
        int[] syncs = {0};
        disk.setFaults((operation, path) -> syncs[0] += operation == Operation.SYNC ? 1 : 0);
        setBytes(8 * LAP);
        commit(log);
        assertThat(syncs[0]).as("it grows").isEqualTo(2);
        commit(log);
        assertThat(syncs[0]).isEqualTo(3);
    }

    @Test
    void barsOnlyTheGroupsThatItHas() throws IOException {
        Log log = new Log(1);
        commit(log);
        journal.settled(log);
        journal.bar(new Log(2).group());
        assertThat(entries(0)).hasSize(1);
        journal.bar(log.group());
        journal.bar(log.group());
        assertThat(entries(0)).hasSize(2);
        assertThat(entries(0).get(1).length()).isZero();
    }

    @Test
    void barsAlsoWhatOnlyTheLapBeforeHas() throws IOException {
        Log log = new Log(1);
        for (int i = 0; i < 3; i++) {
            commit(log);
        }
        commit(new Log(2));
        journal.settled(log);
        journal.bar(log.group());
        assertThat(entries(1)).last().returns(log.group(), RedoLap.Entry::group).returns(0, RedoLap.Entry::length);
    }

    @Test
    void aBarFindsRoomInAFullJournal() throws IOException {
        Log log = new Log(1);
        while (commit(log)) {
            assertThat(asked.size()).isLessThan(100);
        }
        journal.settled(log);
        journal.bar(log.group());
        assertThat(entries(1).get(entries(1).size() - 1).length()).isZero();
    }

    @Test
    void whatALapHoldsIsBarredUntilTheNextOneInItsPlaceHasBegun() throws IOException {
        Log log = new Log(1);
        for (int i = 0; i < 3; i++) {
            commit(log);
        }
        for (int i = 0; i < 3; i++) {
            commit(new Log(2));
        }
        journal.settled(log);
        assertThat(journal.hasRoomFor(100, 1)).as("by beginning the third lap").isTrue();
        journal.bar(log.group());
        assertThat(lap(0).lap()).as("the first is not there any more").isEqualTo(2);
        assertThat(lap(0).frames()).isGreaterThanOrEqualTo(1);
    }

    @Test
    void isNotUsedWithoutRoomForIt() throws IOException {
        setBytes(0);
        assertThat(commit(new Log(1))).isFalse();
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void aFullDiskIsAShortageAndLeavesItAsItWas() throws IOException {
        commit(new Log(1));
        disk.setFaults((operation, path) -> {
            if (operation == Operation.WRITE) {
                throw new NoSpaceException("full", null);
            }
        });
        assertThatThrownBy(() -> commit(new Log(2))).isInstanceOf(NoSpaceException.class);
        disk.setFaults((operation, path) -> {});
        commit(new Log(3));
        assertThat(entries(0)).hasSize(2);
        assertThat(lap(0).isDamaged()).isFalse();
    }

    @Test
    void noFileBecomesLargerThanAStartReads() {
        setBytes(Long.MAX_VALUE);
        assertThat(journal.hasRoomFor(1 << 20, 1)).isTrue();
        assertThat(journal.hasRoomFor(RedoJournal.MAX_BYTES / 2, 1)).isFalse();
    }
}
