package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.recovery.UnopenedLog;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.EmptyBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a log that cannot open gives to its peers, and what a sole replica rebuilds from its segments. */
class UnopenedLogTest extends RecoveryFixture {
    private int readBytes(long index) throws IOException {
        return new UnopenedLog(fixture.disk, fixture.path(), 0)
                .read(index, 1 << 20)
                .readableBytes();
    }

    /** Leaves the segments 5, 10 and 15. */
    private void dropTheFirstSegmentAndClose() throws IOException {
        fixture.open();
        fixture.log.committed(append(18));
        fixture.log.retention().advanceLogStart(5);
        fixture.await(fixture.log.close());
    }

    private void deleteSnapshots() throws IOException {
        for (long index : SegmentFiles.numbers(fixture.disk, fixture.path(), SegmentFiles.SNAPSHOT)) {
            fixture.disk.delete(SegmentFiles.snapshot(fixture.path(), index));
        }
    }

    private boolean rebuildSnapshot() throws IOException {
        return fixture.directory.logs().rebuildSnapshot(LogFixture.ID, new byte[] {42}, fixture.config, fixture.now);
    }

    @Test
    void aPeerGetsTheBatchesAfterACorruptRecordButNoneAfterACorruptHeader() throws IOException {
        fixture.open();
        append(3);
        fixture.kill();
        long batch = size(segment(0)) / 3;
        fixture.disk.flip(segment(0), 100, 1);
        assertThat(readBytes(1)).isZero();
        assertThat(readBytes(2)).isEqualTo(2 * batch);

        fixture.disk.flip(segment(0), batch + Long.BYTES - 1, 4);
        assertThat(readBytes(2)).isZero();
        assertThat(readBytes(3)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPeerGetsNothingThatCompactionHasChanged(boolean inSnapshot) throws IOException {
        fixture.open();
        append(1);
        long first = fixture.log.sizeInBytes();
        ByteBuf empty = Unpooled.buffer();
        EmptyBatch.write(empty, 1, 3, 1);
        fixture.log.committed(fixture.log.append(empty, 1, 0));
        fixture.tasks.runAll();
        if (inSnapshot) {
            fixture.close();
        } else {
            fixture.kill();
        }

        assertThat(readBytes(1)).isEqualTo(inSnapshot ? 0 : first);
    }

    @Test
    void whatASnapshotCoversCountsAsCommitted() throws IOException {
        dropTheFirstSegmentAndClose();
        assertThat(new UnopenedLog(fixture.disk, fixture.path(), 3).committedIndex())
                .isEqualTo(18);
    }

    @Test
    void aRebuiltSnapshotKeepsTheOffsetsAndSharesNoIndexWithAFormerReplica() throws IOException {
        dropTheFirstSegmentAndClose();
        assertThat(rebuildSnapshot()).as("while a snapshot lists the segments").isFalse();
        deleteSnapshots();
        assertThat(rebuildSnapshot()).isTrue();

        fixture.kill();
        assertThat(fixture.open().logStartOffset()).isEqualTo(5);
        assertThat(fixture.log.logEndOffset()).isEqualTo(18);
        assertThat(fixture.log.firstIndex()).isGreaterThan(Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRebuiltSnapshotHidesNoCorruptOrMissingSegment(boolean missing) throws IOException {
        dropTheFirstSegmentAndClose();
        deleteSnapshots();
        if (missing) {
            fixture.disk.delete(segment(10));
        } else {
            write(segment(5), size(segment(5)), ByteBuffer.allocate(100));
        }
        rebuildSnapshot();

        fixture.kill();
        assertThat(fixture.tryOpen()).isInstanceOf(OpenResult.Damaged.class);
    }
}
