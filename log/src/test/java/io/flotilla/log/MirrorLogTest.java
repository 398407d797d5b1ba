package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.inspect.Dump;
import io.flotilla.log.inspect.Fact;
import io.flotilla.log.mirror.MirrorCodec;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.mirror.MirrorMark.Progress;
import io.flotilla.log.producer.ProducerState.Check;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Mirror entries, and the producer state of a copy, through everything that happens to a log. */
class MirrorLogTest extends TransactionalLog {
    private static final MirrorMark STARTED =
            new MirrorMark(1, "source", new UUID(3, 4), Progress.startingAt(0, 17), List.of());

    private static MirrorMark promotedAt(long offset) {
        return STARTED.endedBy(new MirrorMark.Promoted(offset)).clearingProducers();
    }

    private long mark(MirrorMark mark) {
        ByteBuf entry = RaftEntryBatch.build(
                UnpooledByteBufAllocator.DEFAULT, 0, 1, 5, RaftEntryBatch.Type.MIRROR, MirrorCodec.encode(mark));
        return fixture.log.append(entry, 1, fixture.now);
    }

    private void produce(long producerId, int epoch, int sequence) {
        fixture.log.append(Batches.produced(producerId, epoch, sequence, 1, 1), 1, fixture.now);
    }

    private Check check(long producerId, int sequence) {
        return fixture.log.producers().check(producerId, (short) 0, sequence, sequence);
    }

    @Test
    void everyPhaseSurvivesACrashAndASnapshot() throws IOException {
        for (MirrorMark mark : List.of(
                STARTED.with(STARTED.progress().skipping(0, 9).withEpoch(4, 2).withEpoch(6, 3)),
                STARTED.endedBy(new MirrorMark.Stopped("diverged", "größer")),
                STARTED.endedBy(new MirrorMark.Opening(7)),
                promotedAt(7))) {
            mark(mark);
            append("a", "1");
            commitAll();
            crash();
            assertThat(fixture.log.mirror().latest()).isEqualTo(mark);
            fixture.closeAndReopen();
            fixture.closeAndReopen();
            assertThat(fixture.report.scannedBytes()).isZero();
            assertThat(fixture.log.mirror().latest()).isEqualTo(mark);
        }
    }

    @Test
    void aMalformedEntryIsRefused() {
        ByteBuf value = MirrorCodec.encode(STARTED);
        assertThatThrownBy(() -> MirrorCodec.decode(value.slice(0, 20))).isInstanceOf(InvalidBatchException.class);
        assertThatThrownBy(() -> MirrorCodec.decode(value.setByte(0, 9))).hasMessageContaining("unknown version 9");
    }

    @Test
    void anEpochWithoutBatchesIsNotTheLastOne() {
        Progress progress = STARTED.progress().withEpoch(3, 0).withEpoch(5, 10);
        assertThat(progress.lastEpoch(10)).isEqualTo(3);
        assertThat(progress.lastEpoch(11)).isEqualTo(5);
        assertThat(progress.withEpoch(6, 10).lastEpoch(10)).isEqualTo(3);
    }

    @Test
    void thePromotionForgetsProducersAndKeepsAbortedRanges() throws IOException {
        mark(STARTED);
        produce(7, 0, 0);
        write(8, "a", "aborted");
        end(8, ABORT);
        assertThat(check(7, 0)).isInstanceOf(Check.Duplicate.class);
        mark(promotedAt(3));
        assertThat(check(7, 0)).isEqualTo(new Check.Ok());
        produce(7, 0, 0);
        write(8, "b", "committed");
        end(8, COMMIT);
        commitAll();

        crash();
        assertThat(((Check.Duplicate) check(7, 0)).baseOffset()).isEqualTo(3);
        fixture.closeAndReopen();
        assertThat(((Check.Duplicate) check(7, 0)).baseOffset()).isEqualTo(3);
        assertThat(readCommitted()).containsExactly("key=p", "key=p", "b=committed");
    }

