package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.FileDamage;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.verdict.VoteFloor;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an interrupted write leaves is cut, and nothing else is taken for it. */
class TornWriteTest extends RecoveryFixture {
    @Test
    void cutsATornBatchAtTheEndAndSaysSo() throws IOException {
        fixture.open();
        append(3);
        fixture.kill();
        long size = size(segment(0));
        for (long cut : new long[] {1, 60, 100}) {
            truncate(segment(0), size - cut);
            fixture.open();
            assertThat(fixture.log.lastIndex()).isEqualTo(2);
            assertThat(fixture.report.cutBytes()).isPositive();
            assertThat(fixture.report.notes()).contains("cut");
            append(1);
            fixture.kill();
        }
        fixture.open();
        assertThat(fixture.report.cutBytes()).isZero();
        assertThat(fixture.log.lastIndex()).isEqualTo(3);
        fixture.close();
    }

    /** And only if a process was interrupted. */
    @Test
    void aFewBytesAtTheEndAreATornWriteOnlyIfTheNextBatchBeginsSo() throws IOException {
        fixture.open();
        append(3);
        fixture.kill();
        long size = size(segment(0));
        write(segment(0), size, ByteBuffer.allocate(30).putLong(0, 4));
        assertDamaged(segment(0), "");
        ByteBuffer next = ByteBuffer.allocate(30).putLong(0, 3);
        write(segment(0), size, next);
        fixture.open();
        assertThat(fixture.report.cutBytes()).isEqualTo(30);
        assertThat(fixture.log.lastIndex()).isEqualTo(3);
        fixture.log.committed(3);
        fixture.close();
        write(segment(0), size, next.rewind());
        assertDamaged(segment(0), "");
    }

    @Test
    void cutsZerosThatAHalfDoneWriteLeft() throws IOException {
        fixture.open();
        append(2);
        fixture.kill();
        write(segment(0), size(segment(0)), ByteBuffer.allocate(300));
        assertDamaged(segment(0), "no batch begins here");
        fixture.disk.powerLoss(Seeds.random(1));
        fixture.open();
        assertThat(fixture.report.cutBytes()).isEqualTo(300);
        assertThat(fixture.log.flags().isForgetful()).isFalse();
        assertThat(fixture.log.lastIndex()).isEqualTo(2);
        fixture.close();
    }

