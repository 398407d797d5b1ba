package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.TransactionalWrite;
import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.group.CommitCommand.OffsetToCommit;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.internaltopic.RecoveredLog;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecoveredOffsetsTest {
    private final GroupBed bed = new GroupBed();
    private final RecoveredLog log = new RecoveredLog();
    private final TopicPartition partition = new TopicPartition("t", log.id.topicId(), 0);

    @BeforeEach
    void start() {
        log.metadata.subscribe(image -> bed.image = image);
        restartWith(log.recoveries(-1));
    }

    @Test
    void anOffsetMovesBackToWhereTheLogContinuesAndLosesItsMetadata() {
        bed.commit(commit(1_000));
        recoverAt(300);
        bed.ask(machine -> {
            machine.partitionsRecovered();
            return Outcome.read(true);
        });
        bed.loop.advance(1);
        assertThat(tryFetch().join())
                .extracting("offset", "leaderEpoch", "metadata")
                .containsExactly(300L, -1, "");
    }

    @Test
    void anOffsetInTheKeptRecordsStaysAsItWas() {
        bed.commit(commit(300));
        long committedMs = fetch().commitTimestamp();
        recoverAt(300);
        assertThat(fetch())
                .extracting("offset", "leaderEpoch", "metadata", "commitTimestamp")
                .containsExactly(300L, 1, "note", committedMs);
    }

    @Test
    void noConsumerGetsTheOldOffsetWhileTheLeaderIsOutOfReach() {
        bed.commit(commit(1_000));
        log.reachable = false;
        recoverAt(300);
        assertPostponed(tryFetch());
        bed.loop.advance(2_000);
        assertPostponed(bed.submit(machine -> machine.withCheckedOffsets(GROUP).fetchAll(GROUP, false)));
        assertThat(log.questions).isBetween(2, 6);
        log.reachable = true;
        bed.loop.advance(1_000);
        assertThat(tryFetch().join().offset()).isEqualTo(300);
    }

    @Test
    void theNextCoordinatorGoesBackToTheFirstOfSeveralRecoveries() {
        bed.commit(commit(1_000));
        recoverAt(300);
        recoverAt(700);
        bed.failOver();
        bed.loop.advance(1);
        assertThat(tryFetch().join().offset()).isEqualTo(300);
    }

    @Test
    void aCommitAfterTheRecoveryStays() {
        bed.commit(commit(1_000));
        recoverAt(300);
        bed.commit(commit(900));
        bed.failOver();
        assertThat(fetch().offset()).isEqualTo(900);
        assertThat(log.questions).isZero();
    }

    @Test
    void electionsMoveNoOffsetEvenIfTheyLookLikeARecovery() {
        recoverAt(0);
        bed.commit(commit(1_000));
        log.elect(log.term() + 1, 500);
        assertThat(fetch().offset()).isEqualTo(1_000);
        assertThat(log.questions).isZero();
        log.elect(log.term() + 600, 1_200);
        assertThat(fetch().offset()).isEqualTo(1_000);
    }

    @Test
    void aTransactionKeepsItsPendingOffsetWhichMovesBackOnceItCommits() {
        bed.commit(commit(800));
        var write = new TransactionalWrite(7, (short) 0, VerificationGuard.NONE);
        var pending = bed.host.submit(GROUP, write, machine -> machine.commitInTransaction(commit(1_000)));
        bed.loop.advance(1);
        recoverAt(900);
        bed.failOver();
        assertThat(pending).isCompleted();
        assertThat(fetch()).isEqualTo(CommittedOffset.UNSTABLE);
        var marker = bed.host.submit(new TransactionMarker(7, (short) 0, true, 1), 0);
        assertThat(fetch().offset()).isEqualTo(900);
        assertThat(marker).isCompleted();
    }

    /** Release 0.8.0 stored no term. */
    @Test
    void anOffsetWithoutATermMovesOnlyForALaterRecovery() {
        recoverAt(100);
        bed.loop.advance(10_000);
        restartWith(Recoveries.NONE);
        bed.commit(commit(1_000));
        restartWith(log.recoveries(-1));
        assertThat(fetch().offset()).isEqualTo(1_000);
        recoverAt(300);
        assertThat(fetch().offset()).isEqualTo(300);
    }

    @Test
    void aRestartMayHideARestore() {
        bed.commit(commit(1_000));
        log.elect(2, 1_000);
        restartWith(log.recoveries(bed.loop.millis()));
        assertThat(fetch()).extracting("offset", "metadata").containsExactly(1_000L, "note");
        log.elect(3, 300);
        restartWith(log.recoveries(bed.loop.millis()));
        assertThat(fetch().offset()).isEqualTo(300);
    }

    @Test
    void aSoleBrokerNoticesARestoredLogThatRepeatsATerm() {
        log.elect(2, 100);
        bed.commit(commit(1_000));
        restartWith(log.recoveries(bed.loop.millis()));
        assertThat(fetch().offset()).isEqualTo(100);
    }

    @Test
    void aTermOutlastsTheRestartOfAnotherBroker() {
        log.metadata.addBroker(2);
        log.elect(2, 100);
        bed.commit(commit(1_000));
        restartWith(log.recoveries(bed.loop.millis()));
        assertThat(fetch().offset()).isEqualTo(1_000);
    }

    @Test
    void aSoleBrokerAlsoChecksOffsetsWithoutATerm() {
        restartWith(Recoveries.NONE);
        bed.commit(commit(1_000));
        log.elect(2, 100);
        restartWith(log.recoveries(bed.loop.millis()));
        assertThat(fetch().offset()).isEqualTo(100);
    }

    @Test
    void afterARestartAPartitionWithoutALeaderHoldsUpNoConsumer() {
        bed.commit(commit(1_000));
        log.elect(2, 1_000);
        log.alive = false;
        restartWith(log.recoveries(bed.loop.millis()));
        assertThat(tryFetch().join().offset()).isEqualTo(1_000);
    }

    @Test
    void anOffsetFromALeaderThatTheCoordinatorDidNotKnowYetStays() {
        log.alive = false;
        bed.commit(commit(1_000));
        log.alive = true;
        log.elect(2, 900);
        restartWith(log.recoveries(bed.loop.millis()));
        assertThat(fetch().offset()).isEqualTo(1_000);
    }

    private void restartWith(Recoveries recoveries) {
        bed.recoveries = recoveries;
        bed.failOver();
        bed.loop.advance(1);
    }

    private void recoverAt(long offset) {
        bed.loop.advance(10_000);
        log.recover(offset, bed.loop.millis());
    }

    private CommitCommand commit(long offset) {
        var offsets = List.of(new OffsetToCommit(partition, offset, 1, "note"));
        return new CommitCommand(GROUP, new MemberIdentity("", null), -1, -1, false, offsets);
    }

    private CompletableFuture<CommittedOffset> tryFetch() {
        return bed.submit(machine -> machine.fetch(GROUP, List.of(partition), true))
                .thenApply(found -> found.get(0));
    }

    /** Retries once, as a consumer would. */
    private CommittedOffset fetch() {
        CompletableFuture<CommittedOffset> first = tryFetch();
        bed.loop.advance(1);
        return (first.isCompletedExceptionally() ? tryFetch() : first).join();
    }

    private static void assertPostponed(CompletableFuture<?> answer) {
        assertThat(answer.handle((found, failure) -> CoordinatorException.errorOf(failure)))
                .isCompletedWithValue(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    }
}
