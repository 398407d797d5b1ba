package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.LogSnapshot;
import io.flotilla.log.model.RepairResult;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A log is written to by a process that can open few files. */
class TooManyOpenFilesToWriteTest extends TooManyOpenFilesFixture {
    @Test
    void whatIsWrittenWaitsAndThenGoesOnInOrder() throws IOException {
        tryUntilItSucceeds(files -> {
            LogFixture fixture = opened(disk -> disk);
            fixture.openAtMost(files);
            fixture.fill(RECORDS, 11);
            boolean done = !fixture.directory.isShortOfSpace();
            assertThat(fixture.failure).isNull();
            fixture.openFreely();
            assertThat(fixture.directory.isShortOfSpace()).isFalse();
            assertThat(fixture.log.durableIndex()).isEqualTo(fixture.log.lastIndex());
            long last = fixture.log.lastIndex();
            fixture.kill();
            fixture.disk.powerLoss(Seeds.random(files));
            fixture.open();
            assertThat(fixture.log.lastIndex()).isEqualTo(last);
            assertNothingIsSetAside(fixture);
            fixture.close();
            return done;
        });
    }

    @Test
    void itIsTriedAgainEachTimeAndOnAFullDiskOnlyOnceThereIsRoom() throws IOException {
        LogFixture fixture = opened(disk -> disk);
        fixture.disk.setCapacity(1 << 10);
        fixture.openAtMost(0);
        fixture.fill(RECORDS, 11);
        assertThat(fixture.log.durableIndex()).isZero();
        // The files are to be opened for it before anything else; that it is full as well comes out then.
        fixture.openFreely();
        assertThat(fixture.directory.isShortOfSpace()).isTrue();
        assertThat(fixture.log.durableIndex()).isLessThan(fixture.log.lastIndex());
        fixture.disk.setCapacity(Long.MAX_VALUE);
        fixture.openFreely();
        assertThat(fixture.log.durableIndex()).isEqualTo(fixture.log.lastIndex());
        fixture.close();
    }

    @Test
    void aRepairWaitsForItsFilesToo() throws IOException {
        LogFixture good = filled();
        tryUntilItSucceeds(files -> {
            LogFixture fixture = filled();
            Path segment = SegmentFiles.log(fixture.path(), 0);
            byte[] before = SmallFiles.read(fixture.disk, segment);
            fixture.disk.flip(segment, 200, 1);
            DamagedSpot spot = fixture.await(fixture.log.repairs().find(new Damage(segment, 200, "flipped")));
            ByteBuf batches =
                    good.entries(spot.index(), good.log.lastIndex(), 1 << 20).bytes();
            fixture.openAtMost(files);
            CompletableFuture<RepairResult> repaired = fixture.log.repairs().repair(spot, batches);
            fixture.tasks.runAll();
            boolean done = repaired.isDone();
            fixture.openFreely();
            assertThat(fixture.await(repaired)).isInstanceOf(RepairResult.Repaired.class);
            assertThat(SmallFiles.read(fixture.disk, segment)).isEqualTo(before);
            assertThat(fixture.failure).isNull();
            fixture.close();
            return done;
        });
    }

    @Test
    void aSnapshotIsInstalledWithoutLosingBothLogs() throws IOException {
        LogFixture leader = filled();
        leader.log.retention().advanceLogStart(20);
        leader.tasks.runAll();
        LogSnapshot snapshot = leader.log.snapshotForInstall();
        tryUntilItSucceeds(files -> {
            boolean done = false;
            for (boolean crash : new boolean[] {true, false}) {
                LogFixture fixture = opened(disk -> disk);
                fixture.log.append(Batches.records(Compression.NONE, 60, 1), 1, 0);
                fixture.tasks.runAll();
                long before = fixture.log.lastIndex();
                fixture.openAtMost(files);
                fixture.log.installSnapshot(snapshot.bytes());
                fixture.tasks.runAll();
                done = fixture.durable.contains(snapshot.index());
                if (!crash) {
                    fixture.openFreely();
                    assertThat(fixture.durable).contains(snapshot.index());
                }
                boolean isInstalled = fixture.durable.contains(snapshot.index());
                fixture.kill();
                fixture.disk.powerLoss(Seeds.random(files));
                fixture.disk.setFaults(Faults.none());
                fixture.open();
                assertThat(fixture.report.created()).isFalse();
                assertThat(fixture.log.lastIndex()).isIn(snapshot.index(), isInstalled ? snapshot.index() : before);
                assertNothingIsSetAside(fixture);
                fixture.close();
            }
            return done;
        });
    }
}
