package io.flotilla.broker.group.consumer;

import static io.flotilla.broker.group.consumer.ConsumerBed.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.classic.JoinResult;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.consumer.ConsumerBed.Client;
import io.flotilla.wire.frame.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConversionTest {
    private final ConsumerBed bed = new ConsumerBed();
    private final ClassicClient old = new ClassicClient(bed, null);
    private final Client modern = bed.client("modern");

    @Test
    void aLiveGroupRollsForwardAndBackWithItsOffsets() {
        old.rejoin(true);
        bed.commit(old.id, old.generation, 0);
        bed.settle(modern);
        bed.failOver();
        assertThat(type(bed)).isEqualTo("consumer");
        assertThat(old.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);

        old.rejoin(true);
        bed.settle(modern);
        assertThat(old.owned).hasSize(2);
        assertThat(modern.owned).as("the classic member has not confirmed").isEmpty();
        assertThat(bed.commit(old.id, old.generation, 3)).isEqualTo(ErrorCode.NONE);
        old.rejoin(true);
        bed.settle(modern);
        assertThat(modern.numbers()).hasSize(2).doesNotContainAnyElementsOf(old.owned);
        assertThat(old.heartbeat()).isEqualTo(ErrorCode.NONE);

        modern.leave(-1);
        assertThat(type(bed)).isEqualTo("classic");
        assertThat(old.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        bed.failOver();
        assertThat(old.heartbeat())
                .as("the next coordinator rebalances too")
                .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(old.rejoin(true)).isEqualTo(ErrorCode.NONE);
        assertThat(bed.hasOffsets()).isTrue();
    }

    @Test
    void anUpgradeInMidRebalanceAnswersWaitingMembersAndRespectsWhatTheyOwn() {
        old.rejoin(true);
        CompletableFuture<JoinResult> second = new ClassicClient(bed, null).join(true);
        old.join(true).join();
        assertThat(second).isDone();
        // This cancels the generation before its leader assigns, so no assignment lists the first member's partitions.
        CompletableFuture<JoinResult> third = new ClassicClient(bed, null).join(true);
        bed.settle(modern);
        assertThat(third.getNow(null).error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(modern.owned).isEmpty();
    }

    @Test
    void aClassicMemberThatDoesNotRejoinIsRemoved() {
        old.rejoin(false);
        bed.settle(modern);
        for (int i = 0; i < 2; i++) {
            assertThat(old.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
            bed.loop.advance(5_000);
        }
        assertThat(old.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        bed.settle(modern);
        assertThat(modern.owned).hasSize(4);
    }

    /** Its partitions would go to another member while it reads them. */
    @Test
    void aClassicMemberStaysAsLongAsItSendsHeartbeats() {
        shareWithModern(old);
        for (int i = 0; i < 3; i++) {
            bed.loop.advance(20_000);
            modern.beat();
            assertThat(old.heartbeat()).isEqualTo(ErrorCode.NONE);
        }
    }

    @Test
    void aClassicMemberIsCalledToJoinOnceItsPartitionsAreFree() {
        bed.settle(modern);
        old.rejoin(false);
        assertThat(old.owned).isEmpty();
        assertThat(old.heartbeat()).isEqualTo(ErrorCode.NONE);

        bed.settle(modern);
        assertThat(old.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void aClassicMemberWithAnOldGenerationIsFenced() {
        old.rejoin(false);
        int first = old.generation;
        shareWithModern(old);
        old.generation = first;

        assertThat(old.heartbeat()).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(bed.commit(old.id, first, modern.numbers().get(0))).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    }

    @Test
    void aReplacedStaticClassicMemberCanNeitherRejoinNorRemoveItsSuccessor() {
        ClassicClient former = new ClassicClient(bed, "one");
        shareWithModern(former);
        ClassicClient successor = new ClassicClient(bed, "one");
        successor.rejoin(false);

        assertThat(former.rejoin(false)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        List<MemberIdentity> leaving = List.of(new MemberIdentity(former.id, "one"));
        assertThat(bed.ask(machine -> machine.leave(GROUP, leaving, null)).each())
                .containsExactly(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(successor.heartbeat()).isEqualTo(ErrorCode.NONE);
    }

    /** The next member would upgrade that group again, from its old generation. */
    @Test
    void aStaticRestartThatWaitsForAWriteStoresNoClassicGroupAfterAnUpgrade() {
        new ClassicClient(bed, "one").rejoin(false);
        bed.partition.holdCommits = true;
        assertThat(new ClassicClient(bed, "one").join(false)).as("writes").isNotDone();
        assertThat(new ClassicClient(bed, "one").join(false)).as("waits").isNotDone();
        modern.send(modern.full());
        bed.partition.holdCommits = false;
        bed.partition.commit();
        bed.loop.advance(0);
        int epoch = bed.describe().groupEpoch();

        bed.client("second").beat();

        assertThat(bed.describe().groupEpoch()).isGreaterThan(epoch);
    }

    @Test
    void emptyGroupsChangeTypeWhateverThePolicy() {
        ConsumerBed fixed = new ConsumerBed("group.consumer.migration.policy", "disabled");
        Client client = fixed.client("modern");
        ClassicClient classic = new ClassicClient(fixed, null);
        fixed.commit("", -1, 0);
        assertThat(client.beat()).isEqualTo(ErrorCode.NONE);
        assertThat(classic.rejoin(false)).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        client.leave(-1);
        assertThat(classic.rejoin(false)).isEqualTo(ErrorCode.NONE);
        assertThat(client.beat()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        fixed.failOver();
        assertThat(type(fixed)).isEqualTo("classic");
        assertThat(fixed.hasOffsets()).isTrue();
    }

    @Test
    void anUpgradeThatExceedsABatchIsRefusedWithItsCauseAndChangesNothing() {
        old.rejoin(false);
        bed.partition.maxBatchBytes = 400;
        Caller caller = new Caller("client", "/127.0.0.1", true, topic -> true, null);
        assertThat(bed.submit(machine -> machine.type(ConsumerGroups.class)
                        .heartbeat(modern.full().build(), modern.id, caller)))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("exceed a batch of __consumer_offsets");
        assertThat(type(bed)).isEqualTo("classic");
        assertThat(old.heartbeat()).isEqualTo(ErrorCode.NONE);

        bed.partition.maxBatchBytes = 4_000;
        assertThat(modern.beat()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aGroupWhoseDowngradeExceedsABatchStillLetsItsLastNewMemberLeave() {
        old.rejoin(false);
        bed.settle(modern);
        bed.partition.maxBatchBytes = 600;
        assertThat(modern.leave(-1)).isEqualTo(ErrorCode.NONE);
        assertThat(old.rejoin(false)).isEqualTo(ErrorCode.NONE);
        assertThat(type(bed)).isEqualTo("consumer");
        assertThat(old.owned).hasSize(4);
    }

    @Test
    void aGroupThatWouldHoldTheLoopForTooLongIsNotUpgraded() {
        bed.partition.maxBatchBytes = 64 << 20;
        old.absentTopics = 9_000;
        old.rejoin(false);
        Caller caller = new Caller("client", "/127.0.0.1", true, topic -> true, null);
        assertThat(bed.submit(machine -> machine.type(ConsumerGroups.class)
                        .heartbeat(modern.full().build(), modern.id, caller)))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("subscriptions exceed 2 MiB");
        assertThat(type(bed)).isEqualTo("classic");
        assertThat(old.heartbeat()).isEqualTo(ErrorCode.NONE);

        old.absentTopics = 8_000;
        old.rejoin(false);
        assertThat(modern.beat()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aGroupThatWouldHoldTheLoopForTooLongIsNotDowngraded() {
        bed.partition.maxBatchBytes = 64 << 20;
        bed.settle(modern);
        old.absentTopics = 9_000;
        old.rejoin(false);
        assertThat(modern.leave(-1)).isEqualTo(ErrorCode.NONE);
        assertThat(old.rejoin(false)).isEqualTo(ErrorCode.NONE);
        assertThat(type(bed)).isEqualTo("consumer");
    }

    @Test
    void aCustomAssignorsDataPreventsTheUpgrade() {
        old.userData = new byte[] {1};
        old.rejoin(false);
        assertThat(modern.beat()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(old.heartbeat()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aStaticMemberOfTheOtherProtocolWinsAndItsSubscriptionCounts() {
        bed.metadata.addTopic("other", 1);
        ClassicClient first = new ClassicClient(bed, "one");
        first.rejoin(false);
        Client second = bed.staticClient("second", "one");
        second.topics = List.of("other");
        bed.settle(second);
        assertThat(second.owned).hasSize(1);
        assertThat(first.heartbeat()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);

        ClassicClient third = new ClassicClient(bed, "one");
        assertThat(third.rejoin(false)).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(type(bed)).isEqualTo("classic");
        assertThat(third.rejoin(false)).isEqualTo(ErrorCode.NONE);
        assertThat(second.beat()).isNotEqualTo(ErrorCode.NONE);
    }

    @Test
    void anAdministratorRemovesAStaticMemberByItsInstanceId() {
        bed.settle(modern, bed.staticClient("fixed", "one"));
        List<MemberIdentity> members = List.of(new MemberIdentity("", "one"), new MemberIdentity("", "two"));
        assertThat(bed.ask(machine -> machine.leave(GROUP, members, null)).each())
                .containsExactly(ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID);
        modern.beat();
        assertThat(modern.owned).hasSize(4);
    }

    private void shareWithModern(ClassicClient classic) {
        for (int round = 0; round < 2; round++) {
            bed.settle(modern);
            classic.rejoin(false);
        }
        bed.settle(modern);
        assertThat(classic.owned).hasSize(2);
    }

    private static String type(ConsumerBed bed) {
        assertThat(bed.list()).hasSize(1);
        return bed.list().get(0).type();
    }
}
