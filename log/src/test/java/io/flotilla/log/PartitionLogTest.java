package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;

import io.flotilla.log.compact.Retention;
import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.model.Configuration;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.SegmentInfo;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionLogTest {
    private final LogFixture fixture = new LogFixture();

    @Test
    void stampsOffsetAndTermAndNothingElse() throws IOException {
        fixture.open();
        ByteBuf batch = Batches.records(Compression.LZ4, 10, 1, 2);
        ByteBuf original = batch.copy();
        fixture.log.append(Batches.leaderChange(1, 4), 4, 0);
        fixture.log.append(Batches.records(Compression.NONE, 10, 1, 2, 3), 4, 0);
        fixture.log.append(batch, 4, 0);
        ReadResult.Batches read = fixture.entries(5, 6, 1000);
        RecordBatch stamped = new RecordBatch().wrap(read.bytes(), 0);
        assertThat(stamped.baseOffset()).isEqualTo(3);
        assertThat(stamped.partitionLeaderEpoch()).isEqualTo(4);
        assertThat(stamped.isCrcValid()).isTrue();
        stamped.setBaseOffset(0);
        stamped.setPartitionLeaderEpoch(-1);
        assertThat(read.bytes()).isEqualTo(original);
        read.bytes().release();
        original.release();
        fixture.close();
    }

    @Test
    void reportsDurabilityOnceTheRoundIsDone() throws IOException {
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 10, 1, 2, 3), 1, 0);
        assertThat(fixture.log.lastIndex()).isEqualTo(3);
        assertThat(fixture.log.durableIndex()).isZero();
        assertThat(fixture.log.unflushedBytes()).isPositive();
        fixture.tasks.runAll();
        assertThat(fixture.durable).containsExactly(3L);
        assertThat(fixture.log.durableIndex()).isEqualTo(3);
        assertThat(fixture.log.unflushedBytes()).isZero();
        fixture.close();
    }

    @Test
    void whatNobodyWaitsForIsWrittenWithSomethingElse() throws IOException {
        fixture.open();
        fixture.log.append(Batches.leaderChange(1, 1), 1, 0);
        fixture.tasks.runAll();
        fixture.durable.clear();

        fixture.log.appendReplicated(replicated(0, 10), 0, false);
        fixture.tasks.runAll();
        assertThat(fixture.durable).isEmpty();
        fixture.log.appendReplicated(replicated(1, 10), 0, true);
        fixture.tasks.runAll();
        assertThat(fixture.durable).containsExactly(3L);
        fixture.close();
    }

    @Test
    void whatNobodyWaitsForIsWrittenWhenItIsMuchOrTheOwnerWantsIt() throws IOException {
        fixture.open();
        fixture.log.append(Batches.leaderChange(1, 1), 1, 0);
        fixture.log.appendReplicated(replicated(0, 10), 0, false);
        fixture.tasks.runAll();
        fixture.durable.clear();

        fixture.log.appendReplicated(replicated(1, 40 << 10), 0, false);
        fixture.log.appendReplicated(replicated(2, 900 << 10), 0, false);
        fixture.tasks.runAll();
        assertThat(fixture.durable).isEmpty();
        fixture.log.appendReplicated(replicated(3, 100 << 10), 0, false);
        fixture.tasks.runAll();
        assertThat(fixture.durable).endsWith(5L);

        fixture.log.appendReplicated(replicated(4, 10), 0, false);
        fixture.log.flush();
        fixture.tasks.runAll();
        assertThat(fixture.durable).endsWith(6L);
        fixture.close();
    }

    /** One record as a leader of term 1 sends it. */
    private static ByteBuf replicated(long offset, int valueBytes) {
        ByteBuf batch = Batches.records(Compression.NONE, valueBytes, 1);
        RecordBatch view = new RecordBatch().wrap(batch, batch.readerIndex());
        view.setBaseOffset(offset);
        view.setPartitionLeaderEpoch(1);
        return batch;
    }

    @Test
    void aReportThatATruncationOvertookIsVoid() throws IOException {
        fixture.open();
        for (int i = 0; i < 3; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 10, 1), 1, 0);
        }
        fixture.tasks.runLoop();
        fixture.tasks.runBackground();
        // The report about three entries is on its way; the second and third are replaced by entries equal to the eye.
        fixture.log.truncateFrom(2);
        fixture.log.append(Batches.records(Compression.NONE, 10, 1), 1, 0);
        fixture.log.append(Batches.records(Compression.NONE, 10, 1), 1, 0);
        fixture.tasks.runLoop();
        assertThat(fixture.durable).isEmpty();
        assertThat(fixture.log.durableIndex()).isLessThanOrEqualTo(1);
        fixture.tasks.runAll();
        assertThat(fixture.durable).endsWith(3L);
        fixture.close();
    }

    @Test
    void aCleanStopLeavesNothingToScan() throws IOException {
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 10, 1, 2, 3), 1, 0);
        fixture.log.committed(3);
        fixture.log.append(Batches.records(Compression.NONE, 10, 4), 1, 0);
        fixture.closeAndReopen();
        assertThat(fixture.log.lastIndex()).isEqualTo(4);
        assertThat(fixture.log.committedIndex()).isEqualTo(3);
        fixture.log.committed(4);
        fixture.closeAndReopen();
        assertThat(fixture.report.scannedBytes()).isZero();
        fixture.close();
    }

    @Test
    void keepsNoFileOpenOnceItIsClosed() throws IOException {
        CountingFiles counting = new CountingFiles(fixture.disk);
        fixture.files = counting;
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 10, 1), 1, 0);
        fixture.close();
        assertThat(counting.mostOpen).isPositive();
        assertThat(counting.open).isZero();
    }

    @Test
    void refusesBatchesOutOfOrderAndKeepsThoseBefore() throws IOException {
        fixture.open();
        ByteBuf two = Batches.records(Compression.NONE, 10, 1);
        ByteBuf second = Batches.records(Compression.NONE, 10, 2);
        new RecordBatch().wrap(two, 0).setPartitionLeaderEpoch(1);
        new RecordBatch().wrap(second, 0).setBaseOffset(5);
        two.writeBytes(second);
        second.release();
        assertThatThrownBy(() -> fixture.log.appendReplicated(two, 0, true))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("base offset 5 where 1 belongs");
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
        fixture.closeAndReopen();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
        fixture.close();
    }

    @Test
    void refusesAFallingTermAndATruncationOfTheCommitted() throws IOException {
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 10, 1, 2), 3, 0);
        assertThatThrownBy(() -> fixture.log.append(Batches.leaderChange(1, 2), 2, 0))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> fixture.log.truncateFrom(2)).isInstanceOf(IllegalArgumentException.class);
        // What is yet to come is not committed by that.
        fixture.log.committed(99);
        assertThatThrownBy(() -> fixture.log.truncateFrom(1)).isInstanceOf(IllegalArgumentException.class);
        fixture.log.append(Batches.records(Compression.NONE, 10, 3), 3, 0);
        fixture.log.truncateFrom(3);
        assertThat(fixture.log.lastIndex()).isEqualTo(2);
        fixture.close();
    }

    @Test
    void remembersConfigurationsAndTakesThemBack() throws IOException {
        fixture.open();
        fixture.log.append(Batches.voters(new byte[] {1}), 1, 0);
        fixture.log.committed(1);
        fixture.log.append(Batches.voters(new byte[] {2}), 1, 0);
        fixture.closeAndReopen();
        assertThat(fixture.log.configurations())
                .extracting(Configuration::index)
                .containsExactly(0L, 1L, 2L);
        assertThat(fixture.log.configurations().get(0).bytes()).containsExactly(42);
        assertThat(fixture.log.configurations().get(2).bytes()).containsExactly(2);
        fixture.log.truncateFrom(2);
        assertThat(fixture.log.configurations())
                .extracting(Configuration::index)
                .containsExactly(0L, 1L);
        fixture.close();
    }

    /** Also if a snapshot was taken before, for when the entry is committed. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void anAgreedLogStartTakesEffectWhenCommittedAndOutlivesACrash(int recordsAfterIt) throws IOException {
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 10, 1, 2, 3), 1, 0);
        fixture.log.append(Batches.logStart(2), 1, 0);
        for (int i = 0; i < recordsAfterIt; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 100, i), 1, 0);
        }
        fixture.tasks.runAll();
        fixture.log.committed(3);
        assertThat(fixture.log.logStartOffset()).isZero();
        fixture.log.committed(fixture.log.lastIndex());
        assertThat(fixture.log.logStartOffset()).isEqualTo(2);
        fixture.directory.markCommitted();
        fixture.tasks.runAll();
        fixture.kill();
        fixture.open();
        assertThat(fixture.log.logStartOffset()).isEqualTo(2);
        fixture.close();
    }

    @Test
    void aLogStartThatIsTakenBackDeletesNothing() throws IOException {
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 10, 1, 2, 3), 1, 0);
        fixture.log.append(Batches.logStart(2), 1, 0);
        fixture.log.truncateFrom(4);
        fixture.log.append(Batches.leaderChange(2, 2), 2, 0);
        fixture.log.committed(4);
        assertThat(fixture.log.logStartOffset()).isZero();
        fixture.close();
    }

    @Test
    void rollsByTimeAfterTheClockWasSetBack() throws IOException {
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 10, 1), 1, 90_000_000);
        fixture.log.tick(5000);
        fixture.log.tick(5999);
        assertThat(fixture.log.segments()).hasSize(1);
        fixture.log.tick(6000);
        assertThat(fixture.log.segments()).hasSize(2);
        fixture.close();
    }

    /** As when a replica copies its log: its leader has segments of the same ages. */
    @Test
    void rollsByTimestampsWhereMuchTimeComesAtOnce() throws IOException {
        fixture.open();
        for (long timestamp : new long[] {500, 1499, 20, 1500, 20, 2499, 2500}) {
            fixture.log.append(Batches.records(Compression.NONE, 10, timestamp), 1, 2500);
        }
        assertThat(fixture.log.segments()).extracting(SegmentInfo::baseOffset).containsExactly(0L, 3L, 6L);
        fixture.close();
    }

    @Test
    void rollsByTimeWithOrWithoutAppends() throws IOException {
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 10, 1), 1, 5000);
        fixture.log.append(Batches.records(Compression.NONE, 10, 1), 1, 5999);
        assertThat(fixture.log.segments()).hasSize(1);
        fixture.log.append(Batches.records(Compression.NONE, 10, 1), 1, 6000);
        assertThat(fixture.log.segments())
                .extracting(SegmentInfo::baseOffset, SegmentInfo::nextOffset)
                .containsExactly(tuple(0L, 2L), tuple(2L, 3L));
        fixture.log.tick(6999);
        assertThat(fixture.log.segments()).hasSize(2);
        fixture.log.tick(7000);
        assertThat(fixture.log.segments()).hasSize(3);
        fixture.log.tick(9000);
        assertThat(fixture.log.segments()).hasSize(3);
        fixture.closeAndReopen();
        assertThat(fixture.log.segments()).hasSize(3);
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartsDoNotKeepASegmentFromAgeing(boolean killed) throws IOException {
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 10, fixture.now), 1, fixture.now);
        fixture.log.committed(1);
        fixture.tasks.runAll();
        for (int restart = 0; restart < 2; restart++) {
            fixture.now += fixture.config.segmentMs() / 2;
            if (killed) {
                fixture.kill();
                fixture.open();
            } else {
                fixture.closeAndReopen();
            }
            assertThat(fixture.log.segments()).hasSize(1);
        }
        fixture.log.tick(fixture.now);
        assertThat(fixture.log.segments()).hasSize(2);
        fixture.close();
    }

    @Test
    void raftEntriesAloneNeverRollASegment() throws IOException {
        fixture.open();
        for (int term = 1; term < 40; term++) {
            fixture.log.append(Batches.leaderChange(1, term), term, term * 1000L);
            fixture.log.tick(term * 1000L);
        }
        assertThat(fixture.log.segments()).hasSize(1);
        assertThat(fixture.log.sizeInBytes()).isGreaterThan(1024);
        fixture.closeAndReopen();
        assertThat(fixture.log.lastTerm()).isEqualTo(39);
        fixture.close();
    }

    @Test
    void keepsASegmentWhoseLastRaftEntryIsNotCommitted() throws IOException {
        fixture.open();
        for (int i = 0; i < 5; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 100, i), 1, 0);
        }
        fixture.log.append(Batches.leaderChange(1, 2), 2, 0);
        fixture.log.append(Batches.records(Compression.NONE, 100, 5), 2, 0);
        assertThat(fixture.log.segments()).extracting(SegmentInfo::baseOffset).containsExactly(0L, 5L);
        fixture.log.committed(5);
        fixture.log.retention().advanceLogStart(5);
        fixture.log.truncateFrom(6);
        assertThat(fixture.log.lastIndex()).isEqualTo(5);
        assertThat(fixture.log.firstIndex()).isEqualTo(1);
        fixture.closeAndReopen();
        assertThat(fixture.log.lastIndex()).isEqualTo(5);
        fixture.close();
    }

    /** Its disk is slower than those of a majority, and its files cannot be read before they are written. */
    @Test
    void keepsInMemoryWhatIsCommittedAndNotYetWrittenHere() throws IOException {
        fixture.open();
        for (int i = 0; i < 20; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 100, i), 1, 0);
        }
        long all = fixture.log.tail().bytes();
        fixture.log.committed(20);
        assertThat(fixture.log.tail().bytes()).isEqualTo(all);
        fixture.close();
    }

    @Test
    void givesBackMemoryOnceDurableAndCommitted() throws IOException {
        fixture.open();
        for (int i = 0; i < 20; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 100, i), 1, 0);
        }
        long all = fixture.log.tail().bytes();
        fixture.tasks.runAll();
        assertThat(fixture.log.tail().bytes()).isEqualTo(all);
        fixture.log.committed(20);
        assertThat(fixture.log.tail().bytes()).isBetween(1L, 300L);
        fixture.log.tick(1);
        fixture.log.tick(2);
        assertThat(fixture.log.tail().bytes()).isZero();
        fixture.close();
    }

    @Test
    void expiresSilentProducers() throws IOException {
        fixture.open();
        fixture.log.append(Batches.produced(7, 0, 0, 1, 10), 1, 1000);
        fixture.log.committed(1);
        fixture.log.tick(60_000);
        assertThat(fixture.log.producers().size()).isEqualTo(1);
        fixture.log.tick(62_000);
        assertThat(fixture.log.producers().size()).isZero();
        fixture.close();
    }

    @Test
    void producersThatWereForgottenStayForgottenAfterACrash() throws IOException {
        int producers = LogRetention.MOST_FORGOTTEN_PRODUCERS;
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(1 << 20)
                .segmentMs(1_000_000)
                .indexIntervalBytes(4096)
                .maxProducerIds(2 * producers)
                .cacheBytes(0)
                .build();
        fixture.open();
        for (int id = 0; id < producers; id++) {
            fixture.log.append(Batches.produced(id, 0, 0, 1, 10), 1, 1000);
        }
        fixture.log.committed(fixture.log.lastIndex());
        fixture.tasks.runAll();
        fixture.log.tick(62_000);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(producers);
        assertThat(fixture.log.producers().size()).isZero();
        fixture.close();
    }

    @Test
    void manyProducersExpireInSlices() throws IOException {
        int slice = LogRetention.PRODUCERS_PER_SLICE;
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(1 << 20)
                .segmentMs(1_000_000)
                .indexIntervalBytes(4096)
                .maxProducerIds(10 * slice)
                .cacheBytes(0)
                .build();
        fixture.open();
        for (int id = 0; id < 2 * slice + 1; id++) {
            fixture.log.append(Batches.produced(id, 0, 0, 1, 10), 1, 1000);
        }
        fixture.log.committed(fixture.log.lastIndex());
        fixture.tasks.runAll();

        fixture.log.tick(62_000);
        assertThat(fixture.log.producers().size()).isEqualTo(slice + 1);
        assertThat(fixture.log.retention().forgetProducers(62_000, 60_000)).isTrue();
        assertThat(fixture.log.producers().size()).isEqualTo(1);
        assertThat(fixture.log.retention().forgetProducers(62_000, 60_000)).isFalse();
        assertThat(fixture.log.producers().size()).isZero();
        fixture.close();
    }

    @Test
    void refusesAPartOfABatchAndABatchThatTakesNoOffset() throws IOException {
        LogFixture follower = new LogFixture();
        follower.open();
        ByteBuf part = Batches.zeros(100).writerIndex(80);
        assertThatThrownBy(() -> follower.log.appendReplicated(part, 0, true)).hasMessageContaining("No whole batch");
        ByteBuf backwards = Unpooled.buffer();
        EmptyBatch.write(backwards, 0, -1, 1);
        assertThatThrownBy(() -> follower.log.appendReplicated(backwards, 0, true))
                .hasMessageContaining("last offset delta");
        assertThat(follower.log.lastIndex()).isZero();
        follower.close();
    }

    @Test
    void aLogStartBeforeATruncationStillTakesEffect() throws IOException {
        LogFixture follower = new LogFixture();
        follower.open().append(Batches.zeros(10), 1, 0);
        long index = follower.log.append(Batches.logStart(1), 1, 0);
        follower.log.append(Batches.zeros(10), 1, 0);
        follower.log.truncateFrom(index + 1);
        follower.log.committed(index);

        assertThat(follower.log.logStartOffset()).isEqualTo(1);
        follower.close();
    }

    @Test
    void recordsWithoutTimestampsAgeFromTheirAppend() throws IOException {
        LogFixture leader = new LogFixture();
        leader.open().append(Batches.records(Compression.NONE, 10, RecordBatch.NO_TIMESTAMP), 1, 5_000);

        assertThat(Retention.logStart(leader.log.segments(), 1_000, Retention.UNLIMITED, 6_000, 1))
                .isZero();
        assertThat(Retention.logStart(leader.log.segments(), 1_000, Retention.UNLIMITED, 6_001, 1))
                .isEqualTo(1);
        leader.close();
    }

    @Test
    void anEntryInThePlaceOfATruncatedOneIsNotDurableBeforeItsOwnWrite() throws IOException {
        LogFixture follower = new LogFixture();
        follower.open().append(Batches.zeros(10), 1, 0);
        follower.log.append(Batches.zeros(10), 1, 0);
        follower.tasks.runAll();
        follower.log.truncateFrom(2);
        follower.log.append(Batches.leaderChange(2, 2), 2, 0);

        assertThat(follower.log.durableIndex()).isEqualTo(1);
        follower.close();
    }

    @Test
    void aStopWithUncommittedEntriesForgetsNoCommittedBatchOfAProducer() throws IOException {
        LogFixture leader = new LogFixture();
        leader.open().committed(leader.log.append(Batches.produced(7, 0, 0, 1, 10), 1, leader.now));
        leader.log.append(Batches.zeros(10), 1, leader.now);

        assertThat(leader.closeAndReopen().producers().check(7, (short) 0, 0, 0))
                .isInstanceOf(ProducerState.Check.Duplicate.class);
        leader.close();
    }
}
