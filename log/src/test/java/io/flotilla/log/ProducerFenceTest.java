package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.producer.ProducerState.Check;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A marker fences its producer's older epochs exactly while it is in the log, and a restore forgets the producers before it. */
class ProducerFenceTest extends TransactionalLog {
    private ProducerState producers() {
        return fixture.log.producers();
    }

    /** Appends an abort marker of producer 7, and returns its index. */
    private long fence(int epoch) {
        end(new TransactionMarker(7, (short) epoch, ABORT, 10 * epoch));
        return fixture.log.lastIndex();
    }

    private long produce(int epoch, int sequence) {
        return fixture.log.append(Batches.produced(7, epoch, sequence, 1, 1), term, fixture.now);
    }

    private Check check(int epoch, int sequence) {
        return producers().check(7, (short) epoch, sequence, sequence);
    }

    private static Check fencedBy(int epoch) {
        return new Check.StaleEpoch((short) epoch);
    }

    private long restored() {
        return fixture.log.append(
                RaftEntryBatch.build(
                        UnpooledByteBufAllocator.DEFAULT, 0, 0, 5, RaftEntryBatch.Type.RESTORED, Unpooled.EMPTY_BUFFER),
                term,
                fixture.now);
    }

    @Test
    void aMarkerFencesAProducerThatWroteNothingAlsoAfterATruncationAndARestart() throws IOException {
        fence(3);
        commitAll();
        append("plain", "cut");
        fixture.log.truncateFrom(2);
        fixture.closeAndReopen();

        assertThat(fixture.report.scannedBytes()).isZero();
        assertThat(check(2, 0)).isEqualTo(fencedBy(3));
        assertThat(check(3, 0)).isEqualTo(new Check.Ok());
        assertThat(check(3, 1)).isEqualTo(new Check.NotTheFirst());
        assertThat(check(4, 0)).isEqualTo(new Check.Ok());
        assertThat(check(4, 1)).isEqualTo(new Check.OutOfOrder(0));
    }

    @Test
    void aBatchOfANewerEpochFencesTheMarkersEpoch() {
        fence(1);
        produce(2, 0);
        assertThat(check(1, 0)).isEqualTo(fencedBy(2));
    }

    @Test
    void eachTruncationBringsBackTheMarkerBeforeIt() {
        fence(1);
        fence(2);
        commitAll();
        long[] indexes = {fence(3), fence(4), fence(5)};

        for (int epoch = 4; epoch >= 2; epoch--) {
            fixture.log.truncateFrom(indexes[epoch - 2]);
            assertThat(check(1, 0)).isEqualTo(fencedBy(epoch));
            assertThat(producers().coordinatorEpoch(7)).isEqualTo(10 * epoch);
        }
    }

    /** Otherwise a truncation of that marker would leave a producer's batches in the log, and nothing to tell their repetition. */
    @Test
    void aProducerWithAnUncommittedMarkerDoesNotExpire() {
        produce(0, 0);
        commitAll();
        long marker = fence(1);
        fixture.log.tick(fixture.now + 2 * fixture.config.producerIdExpirationMs());

        fixture.log.truncateFrom(marker);
        assertThat(check(0, 0)).isInstanceOf(Check.Duplicate.class);
    }

    @Test
    void aKnownProducersMarkerIsFoundAtItsOffset() {
        append("plain", "0");
        fence(1);
        assertThat(producers().mayHaveMarkerFrom(7, 1)).isTrue();
        assertThat(producers().mayHaveMarkerFrom(7, 2)).isFalse();
        assertThat(producers().mayHaveMarkerFrom(8, 0)).isFalse();
    }

    @Test
    void aFollowersSnapshotHoldsTheLastMarkerBeforeItsEntriesAndNoLaterOne() throws IOException {
        fence(1);
        roll();
        fence(2);
        commitAll();
        fixture.log.retention().advanceLogStart(1);

        LogFixture follower = newFollower();
        assertThat(follower.log.producers().epoch(7)).isEqualTo((short) 1);
        replicateTo(follower);
        assertThat(follower.log.producers().epoch(7)).isEqualTo((short) 2);
        follower.close();
    }

    /** A producer takes an old duplicate for a success, so that answer would lose a batch that is not in the log. */
    @Test
    void aSequenceThatTheLogSkippedOrAnOlderEpochUsedIsNoDuplicate() {
        produce(0, 0);
        for (int sequence = 2; sequence < 12; sequence++) {
            fixture.log.committed(produce(0, sequence));
        }
        assertThat(check(0, 2)).isEqualTo(new Check.OldDuplicate());
        assertThat(check(0, 1)).isEqualTo(new Check.OutOfOrder(12));

        produce(1, 12);
        assertThat(check(1, 11)).isEqualTo(new Check.OutOfOrder(13));
    }

    @Test
    void aRestoreHidesOpenTransactionsUntilItIsCommittedAndFreesTheirProducerIds() {
        write(7, "a", "before");
        long first = fixture.log.lastIndex();
        long restore = restored();
        fixture.log.committed(first);
        assertThat(fixture.log.lastStableOffset()).isZero();
        assertThat(producers().openTransactions()).isEmpty();

        write(7, "b", "after");
        fixture.log.committed(restore + 1);
        assertThat(fixture.log.lastStableOffset()).isOne();
        assertThat(producers().transactions().firstOffsetOf(7)).isOne();
    }

    @Test
    void onlyATruncationOfTheRestoreItselfBringsTheProducersBack() {
        write(7, "a", "before");
        commitAll();
        long restore = restored();
        append("plain", "cut");

        fixture.log.truncateFrom(restore + 1);
        assertThat(producers().size()).isZero();
        assertThat(producers().openTransactions()).isEmpty();

        fixture.log.truncateFrom(restore);
        assertThat(check(0, 0)).isInstanceOf(Check.Duplicate.class);
        assertThat(producers().transactions().isOpen(7)).isTrue();
    }
}