    @Test
    void aTruncationBringsBackWhatAnEntryCleared() {
        mark(STARTED);
        produce(7, 0, 0);
        write(8, "a", "aborted");
        commitAll();
        long index = mark(STARTED.clearingProducers());
        produce(7, 0, 5);
        write(8, "b", "lost");
        assertThat(fixture.log.lastStableOffset()).isEqualTo(1);

        fixture.log.truncateFrom(index);
        assertThat(fixture.log.mirror().latest()).isEqualTo(STARTED);
        assertThat(check(7, 1)).isEqualTo(new Check.Ok());
        end(8, ABORT);
        commitAll();
        assertThat(fixture.log.lastStableOffset()).isEqualTo(3);
        assertThat(readCommitted()).containsExactly("key=p");
    }

    @Test
    void aSkipReleasesTheStableOffsetOnceItIsCommitted() {
        mark(STARTED);
        write(8, "a", "its marker is lost");
        append("b", "1");
        commitAll();
        mark(STARTED.with(STARTED.progress().skipping(2, 3)).clearingProducers());
        assertThat(fixture.log.lastStableOffset()).isZero();
        commitAll();
        assertThat(fixture.log.lastStableOffset()).isEqualTo(2);
    }

    @Test
    void epochsMayGoBackAndMarkersMayLackRecords() {
        mark(STARTED);
        end(new TransactionMarker(8, (short) 9, ABORT, 40));
        produce(8, 9, 77);
        write(8, "a", "aborted");
        end(new TransactionMarker(8, (short) 0, ABORT, 0));
        write(8, "b", "committed");
        end(8, COMMIT);
        end(8, ABORT);
        commitAll();
        assertThat(fixture.log.lastStableOffset()).isEqualTo(7);
        assertThat(readCommitted()).containsExactly("key=p", "b=committed");
    }

    @Test
    void aFollowerGetsTheStateBeforeTheFirstSegmentAndReplaysTheRest() throws IOException {
        long far = 5_000_000_000L;
        mark(STARTED);
        for (long from = 0; from < far; from = fixture.log.logEndOffset()) {
            ByteBuf gap = Unpooled.buffer();
            EmptyBatch.write(gap, from, Math.min(far, from + Integer.MAX_VALUE), 1);
            fixture.log.append(gap, 1, fixture.now);
        }
        fixture.log.append(Batches.logStart(far), 1, fixture.now);
        commitAll();
        produce(7, 0, 0);
        mark(promotedAt(far + 1));
        commitAll();

        LogFixture follower = newFollower();
        assertThat(follower.log.firstIndex()).isGreaterThan(far);
        assertThat(follower.log.mirror().latest()).isEqualTo(STARTED);
        replicateTo(follower);
        assertThat(follower.log.mirror().latest()).isEqualTo(promotedAt(far + 1));
        assertThat(follower.log.producers().size()).isZero();
        follower.close();
    }

    @Test
    void theSourcesElectionsDoNotGrowTheState() {
        for (int epoch = 0; epoch < 500; epoch++) {
            mark(STARTED.with(STARTED.progress().withEpoch(epoch, 0)));
            fixture.log.committed(fixture.log.lastIndex());
        }
        ByteBuf state = Unpooled.buffer();
        fixture.log.mirror().writeTo(state);
        assertThat(state.readInt()).isEqualTo(2);
    }

    @Test
    void aDumpShowsTheEntryAndTheSnapshot() throws IOException {
        append("a", "1");
        mark(promotedAt(1));
        commitAll();
        fixture.closeAndReopen();
        List<Fact> facts = new ArrayList<>();
        new Dump(fixture.disk, true, (dumped, record) -> false, facts::add).directory(fixture.path());
        assertThat(facts)
                .filteredOn(fact -> Long.valueOf(1).equals(fact.fields().get("promotedAt")))
                .extracting(fact -> fact.kind() + " " + fact.fields().get("sourceClusterId"))
                .containsExactlyInAnyOrder("raft-entry source", "mirror source");
    }
}
