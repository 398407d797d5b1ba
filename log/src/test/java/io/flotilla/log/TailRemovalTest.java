package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.mirror.Hold;
import io.flotilla.log.mirror.MirrorCodec;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.mirror.MirrorMark.Progress;
import io.flotilla.log.mirror.Removal;
import io.flotilla.wire.record.RaftEntryBatch;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A mirror's hold, and the removal that a failover at a cut puts in its place. The cut has stable offset 3 and ends at 6. */
class TailRemovalTest extends TransactionalLog {
    private static final MirrorMark HELD =
            new MirrorMark(1, "source", new UUID(3, 4), Progress.startingAt(0, 17), List.of()).with(new Hold(1, 0));
    private static final Removal REMOVAL = new Removal(3, 6, 11);
    private static final List<String> AT_CUT = List.of("plain=0", "early=1", "within=4", "local=11");

    @BeforeEach
    void copy() {
        append("plain", "0");
        mark(HELD);
        write(7, "early", "1");
        end(7, COMMIT);
        write(7, "open", "3");
        write(8, "within", "4");
        roll();
        end(8, COMMIT);
        write(8, "late", "6");
        end(7, COMMIT);
        append("early", "8");
        write(8, "late", "9");
        end(8, COMMIT);
        commitAll();
    }

    private void mark(MirrorMark mark) {
        fixture.log.append(
                RaftEntryBatch.build(
                        UnpooledByteBufAllocator.DEFAULT,
                        0,
                        1,
                        5,
                        RaftEntryBatch.Type.MIRROR,
                        MirrorCodec.encode(mark)),
                term,
                fixture.now);
    }

    private void failOver(Removal removal) {
        MirrorMark opening = HELD.opening(11, removal);
        mark(opening);
        mark(opening.endedBy(new MirrorMark.Promoted(11)).clearingProducers());
        append("local", "11");
        commitAll();
    }

    private static void remove(LogFixture replica) {
        for (int attempts = 0; replica.log.pendingRemoval() != null; attempts++) {
            assertThat(attempts).isLessThan(5);
            replica.await(replica.log.removals().attempt(replica.log.pendingRemoval(), replica.now));
            replica.tasks.runAll();
        }
    }

    @Test
    void nothingUsesHeldRecordsUntilACutReleasesThem() throws IOException {
        roll();
        assertThat(readCommitted()).containsExactly("plain=0");
        assertThat(plan(0, EVERYWHERE)).isNull();

        fixture.log.release(3);
        fixture.log.release(2);
        assertThat(readCommitted()).containsExactly("plain=0", "early=1");

        crash();
        assertThat(fixture.log.lastStableOffset()).isEqualTo(1);
        fixture.log.release(11);
        assertThat(plan(0, EVERYWHERE)).isNotNull();
    }

    @Test
    void noCutReleasesTheRecordsBeforeASkip() {
        mark(HELD.with(HELD.progress().skipping(11, 20)).clearingProducers());
        commitAll();
        fixture.log.release(20);
        assertThat(fixture.log.lastStableOffset()).isEqualTo(1);
    }

    @Test
    void laterRecordsAndOpenTransactionsGoAndTheirOffsetsStay() throws IOException {
        failOver(REMOVAL);
        assertThat(fixture.log.lastStableOffset()).isEqualTo(3);

        remove(fixture);
        assertThat(readCommitted()).isEqualTo(AT_CUT);
        assertThat(markers()).containsExactly(2L, 5L, 7L, 10L);

        crash();
        assertThat(fixture.log.pendingRemoval()).isNull();
        assertThat(readCommitted()).isEqualTo(AT_CUT);
    }

    @Test
    void aPromotionWithoutACutKeepsEverything() {
        failOver(null);
        assertThat(readCommitted()).hasSize(8);
    }

    @Test
    void aCrashAfterAnyStepOnlyRepeatsTheWork() throws IOException {
        failOver(REMOVAL);
        Random random = new Random(1);
        for (int steps = 0; fixture.log.pendingRemoval() != null; steps++) {
            assertThat(steps).isLessThan(200);
            assertThat(fixture.log.lastStableOffset()).isEqualTo(3);
            long committed = fixture.log.committedIndex();
            var _ = fixture.log.removals().attempt(REMOVAL, fixture.now);
            for (int i = 0; i < steps; i++) {
                fixture.tasks.runOne(random);
            }
            fixture.kill();
            fixture.open();
            fixture.log.committed(committed);
            fixture.tasks.runAll();
        }
        assertThat(readCommitted()).isEqualTo(AT_CUT);
    }

    @Test
    void aFollowerRemovesItsOwnCopiesThoughTheLeaderHasNoneLeft() throws IOException {
        LogFixture follower = newFollower();
        replicateTo(follower);
        failOver(REMOVAL);
        remove(fixture);
        replicateTo(follower);
        assertThat(follower.log.lastStableOffset()).isEqualTo(3);

        remove(follower);
        assertThat(readCommitted(follower, 1 << 20)).isEqualTo(AT_CUT);
        follower.close();
    }

    @Test
    void aFollowerThatBeginsAfterARemovalHoldsNothing() throws IOException {
        failOver(REMOVAL);
        remove(fixture);
        fixture.log.retention().advanceLogStart(11);
        fixture.tasks.runAll();
        LogFixture follower = newFollower();

        follower.log.installSnapshot(fixture.log.snapshotForInstall().bytes());
        replicateTo(follower);

        assertThat(follower.log.mirror().at(follower.log.committedIndex()).removals())
                .contains(REMOVAL);
        assertThat(follower.log.pendingRemoval()).isNull();
    }
}
