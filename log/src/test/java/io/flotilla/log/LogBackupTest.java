package io.flotilla.log;

import static io.flotilla.log.LogFixture.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.recovery.LogBuilder;
import io.flotilla.log.recovery.RestoredHistory;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectReader;
import io.flotilla.log.remote.format.ObjectScan;
import io.flotilla.log.remote.format.Piece;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies a log to a store, and builds another from the copy. */
class LogBackupTest extends TransactionalLog {
    private static final Origin ORIGIN = new Origin("cluster", ID.topicId(), 0);
    private static final int ONE_BATCH = 1;

    private ObjectStore store;
    private long nonce;

    @BeforeEach
    void openStore() throws IOException {
        MemoryFileSystem bucket = new MemoryFileSystem();
        bucket.createDirectories(Path.of("/store"));
        store = FileObjectStore.open(bucket, Path.of("/store"), () -> new UUID(0, 0), () -> 0);
    }

    private LogBackup.Upload plan(Generation copy, int objectBytes) {
        return fixture.log
                .backup()
                .nextUpload(copy, Long.MAX_VALUE, ORIGIN, 1, ++nonce, objectBytes, fixture.now, false);
    }

    private Generation extend(Generation from, long toOffset, int objectBytes) throws IOException {
        commitAll();
        Generation copy = from;
        while (copy.endOffset() < toOffset) {
            copy = plan(copy, objectBytes).run(store).orElseThrow();
        }
        return copy;
    }

    /** Returns what a {@code read_committed} consumer gets from the restored log. */
    private List<String> restore(Generation copy) throws IOException {
        return restore(copy, false);
    }

    private List<String> restore(Generation copy, boolean joined) throws IOException {
        return restore(copy, joined, false);
    }

    private List<String> restore(Generation copy, boolean joined, boolean abortsUnfinished) throws IOException {
        return restore(copy, joined, abortsUnfinished, UnaryOperator.identity());
    }

    private List<String> restore(Generation copy, boolean joined, boolean abortsUnfinished, UnaryOperator<Piece> change)
            throws IOException {
        LogFixture target = new LogFixture();
        target.directory = LogDirectory.open(target.disk, target.root, LogFixture.IDENTITY, target.tasks.background);
        ObjectScan scan = new ObjectScan(
                new ObjectReader(store, Origin::copyPrefix),
                copy.objects(),
                copy.baseOffset(),
                copy.endOffset(),
                Runnable::run);
        try (LogBuilder log = target.directory
                .logs()
                .build(ID, Snapshots.restored(new byte[] {42}, copy), target.config, target.now)) {
            RestoredHistory history = new RestoredHistory(log, joined);
            for (Piece piece = scan.next(3); piece != null; piece = scan.next(3)) {
                history.add(change.apply(piece));
            }
            if (abortsUnfinished) {
                history.abortUnfinished();
            }
            history.finish(2);
            target.directory.logs().create(ID, log);
        }
        target.kill();
        target.disk.powerLoss(Seeds.nothingKept());
        PartitionLog restored = target.open();
        assertThat(target.report.scannedBytes()).isZero();
        assertThat(restored.logStartOffset()).isEqualTo(copy.startOffset());
        assertThat(restored.lastStableOffset())
                .isEqualTo(restored.logEndOffset())
                .isGreaterThanOrEqualTo(copy.endOffset());
        assertThat(restored.producers().size()).isZero();
        List<String> records = readCommitted(target, 1 << 20);
        target.checksInFull = true;
        target.closeAndReopen();
        assertThat(readCommitted(target, 1 << 20)).isEqualTo(records);
        target.close();
        return records;
    }

    /** Two producers overlap, and each alternates between abort and commit. A record's value is its offset. */
    private long writeTransactions() {
        for (int round = 0; round < 6; round++) {
            write(1, "a", String.valueOf(fixture.log.logEndOffset()));
            write(2, "b", String.valueOf(fixture.log.logEndOffset()));
            end(1 + round % 2, round % 4 < 2);
        }
        end(1, ABORT);
        commitAll();
        return fixture.log.logEndOffset();
    }

    private List<String> visible(LongPredicate offsets) {
        return readCommitted().stream()
                .filter(record -> offsets.test(Long.parseLong(record.substring(2))))
                .toList();
    }

    @Test
    void transactionsKeepTheirOutcomeWhereverTheCopyStartsOrEnds() throws IOException {
        long end = writeTransactions();
        for (long cut : LongStream.rangeClosed(1, end).toArray()) {
            assertThat(restore(extend(Generation.EMPTY, cut, ONE_BATCH))).isEqualTo(visible(offset -> offset < cut));
            assertThat(restore(extend(Generation.EMPTY, end, 300).from(cut)))
                    .isEqualTo(visible(offset -> offset >= cut));
        }
    }

