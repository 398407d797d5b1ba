package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.compact.Compactor;
import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.model.CompactionSettings;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.HashSecret;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.KeptRecords;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a compaction may and may not touch, and what is left after it. */
class LogCompactionTest extends CompactedLog {
    /** Where a batch has its checksum. */
    private static final int CRC_POSITION = 17;

    @Test
    void theActiveSegmentAndWhatIsNotCommittedStay() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        append("a", "three");
        compact(EVERYWHERE);
        assertThat(records()).containsExactly("0..0", "a=2", "a=three");
        fixture.tasks.runAll();
        fixture.now += fixture.config.segmentMs();
        fixture.log.tick(fixture.now);
        fixture.log.tick(fixture.now);
        fixture.tasks.runAll();
        assertThat(fixture.log.segments()).hasSize(3);
        assertThat(plan(0, EVERYWHERE)).as("the third is not committed").isNull();
        fixture.log.committed(fixture.log.lastIndex());
        fixture.log.tick(fixture.now);
        compact(EVERYWHERE);
        assertThat(records()).containsExactly("0..1", "a=three");
        assertThat(fixture.log.segments()).hasSize(2);
    }

    @Test
    void segmentsOfWhichNothingStaysBecomePartOfTheOneBefore() throws IOException {
        String large = "x".repeat(600);
        append("kept", "for ever");
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 8; i++) {
                append("a", large);
                roll();
            }
            append("b", "active");
            compact(EVERYWHERE);
            assertThat(fixture.log.segments().size())
                    .as(
                            "the first, the last one of the round before, eight that were compacted on their own, the active one")
                    .isLessThanOrEqualTo(1 + 1 + 8 + 1);
        }
        List<String> left = records();
        assertThat(left).startsWith("kept=for ever").endsWith("a=" + large, "b=active");
        fixture.closeAndReopen();
        assertThat(records()).isEqualTo(left);
    }

    @Test
    void filesOfSegmentsThatStayAsTheyAreAreClosed() throws IOException {
        for (String key : List.of("a", "b", "c")) {
            append(key, "x".repeat(600));
            roll();
        }
        CountingFiles counting = new CountingFiles(fixture.disk);
        try (Compactor compactor = new Compactor(counting, plan(0, EVERYWHERE))) {
            assertThat(compactor.step(1 << 20)).isInstanceOf(Compactor.Progress.Done.class);
        }
        assertThat(counting.opened).hasSizeGreaterThanOrEqualTo(3);
        assertThat(counting.open).isZero();
    }

    @Test
    void aLargeSegmentIsSyncedAndCountedOnTheWay() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.closeAndReopen();
        append("a", "obsolete");
        for (int i = 0; i < 12; i++) {
            append("key " + i, "x".repeat(1 << 20));
        }
        append("a", "newest");
        roll();
        int[] unsynced = {0, 0};
        fixture.disk.setFaults((operation, path) -> {
            if (operation == MemoryFileSystem.Operation.WRITE) {
                unsynced[1] = Math.max(unsynced[1], ++unsynced[0]);
            } else if (operation == MemoryFileSystem.Operation.SYNC) {
                unsynced[0] = 0;
            }
        });
        long written = 0;
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            while (compactor.step(1 << 20) instanceof Compactor.Progress.Going) {
                assertThat(compactor.bytesWritten() - written).isLessThan(3 << 20);
                written = compactor.bytesWritten();
            }
        }
        assertThat(written).isGreaterThan(10 << 20);
        assertThat(unsynced[1]).as("writes of about 1 MB between two syncs").isLessThanOrEqualTo(4);
    }

    @Test
    void youngSegmentsStay() {
        append("a", "1");
        roll();
        assertThat(plan(fixture.config.segmentMs() + 1, EVERYWHERE)).isNull();
        assertThat(fixture.log
                        .compaction()
                        .backlog(fixture.now, fixture.config.segmentMs() + 1)
                        .dirtyBytes())
                .isZero();
        assertThat(plan(fixture.config.segmentMs(), EVERYWHERE)).isNotNull();
    }

    @Test
    void aTombstoneStaysForItsTimeAndUntilAllReplicasHaveIt() throws IOException {
        append("a", "1");
        append("a", null);
        roll();
        compact(EVERYWHERE);
        assertThat(records()).containsExactly("0..0", "a=null");
        append("b", "1");
        roll();
        compact(EVERYWHERE);
        assertThat(records()).as("its time begins with the first compaction").containsExactly("0..0", "a=null", "b=1");
        fixture.now += RETENTION_MS;
        append("b", "2");
        roll();
        compact(1);
        assertThat(records()).as("a replica lacks it").containsExactly("0..0", "a=null", "2..2", "b=2");
        append("b", "3");
        roll();
        compact(2);
        assertThat(records()).containsExactly("0..3", "b=3");
    }

    @Test
    void aTombstoneCopiedFromACompactedReplicaHasItsTimeHereToo() throws IOException {
        append("a", "1");
        ByteBuf tombstone = record("a", null, fixture.now);
        ByteBuf compacted = UnpooledByteBufAllocator.DEFAULT.buffer();
        BitSet all = new BitSet();
        all.set(0);
        KeptRecords.write(new RecordBatch().wrap(tombstone, 0), all, fixture.now - 1, compacted);
        tombstone.release();
        fixture.log.append(compacted, 1, fixture.now);
        roll();
        compact(EVERYWHERE);
        assertThat(records()).as("somebody may just have read what it deletes").containsExactly("0..0", "a=null");
        fixture.now += RETENTION_MS;
        append("b", "1");
        roll();
        compact(EVERYWHERE);
        assertThat(records()).containsExactly("0..1", "b=1");
    }

    @Test
    void aBatchThatCannotBeOpenedStaysAndStopsNothing() throws IOException {
        append("a", "1");
        ByteBuf poison = record("a", "2", fixture.now);
        RecordBatch view = new RecordBatch().wrap(poison, 0);
        poison.setByte(view.recordsPosition(), 1);
        poison.setInt(CRC_POSITION, (int) view.computeCrc());
        long crc = view.crc();
        fixture.log.append(poison, 1, fixture.now);
        append("a", "3");
        roll();
        compact(EVERYWHERE);
        List<RecordBatch> left = new ArrayList<>();
        for (long index = 1; index <= 3; index++) {
            ByteBuf bytes = fixture.entries(index, index, 1).bytes();
            left.add(new RecordBatch().wrap(bytes.copy(), 0));
            bytes.release();
        }
        assertThat(left).extracting(RecordBatch::recordCount).containsExactly(0, 1, 1);
        assertThat(left.get(1).crc()).isEqualTo(crc);
        left.forEach(batch -> batch.buffer().release());
    }

    /** Early releases stored compressed batches unchecked. */
    @Test
    void aRecordStaysAlthoughAReplacedOneClaimsItsOffset() throws IOException {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            ByteBuf batch = builder.append(fixture.now, "a", "1")
                    .append(fixture.now, "b", "1")
                    .build();
            RecordBatch view = new RecordBatch().wrap(batch, 0);
            int secondOffsetDelta = view.recordsPosition() + view.recordsSizeInBytes() / 2 + 3;
            batch.setByte(secondOffsetDelta, 0);
            batch.setInt(CRC_POSITION, (int) view.computeCrc());
            fixture.log.append(batch, 1, fixture.now);
        }
        append("a", "2");
        roll();
        compact(EVERYWHERE);
        assertThat(records()).containsExactly("b=1", "a=2");
    }

    @Test
    void theRatioTellsHowMuchIsDirtyAlsoAfterARestart() throws IOException {
        append("a", "1");
        roll();
        assertThat(fixture.log.compaction().backlog(fixture.now, 0).dirtyRatio())
                .isEqualTo(1);
        compact(EVERYWHERE);
        assertThat(fixture.log.compaction().backlog(fixture.now, 0).dirtyRatio())
                .isZero();
        append("b", "1");
        roll();
        assertThat(fixture.log.compaction().backlog(fixture.now, 0).dirtyRatio())
                .isEqualTo(0.5);
        fixture.closeAndReopen();
        assertThat(fixture.log.compaction().backlog(fixture.now, 0).dirtyRatio())
                .isEqualTo(0.5);
    }

    @Test
    void entriesAreServedFromTheMiddleOfWhatIsEmpty() throws IOException {
        for (int i = 0; i < 5; i++) {
            append("a", "value " + i);
        }
        roll();
        append("b", "1");
        compact(EVERYWHERE);
        assertThat(records()).containsExactly("0..3", "a=value 4", "b=1");
        assertThat(records(3)).containsExactly("2..3", "a=value 4", "b=1");
        assertThat(records(4)).containsExactly("3..3", "a=value 4", "b=1");
    }

    @Test
    void aFollowerTakesTheRestOfAnEmptyBatchThatItHasTheBeginningOf() {
        for (int i = 0; i < 3; i++) {
            append("a", "value " + i);
        }
        fixture.log.append(Batches.leaderChange(1, 2), 2, fixture.now);
        ByteBuf leaders = io.netty.buffer.Unpooled.buffer();
        io.flotilla.wire.record.EmptyBatch.write(leaders, 1, 6, 1);
        ByteBuf fitting = fixture.log.fitting(2, leaders);
        assertThat(spans(fitting)).as("term 2 is not the leader's").containsExactly("1..2", "3..5");
        fixture.log.truncateFrom(4);
        ByteBuf atTheEnd = fixture.log.fitting(2, leaders);
        assertThat(spans(atTheEnd)).containsExactly("1..2", "3..5");
        assertThat(fixture.log.fitting(4, leaders)).isSameAs(leaders);
        fixture.tasks.runAll();
    }

    /** An index has 31 bits for how far an offset is from its segment's first. */
    @Test
    void recordsAreFoundAfterMoreOffsetsWithoutAnyThanAnIndexCanCount() throws IOException {
        append("a", "obsolete");
        List<Long> indexes = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            long next = fixture.log.logEndOffset();
            // As a leader sends it that has compacted its log.
            ByteBuf gone = Unpooled.buffer();
            EmptyBatch.write(gone, next, next + (1L << 30), 1);
            fixture.log.appendReplicated(gone, fixture.now, true);
            append("a", "x".repeat(40) + i);
            append("b" + i, "kept");
            indexes.add(fixture.log.lastIndex());
        }
        roll();
        assertFound(indexes);
        compact(EVERYWHERE);
        assertFound(indexes);
    }

    private void assertFound(List<Long> indexes) {
        for (int i = 0; i < indexes.size(); i++) {
            assertThat(records(indexes.get(i))).startsWith("b" + i + "=kept");
        }
    }

    /** Else they would be refused, or write twice, once that replica leads. */
    @Test
    void whoCopiesACompactedLogKnowsWhatItsProducersWroteLast() throws IOException {
        fixture.log.append(Batches.produced(7, 0, 0, 1, 10), 1, fixture.now);
        fixture.log.append(Batches.produced(8, 0, 0, 1, 10), 1, fixture.now);
        roll();
        compact(EVERYWHERE);
        LogFixture follower = new LogFixture();
        follower.open();
        follower.log.appendReplicated(fixture.entries(1, 2, 1 << 20).bytes(), 0, true);
        assertThat(follower.log.producers().check(7, (short) 0, 0, 0))
                .isInstanceOf(ProducerState.Check.Duplicate.class);
        follower.close();
    }

    @Test
    void damageIsReportedAndNotCompacted() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        fixture.disk.flip(fixture.path().resolve("00000000000000000000.log"), 65, 1);
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            org.assertj.core.api.Assertions.assertThatThrownBy(() -> compactor.step(1 << 20))
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageContaining("CRC mismatch");
        }
        assertThat(fixture.disk.list(fixture.path())).noneMatch(name -> name.endsWith(".cleaned"));
        fixture.disk.flip(fixture.path().resolve("00000000000000000000.log"), 65, 1);
    }

    @Test
    void aNewestSnapshotThatIsDamagedIsDoneWithout() throws IOException {
        for (int i = 0; i < 5; i++) {
            append("a", "value " + i);
        }
        roll();
        append("b", "1");
        roll();
        compact(EVERYWHERE);
        List<String> before = records();
        fixture.close();
        List<String> snapshots = fixture.disk.list(fixture.path()).stream()
                .filter(name -> name.endsWith(".snapshot"))
                .toList();
        fixture.disk.flip(fixture.path().resolve(snapshots.get(snapshots.size() - 1)), 30, 1);
        fixture.open();
        assertThat(records()).isEqualTo(before);
    }

    /** A leader that has the batches which another one's compaction has made one may know fewer of them to be committed. */
    @Test
    void aBatchOfWhichOnlyAPartIsCommittedIsNot() throws IOException {
        LogFixture follower = new LogFixture();
        follower.open();
        follower.log.append(Batches.leaderChange(1, 1), 1, 0);
        ByteBuf batch = Unpooled.buffer();
        EmptyBatch.write(batch, 0, 5, 1);
        follower.log.appendReplicated(batch, 0, true);
        follower.log.committed(3);
        assertThat(follower.log.committedIndex()).isEqualTo(1);
        follower.closeAndReopen();
        assertThat(follower.log.lastIndex()).isEqualTo(6);
        follower.log.committed(6);
        assertThat(follower.log.committedIndex()).isEqualTo(6);
        follower.close();
    }

    @Test
    void aFollowerKeepsNoPartOfAnEmptyBatchFromALaterTerm() {
        for (int i = 0; i < 3; i++) {
            append("a", "value " + i);
        }
        ByteBuf leaders = Unpooled.buffer();
        EmptyBatch.write(leaders, 1, 6, 2);

        assertThat(fixture.log.fitting(2, leaders)).isSameAs(leaders);
    }

    /** As when a user rolls a table back. */
    @Test
    void aHoldWithinTheCleanSegmentsStopsCompaction() throws IOException {
        append("a", "1");
        roll();
        append("b", null);
        roll();
        compact(EVERYWHERE);
        append("a", "2");
        roll();
        fixture.now += RETENTION_MS + 1;
        CompactionSettings settings = new CompactionSettings(0, RETENTION_MS, -1, 1 << 20, new HashSecret(1, 2));

        fixture.log.compaction().holdFrom(() -> 1);
        assertThat(plan(0, EVERYWHERE)).isNull();
        assertThat(fixture.log.compaction().planTombstoneRemoval(settings, EVERYWHERE, fixture.now))
                .isNull();

        fixture.log.compaction().holdFrom(() -> 3);
        compact(EVERYWHERE);
        assertThat(records()).doesNotContain("a=1").contains("a=2");
    }

    @Test
    void anEmptyBatchAmongOthersIsSplitWhereThisLogEnds() {
        ByteBuf entries = Unpooled.buffer();
        fixture.log.append(Batches.leaderChange(1, 1), 1, fixture.now);
        fixture.log.append(Batches.records(Compression.NONE, 10, 1, 2), 1, fixture.now);
        ByteBuf shared = fixture.entries(1, 3, 1 << 20).bytes();
        entries.writeBytes(shared);
        shared.release();
        append("a", "1");
        EmptyBatch.write(entries, 2, 6, 1);
        EmptyBatch.write(entries, 6, 7, 1);

        assertThat(spans(fixture.log.fitting(1, entries))).hasSize(5).endsWith("0..1", "2..2", "3..5", "6..6");
    }
}
