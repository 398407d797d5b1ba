package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.model.RepairResult;
import io.flotilla.log.recovery.LogMatch;
import io.flotilla.log.recovery.UnopenedLog;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.segment.SegmentPatch;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage below the commit point is found, never served, and repaired from a replica that has the same entries. */
class RepairTest {
    private static final int RECORDS = 23;

    private LogFixture good = filled(new LogFixture());
    private LogFixture bad = filled(new LogFixture());

    private static LogFixture filled(LogFixture fixture) {
        try {
            fixture.hasPeers = true;
            fixture.open();
            fixture.fill(RECORDS, 7);
            return fixture;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private Path segment(long baseOffset) {
        return SegmentFiles.log(bad.path(), baseOffset);
    }

    private Path lastSegment() throws IOException {
        return bad.disk.list(bad.path()).stream()
                .filter(name -> name.endsWith(".log"))
                .reduce((first, second) -> second)
                .map(bad.path()::resolve)
                .orElseThrow();
    }

    private long size(Path file) throws IOException {
        try (FileHandle handle = bad.disk.open(file, FileSystem.Access.READ)) {
            return handle.size();
        }
    }

    /** All of a log's bytes; null if damage was in the way. */
    private static ByteBuf all(LogFixture fixture) {
        ByteBuf all = Unpooled.buffer();
        for (long next = fixture.log.firstIndex(); next <= fixture.log.lastIndex(); ) {
            ReadResult result = fixture.await(fixture.log.readEntries(next, fixture.log.lastIndex(), 300));
            if (!(result instanceof ReadResult.Batches batches)) {
                return null;
            }
            all.writeBytes(batches.bytes());
            batches.bytes().release();
            next = batches.lastIndex() + 1;
        }
        return all;
    }

    private Damage damage() {
        for (long next = bad.log.firstIndex(); next <= bad.log.lastIndex(); ) {
            ReadResult result = bad.await(bad.log.readEntries(next, bad.log.lastIndex(), 300));
            if (result instanceof ReadResult.Damaged damaged) {
                return damaged.damage();
            }
            ReadResult.Batches batches = (ReadResult.Batches) result;
            batches.bytes().release();
            next = batches.lastIndex() + 1;
        }
        return null;
    }

    private ByteBuf fromPeer(DamagedSpot spot, int maxBytes) {
        ReadResult.Batches batches = good.entries(spot.index(), good.log.committedIndex(), maxBytes);
        return batches.bytes();
    }

    /** Repairs the open log until reads find nothing more; returns how often. */
    private int repairOpen(int maxBytes) {
        int repairs = 0;
        for (Damage damage = damage(); damage != null; damage = damage()) {
            DamagedSpot spot = bad.await(bad.log.repairs().find(damage));
            assertThat(spot).isNotNull();
            while (spot != null) {
                RepairResult result = bad.await(bad.log.repairs().repair(spot, fromPeer(spot, maxBytes)));
                assertThat(result).isNotInstanceOf(RepairResult.Refused.class);
                spot = result instanceof RepairResult.Continued continued ? continued.next() : null;
            }
            assertThat(++repairs).isLessThan(100);
        }
        return repairs;
    }

    /** Opens the log, repaired before where that is needed. */
    private void repairAndOpen() throws IOException {
        OpenResult result = bad.tryOpen();
        for (int tries = 0; result instanceof OpenResult.Damaged damaged; tries++) {
            assertThat(damaged.spot()).as(damaged.damage().toString()).isNotNull();
            assertThat(tries).isLessThan(50);
            ByteBuf batches = fromPeer(damaged.spot(), 1 << 20);
            try {
                assertThat(bad.directory.logs().repair(LogFixture.ID, damaged.spot(), batches, true))
                        .isInstanceOf(RepairResult.Repaired.class);
            } finally {
                batches.release();
            }
            bad.directory.abandon();
            bad.disk.killProcess();
            result = bad.tryOpen();
        }
        bad.directory.abandon();
        bad.disk.killProcess();
        bad.open();
        bad.log.tick(bad.now);
        bad.log.tick(bad.now);
    }

    private void assertSame() {
        assertSame(false);
    }

    private void assertSame(boolean hadLostItsEnd) {
        assertThat(all(bad)).isEqualTo(all(good));
        assertThat(bad.log.flags().isForgetful()).isEqualTo(hadLostItsEnd);
        assertThat(bad.log.termStarts()).isEqualTo(good.log.termStarts());
        assertThat(bad.log.findByTimestamp(20, RECORDS)).isNotNull();
    }

    @Test
    void aFlippedBitAnywhereInAClosedSegmentIsRepairedWhileTheLogIsOpen() throws IOException {
        long size = size(segment(0));
        for (long position = 0; position < size; position += 7) {
            bad.disk.flip(segment(0), position, 1 << position % 8);
            assertThat(repairOpen(1 << 20)).as("byte %d", position).isEqualTo(1);
        }
        assertSame();
        assertThat(bad.disk.list(bad.path())).anyMatch(name -> name.endsWith(".quarantine"));
        RecordPosition found = bad.await(bad.log.findByTimestamp(3, RECORDS));
        assertThat(found.offset()).isEqualTo(3);
    }

    /** A disk puts a good sector in the place of a bad one that is written to. */
    @Test
    void aBadSectorIsRepairedWhileTheLogIsOpen() throws IOException {
        good = withSegmentsOf(16 << 10);
        bad = withSegmentsOf(16 << 10);
        bad.disk.spoil(segment(0), 8192);
        assertThat(repairOpen(1 << 20)).isEqualTo(1);
        assertSame();
        assertThat(SmallFiles.read(bad.disk, segment(0))).isEqualTo(SmallFiles.read(good.disk, segment(0)));
    }

    /** Of which only a part belongs to the segment. */
    @Test
    void aBadSectorAtTheEndOfASegmentIsRepairedWhileTheLogIsOpen() throws IOException {
        good = withSegmentsOf(16 << 10);
        bad = withSegmentsOf(16 << 10);
        bad.disk.spoil(segment(0), size(segment(0)) - 1);
        assertThat(repairOpen(1)).isEqualTo(1);
        assertSame();
        assertThat(SmallFiles.read(bad.disk, segment(0))).isEqualTo(SmallFiles.read(good.disk, segment(0)));
    }

    @Test
    void anIndexThatCannotBeReadIsNoDamage() throws IOException {
        bad.disk.spoil(SegmentFiles.index(bad.path(), 0), 0);
        assertThat(damage()).isNull();
        assertSame();
    }

    /** Also where the repair of the file's last sector is interrupted, which cuts it off first. */
    @Test
    @Tag("full")
    void aBadSectorIsRepairedBeforeTheLogIsOpened() throws IOException {
        good = withSegmentsOf(16 << 10);
        for (int operation = 0; operation < 12; operation++) {
            for (int seed = 0; seed < 2; seed++) {
                bad = withSegmentsOf(16 << 10);
                bad.hasPeers = true;
                bad.kill();
                Path spoilt = seed % 2 == 0 ? segment(0) : lastSegment();
                long lastSize = size(lastSegment());
                bad.disk.spoil(spoilt, size(spoilt) - 1);
                int[] left = {operation};
                bad.disk.setFaults((kind, path) -> {
                    if (kind.isChange() && path.startsWith(bad.path()) && left[0]-- <= 0) {
                        throw new IllegalStateException("Power is gone");
                    }
                });
                try {
                    repairAndOpen();
                } catch (IllegalStateException e) {
                    bad.kill();
                    bad.disk.powerLoss(Seeds.random(seed));
                }
                bad.disk.setFaults(MemoryFileSystem.Faults.none());
                bad.kill();
                boolean hasLostItsEnd = size(lastSegment()) < lastSize;
                repairAndOpen();
                repairOpen(1 << 20);
                assertSame(hasLostItsEnd);
            }
        }
    }

    /** The redo journal restores the batches that it holds, also in the middle of a zeroed end. */
    @ParameterizedTest
    @CsvSource({"0, 0, true", "1, 0, false", "0, 1, false"})
    void intactBatchesDoNotHideAZeroedEnd(byte corruption, byte end, boolean isEndLost) throws IOException {
        good = withSegmentsOf(16 << 10);
        bad = withSegmentsOf(16 << 10);
        byte[] bytes = SmallFiles.read(bad.disk, segment(0));
        RecordBatch first = new RecordBatch().wrap(Unpooled.copiedBuffer(bytes), 0);
        Arrays.fill(bytes, 30, first.sizeInBytes(), corruption);
        Arrays.fill(bytes, bytes.length / 2, bytes.length, end);
        SmallFiles.replace(bad.disk, segment(0), ByteBuffer.wrap(bytes));
        DamagedSpot spot = new DamagedSpot(0, 0, Long.MAX_VALUE, 1, 0, 0, 1);
        ByteBuf batches = fromPeer(spot, 1 << 20);
        AtomicBoolean reported = new AtomicBoolean();

        RepairResult result = new SegmentPatch(bad.disk, bad.path(), spot, good.log.termStarts())
                .apply(batches, () -> reported.set(true));
        batches.release();

        assertThat(result).isInstanceOf(RepairResult.Repaired.class);
        assertThat(reported.get()).isEqualTo(isEndLost);
    }

    private static LogFixture withSegmentsOf(int bytes) throws IOException {
        LogFixture fixture = new LogFixture();
        fixture.config = LogFixture.SMALL.toBuilder().segmentBytes(bytes).build();
        fixture.open();
        fixture.fill(400, 50);
        return fixture;
    }

    @Test
    void manyDamagedPlacesAreRepairedBatchByBatch() throws IOException {
        Random random = Seeds.random(5);
        for (String name : bad.disk.list(bad.path())) {
            if (name.endsWith(".log")) {
                Path file = bad.path().resolve(name);
                for (int i = 0; i < 5; i++) {
                    bad.disk.flip(file, random.nextInt((int) size(file)), 1);
                }
            }
        }
        repairOpen(1);
        assertSame();
    }

    @Test
    void whatWasReplacedIsKeptAsItWas() throws IOException {
        byte[] before = SmallFiles.read(bad.disk, segment(0));
        bad.disk.flip(segment(0), 200, 1);
        repairOpen(1 << 20);
        String kept = bad.disk.list(bad.path()).stream()
                .filter(name -> name.endsWith(".quarantine"))
                .findFirst()
                .orElseThrow();
        int from = Integer.parseInt(kept.split("\\.")[2]);
        byte[] bytes = SmallFiles.read(bad.disk, bad.path().resolve(kept));
        assertThat(bytes[200 - from]).isEqualTo((byte) (before[200] ^ 1));
        assertThat(SmallFiles.read(bad.disk, segment(0))).isEqualTo(before);
    }

    @Test
    void whatAPeerSendsIsCheckedBeforeItIsWritten() throws IOException {
        bad.disk.flip(segment(0), 200, 1);
        byte[] before = SmallFiles.read(bad.disk, segment(0));
        DamagedSpot spot = bad.await(bad.log.repairs().find(damage()));
        ByteBuf whole = fromPeer(spot, 1 << 20);
        for (int position = 0; position < 160; position++) {
            ByteBuf wrong = whole.copy();
            wrong.setByte(position, wrong.getByte(position) ^ 2);
            assertThat(bad.await(bad.log.repairs().repair(spot, wrong)))
                    .as("byte %d", position)
                    .isInstanceOf(position < 70 ? RepairResult.Refused.class : RepairResult.class);
            if (position < 70) {
                assertThat(SmallFiles.read(bad.disk, segment(0))).isEqualTo(before);
            }
        }
        whole.release();
    }

    /** It would fit in here, but nothing that comes after it. */
    @Test
    void whatAPeerIsCompactingJustNowIsNotPutInPlace() throws IOException {
        bad.disk.flip(segment(0), 200, 1);
        byte[] before = SmallFiles.read(bad.disk, segment(0));
        DamagedSpot spot = bad.await(bad.log.repairs().find(damage()));
        ByteBuf compacted = Unpooled.buffer();
        EmptyBatch.write(compacted, spot.offset(), spot.offset() + 3, spot.term());
        assertThat(bad.await(bad.log.repairs().repair(spot, compacted))).isInstanceOf(RepairResult.Refused.class);
        assertThat(SmallFiles.read(bad.disk, segment(0))).isEqualTo(before);
    }

    @Test
    void shortenedAndMissingSegmentsAreRepairedBeforeTheLogIsOpened() throws IOException {
        bad.kill();
        try (FileHandle handle = bad.disk.open(segment(0), FileSystem.Access.WRITE)) {
            handle.truncate(150);
        }
        for (String name : bad.disk.list(bad.path())) {
            if (name.endsWith(".log") && !name.startsWith("00000000000000000000")) {
                bad.disk.rename(bad.path().resolve(name), bad.path().resolve(name + ".gone"));
                break;
            }
        }
        repairAndOpen();
        assertSame();
    }

    @Test
    void damageOfCommittedEntriesAfterTheSnapshotIsRepairedBeforeTheLogIsOpened() throws IOException {
        for (int seed = 0; seed < 60; seed++) {
            bad = filled(new LogFixture());
            bad.kill();
            Path last = lastSegment();
            Random random = Seeds.random(seed);
            if (seed % 3 == 0) {
                try (FileHandle handle = bad.disk.open(last, FileSystem.Access.WRITE)) {
                    handle.truncate(random.nextInt((int) size(last)));
                }
            } else {
                // Not in the CRC's blind spot: a term that has risen is believed at start, and found by reads.
                bad.disk.flip(last, 61 + random.nextInt((int) size(last) - 61), 1);
            }
            repairAndOpen();
            repairOpen(1 << 20);
            assertSame(seed % 3 == 0);
        }
    }

    @Test
    void aRepairThatIsInterruptedAnywhereLeavesDamageOrNone() throws IOException {
        for (int operation = 0; operation < 30; operation++) {
            for (int seed = 0; seed < 3; seed++) {
                bad = filled(new LogFixture());
                bad.disk.flip(segment(0), 200, 1);
                bad.disk.flip(segment(0), 500, 1);
                DamagedSpot spot = bad.await(bad.log.repairs().find(damage()));
                int[] left = {operation};
                bad.disk.setFaults((kind, path) -> {
                    if (kind.isChange() && left[0]-- <= 0) {
                        throw new IOException("Power is gone");
                    }
                });
                bad.log.repairs().repair(spot, fromPeer(spot, 1 << 20));
                bad.tasks.runAll();
                bad.disk.setFaults((kind, path) -> {});
                bad.kill();
                bad.disk.powerLoss(Seeds.random(operation * 10L + seed));
                repairAndOpen();
                ByteBuf served = all(bad);
                assertThat(served == null || served.equals(all(good))).isTrue();
                repairOpen(1 << 20);
                assertSame();
            }
        }
    }

    @Test
    void aSegmentThatIsGoneIsNotMadeAgain() throws IOException {
        bad.disk.flip(segment(0), 200, 1);
        DamagedSpot spot = bad.await(bad.log.repairs().find(damage()));
        bad.log.retention().advanceLogStart(15);
        assertThat(bad.await(bad.log.repairs().repair(spot, fromPeer(spot, 1 << 20))))
                .isInstanceOf(RepairResult.Refused.class);
        assertThat(bad.disk.exists(segment(0))).isFalse();
    }

    @Test
    void aSegmentThatIsDeletedDuringItsRepairIsNotCreatedWithAHole() throws IOException {
        bad.disk.flip(segment(0), size(segment(0)) - 1, 1);
        DamagedSpot spot = bad.await(bad.log.repairs().find(damage()));
        assertThat(spot.position()).isPositive();
        bad.disk.delete(segment(0));

        assertThat(bad.await(bad.log.repairs().repair(spot, fromPeer(spot, 1 << 20))))
                .isInstanceOf(RepairResult.Refused.class);
        assertThat(bad.disk.exists(segment(0))).isFalse();
    }

    @Test
    void anUnopenedLogTakesNoBatchOfAnotherTerm() throws IOException {
        bad.close();
        UnopenedLog unopened = new UnopenedLog(bad.disk, bad.path(), 0);
        DamagedSpot spot = new DamagedSpot(0, 0, Long.MAX_VALUE, 1, 0, 0, RECORDS);
        ByteBuf same = Unpooled.copiedBuffer(fromPeer(spot, 1));
        ByteBuf other = Batches.leaderChange(2, 2);
        new RecordBatch().wrap(other, 0).setPartitionLeaderEpoch(2);

        assertThat(unopened.match(spot, same, RECORDS)).isEqualTo(new LogMatch(same.readableBytes(), 1));
        assertThat(unopened.match(spot, other, RECORDS)).isEqualTo(new LogMatch(0, 0));
    }

    @Test
    void aRepairSurvivesAPowerLoss() throws IOException {
        bad.disk.flip(segment(0), 200, 1);
        repairOpen(1 << 20);
        bad.kill();
        bad.disk.powerLoss(Seeds.nothingKept());

        assertThat(SmallFiles.read(bad.disk, segment(0))).isEqualTo(SmallFiles.read(good.disk, segment(0)));
    }

    @Test
    void aPeersBatchThatIsLongerThanTheRestOfTheSegmentIsRefused() throws IOException {
        bad.disk.flip(segment(0), 200, 1);
        DamagedSpot spot = bad.await(bad.log.repairs().find(damage()));
        ByteBuf longer = Batches.records(Compression.NONE, 2000, 1);
        RecordBatch header = new RecordBatch().wrap(longer, 0);
        header.setBaseOffset(spot.offset());
        header.setPartitionLeaderEpoch(spot.term());

        assertThat(bad.await(bad.log.repairs().repair(spot, longer))).isInstanceOf(RepairResult.Refused.class);
    }

    /** The peer has committed another entry in the place of this log's uncommitted one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepairEndsAtTheCommitMarkAndCorruptionBeyondItCostsTheVote(boolean goesBeyond) throws IOException {
        // Else the journal would repair it.
        bad.directory.setRedoBytes(0);
        int term = bad.log.lastTerm();
        for (LogFixture replica : List.of(good, bad)) {
            replica.log.committed(replica.log.append(Batches.records(Compression.NONE, 10, 1, 2), term, 0));
            replica.tasks.runAll();
            replica.directory.markCommitted();
            replica.tasks.runAll();
        }
        long mark = bad.log.lastIndex();
        long end = size(lastSegment());
        bad.log.append(Batches.records(Compression.NONE, 10, 1), term, 0);
        bad.tasks.runAll();
        good.log.append(Batches.leaderChange(2, term + 1), term + 1, 0);
        good.log.committed(mark + 1);
        bad.kill();
        bad.disk.flip(lastSegment(), end - 5, 1);
        if (goesBeyond) {
            bad.disk.flip(lastSegment(), end + 10, 1);
        }

        DamagedSpot spot = ((OpenResult.Damaged) bad.tryOpen()).spot();
        byte[] before = SmallFiles.read(bad.disk, lastSegment());
        ByteBuf batches = fromPeer(spot, 1 << 20);
        bad.directory.logs().repair(LogFixture.ID, spot, batches, true);
        batches.release();

        byte[] after = SmallFiles.read(bad.disk, lastSegment());
        assertThat(Arrays.copyOfRange(after, (int) end, after.length))
                .isEqualTo(Arrays.copyOfRange(before, (int) end, before.length));
        assertThat(bad.directory.logs().isForgetful(LogFixture.ID)).isEqualTo(goesBeyond);
    }
}