    @Test
    void aTransactionReturnsOnlyWithItsMarker() throws IOException {
        write(1, "a", "debit");
        write(2, "b", "debit");
        write(1, "a", "credit");
        end(1, true);
        end(2, true);
        assertThat(restore(extend(Generation.EMPTY, 1, ONE_BATCH), false, true)).isEmpty();
        assertThat(restore(extend(Generation.EMPTY, 4, ONE_BATCH), false, true)).containsExactly("a=debit", "a=credit");
    }

    @Test
    void aTransactionWhoseMarkerMayLieInAGapIsNotAborted() throws IOException {
        write(1, "a", "1");
        write(2, "b", "2");
        end(2, true);
        append("c", "3");
        end(1, true);
        // The gap has room for only one marker.
        Generation copy = extend(Generation.EMPTY, 4, ONE_BATCH).retain(object -> object.baseOffset() != 2);
        assertThat(restore(copy, false, true)).contains("b=2");
    }

    @Test
    void transactionsKeepTheirOutcomeWhenTheirMarkerIsLost() throws IOException {
        long end = writeTransactions();
        Generation copy = extend(Generation.EMPTY, end, ONE_BATCH);
        for (long gap : LongStream.range(0, end).toArray()) {
            LongPredicate kept = offset -> offset < gap || offset > gap + 1;
            assertThat(restore(copy.retain(object -> kept.test(object.baseOffset()))))
                    .as("gap at %d", gap)
                    .isEqualTo(visible(kept));
        }
    }

    @Test
    void thinnedAndEmptyBatchesNeitherStallNorEndACopy() throws IOException {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            fixture.log.append(
                    batch.append(fixture.now, "kept", "1")
                            .append(fixture.now, "a", "1")
                            .build(),
                    1,
                    fixture.now);
        }
        append("a", "2");
        Generation early = extend(Generation.EMPTY, 3, ONE_BATCH);
        append("a", "3");
        append("a", "4");
        roll();
        compact(EVERYWHERE);

        assertThat(records()).containsExactly("kept=1", "2..3", "a=4");
        assertThat(restore(extend(Generation.EMPTY, 5, ONE_BATCH))).containsExactly("kept=1", "a=4");
        assertThat(restore(extend(early, 5, ONE_BATCH))).containsExactly("kept=1", "a=1", "a=2", "a=4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCopyIsStaleOnlyOnceItsTombstoneOrMarkerIsGone(boolean isTombstone) throws IOException {
        if (isTombstone) {
            append("a", "1");
            append("a", null);
        } else {
            write(1, "a", "1");
            end(1, ABORT);
            end(1, ABORT);
        }
        Generation copy = extend(Generation.EMPTY, 1, ONE_BATCH);
        assertThat(fixture.log.backup().isCleanerThan(copy)).isFalse();
        compactAgain();
        compactAgain();
        assertThat(fixture.log.backup().isCleanerThan(copy)).isTrue();
        assertThat(fixture.log.backup().isStale(copy)).isFalse();

        fixture.now += RETENTION_MS;
        compactAgain();
        assertThat(fixture.log.backup().isStale(copy)).isTrue();
        Generation next = extend(Generation.EMPTY, 1, ONE_BATCH);
        assertThat(fixture.log.backup().isStale(next)).isFalse();
        assertThat(fixture.log.backup().isCleanerThan(next)).isFalse();
    }

    private void compactAgain() throws IOException {
        append("other", "x");
        roll();
        compact(EVERYWHERE);
    }

    @Test
    void compactionCancelsAPlannedUploadButNotARunningOne() throws IOException {
        append("a", "1");
        append("a", "2");
        commitAll();
        LogBackup.Upload planned = plan(Generation.EMPTY, 1_000);
        ObjectStore slow = (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, arguments) -> {
                    compactAgain();
                    return method.invoke(store, arguments);
                });

