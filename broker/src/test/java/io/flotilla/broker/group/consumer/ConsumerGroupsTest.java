package io.flotilla.broker.group.consumer;

import static io.flotilla.broker.group.consumer.ConsumerBed.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.group.consumer.ConsumerBed.Client;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsumerGroupsTest {
    private final ConsumerBed bed = new ConsumerBed();
    private final Client a = bed.client("a");
    private final Client b = bed.client("b");

    @Test
    void aPartitionMovesOnlyAfterItsOwnerHasGivenItUp() {
        a.beat();
        assertThat(a.numbers()).containsExactly(0, 1, 2, 3);
        b.beat();
        int epoch = a.epoch;
        a.beat();
        assertThat(a.numbers()).containsExactly(0, 1);
        assertThat(a.epoch).isEqualTo(epoch);

        bed.failOver();
        a.send(a.minimal());
        b.beat();
        assertThat(b.owned).isEmpty();
        assertThat(bed.describe().groupState()).isEqualTo("Reconciling");
        assertThat(b.send(b.minimal()).heartbeatIntervalMs()).isEqualTo(500);

        a.beat();
        b.beat();
        assertThat(b.numbers()).containsExactly(2, 3);
        assertThat(b.send(b.minimal()).heartbeatIntervalMs()).isEqualTo(5_000);
        assertThat(bed.list()).containsExactly(new ListedGroup(GROUP, "consumer", "consumer", "Stable"));
    }

    @Test
    void aClientThatMayTimeOutAfterOneIntervalKeepsTheGroupsIntervalWhileItWaits() {
        b.mayHurry = false;
        a.beat();
        b.beat();

        assertThat(b.owned).isEmpty();
        assertThat(b.send(b.minimal()).heartbeatIntervalMs()).isEqualTo(5_000);
        assertThat(b.send(b.minimal().subscribedTopicRegex("new.*")).heartbeatIntervalMs())
                .isEqualTo(5_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatDoesNotGiveUpInTimeIsRemoved(boolean failsOver) {
        a.beat();
        b.beat();
        a.send(a.full());
        if (failsOver) {
            bed.failOver();
        }
        bed.loop.advance(ConsumerBed.REBALANCE_MS);
        assertThat(a.beat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        b.beat();
        assertThat(b.owned).hasSize(4);
    }

    /** Its partitions would go to another member while it reads them. */
    @Test
    void aMemberThatGaveUpInTimeStays() {
        bed.settle(a, b);
        bed.loop.advance(ConsumerBed.REBALANCE_MS);
        assertThat(a.beat()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void theNextCoordinatorRemovesAMemberThatItNeverHearsFrom() {
        a.beat();
        bed.failOver();
        bed.loop.advance(ConsumerBed.SESSION_MS);
        assertThat(bed.commit("a", a.epoch, 0)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void theAssignmentEpochKeepsUpWhenTheLastMemberIsFenced() {
        a.beat();
        bed.loop.advance(ConsumerBed.SESSION_MS);
        ConsumerGroupDescribeResponse.Group group = bed.describe();
        assertThat(group.groupState()).isEqualTo("Empty");
        assertThat(group.assignmentEpoch()).isEqualTo(group.groupEpoch()).isGreaterThan(a.epoch);
    }

    @Test
    void aKnownMemberMayRejoinWithEpochZero() {
        Client fixed = bed.staticClient("s", "one");
        bed.settle(a, fixed);
        for (Client client : List.of(a, fixed)) {
            Set<PartitionId> had = client.owned;
            client.epoch = 0;
            client.owned = Set.of();
            assertThat(client.beat()).isEqualTo(ErrorCode.NONE);
            assertThat(client.owned).isEqualTo(had);
        }
    }

    @Test
    void aFullRequestGetsAFullResponseEvenWithThePreviousEpoch() {
        bed.settle(a, b);
        b.leave(-1);
        ConsumerGroupHeartbeatResponse lost = a.send(a.minimal());
        assertThat(lost.memberEpoch()).isGreaterThan(a.epoch);
        assertThat(a.send(a.full())).isEqualTo(lost);
        a.beat();
        assertThat(a.send(a.minimal()).assignment()).isNull();
    }

    @Test
    void otherEpochsAndStaleClaimsAreFenced() {
        a.beat();
        ConsumerGroupHeartbeatRequest.Builder ownsAll = a.full();
        b.beat();
        a.beat();
        a.beat();
        assertThat(a.error(ownsAll)).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
        assertThat(a.error(a.full().memberEpoch(a.epoch + 1))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    }

    @Test
    void onlyThePreviousEpochIsExcusedAndOnlyWithAListOfPartitions() {
        a.beat();
        int first = a.epoch;
        bed.settle(a, b);
        int previous = a.epoch;
        b.leave(-1);
        a.beat();

        assertThat(a.error(a.full().memberEpoch(first))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
        assertThat(a.error(a.minimal().memberEpoch(previous))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
        assertThat(a.error(a.full().memberEpoch(previous))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aCommitWithAnOldEpochCountsUntilThePartitionIsGivenUp() {
        a.beat();
        int first = a.epoch;
        b.topics = List.of();
        bed.settle(b, a);
        assertThat(a.epoch).isGreaterThan(first);
        b.topics = List.of("t");
        b.beat();
        a.beat();
        assertThat(a.numbers()).doesNotContain(3);
        assertThat(bed.commit("a", first, 3)).as("while it revokes").isEqualTo(ErrorCode.NONE);

        bed.settle(a, b);
        assertThat(bed.commit("a", first, 3)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    }

    @Test
    void theLastMemberCannotCommitOnceItIsGone() {
        bed.settle(a);
        int epoch = a.epoch;
        a.leave(-1);

        assertThat(bed.commit("a", epoch, 0)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(bed.commit("", -1, 0)).as("an operator").isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aCommitCountsFromTheEpochInWhichThePartitionWasAssigned() {
        bed.settle(a, b);
        int before = a.epoch;
        int kept = a.numbers().get(0);
        int gained = b.numbers().get(0);
        b.leave(-1);
        a.beat();
        bed.failOver();
        assertThat(bed.commit("a", before, kept)).isEqualTo(ErrorCode.NONE);
        assertThat(bed.commit("a", before, gained)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(bed.commit("a", a.epoch, gained)).isEqualTo(ErrorCode.NONE);
        assertThat(bed.commit("a", a.epoch + 1, kept)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(bed.commit("b", before, gained)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(bed.commit("", -1, kept)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);

        assertThat(commitInTransaction("a", before, kept)).isEqualTo(ErrorCode.NONE);
        assertThat(commitInTransaction("a", before, gained)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        CommitCommand stale = bed.commitCommand("a", before, gained);
        CommitCommand ofOlderProducer =
                new CommitCommand(stale.groupId(), stale.member(), before, -1, false, stale.offsets());
        assertThat(bed.<List<ErrorCode>>ask(machine -> machine.commitInTransaction(ofOlderProducer)))
                .containsExactly(ErrorCode.ILLEGAL_GENERATION);
        assertThat(commitInTransaction("", -1, gained)).isEqualTo(ErrorCode.NONE);

        assertThat(fetch("a", a.epoch)).isEqualTo(ErrorCode.NONE);
        assertThat(fetch(null, -1)).isEqualTo(ErrorCode.NONE);
        assertThat(fetch("a", before)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    }

    @Test
    void aMemberMaySubscribeToNothing() {
        bed.settle(a, b);
        a.topics = List.of();
        bed.settle(a, b);
        assertThat(a.owned).isEmpty();
        assertThat(b.owned).hasSize(4);
        assertThat(bed.describe().groupState()).isEqualTo("Stable");
    }

    @Test
    void theAssignmentFollowsTheTopics() {
        a.topics = List.of("t", "later");
        a.beat();
        bed.metadata.addTopic("later", 2);
        a.beat();
        assertThat(a.owned).hasSize(6);
        bed.metadata.removeTopic("t");
        bed.settle(a);
        assertThat(a.owned).hasSize(2);
    }

    @Test
    void anExpressionMatchesOnlyTopicsThatTheMemberMayDescribe() {
        bed.metadata.addTopic("top-secret", 1);
        a.topics = List.of();
        a.regex = "t.*";
        a.mayDescribe = topic -> !topic.contains("secret");
        bed.settle(a);
        assertThat(a.owned).hasSize(4);

        bed.metadata.addTopic("two", 2);
        bed.loop.advance(1_000);
        bed.settle(a);
        assertThat(a.owned).hasSize(6);

        a.regex = "";
        bed.settle(a);
        assertThat(a.owned).isEmpty();
    }

    @Test
    void expressionsThatAMemberHasReplacedAreNotMatchedToTheEnd() {
        for (int i = 0; i < 20; i++) {
            bed.metadata.addTopic(i + "x".repeat(200), 1);
        }
        for (int i = 0; i < 5; i++) {
            a.regex = "a{1000}".repeat(8) + i;
            assertThat(a.beat()).isEqualTo(ErrorCode.NONE);
        }
        a.regex = "t";
        a.beat();
        for (int turn = 0; turn < 6; turn++) {
            bed.background.remove().run();
        }
        assertThat(bed.background).isEmpty();
    }

    @Test
    void badHeartbeatsCreateNoGroup() {
        assertThat(a.error(a.minimal())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(a.error(a.full().memberEpoch(-2))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(a.error(a.full().serverAssignor("sticky"))).isEqualTo(ErrorCode.UNSUPPORTED_ASSIGNOR);
        assertThat(a.error(a.full().memberEpoch(3))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(bed.list()).isEmpty();
    }

    @Test
    void membersChooseTheAssignor() {
        a.assignor = "range";
        bed.settle(b, a);
        assertThat(bed.describe().assignorName()).isEqualTo("range");
        assertThat(a.numbers()).containsExactly(0, 1);
    }

    @Test
    void aStaticMemberRestartsWithoutARebalance() {
        Client first = bed.staticClient("first", "one");
        Client second = bed.staticClient("second", "one");
        bed.settle(first, b);
        Set<PartitionId> had = first.owned;
        int epoch = first.epoch;
        assertThat(second.beat()).isEqualTo(ErrorCode.UNRELEASED_INSTANCE_ID);
        first.leave(-2);
        bed.settle(b, second);
        assertThat(second.owned).isEqualTo(had);
        assertThat(bed.describe().groupEpoch()).isEqualTo(epoch);
        assertThat(first.error(first.minimal().memberEpoch(epoch))).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    }

    @Test
    void aFullGroupRefusesOnlyNewMembers() {
        ConsumerBed small = new ConsumerBed("group.consumer.max.size", "1");
        small.client("a").beat();
        assertThat(small.client("b").beat()).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(small.client("a").beat()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void assignmentsKeepTheirInterval() {
        ConsumerBed paced = new ConsumerBed("group.consumer.assignment.interval.ms", "1000");
        paced.settle(paced.client("a"), paced.client("b"));
        assertThat(paced.describe().groupState()).isEqualTo("Assigning");
        paced.loop.advance(1_000);
        assertThat(paced.describe().groupState()).isEqualTo("Reconciling");
    }

    @Test
    void aLargeGroupIsAssignedOffTheLoop() {
        bed.metadata.addTopic("large", 2_000);
        Client[] clients =
                IntStream.range(0, 200).mapToObj(i -> bed.client("m" + i)).toArray(Client[]::new);
        for (Client client : clients) {
            client.topics = List.of("large");
            client.beat();
        }
        assertThat(bed.describe().groupState()).isEqualTo("Assigning");
        assertThat(bed.background).hasSize(1);
        bed.settle(clients);
        assertThat(clients).allMatch(client -> client.owned.size() == 10);
        assertThat(bed.describe().groupState()).isEqualTo("Stable");
    }

    @Test
    void aGroupInUseKeepsItselfAndItsOffsets() {
        a.beat();
        bed.commit("a", a.epoch, 0);
        List<TopicPartition> first = List.of(new TopicPartition("t", bed.topic.id(), 0));
        assertThat(bed.ask(machine -> machine.deleteOffsets(GROUP, first)).each())
                .containsExactly(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
        assertThat(bed.<ErrorCode>ask(machine -> machine.delete(GROUP))).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        a.leave(-1);
        assertThat(bed.<ErrorCode>ask(machine -> machine.delete(GROUP))).isEqualTo(ErrorCode.NONE);
        bed.failOver();
        assertThat(bed.list()).isEmpty();
    }

    @Test
    void retentionCountsFromWhenTheGroupEmptied() {
        ConsumerBed brief =
                new ConsumerBed("offsets.retention.minutes", "1", "offsets.retention.check.interval.ms", "1000");
        Client client = brief.client("a");
        client.beat();
        brief.commit("a", client.epoch, 0);
        for (int i = 0; i < 3; i++) {
            brief.loop.advance(30_000);
            client.beat();
        }
        client.leave(-1);
        brief.loop.advance(59_000);
        assertThat(brief.hasOffsets()).isTrue();
        brief.loop.advance(3_000);
        assertThat(brief.list()).isEmpty();
    }

    @Test
    void aGroupWithAMemberDoesNotExpireThoughItHasNoOffsets() {
        ConsumerBed brief =
                new ConsumerBed("offsets.retention.minutes", "1", "offsets.retention.check.interval.ms", "1000");
        Client client = brief.client("a");
        client.beat();
        brief.loop.advance(30_000);

        assertThat(brief.commit("a", client.epoch, 0)).isEqualTo(ErrorCode.NONE);
    }

    private ErrorCode commitInTransaction(String memberId, int epoch, int partition) {
        return bed.ask(machine -> machine.commitInTransaction(bed.commitCommand(memberId, epoch, partition)))
                .get(0);
    }

    private ErrorCode fetch(String memberId, int epoch) {
        return bed.submit(machine -> {
                    machine.checkFetch(GROUP, memberId, epoch);
                    return Outcome.read(ErrorCode.NONE);
                })
                .exceptionally(CoordinatorException::errorOf)
                .join();
    }
}
