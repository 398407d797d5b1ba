package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.compact.Compactor;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.index.AbortFile;
import io.flotilla.log.index.AbortIndex;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.index.CorruptAbortFileException;
import io.flotilla.log.inspect.Dump;
import io.flotilla.log.inspect.Fact;
import io.flotilla.log.inspect.Problem;
import io.flotilla.log.inspect.Verifier;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Aborted transactions on disk. {@link TransactionModelTest} adds random histories, and {@link ManyAbortsTest} large ones. */
class AbortFilesTest extends TransactionalLog {
    private static final LogConfig LARGE_SEGMENTS = LogFixture.SMALL.toBuilder()
            .segmentBytes(1 << 30)
            .indexIntervalBytes(4096)
            .build();

    /** Two segments and two files. Producer 7's transaction spans the segments, and only "b" is visible. */
    private void writeSpanningAbort() throws IOException {
        write(7, "a", "aborted");
        write(8, "a", "aborted");
        end(8, ABORT);
        write(8, "b", "committed");
        end(8, COMMIT);
        roll();
        write(7, "c", "aborted");
        end(7, ABORT);
        roll();
    }

    private AbortIndex index() {
        return fixture.log.state().transactions().aborted();
    }

    private List<Long> filesOnDisk() throws IOException {
        return SegmentFiles.numbers(fixture.disk, fixture.path(), AbortFile.SUFFIX);
    }

    private Path file(long firstMarker) {
        return AbortFile.empty(firstMarker, 0).path(fixture.path());
    }

    private CompletableFuture<ReadResult> fetch(long offset) {
        return fixture.log.fetchCommitted(offset, fixture.log.lastStableOffset(), 1 << 20, true);
    }

    private int snapshotVersion() throws IOException {
        List<Long> indexes = SegmentFiles.numbers(fixture.disk, fixture.path(), SegmentFiles.SNAPSHOT);
        Path newest = SegmentFiles.snapshot(fixture.path(), indexes.get(indexes.size() - 1));
        return ByteBuffer.wrap(SmallFiles.read(fixture.disk, newest)).getShort(8);
    }

    private void abort(int count) {
        for (int i = 0; i < count; i++) {
            write(7, "a", "aborted");
            end(7, ABORT);
        }
    }

    @Test
    void filesTakeOverFromTheSnapshot() throws IOException {
        abort(3);
        append("b", "plain");
        roll();
        fixture.closeAndReopen();
        assertThat(snapshotVersion()).isEqualTo(6);
        assertThat(index().recent().size()).isZero();
        assertThat(readCommitted()).containsExactly("b=plain");
    }

    @Test
    void onlyCommittedMarkersLeaveTheHeap() throws IOException {
        fixture.log.reconfigure(LARGE_SEGMENTS);
        abort(LogAborts.MIN_APPEND + 1);
        fixture.log.committed(fixture.log.lastIndex() - 1);
        fixture.tasks.runAll();
        assertThat(index().recent().size()).isOne();

        fixture.log.truncateFrom(fixture.log.lastIndex());
        end(7, COMMIT);
        commitAll();
        assertThat(readCommitted()).hasSize(1);
    }