        assertThat(restore(plan(Generation.EMPTY, 1_000).run(slow).orElseThrow()))
                .containsExactly("a=1", "a=2");
        assertThat(planned.run(store)).isEmpty();
    }

    @Test
    void aRescueKeepsOutcomesAcrossAGapWithFewerOffsetsThanOpenTransactions() throws IOException {
        long end = writeTransactions();
        Generation copy = extend(Generation.EMPTY, end, ONE_BATCH);
        for (long gap : LongStream.range(0, end).toArray()) {
            assertThat(restore(copy.retain(object -> object.baseOffset() != gap), true))
                    .as("gap at %d", gap)
                    .isEqualTo(visible(offset -> offset != gap));
        }
        write(1, "a", "100");
        write(2, "b", "101");
        end(2, COMMIT);
        write(2, "b", "102");
        end(2, ABORT);
        end(1, COMMIT);
        assertThat(restore(extend(copy, end + 6, ONE_BATCH).retain(object -> object.baseOffset() != end + 2), true))
                .isEqualTo(readCommitted());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRescueKeepsOutcomesWhereACompactedGenerationContinuesAnOlderOne(boolean purged) throws IOException {
        long end = writeTransactions();
        List<String> committed = readCommitted();
        Generation old = extend(Generation.EMPTY, end, ONE_BATCH);
        compactAgain();
        compactAgain();
        fixture.now += purged ? RETENTION_MS : 0;
        compactAgain();
        List<String> compacted = readCommitted();
        Generation next = extend(Generation.EMPTY, end, ONE_BATCH);
        for (long cut : LongStream.range(1, end).toArray()) {
            Generation joined = old.retain(object -> object.endOffset() <= cut);
            for (RemoteObject object : next.from(cut).objects()) {
                joined = joined.plus(object, 1, 0, 0);
            }
            assertThat(restore(joined, true))
                    .as("cut at %d", cut)
                    .isEqualTo(committed.stream()
                            .filter(record -> Long.parseLong(record.substring(2)) < cut || compacted.contains(record))
                            .toList());
        }
    }

    @Test
    void onlyRecordsThatAreCommittedDecidedAndWrittenAreUploaded() throws IOException {
        append("a", "1");
        fixture.log.committed(1);
        assertThat(fixture.log.backup().canUpload(0)).as("not written").isFalse();
        append("b", "2");
        write(7, "c", "3");
        fixture.tasks.runAll();
        assertThat(plan(Generation.EMPTY, 1_000).run(store).orElseThrow().endOffset())
                .isEqualTo(1);

        commitAll();
        assertThat(plan(Generation.EMPTY, 1_000).run(store).orElseThrow().endOffset())
                .isEqualTo(2);
        assertThat(fixture.log.backup().canUpload(2)).as("not decided").isFalse();
    }

    @Test
    void aCopyOfAnotherHistoryIsNotContinued() throws IOException {
        term = 2;
        append("a", "1");
        append("b", "2");
        Generation copy = extend(Generation.EMPTY, 2, 1_000);
        LogBackup backup = fixture.log.backup();

        assertThat(backup.hasDivergedFrom(copy)).isFalse();
        assertThat(backup.hasDivergedFrom(new Generation(0, 2, 1, copy.objects(), 0, 0)))
                .isTrue();
        assertThat(backup.hasDivergedFrom(new Generation(0, 3, 2, copy.objects(), 0, 0)))
                .isTrue();
    }

    /** The log has two records of term 2, and its leader is in term 4. */
    @ParameterizedTest
    @CsvSource({"2, 2, false", "3, 1, false", "4, 2, true", "3, 3, true", "1, 2, true"})
    void aSaveIsForeignUnlessAnEarlierLeaderOfThisLogCanHaveMadeIt(int savedTerm, long endOffset, boolean foreign) {
        term = 2;
        append("a", "1");
        append("b", "2");

        assertThat(fixture.log.backup().isForeign(savedTerm, endOffset, 4)).isEqualTo(foreign);
    }

    private void appendTwo(String firstKey, String secondKey) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            batch.append(fixture.now, firstKey, "1").append(fixture.now, secondKey, "1");
            fixture.log.append(batch.build(), term, fixture.now);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUploadThatErasesStoresNoDeletedRecordOfItsFirstBatch(boolean erases) throws IOException {
        appendTwo("deleted", "kept");
        commitAll();
        fixture.log.retention().advanceLogStart(1);
        Generation copy = fixture.log
                .backup()
                .nextUpload(Generation.startingAt(1), Long.MAX_VALUE, ORIGIN, 1, 1, 1_000, fixture.now, erases)
                .run(store)
                .orElseThrow();

        assertThat(copy.isErased()).isEqualTo(erases);
        assertThat(restore(new Generation(0, 2, 1, copy.objects(), 0, 0)))
                .isEqualTo(erases ? List.of("kept=1") : List.of("deleted=1", "kept=1"));
    }

    @Test
    void aRescueTakesARecordOnceThatTwoGenerationsHold() throws IOException {
        append("a", "1");
        appendTwo("b", "c");
        append("d", "1");
        Generation old = extend(Generation.EMPTY, 3, ONE_BATCH);
        RemoteObject all = extend(Generation.EMPTY, 4, 1_000).objects().get(0);

        assertThat(restore(old.plus(all, 1, 0, 0), true)).containsExactly("a=1", "b=1", "c=1", "d=1");
    }

    @Test
    void anAbortWhoseMarkerFollowsAGapLeavesTheGapToALostCommit() throws IOException {
        write(1, "a", "aborted");
        write(2, "b", "committed");
        end(2, COMMIT);
        write(2, "b", "aborted");
        end(2, ABORT);
        end(1, ABORT);

        assertThat(restore(extend(Generation.EMPTY, 6, ONE_BATCH).retain(object -> object.baseOffset() != 2)))
                .containsExactly("b=committed");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aRescueKeepsAnAbortThatALaterPieceDoesNotList(int end) throws IOException {
        write(1, "a", "aborted");
        write(1, "b", "aborted");
        end(1, ABORT);
        UnaryOperator<Piece> forgetful = piece -> piece instanceof Piece.Batches batches && piece.endOffset() > 1
                ? new Piece.Batches(batches.endOffset(), batches.bytes(), List.of())
                : piece;

        assertThat(restore(extend(Generation.EMPTY, end, ONE_BATCH), true, false, forgetful))
                .isEmpty();
    }
}
