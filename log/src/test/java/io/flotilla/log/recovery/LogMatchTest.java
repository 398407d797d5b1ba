package io.flotilla.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of a peer's uncommitted batches may repair a log: only those that it provably held. This log had "a" and "b" in term 3. */
class LogMatchTest {
    private static final Path DIRECTORY = Path.of("/log");
    private static final Path SEGMENT = SegmentFiles.log(DIRECTORY, 0);
    private static final int OFFSET_AT = 7;
    private static final int TERM_AT = 15;
    private static final int CRC_AT = 20;
    private static final int VALUE_AT = 66;

    private final MemoryFileSystem disk = new MemoryFileSystem();
    private final ByteBuf own = batches(3, "a", "b");
    private final int second = own.readableBytes() / 2;

    private static ByteBuf batches(int term, String... values) {
        ByteBuf all = Unpooled.buffer();
        for (int i = 0; i < values.length; i++) {
            try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
                ByteBuf batch = builder.append(1, "key", values[i]).build();
                RecordBatch header = new RecordBatch().wrap(batch, 0);
                header.setBaseOffset(i);
                header.setPartitionLeaderEpoch(term);
                all.writeBytes(batch);
                batch.release();
            }
        }
        return all;
    }

    private void corrupt(int... positions) throws IOException {
        disk.createDirectories(DIRECTORY);
        SmallFiles.replace(disk, SEGMENT, own.nioBuffer());
        for (int position : positions) {
            disk.flip(SEGMENT, position, 8);
        }
    }

    /** The last index that matches, with these commit indexes. */
    private long match(ByteBuf peers, long committedHere, long committedThere) throws IOException {
        DamagedSpot spot = new DamagedSpot(0, 0, Long.MAX_VALUE, 1, 0, 0, committedHere);
        return new UnopenedLog(disk, DIRECTORY, committedHere)
                .match(spot, peers, committedThere)
                .lastIndex();
    }

    @Test
    void intactHeadersProveAMatch() throws IOException {
        corrupt(VALUE_AT);
        assertThat(match(batches(3, "a", "b"), 0, 0)).isEqualTo(2);
    }

    @Test
    void withoutHeadersOnlyWhatBothKnowToBeCommittedMatches() throws IOException {
        corrupt(OFFSET_AT, second + OFFSET_AT);
        assertThat(match(batches(3, "a", "b"), 2, 1)).isEqualTo(1);
        assertThat(match(batches(3, "a", "b"), 1, 2)).isEqualTo(1);
        assertThat(match(batches(3, "a", "b"), 2, 2)).isEqualTo(2);
    }

    @Test
    void theNextHeaderProvesAMatchOnlyInTheSameTerm() throws IOException {
        corrupt(OFFSET_AT);
        assertThat(match(batches(3, "a"), 0, 0)).isEqualTo(1);
        assertThat(match(batches(2, "x"), 0, 0)).isZero();
    }

    @Test
    void aHeaderProvesNothingWithAnotherTermOrAnotherCrc() throws IOException {
        corrupt(CRC_AT, second + TERM_AT);
        assertThat(match(batches(3, "a"), 0, 0)).isZero();
        corrupt(VALUE_AT);
        assertThat(match(batches(2, "a"), 0, 0)).isZero();
    }

    /** A forced recovery can commit an index twice. */
    @Test
    void aHeaderOfAnotherEntryEndsTheMatchEvenIfItIsCommitted() throws IOException {
        corrupt(VALUE_AT);
        assertThat(match(batches(4, "x", "y"), 2, 2)).isZero();
    }

    /** The rest would look like a torn write. */
    @Test
    void theStartOfALongerCorruptRangeDoesNotMatchAlone() throws IOException {
        corrupt(VALUE_AT, second + OFFSET_AT);
        assertThat(match(batches(3, "a"), 0, 0)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {OFFSET_AT, TERM_AT})
    void aPeersCorruptHeaderEndsTheMatch(int position) throws IOException {
        corrupt(OFFSET_AT, second + OFFSET_AT);
        ByteBuf peers = batches(3, "a", "b").setByte(second + position, 9);
        assertThat(match(peers, 2, 2)).isEqualTo(1);
    }
}