    @Test
    void theLoopNeverTouchesAFile() throws IOException {
        writeSpanningAbort();
        fixture.disk.delete(file(6));
        List<Path> touched = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            fixture.disk.setFaults((operation, path) -> touched.add(path));
            CompletableFuture<ReadResult> read = fetch(0);
            for (int turn = 0; turn < 10; turn++) {
                fixture.disk.setFaults(Faults.none());
                fixture.tasks.runBackground();
                fixture.disk.setFaults((operation, path) -> touched.add(path));
                fixture.tasks.runLoop();
            }
            if (read.getNow(null) instanceof ReadResult.Batches batches) {
                batches.bytes().release();
            }
        }
        fixture.disk.setFaults(Faults.none());
        assertThat(filesOnDisk()).containsExactly(2L, 6L);
        assertThat(touched).isEmpty();
    }

    @Test
    void aFlippedBitAnywhereIsNoticedAndTheFileIsRebuilt() throws IOException {
        writeSpanningAbort();
        for (int position = 0; position < AbortFile.ENTRY_BYTES; position++) {
            fixture.disk.flip(file(6), position, 1);
            assertThat(fixture.await(fetch(0))).isInstanceOf(ReadResult.Unavailable.class);
            assertThat(aborted(0, 1)).containsExactly(new AbortedTransaction(7, 0, 6));
        }
        crash();
        assertThat(aborted(0, 1)).as("a snapshot lists the rebuilt file").hasSize(1);
    }

    @Test
    void aRebuildThatMeetsACorruptSegmentReportsItForRepair() throws IOException {
        writeSpanningAbort();
        fixture.disk.delete(file(6));
        Path segment = SegmentFiles.log(fixture.path(), 5);
        fixture.disk.flip(segment, 65, 1);
        assertThat(fixture.await(fetch(0))).isInstanceOf(ReadResult.Unavailable.class);
        assertThat(fixture.await(fetch(0)))
                .isInstanceOfSatisfying(
                        ReadResult.Damaged.class,
                        damaged -> assertThat(damaged.damage().file()).isEqualTo(segment));

        fixture.disk.flip(segment, 65, 1);
        assertThat(readCommitted()).containsExactly("b=committed");
    }

    @Test
    void compactionWaitsForAMissingFile() throws IOException {
        writeSpanningAbort();
        fixture.disk.delete(file(6));
        assertThatThrownBy(() -> compact(EVERYWHERE)).isInstanceOf(CorruptAbortFileException.class);
        fixture.tasks.runAll();
        compact(EVERYWHERE);
        assertThat(records()).contains("b=committed").noneMatch(record -> record.endsWith("aborted"));
        commitAll();
        assertThat(filesOnDisk()).isEmpty();
    }

    @Test
    void aReadIsRepeatedIfRetentionDeletesItsFile() throws IOException {
        writeSpanningAbort();
        CompletableFuture<ReadResult> read = fetch(0);
        fixture.tasks.runBackground();
        fixture.tasks.runLoop();
        fixture.log.retention().advanceLogStart(5);
        fixture.disk.delete(file(2));
        assertThat(fixture.await(read)).isInstanceOf(ReadResult.OutOfRange.class);
    }

    @Test
    void retentionDeletesFilesAndARebuildNeedsNoDeletedSegment() throws IOException {
        writeSpanningAbort();
        fixture.log.retention().advanceLogStart(5);
        commitAll();
        assertThat(filesOnDisk()).containsExactly(6L);
        fixture.disk.delete(file(6));
        assertThat(readCommitted()).isEmpty();
        assertThat(aborted(5, 7)).containsExactly(new AbortedTransaction(7, 5, 6));
    }

    @Test
    void aFullDiskKeepsThemInTheHeapWithoutStoppingTheLog() throws IOException {
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.WRITE && path.toString().endsWith(AbortFile.SUFFIX)) {
                throw new NoSpaceException(path.toString(), null);
            }
        });
        writeSpanningAbort();
        assertThat(fixture.log.durableIndex()).isEqualTo(fixture.log.lastIndex());
        assertThat(readCommitted()).containsExactly("b=committed");

        fixture.disk.setFaults(Faults.none());
        roll();
        assertThat(index().recent().size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForcedRecoveryThatLosesTheMarkerShowsNoAbortedRecord(boolean losesFile) throws IOException {
        writeSpanningAbort();
        fixture.close();
        fixture.disk.delete(SegmentFiles.log(fixture.path(), 5));
        if (losesFile) {
            fixture.disk.delete(file(6));
        }
        fixture.acceptsLosses = true;
        fixture.open();
        commitAll();
        assertThat(fixture.log.lastStableOffset()).isZero();
        assertThat(filesOnDisk()).containsExactly(2L);
        end(7, ABORT);
        commitAll();
        assertThat(readCommitted()).containsExactly("b=committed");
    }

    @Test
    void anUnreadableSectorCostsOnlyARebuild() throws IOException {
        fixture.log.reconfigure(LARGE_SEGMENTS);
        abort(LogAborts.MIN_APPEND);
        commitAll();
        fixture.disk.spoil(file(1), LogAborts.MIN_APPEND * AbortFile.ENTRY_BYTES - 1);
        abort(LogAborts.MIN_APPEND);
        commitAll();
        assertThat(fixture.failure).isNull();
        assertThat(readCommitted()).isEmpty();
    }

    /** The power fails before each change in turn, while files are written, rebuilt, and deleted by compaction and retention. */
    @Test
    void noPowerLossShowsAnAbortedRecord() throws IOException {
        int cuts = 0;
        for (boolean cut = true; cut; cuts++) {
            AbortFilesTest run = new AbortFilesTest();
            cut = run.losesPowerBefore(cuts);
            assertThat(run.readCommitted()).noneMatch(record -> record.endsWith("aborted"));
            if (run.fixture.log.lastStableOffset() > 4 && run.fixture.log.logStartOffset() == 0) {
                assertThat(run.readCommitted()).contains("b=committed");
            }
            run.fixture.close();
        }
        assertThat(cuts).isGreaterThan(50);
    }

    private boolean losesPowerBefore(int change) throws IOException {
        fixture.open();
        int[] left = {change};
        fixture.disk.setFaults((operation, path) -> {
            if (operation.isChange() && left[0]-- <= 0) {
                throw new IOException("The power is gone");
            }
        });
        try {
            writeSpanningAbort();
            fixture.disk.delete(file(6));
            readCommitted();
            compact(EVERYWHERE);
            abort(2);
            roll();
            fixture.log.retention().advanceLogStart(fixture.log.logEndOffset());
            commitAll();
        } catch (IOException | RuntimeException | AssertionError e) {
            assertThat(left[0]).as("%s", e).isNegative();
        }
        fixture.kill();
        fixture.disk.setFaults(Faults.none());
        fixture.disk.powerLoss(new Random(change));
        fixture.open();
        commitAll();
        return left[0] < 0;
    }

    @Test
    void dumpAndVerifyReadTheFiles() throws IOException {
        writeSpanningAbort();
        fixture.closeAndReopen();
        List<Fact> facts = new ArrayList<>();
        new Dump(fixture.disk, false, (dumped, record) -> false, facts::add).file(file(6));
        assertThat(facts.get(1).fields()).containsEntry("firstOffset", 0L).containsEntry("markerOffset", 6L);

        List<Problem> problems = new ArrayList<>();
        new Verifier(fixture.disk, problems::add).verify(fixture.path());
        assertThat(problems).isEmpty();
        fixture.disk.flip(file(6), 3, 1);
        new Verifier(fixture.disk, problems::add).verify(fixture.path());
        assertThat(problems).extracting(Problem::file).containsExactly(file(6));
    }

    /** The first entry of the file begins after the second. */
    @Test
    void aRebuiltFileHidesALongTransactionFromASmallFetch() throws IOException {
        write(7, "a", "aborted");
        write(8, "b", "aborted");
        end(8, ABORT);
        end(7, ABORT);
        roll();
        fixture.disk.delete(file(2));

        assertThat(readCommitted(fixture, 1)).isEmpty();
    }

    @Test
    void aRebuildTakesNoCorruptOffset() throws IOException {
        writeSpanningAbort();
        fixture.disk.delete(file(6));
        Path segment = SegmentFiles.log(fixture.path(), 0);
        fixture.disk.flip(segment, Long.BYTES - 1, 4);
        assertThat(fixture.await(fetch(5))).isInstanceOf(ReadResult.Unavailable.class);
        fixture.disk.flip(segment, Long.BYTES - 1, 4);

        assertThatThrownBy(() -> aborted(0, 1)).isInstanceOf(CorruptAbortFileException.class);
        fixture.tasks.runAll();
        assertThat(aborted(0, 1)).containsExactly(new AbortedTransaction(7, 0, 6));
    }

    @Test
    void newAbortsDoNotOverwriteAFileThatWaitsForItsRebuild() throws IOException {
        fixture.log.reconfigure(LARGE_SEGMENTS);
        abort(LogAborts.MIN_APPEND);
        commitAll();
        fixture.disk.delete(file(1));
        Path segment = SegmentFiles.log(fixture.path(), 0);
        fixture.disk.flip(segment, 65, 1);
        assertThatThrownBy(() -> aborted(0, 1)).isInstanceOf(CorruptAbortFileException.class);
        abort(LogAborts.MIN_APPEND);
        commitAll();
        fixture.disk.flip(segment, 65, 1);

        assertThatThrownBy(() -> aborted(0, 1)).isInstanceOf(CorruptAbortFileException.class);
        fixture.tasks.runAll();
        assertThat(readCommitted()).isEmpty();
    }

    /** Loses the file of producer 7's abort, and returns its rebuild, which has not run yet. */
    private List<Runnable> startRebuild() throws IOException {
        fixture.disk.delete(file(6));
        assertThatThrownBy(() -> aborted(5, 7)).isInstanceOf(CorruptAbortFileException.class);
        fixture.tasks.runLoop();
        return fixture.tasks.takeBackground();
    }

    private void finish(List<Runnable> rebuild) {
        rebuild.forEach(Runnable::run);
        fixture.tasks.runAll();
    }

    @Test
    void aRebuildThatRetentionOvertakesIsRepeatedAndReportsNoDamage() throws IOException {
        writeSpanningAbort();
        List<Runnable> rebuild = startRebuild();
        fixture.log.retention().advanceLogStart(5);
        commitAll();
        finish(rebuild);

        assertThat(readCommitted()).isEmpty();
    }

    @Test
    void aRebuildThatASwapOvertakesIsRepeatedAndReportsNoDamage() throws IOException {
        write(7, "a", "aborted");
        for (int i = 1; i < 5; i++) {
            append("b", String.valueOf(i));
        }
        roll();
        write(7, "c", "aborted");
        end(7, ABORT);
        commitAll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            var compacted = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            roll();
            List<Runnable> rebuild = startRebuild();
            assertThat(fixture.await(fixture.log.compaction().swap(compacted.segment())))
                    .isTrue();
            finish(rebuild);
        }

        assertThat(readCommitted()).containsExactly("b=4");
    }

    @Test
    void aRebuildDoesNotAffectTheLogThatASnapshotInstalls() throws IOException {
        writeSpanningAbort();
        startRebuild().forEach(Runnable::run);
        fixture.log.installSnapshot(new LogFixture().open().snapshotForInstall().bytes());
        write(7, "a", "committed");
        end(7, COMMIT);
        write(8, "b", "aborted");
        end(8, ABORT);
        commitAll();

        assertThat(aborted(0, 4)).containsExactly(new AbortedTransaction(8, 2, 3));
        assertThat(readCommitted()).containsExactly("a=committed");
    }
}
