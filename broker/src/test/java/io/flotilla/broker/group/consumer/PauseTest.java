package io.flotilla.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.offsets.LiveSeek;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a coordinator does with a paused group, in virtual time. */
final class PauseTest {
    private static final long TARGET = 5;

    private final ConsumerBed bed = new ConsumerBed();
    private final ClassicClient classic = new ClassicClient(bed, null);
    private final ConsumerBed.Client modern = bed.client("a");

    @Test
    void aSeekWaitsForAnEagerMemberAndOutlastsItsCommits() {
        classic.rejoin(false);
        pause(true);
        assertThat(classic.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(classicCommit()).isEqualTo(ErrorCode.NONE);
        classic.rejoin(false);
        assertThat(classic.owned).isEmpty();
        assertThat(seek()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(classic.heartbeat()).isEqualTo(ErrorCode.NONE);
        assertThat(seek()).isEqualTo(ErrorCode.NONE);
        assertThat(classicCommit()).isEqualTo(ErrorCode.NONE);
        assertThat(committed()).isEqualTo(TARGET);

        pause(false);
        bed.failOver();
        assertThat(seek()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(classic.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(classicCommit()).isEqualTo(ErrorCode.NONE);
        assertThat(committed()).isEqualTo(TARGET);
        classic.rejoin(false);
        assertThat(classic.owned).hasSize(4);
        assertThat(classicCommit()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void heartbeatsDoNotExtendTheTimeToFollowAPause() {
        classic.rejoin(false);
        pause(true);
        for (int i = 0; i < 2; i++) {
            assertThat(classic.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
            bed.loop.advance(5_000);
        }
        assertThat(classicCommit()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aClassicMemberOfAConsumerGroupFollowsAPauseThoughTheOthersAreSilent() {
        bed.settle(modern);
        classic.rejoin(false);
        bed.settle(modern);
        classic.rejoin(false);
        assertThat(classic.owned).hasSize(2);

        pause(true);

        assertThat(classic.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        classic.rejoin(false);
        assertThat(classic.owned).isEmpty();
    }

    @Test
    void aSeekWaitsForTheSecondJoinOfACooperativeMember() {
        classic.rejoin(true);
        pause(true);
        classic.rejoin(true);
        bed.failOver();
        assertThat(classic.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(seek()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(classicCommit()).isEqualTo(ErrorCode.NONE);
        classic.rejoin(true);
        assertThat(classic.heartbeat()).isEqualTo(ErrorCode.NONE);
        assertThat(seek()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aSeekWaitsForTheRevocationInTheConsumerProtocol() {
        bed.settle(modern);
        pause(true);
        modern.beat();
        assertThat(modern.owned).isEmpty();
        assertThat(seek()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(bed.commit(modern.id, modern.epoch, 0)).isEqualTo(ErrorCode.NONE);
        modern.beat();
        assertThat(seek()).isEqualTo(ErrorCode.NONE);
        assertThat(bed.commit(modern.id, modern.epoch, 0)).isEqualTo(ErrorCode.NONE);
        assertThat(committed()).isEqualTo(TARGET);
        pause(false);
        bed.failOver();
        bed.settle(modern);
        assertThat(modern.owned).hasSize(4);
    }

    @Test
    void aLateCommitCannotOverwriteASeekAfterTheResume() {
        ConsumerBed.Client other = bed.client("b");
        pause(true);
        bed.settle(modern, other);
        int pausedEpoch = modern.epoch;
        assertThat(seek()).isEqualTo(ErrorCode.NONE);
        pause(false);
        bed.failOver();
        assertSeekOutlastsCommitIn(pausedEpoch);
        other.beat();
        assertSeekOutlastsCommitIn(pausedEpoch);
        bed.failOver();
        assertSeekOutlastsCommitIn(pausedEpoch);
        other.beat();
        assertSeekOutlastsCommitIn(pausedEpoch);
        bed.settle(modern, other);
        assertSeekOutlastsCommitIn(pausedEpoch);
        fetch();
        assertThat(commit(false, false, 9)).isEqualTo(ErrorCode.NONE);
        assertThat(committed()).isEqualTo(9);
    }

    private void assertSeekOutlastsCommitIn(int epoch) {
        bed.commit(modern.id, epoch, 0);
        assertThat(committed()).isEqualTo(TARGET);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aRememberedPositionCountsAgainOnceTheMemberMayHaveReadUpToIt(boolean isClassic, boolean transactional) {
        pauseAtTen(isClassic);
        assertThat(commit(isClassic, transactional, 10)).isEqualTo(ErrorCode.NONE);
        assertThat(seek(8)).isEqualTo(ErrorCode.NONE);
        assertThat(seek(6)).isEqualTo(ErrorCode.NONE);
        bed.failOver();
        assertThat(fetch()).as("a tool's fetch").isEqualTo(6);
        resume(isClassic);
        assertThat(commit(isClassic, transactional, 10)).isEqualTo(ErrorCode.NONE);
        assertThat(fetch()).isEqualTo(6);
        assertThat(commit(isClassic, transactional, 10)).isEqualTo(ErrorCode.NONE);
        assertThat(committed()).as("after the first poll").isEqualTo(transactional ? 10 : 6);
        bed.loop.advance(LiveSeek.FIRST_READ_MS);
        assertThat(commit(isClassic, transactional, 10)).isEqualTo(ErrorCode.NONE);
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void aRewoundPartitionKeepsItsSeekWhileTheMemberWorksThroughAnother() {
        pauseAtTen(false);
        seek(6);
        commit(false, false, 10);
        resume(false);
        fetch();
        bed.loop.advance(LiveSeek.FIRST_READ_MS);
        assertThat(bed.commit(modern.id, modern.epoch, 1)).isEqualTo(ErrorCode.NONE);
        commit(false, false, 10);
        assertThat(committed()).isEqualTo(6);

        bed.loop.advance(LiveSeek.FIRST_READ_MS);
        assertThat(bed.commit(modern.id, modern.epoch, 1)).as("no progress").isEqualTo(ErrorCode.NONE);
        commit(false, false, 10);
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void anApplicationThatCommitsOnlyWhatItHasReadIsNotDelayed() {
        pauseAtTen(false);
        seek(6);
        resume(false);
        fetch();
        commit(false, false, 10);
        assertThat(committed()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theNextCoordinatorTakesTheProgressOfAResumedMember(boolean isClassic) {
        pauseAtTen(isClassic);
        seek(6);
        resume(isClassic);
        fetch();
        bed.failOver();
        commit(isClassic, true, 10);
        assertThat(committed()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void skippedRecordsStaySkippedUntilTheApplicationMovesItself(boolean isClassic) {
        pauseAtTen(isClassic);
        seek(15);
        assertThat(commit(isClassic, false, 12)).isEqualTo(ErrorCode.NONE);
        resume(isClassic);
        assertThat(fetch()).isEqualTo(15);
        assertThat(commit(isClassic, false, 10)).isEqualTo(ErrorCode.NONE);
        assertThat(commit(isClassic, false, 12)).isEqualTo(ErrorCode.NONE);
        assertThat(committed()).isEqualTo(15);
        commit(isClassic, false, 3);
        assertThat(committed()).isEqualTo(3);
        commit(isClassic, false, 10);
        assertThat(committed()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lateProgressIsStoredButFailsATransaction(boolean isClassic) {
        pauseAtTen(isClassic);
        assertThat(commit(isClassic, true, 12)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(commit(isClassic, false, 12)).isEqualTo(ErrorCode.NONE);
        assertThat(committed()).isEqualTo(12);
    }

    @Test
    void aRepeatedCommitInFlightSurvivesTheEpochsOfAPause() {
        pauseAtTen(false);
        CommitCommand inFlight = command(modern.id, modern.epoch, 10);
        seek(6);
        resume(false);
        assertThat(bed.ask(machine -> machine.commit(inFlight)).get(0)).isEqualTo(ErrorCode.NONE);
        assertThat(bed.ask(machine -> machine.commitInTransaction(inFlight)).get(0))
                .isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(committed()).isEqualTo(6);
    }

    @Test
    void aPauseExcusesAnOldEpochOnlyForARepeatedOffset() {
        pauseAtTen(false);
        CommitCommand inFlight = command(modern.id, modern.epoch, 12);
        resume(false);

        assertThat(bed.ask(machine -> machine.commit(inFlight)).get(0)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(committed()).isEqualTo(10);
    }

    /** The seek would override the transaction's offsets, and its output would be written again. */
    @Test
    void aSeekWaitsForAnOpenTransaction() {
        bed.settle(modern);
        assertThat(bed.commitPending(command(modern.id, modern.epoch, 10))).isEqualTo(ErrorCode.NONE);
        pause(true);
        bed.settle(modern);
        assertThat(seek()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);

        bed.commitTransaction();
        assertThat(seek()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aStaticMemberThatIsAwayDelaysNoSeekAndReturnsToNoPartitions() {
        ConsumerBed.Client first = bed.staticClient("a", "one");
        bed.settle(first);
        first.leave(-2);
        pause(true);
        assertThat(seek()).isEqualTo(ErrorCode.NONE);
        ConsumerBed.Client second = bed.staticClient("b", "one");
        assertThat(second.beat()).isEqualTo(ErrorCode.NONE);
        assertThat(second.owned).isEmpty();
    }

    @Test
    void aStaticMemberThatIsAwayCommitsOnlyUntilAPause() {
        ConsumerBed.Client away = bed.staticClient("b", "one");
        bed.settle(modern, away);
        away.leave(-2);
        assertThat(bed.commit(away.id, -2, 0)).isEqualTo(ErrorCode.NONE);
        pause(true);
        bed.settle(modern);
        pause(false);
        bed.settle(modern);
        assertThat(bed.commit(away.id, -2, 0)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    }

    @Test
    void aRestartedStaticClassicMemberInheritsNoPartitions() {
        new ClassicClient(bed, "one").rejoin(false);
        pause(true);
        ClassicClient restarted = new ClassicClient(bed, "one");
        assertThat(restarted.rejoin(false)).isEqualTo(ErrorCode.NONE);
        assertThat(restarted.owned).isEmpty();
    }

    @Test
    void aTransactionThatNamesNoMemberCannotOverwriteASeek() {
        pause(true);
        bed.settle(modern);
        CommitCommand late = bed.commitCommand("", -1, 0);
        assertThat(bed.ask(machine -> machine.commitInTransaction(late)).get(0))
                .isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyConfirmedMetadataEndsAPause(boolean isClassic) {
        pause(true);
        assertThat(nextAssignment(isClassic)).isEmpty();

        pause(false); // as in an image from before the pause
        bed.metadataRefresh = new CompletableFuture<>();
        bed.failOver();
        assertThat(nextAssignment(isClassic)).isEmpty();
        bed.metadataRefresh.completeExceptionally(new IllegalStateException("no metadata leader"));
        assertThat(nextAssignment(isClassic)).isEmpty();

        bed.metadataRefresh = CompletableFuture.completedFuture(null);
        assertThat(nextAssignment(isClassic)).hasSize(4);
    }

    @Test
    void theLeaseOfAnInterruptedSeekEndsByItself() {
        bed.metadata.configureGroup(ConsumerBed.GROUP, "paused.until.ms", Long.toString(bed.loop.millis() + 10_000));
        bed.settle(modern);
        assertThat(modern.owned).isEmpty();
        bed.loop.advance(10_000);
        bed.settle(modern);
        assertThat(modern.owned).hasSize(4);
    }

    @Test
    void offsetsDoNotExpireDuringAPause() {
        seek();
        pause(true);
        bed.loop.advance(TimeUnit.DAYS.toMillis(8));
        assertThat(bed.hasOffsets()).isTrue();
        pause(false);
        bed.loop.advance(TimeUnit.DAYS.toMillis(1));
        assertThat(bed.hasOffsets()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"consumer, stream", "connect, sessioned"})
    void streamsAndConnectKeepTheirAssignments(String type, String protocol) {
        classic.protocolType = type;
        classic.protocol = protocol;
        pause(true);
        classic.rejoin(false);
        assertThat(classic.owned).hasSize(4);
        assertThat(classic.heartbeat()).isEqualTo(ErrorCode.NONE);
        assertThat(seek()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(bed.ask(machine -> machine.describePause(ConsumerBed.GROUP)).obstacle())
                .contains("Streams");
    }

    private Collection<?> nextAssignment(boolean isClassic) {
        if (isClassic) {
            classic.rejoin(false);
            return classic.owned;
        }
        bed.settle(modern);
        return modern.owned;
    }

    private void pause(boolean paused) {
        bed.metadata.configureGroup(ConsumerBed.GROUP, "paused", Boolean.toString(paused));
    }

    private ErrorCode seek() {
        return seek(TARGET);
    }

    private ErrorCode seek(long offset) {
        return bed.ask(machine -> machine.commit(command("", -1, offset))).get(0);
    }

    private ErrorCode commit(boolean isClassic, boolean transactional, long offset) {
        CommitCommand command =
                isClassic ? command(classic.id, classic.generation, offset) : command(modern.id, modern.epoch, offset);
        // The bed stores a transaction's offsets at once.
        return bed.ask(machine -> transactional ? machine.commitInTransaction(command) : machine.commit(command))
                .get(0);
    }

    private CommitCommand command(String memberId, int epoch, long offset) {
        return new CommitCommand(
                ConsumerBed.GROUP,
                new MemberIdentity(memberId, null),
                epoch,
                -1,
                true,
                List.of(new CommitCommand.OffsetToCommit(partition(), offset, -1, "")));
    }

    private TopicPartition partition() {
        return bed.commitCommand("", -1, 0).offsets().get(0).partition();
    }

    /** Fetches the offset as a member does before it reads. */
    private long fetch() {
        return bed.ask(machine -> machine.fetch(ConsumerBed.GROUP, List.of(partition()), false))
                .get(0)
                .offset();
    }

    private long committed() {
        return bed.ask(machine -> machine.fetchAll(ConsumerBed.GROUP, false))
                .get("t")
                .get(0)
                .offset();
    }

    /** Lets a member commit offset 10, and pauses its group. */
    private void pauseAtTen(boolean isClassic) {
        nextAssignment(isClassic);
        assertThat(commit(isClassic, false, 10)).isEqualTo(ErrorCode.NONE);
        pause(true);
        nextAssignment(isClassic);
        if (isClassic) {
            assertThat(classic.heartbeat()).isEqualTo(ErrorCode.NONE);
        }
    }

    private void resume(boolean isClassic) {
        pause(false);
        assertThat(nextAssignment(isClassic)).hasSize(4);
    }

    private ErrorCode classicCommit() {
        return bed.commit(classic.id, classic.generation, 0);
    }
}
