package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which of its pages a log reads so that the system keeps them. */
class CachedRecordsTest {
    /** Batches in a piece. */
    private static final int PIECE = 4;

    private final LogFixture fixture = new LogFixture();
    private final CountingFiles disk = new CountingFiles(fixture.disk);
    private final long batchBytes = batchBytes();

    private static ByteBuf batch() {
        return Batches.zeros(CachedRecords.PIECE_BYTES / PIECE);
    }

    private static long batchBytes() {
        ByteBuf batch = batch();
        int bytes = batch.readableBytes();
        batch.release();
        return bytes;
    }

    private void open(int batchesInASegment) throws IOException {
        fixture.files = disk;
        fixture.config = new LogConfig((int) batchBytes * batchesInASegment, 1_000_000, 4096, 0, false, 60_000, 100, 0);
        fixture.open();
        disk.opened.clear();
    }

    @AfterEach
    void close() {
        fixture.close();
        assertThat(disk.open).isZero();
    }

    private void lead(int batches) {
        for (int i = 0; i < batches; i++) {
            fixture.log.append(batch(), 1, 0);
            fixture.tasks.runAll();
        }
    }

    private void follow(int batches) {
        for (int i = 0; i < batches; i++) {
            ByteBuf batch = batch();
            RecordBatch header = new RecordBatch().wrap(batch, 0);
            header.setBaseOffset(fixture.log.logEndOffset());
            header.setPartitionLeaderEpoch(1);
            fixture.log.appendReplicated(batch, 0, true);
            fixture.tasks.runAll();
        }
    }

    /** Position and length of so many batches, from one on. */
    private List<Long> range(int first, int batches) {
        return List.of(first * batchBytes, batches * batchBytes);
    }

    @Test
    void aLeaderReadsEachPieceTwiceWhenTheNextIsWhole() throws IOException {
        open(100);
        lead(2 * PIECE);
        assertThat(disk.prefetched).isEmpty();

        lead(PIECE + 1);
        assertThat(disk.prefetched)
                .containsExactly(range(0, PIECE), range(0, PIECE), range(PIECE, PIECE), range(PIECE, PIECE));
    }

    @Test
    void whatWasAppendedAsAFollowerIsNotRead() throws IOException {
        open(100);
        lead(1);
        follow(3 * PIECE);
        lead(2 * PIECE + 1);

        List<Long> ledAgain = range(1 + 3 * PIECE, PIECE);
        assertThat(disk.prefetched).containsExactly(range(0, 1), range(0, 1), ledAgain, ledAgain);
    }

    @Test
    void aPieceEndsWithItsSegment() throws IOException {
        open(2);
        lead(7);

        assertThat(disk.prefetched).hasSize(4).containsOnly(range(0, 2));
        assertThat(disk.opened)
                .containsExactly(SegmentFiles.log(fixture.path(), 0), SegmentFiles.log(fixture.path(), 2));
    }

    @Test
    void piecesDoNotPileUpBehindASlowDisk() throws IOException {
        open(100);
        for (int i = 0; i < 5 * PIECE; i++) {
            fixture.log.append(batch(), 1, 0);
        }
        fixture.tasks.runAll();

        assertThat(disk.prefetched).containsExactly(range(0, PIECE), range(0, PIECE));
    }
}