    /** The intact batch between the zeros stands for one that the redo journal has restored. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void zerosAtTheEndAreAmbiguousIfTheSnapshotCoversTheirStart(boolean startEarlier) throws IOException {
        fixture.open();
        fixture.log.committed(append(1));
        fixture.close();
        int batch = (int) size(segment(0));
        fixture.open();
        append(2);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        write(segment(0), 2L * batch, ByteBuffer.allocate(batch));
        if (startEarlier) {
            write(segment(0), 60, ByteBuffer.allocate(batch - 60));
        }
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(2);
        assertThat(fixture.log.flags().isIncomplete()).isEqualTo(startEarlier);
        fixture.close();
    }

    @Test
    void aFlippedBitInABatchThatEndsInZerosIsAmbiguousBeforeALostWrite() throws IOException {
        fixture.hasPeers = true;
        fixture.open();
        fixture.log.append(Batches.zeros(2000), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        write(segment(0), size(segment(0)), ByteBuffer.allocate(300));
        fixture.disk.flip(segment(0), 700, 1);

        assertThat(fixture.open().flags().isIncomplete()).isTrue();
        fixture.close();
    }

    @Test
    @Tag("ci")
    void aFlippedBitIsNeverATornWriteWhereverItIs() throws IOException {
        fixture.open();
        append(3);
        fixture.kill();
        long size = size(segment(0));
        for (long position = 0; position < size; position++) {
            long inBatch = position % (size / 3);
            if (inBatch >= 12 && inBatch < 16) {
                // A term that has risen is believed: no CRC covers it, and nothing here knows better. Replicas compared
                // do.
                continue;
            }
            fixture.disk.flip(segment(0), position, 1 << position % 8);
            OpenResult killed = fixture.tryOpen();
            assertThat(killed).as("byte %d", position).isInstanceOf(OpenResult.Damaged.class);
            fixture.directory.abandon();
            fixture.disk.powerLoss(Seeds.random(position));
            OpenResult dark = fixture.tryOpen();
            assertThat(dark).as("byte %d after a power loss", position).isInstanceOf(OpenResult.Damaged.class);
            fixture.directory.abandon();
            fixture.disk.flip(segment(0), position, 1 << position % 8);
        }
    }

    /** Sectors of zeros are what a power loss leaves where nothing was written; they may be what was written, too. */
    @Test
    @Tag("ci")
    void aFlippedBitAmongRecordsOfZerosIsNoTornWriteAfterAPowerLoss() throws IOException {
        fixture.open();
        append(1);
        fixture.log.append(Batches.zeros(2000), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        Path last = segment(1);
        for (long position = size(last) - 1; position >= 0; position--) {
            if (position >= TERM_AT && position < TERM_AT + Integer.BYTES) {
                // No CRC covers the term.
                continue;
            }
            int bit = 1 << position % 8;
            fixture.disk.flip(last, position, bit);
            assertThat(fixture.tryOpen()).as("byte %d", position).isInstanceOf(OpenResult.Damaged.class);
            fixture.directory.abandon();
            fixture.disk.powerLoss(Seeds.random(position));
            fixture.disk.flip(last, position, bit);
        }
    }

    @ParameterizedTest
    @CsvSource({"2000, 1024", "2000, 0", "5000000, 1024", "5000000, 0"})
    @Tag("ci")
    void aTornBatchThatLooksWholeButForItsSectorsIsCutAfterAPowerLossOnly(int bytes, long missing) throws IOException {
        fixture.open();
        for (int valueBytes : new int[] {2000, 2000, bytes}) {
            fixture.log.append(Batches.records(Compression.NONE, valueBytes, 1), 1, 0);
            fixture.tasks.runAll();
        }
        fixture.kill();
        Path last = segment(2);
        clearSector(last, missing);
        assertDamaged(last, missing == 0 ? "no batch begins here" : "CRC mismatch");
        fixture.disk.powerLoss(Seeds.random(1));
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(2);
        assertThat(fixture.log.flags().isForgetful()).isFalse();
        fixture.close();
    }

    /** Replicas have the same bytes at the same positions, so one power loss can do this to a majority. */
    @ParameterizedTest
    @ValueSource(chars = {1, ' ', '@'})
    void restoresABatchWhoseLostLastSectorHeldOneBit(char last) throws IOException {
        fixture.open();
        fixture.log.append(batchEndingPastASector(last), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        byte[] whole = SmallFiles.read(fixture.disk, segment(0));
        write(segment(0), 512, ByteBuffer.allocate(2));
        assertDamaged(segment(0), "CRC mismatch");

        fixture.disk.powerLoss(Seeds.random(1));
        fixture.open();

        assertThat(fixture.log.flags().isForgetful()).isFalse();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(2));
        assertThat(SmallFiles.read(fixture.disk, segment(0))).isEqualTo(whole);
    }

    @Test
    void cutsABatchWhoseLostLastSectorHeldSeveralBits() throws IOException {
        fixture.open();
        fixture.log.append(batchEndingPastASector('v'), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        write(segment(0), 512, ByteBuffer.allocate(2));

        fixture.disk.powerLoss(Seeds.random(1));
        fixture.open();

        assertThat(fixture.log.flags().isForgetful()).isFalse();
        assertThat(fixture.log.flags().isIncomplete()).isTrue();
        assertThat(fixture.report.cutBytes()).isEqualTo(514);
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {2000, 5_000_000})
    @Tag("ci")
    void aBatchInATornBatchsValueIsNoLaterBatch(int padding) throws IOException {
        fixture.open();
        ByteBuf inner = Batches.records(Compression.NONE, 50, 1).setLong(0, 1);
        fixture.log.append(Batches.records(Compression.NONE, padding, 1), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        write(segment(0), 600, inner.nioBuffer());
        inner.release();
        LogFixture headless = new LogFixture(fixture.disk.copy());
        truncate(segment(0), padding - 100);

        assertThat(fixture.open().lastIndex()).isZero();
        assertThat(fixture.log.flags().isForgetful()).isFalse();
        assertThat(fixture.log.flags().isIncomplete()).isFalse();

        FileDamage.ZEROED_SECTOR.apply(headless.disk, segment(0), 0, Seeds.random(1));
        headless.disk.powerLoss(Seeds.random(1));
        assertThat(headless.open().flags().isForgetful()).isFalse();
    }

    /** Each lost sector of these values changes one bit or none. */
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 65536"})
    @Tag("ci")
    void aPowerLossAloneNeverNeedsAnOperator(boolean hasPeers, int redoBytes) throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.redoBytes = redoBytes;
        fixture.open();
        append(2);
        fixture.log.append(CompactedLog.record("key", ("\0".repeat(511) + "@").repeat(3), 1), 1, 0);
        fixture.killBeforeTheSync();
        int incomplete = 0;
        for (int seed = 0; seed < 200; seed++) {
            LogFixture life = new LogFixture(fixture.disk.copy());
            life.hasPeers = hasPeers;
            life.disk.powerLoss(Seeds.random(seed));

            assertThat(life.open().lastIndex()).isBetween(2L, 3L);
            assertThat(life.log.flags().isForgetful()).as("seed %d", seed).isFalse();
            incomplete += life.log.flags().isIncomplete() ? 1 : 0;
            life.kill();
        }
        assertThat(incomplete).isBetween(1, 100);
    }

    @Test
    void theVoteFloorOfAnAmbiguousTailSurvivesACrashAtEveryStepOfTheCut() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 2000, 1, 2), 1, 0);
        fixture.log.append(Batches.leaderChange(1, 2), 2, 0);
        fixture.log.append(Batches.records(Compression.NONE, 100, 1), 2, 0);
        fixture.tasks.runAll();
        fixture.kill();
        clearSector(segment(0), 1024);
        fixture.disk.powerLoss(Seeds.random(1));
        boolean crashed = true;
        for (int changes = 0; crashed; changes++) {
            LogFixture life = new LogFixture(fixture.disk.copy());
            int[] left = {changes};
            life.disk.setFaults((kind, path) -> {
                if (kind.isChange() && left[0]-- <= 0) {
                    throw new IOException("killed");
                }
            });
            crashed = catchThrowable(life::tryOpen) != null;
            life.tasks.clear();
            life.disk.setFaults(Faults.none());
            life.disk.powerLoss(Seeds.random(changes));

            assertThat(life.open().lastIndex()).isZero();
            assertThat(life.log.flags().voteFloor()).isEqualTo(new VoteFloor(2, 4));
        }
    }

    /** Its second sector has only the value's last byte and the header count, which is 0. */
    private static ByteBuf batchEndingPastASector(char last) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            ByteBuf batch = builder.append(1, "key", "v".repeat(440) + last).build();
            assertThat(batch.readableBytes()).isEqualTo(514);
            return batch;
        }
    }

    private void clearSector(Path file, long position) throws IOException {
        write(file, position, ByteBuffer.allocate(512));
    }

    /** Before a batch of more than 4 MB is written, everything before it is synced, and before anything after it, that batch. */
    @ParameterizedTest
    @CsvSource({"0, 0", "512, 512", "512, 4096"})
    @Tag("ci")
    void whatWasSyncedBeforeALargeBatchIsNeverTorn(long first, long second) throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder().segmentBytes(10 << 20).build();
        fixture.open();
        for (int valueBytes : new int[] {2000, 5_000_000}) {
            fixture.log.append(Batches.records(Compression.NONE, valueBytes, 1), 1, 0);
            fixture.tasks.runAll();
        }
        fixture.kill();
        clearSector(segment(0), first);
        clearSector(segment(0), second);
        fixture.disk.powerLoss(Seeds.random(1));
        assertDamaged(segment(0), "");
    }

    /** Also if the broker was told to stop before it had come to open the log. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void powerLostStaysInMindUntilTheLogWasRecovered(boolean closed) throws IOException {
        fixture.open();
        append(2);
        fixture.kill();
        write(segment(0), size(segment(0)), ByteBuffer.allocate(300));
        fixture.disk.powerLoss(Seeds.random(1));
        LogDirectory directory =
                LogDirectory.open(fixture.disk, LogFixture.ROOT, LogFixture.IDENTITY, fixture.tasks.background);
        if (closed) {
            directory.close();
            fixture.tasks.runAll();
        } else {
            directory.abandon();
        }
        fixture.kill();
        fixture.open();
        assertThat(fixture.report.cutBytes()).isEqualTo(300);
        assertThat(fixture.log.flags().isForgetful()).isFalse();
        fixture.close();
    }

    /** Segments without those before them would be damage. */
    @Test
    void aTruncationOfSeveralSegmentsThatIsInterruptedAnywhereLeavesNoGap() throws IOException {
        for (int operation = 0; operation < 20; operation++) {
            LogFixture life = new LogFixture();
            life.open();
            for (int i = 0; i < 18; i++) {
                life.log.append(Batches.records(Compression.NONE, 100, i), 1, 0);
            }
            life.tasks.runAll();
            assertThat(life.log.segments()).hasSizeGreaterThan(3);
            int[] left = {operation};
            life.disk.setFaults((kind, path) -> {
                if (kind.isChange() && left[0]-- <= 0) {
                    throw new IOException("killed");
                }
            });
            life.log.truncateFrom(3);
            life.tasks.runAll();
            life.disk.setFaults(Faults.none());
            life.kill();
            life.open();
            assertThat(life.log.lastIndex()).isBetween(2L, 18L);
            life.close();
        }
    }

    @Test
    void whatAKilledProcessWroteIsSyncedBeforeItCounts() throws IOException {
        for (int seed = 0; seed < 50; seed++) {
            LogFixture life = new LogFixture();
            life.open();
            life.log.append(Batches.records(Compression.NONE, 100, 1), 1, 0);
            life.killBeforeTheSync();
            life.open();
            long recovered = life.log.durableIndex();
            life.kill();
            life.disk.powerLoss(Seeds.random(seed));
            life.open();
            assertThat(life.log.lastIndex()).isEqualTo(recovered);
            life.close();
        }
    }

    /** Rebello et al., ATC 2020: after a failed sync the bytes can be read, count as written, and are not on disk. */
    @Test
    void whatAFailedSyncLeftIsWrittenAgainBeforeItCounts() throws IOException {
        fixture.open();
        append(3);
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC) {
                throw new IOException("broken");
            }
        });
        append(1);
        fixture.directory.journal().save(LogFixture.ID.group(), new HardState(7, 1), fixture.tasks.loop);
        fixture.tasks.runAll();
        fixture.disk.setFaults((operation, path) -> {});
        fixture.kill();
        fixture.open();
        assertThat(fixture.log.durableIndex()).isEqualTo(4);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(4);
        fixture.close();
    }

    /** The bit is in the base offset, the length, the CRC or the value. A value of zeros looks like lost sectors. */
    @ParameterizedTest
    @CsvSource({
        "7, 1, false",
        "7, 1, true",
        "9, 1, false",
        "10, 2, true",
        "18, 1, true",
        "700, 1, false",
        "700, 1, true"
    })
    void aFlippedBitInTheLastBatchCostsASoleReplicaNoRecord(long position, int mask, boolean zeros) throws IOException {
        fixture.open();
        fixture.log.append(zeros ? Batches.zeros(1700) : Batches.records(Compression.NONE, 1700, 1), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        fixture.disk.flip(segment(0), position, mask);

        assertDamaged(segment(0), "");
    }

    @Test
    void garbageInTheLastBatchIsNoTornWrite() throws IOException {
        fixture.open();
        append(3);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        write(segment(0), 450, ByteBuffer.allocate(8).putLong(0, -1));

        assertDamaged(segment(0), "CRC mismatch");
    }

    @Test
    void zerosOverSeveralBatchesAreNoTornWriteAfterAKill() throws IOException {
        fixture.open();
        append(5);
        fixture.kill();
        write(segment(0), 512, ByteBuffer.allocate((int) size(segment(0)) - 512));

        assertDamaged(segment(0), "CRC mismatch");
    }

    /** A floor that is too low would let this replica elect a leader that lacks acknowledged entries. */
    @ParameterizedTest
    @CsvSource({"7, 1", "10, 4", "15, 2"})
    void aCorruptHeaderInAnAmbiguousTailLeavesItsVoteFloorUnknown(int inHeader, int mask) throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.hasPeers = true;
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 2000, 1), 3, 0);
        long second = fixture.log.sizeInBytes();
        fixture.log.append(Batches.records(Compression.NONE, 1000, 1), 3, 0);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        clearSector(segment(0), 1024);
        fixture.disk.flip(segment(0), second + inHeader, mask);

        assertThat(fixture.open().flags().isIncomplete()).isTrue();
        assertThat(fixture.log.flags().voteFloor()).isEqualTo(VoteFloor.UNKNOWN);
    }

    @Test
    void everyBatchOfAFailedSyncIsWrittenAgainBeforeItCounts() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC && path.equals(segment(0))) {
                throw new IOException("broken");
            }
        });
        append(10);
        fixture.disk.setFaults(Faults.none());
        fixture.kill();
        assertThat(fixture.open().durableIndex()).isEqualTo(10);

        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        assertThat(fixture.open().lastIndex()).isEqualTo(10);
    }

    /** One power loss can do this to all replicas, and then none could readmit the others. */
    @Test
    void aLostSectorWithTheLastBatchsHeaderCostsNoVote() throws IOException {
        fixture.hasPeers = true;
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 2000, 1), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        clearSector(segment(0), 0);

        assertThat(fixture.open().flags().isForgetful()).isFalse();
        assertThat(fixture.log.flags().isIncomplete()).isTrue();
    }
}
