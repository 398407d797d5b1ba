package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.model.CompactionSettings;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.HashSecret;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.KeptRecords;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What compaction must not touch, and what it must not overlook, at the edges of its settings and its memory. */
class CompactionLimitsTest extends TransactionalLog {
    private static final long AMPLE_MEMORY = 1 << 20;

    private void compact(long deleteRetentionMs, long keyMapBytes) throws IOException {
        CompactionSettings settings =
                new CompactionSettings(0, deleteRetentionMs, -1, keyMapBytes, new HashSecret(1, 2));
        compact(fixture.log.compaction().plan(settings, EVERYWHERE, fixture.now));
    }

    /** Gives the next compaction something to do, after {@code delete.retention.ms}. */
    private void appendLater() {
        fixture.now += RETENTION_MS;
        append("filler", "x");
        roll();
    }

    @Test
    void aMarkerReplacesNoRecordThatHasItsKey() throws IOException {
        append("\0\0\0\1", "mine");
        write(7, "a", "1");
        end(7, COMMIT);
        roll();
        compact(EVERYWHERE);

        assertThat(readCommitted()).containsExactly("\0\0\0\1=mine", "a=1");
    }

    /** Compaction reads the aborted transactions a window at a time, and passes the log twice. */
    @Test
    void abortedRecordsGoAlsoFromALongLog() throws IOException {
        write(7, "a", "aborted");
        end(7, ABORT);
        ByteBuf gap = Unpooled.buffer();
        EmptyBatch.write(gap, 2, 100_000, term);
        fixture.log.append(gap, term, fixture.now);
        write(8, "b", "committed");
        end(8, COMMIT);
        roll();
        compact(EVERYWHERE);

        assertThat(readCommitted()).containsExactly("b=committed");
    }

    /** With 160 bytes, the table of replaced records ends at offset 40. */
    @Test
    void aDeletedRecordGoesFromABatchThatTheMemoryCoversInPart() throws IOException {
        for (int i = 0; i < 39; i++) {
            append("a", "old");
        }
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            builder.append(fixture.now, "a", "new").append(fixture.now, "b", "deleted");
            fixture.log.append(builder.build(), term, fixture.now);
        }
        append("b", null);
        roll();
        compact(RETENTION_MS, 160);

        assertThat(readCommitted()).containsExactly("a=new", "b=null");
    }

    @Test
    void theLongestDeleteRetentionKeepsATombstone() throws IOException {
        append("a", null);
        for (int i = 0; i < 3; i++) {
            appendLater();
            compact(Long.MAX_VALUE, AMPLE_MEMORY);
        }

        assertThat(readCommitted()).contains("a=null");
    }

    /** A reader may just have seen the record that it deletes. */
    @Test
    void aCopiedTombstoneWithAnExpiredHorizonOutlivesThisLogsFirstPass() throws IOException {
        append("a", "1");
        roll();
        compact(EVERYWHERE);
        ByteBuf tombstone = record("a", null, fixture.now);
        ByteBuf copied = Unpooled.buffer();
        KeptRecords.write(new RecordBatch().wrap(tombstone, 0), BitSet.valueOf(new long[] {1}), fixture.now, copied);
        tombstone.release();
        fixture.log.append(copied, term, fixture.now);
        appendLater();
        compact(EVERYWHERE);

        assertThat(readCommitted()).containsExactly("a=null", "filler=x");
    }

    @Test
    void aMarkerStaysInThePassThatFirstMeetsItAndWhileAReplicaEndsJustBeforeIt() throws IOException {
        write(7, "a", "aborted");
        long beforeMarker = fixture.log.lastIndex();
        end(7, ABORT);
        write(7, "b", "committed");
        end(7, COMMIT);
        roll();
        compact(0, AMPLE_MEMORY);
        assertThat(markers()).containsExactly(1L, 3L);

        appendLater();
        compact(beforeMarker);
        assertThat(markers()).containsExactly(1L, 3L);
    }

    @Test
    void aCopyOfACompactedLogRecognizesTheRetriesOfAllProducers() throws IOException {
        for (int sequence = 0; sequence < 2; sequence++) {
            for (int producer = 0; producer < 10; producer++) {
                fixture.log.append(Batches.produced(producer, 0, sequence, 1, 10), term, fixture.now);
            }
        }
        roll();
        compact(EVERYWHERE);
        LogFixture follower = newFollower();
        replicateTo(follower);

        for (int producer = 0; producer < 10; producer++) {
            for (int sequence = 0; sequence < 2; sequence++) {
                assertThat(follower.log.producers().check(producer, (short) 0, sequence, sequence))
                        .isInstanceOf(ProducerState.Check.Duplicate.class);
            }
        }
        follower.close();
    }

    @Test
    void recordsFromAHoldOnStay() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        append("a", "3");
        append("a", "4");
        roll();
        fixture.log.compaction().holdFrom(() -> 2);
        compact(EVERYWHERE);

        assertThat(readCommitted()).containsExactly("a=2", "a=3", "a=4");
    }

    @Test
    void segmentsThatAreCommittedButNotYetSyncedHereStay() {
        append("a", "1");
        append("a", "2");
        fixture.log.roll();
        fixture.log.committed(2);
        assertThat(plan(0, EVERYWHERE)).isNull();

        fixture.tasks.runAll();
        assertThat(plan(0, EVERYWHERE)).isNotNull();
    }

    @Test
    void readersOfTheCacheSeeACompactionToo() throws IOException {
        append("a", "1");
        append("a", "2");
        fixture.log.roll();
        fixture.fetch(0, 2, 1 << 20).bytes().release();
        commitAll();
        compact(EVERYWHERE);

        assertThat(readCommitted()).containsExactly("a=2");
    }

    /** No CRC covers the base offset, and an empty batch would get a good one. */
    @Test
    void aCorruptOffsetIsReportedAndNotCompacted() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        fixture.disk.flip(SegmentFiles.log(fixture.path(), 0), Long.BYTES - 1, 4);

        assertThatThrownBy(() -> compact(EVERYWHERE)).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void anEmptyKeyIsAKeyAndNoRecordWithoutOneReplacesIt() throws IOException {
        append("", "kept");
        append(null, "dropped");
        appendLater();
        compact(EVERYWHERE);

        assertThat(readCommitted()).containsExactly("=kept", "filler=x");
    }

    @Test
    void neitherAnEmptyValueNorAHeaderWithoutOneMakesATombstone() throws IOException {
        append("a", "");
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            ByteBuf key = Unpooled.wrappedBuffer(new byte[] {'b'});
            ByteBuf value = Unpooled.wrappedBuffer(new byte[] {'1'});
            builder.append(fixture.now, key, value, List.of(new RecordHeader("header", null)));
            fixture.log.append(builder.build(), term, fixture.now);
        }
        for (int i = 0; i < 2; i++) {
            appendLater();
            compact(EVERYWHERE);
        }

        assertThat(readCommitted()).containsExactly("a=", "b=1", "filler=x");
    }

    /** Its segment keeps its size, and must still be rewritten: without the marker, a copy would wait for it forever. */
    @Test
    void aCommittedBatchInASegmentOfItsOwnStaysVisibleAfterItsMarkerHasGone() throws IOException {
        write(7, "a", "x".repeat(1000));
        end(7, COMMIT);
        fixture.now += fixture.config.producerIdExpirationMs();
        for (int i = 0; i < 3; i++) {
            appendLater();
            compact(EVERYWHERE);
        }
        assertThat(markers()).isEmpty();
        LogFixture follower = newFollower();
        replicateTo(follower);

        assertThat(readCommitted(follower, 1 << 20)).hasSize(2).isEqualTo(readCommitted());
        follower.close();
    }
}
