package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.internaltopic.Rewinds.CheckPendingException;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a group starts in partitions without an offset. */
class StartsTest {
    private static final Map<Integer, Long> BOTH_EMPTY_ONES = Map.of(1, 0L, 2, 0L);

    private final StartBed group = new StartBed();

    @Nested
    class QuietPartitions {
        @Test
        void keepTheirStartOverRestartsOfTheConsumerAndTheCoordinator() {
            group.start("t");
            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
            group.commit("t", 0, 10);
            group.stop();
            group.logs.append("t", 1, 5);
            group.failOver();

            group.start("t");
            assertThat(group.fetch("t")).isEqualTo(Map.of(0, 10L, 1, 0L, 2, 0L)).isEqualTo(group.listed("t"));
        }

        @Test
        void countAsEmptyIfTheirRecordsHaveExpired() {
            group.logs.deleteBefore("t", 0, 10);
            group.start("t");
            group.logs.append("t", 0, 5);

            assertThat(group.fetch("t")).containsEntry(0, 10L);
        }

        @Test
        void areJudgedWhenTheFirstMemberJoinsAndNotWhenItGetsThem() {
            var joined = group.bed.client("t").join();
            group.bed.loop.advance(1);
            group.logs.append("t", 1, 5);

            assertThat(joined).isNotDone();
            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
        }

        @Test
        void whoseLeaderIsAwayAreJudgedByItsLastTerm() {
            group.logs.stopped.addAll(List.of(1, 2));
            group.start("t");
            assertThat(group.fetch("t")).as("the others go on").isEqualTo(Map.of(2, 0L));
            group.commit("t", 2, 0);
            group.stop();
            group.failOver();

            for (int partition : List.of(0, 1)) {
                group.logs.elect("t", partition);
                group.logs.append("t", partition, 5);
            }
            group.logs.stopped.clear();
            group.bed.loop.advance(1_000);
            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
        }

        @Test
        void makeConsumersWaitOnlyBrieflyForAFrozenLeader() {
            group.logs.frozen.add(2);
            var _ = group.bed.client("t").join();
            group.bed.loop.advance(1);
            assertThatThrownBy(() -> group.fetch("t")).hasCauseInstanceOf(CheckPendingException.class);

            group.bed.loop.advance(3_000);
            assertThat(group.fetch("t")).isEqualTo(Map.of(2, 0L));
        }

        @Test
        void costNoRequestOnceTheyAreKnown() {
            group.start("t");
            group.commit("t", 0, 10);
            int requests = group.logs.requests;
            group.rejoin("t");
            group.failOver();
            group.runFor(60_000);

            assertThat(group.logs.requests).isEqualTo(requests);
        }
    }

    @Nested
    class AddedPartitions {
        @Test
        void costAStoppedGroupNothing() {
            group.start("t");
            group.commit("t", 0, 7);
            group.stop();
            long heap = group.bed.heap.usedBytes();

            group.metadata.addPartitions("t", 497);
            group.logs.append("t", 499, 5);
            group.failOver();
            assertThat(group.bed.heap.usedBytes()).isLessThanOrEqualTo(heap);
            assertThat(group.listed("t")).hasSize(500).containsEntry(0, 7L).containsEntry(499, 0L);
        }

        @Test
        void needNoCommit() {
            group.start("t");
            group.fetch("t");
            group.metadata.addPartitions("t", 1);
            group.logs.append("t", 3, 5);
            group.failOver();

            group.rejoin("t");
            assertThat(group.fetch("t")).containsEntry(3, 0L);
        }

        @Test
        void areHistoryToAGroupThatComesLater() {
            group.metadata.addPartitions("t", 1);
            group.logs.append("t", 3, 5);
            group.start("t");

            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
        }

        @Test
        void countForConsumersThatChooseTheirPartitionsOnlyIfTheyReadAll() {
            group.commitAlone("t", 0, 7);
            group.commitAlone("t", 1, 0);
            group.metadata.addPartitions("t", 1);
            assertThat(group.fetch("t")).containsOnlyKeys(0, 1);

            group.commitAlone("t", 2, 0);
            assertThat(group.fetch("t")).containsEntry(3, 0L);
        }

        @Test
        void keepTheStartsThatOffsetsImplyOnceAMemberJoins() {
            List.of(0, 1, 2).forEach(partition -> group.commitAlone("t", partition, 0));
            group.metadata.addPartitions("t", 1);
            group.logs.append("t", 3, 5);
            group.start("t");

            assertThat(group.fetch("t")).containsEntry(3, 0L);
        }
    }

    @Nested
    class NewTopics {
        @Test
        void startAtTheirFirstRecordIfAMemberFindsThem() {
            group.start("t");
            createWithRecords("u");
            group.failOver();
            group.rejoin("t", "u");

            assertThat(group.fetch("u")).isEqualTo(Map.of(0, 0L));
        }

        @Test
        void startThereIfAnEarlierMemberNamedThem() {
            group.start("u");
            group.stop();
            createWithRecords("u");
            group.start("u");

            assertThat(group.fetch("u")).isEqualTo(Map.of(0, 0L));
        }

        @Test
        void areHistoryToALaterMemberWithAnotherSubscription() {
            group.start("t");
            group.commit("t", 0, 10);
            createWithRecords("u");
            group.stop();
            group.start("t", "u");

            assertThat(group.fetch("u")).isEmpty();
        }

        @Test
        void areHistoryIfTheyAreRestored() {
            group.start("u");
            group.metadata.restoreTopic("u", 5);
            group.logs.append("u", 0, 5);
            assertThat(group.fetch("u")).isEmpty();

            group.rejoin("u");
            assertThat(group.fetch("u")).isEmpty();
        }

        @Test
        void includeOneThatIsCreatedAgain() {
            group.start("t");
            UUID deleted = group.bed.image.topic("t").id();
            group.metadata.removeTopic("t");
            group.bed.ask(machine -> machine.forgetTopics(Map.of("t", deleted)));
            group.bed.loop.advance(1);
            group.stop();
            createWithRecords("t");

            group.start("t");
            assertThat(group.fetch("t")).isEqualTo(Map.of(0, 0L));
        }

        private void createWithRecords(String topic) {
            group.metadata.addTopic(topic, 1);
            group.logs.append(topic, 0, 5);
        }
    }

    @Nested
    class WithoutAnyCommit {
        @Test
        void aConsumerGetsAStartOnce() {
            readWithoutCommit();
            group.stop();
            group.start("t");

            assertThat(group.fetch("t")).isEqualTo(Map.of(2, 0L));
        }

        @Test
        void aCrashRepeatsAStartOnlyOnce() {
            readWithoutCommit();
            group.crash();
            group.start("t");
            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
            group.bed.loop.advance(1);

            group.failOver();
            group.crash();
            group.start("t");
            assertThat(group.fetch("t")).isEqualTo(Map.of(2, 0L));
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void aCommitWhileAnotherMemberJoinsKeepsTheStarts(boolean asksForItsIdFirst) {
            readWithoutCommit();
            var second = group.bed.client("");
            second.protocols = group.member.protocols;
            second.idRequired = asksForItsIdFirst;
            var joining = second.join();
            group.bed.loop.advance(1);
            assertThat(joining.isDone()).isEqualTo(asksForItsIdFirst);
            group.commit("t", 0, 10);

            assertThat(group.fetch("t")).isEqualTo(Map.of(0, 10L, 1, 0L, 2, 0L));
        }

        @Test
        void alsoAcrossARebalanceAndAFailover() {
            readWithoutCommit();
            group.failOver();
            group.rejoin("t");

            assertThat(group.fetch("t")).isEqualTo(Map.of(2, 0L));
        }

        @Test
        void aFailoverAloneUsesNoStartUp() {
            group.start("t");
            group.logs.append("t", 1, 5);
            group.failOver();

            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
        }

        @Test
        void aStartThatNoMemberHasFetchedOutlastsAFailoverAndARebalance() {
            group.start("t");
            group.logs.append("t", 1, 5);
            group.failOver();
            group.rejoin("t");

            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
        }

        @Test
        void aPartitionThatWasStillEmptyKeepsItsStart() {
            readWithoutCommit();
            group.stop();
            group.logs.append("t", 2, 5);
            group.start("t");

            assertThat(group.fetch("t")).isEqualTo(Map.of(2, 0L));
        }

        @Test
        void aToolThatAsksDoesNotUseTheStartUp() {
            group.start("t");
            group.metadata.addPartitions("t", 1);
            group.logs.append("t", 3, 5);
            group.fetch("t");
            group.rejoin("t");

            assertThat(group.fetch("t")).containsEntry(3, 0L);
        }

        @Test
        void toolsSeeNoOffsets() {
            readWithoutCommit();

            assertThat(group.listed("t")).isEmpty();
        }

        @Test
        void oneCommitInAnyTopicKeepsTheStarts() {
            group.metadata.addTopic("u", 1);
            group.start("t", "u");
            group.fetch("t");
            group.commit("u", 0, 0);
            group.logs.append("t", 1, 5);
            group.stop();
            group.start("t", "u");

            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
        }

        @Test
        void theOffsetsThatTheLastReleaseStoredAsStartsServeOnce() {
            group.start("t");
            group.metadata.addPartitions("t", 1);
            group.logs.append("t", 3, 5);
            var stored = new CommittedOffset(
                    0, -1, "", 1, -1, group.partition("t", 3).topicId(), 0, 0, 3, 0, 0);
            group.bed.ask(machine -> Outcome.ofMany(List.of(GroupRecords.offset(GROUP, "t", 3, stored)), true));
            group.rejoin("t");
            group.runFor(GroupBed.CHECK_MS);
            assertThat(group.fetch("t")).containsEntry(3, 0L);

            group.stop();
            group.start("t");
            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
        }

        private void readWithoutCommit() {
            group.start("t");
            assertThat(group.fetch("t")).isEqualTo(BOTH_EMPTY_ONES);
            group.bed.loop.advance(1);
            group.logs.append("t", 1, 5);
        }
    }

    @Nested
    class Pauses {
        @Test
        void needAPositionInEachAssignedPartition() {
            group.start("t");
            group.commit("t", 1, 0);
            assertThat(withoutPosition()).isEqualTo("t-0");

            group.setFirstOffset("t", 0, 0);
            assertThat(withoutPosition()).isEmpty();
        }

        @Test
        void giveAConsumerThatNeverCommitsItsFirstOffsetsOnce() {
            group.start("t");
            group.fetch("t");
            group.setFirstOffset("t", 0, 3);
            assertThat(withoutPosition()).as("it may be far beyond its start").isEqualTo("t-1");
            group.setFirstOffset("t", 1, 0);
            group.setFirstOffset("t", 2, 0);
            assertThat(withoutPosition()).isEmpty();

            group.metadata.configureGroup(GROUP, "paused", "true");
            group.failOver();
            group.rejoin("t");
            group.logs.append("t", 1, 5);
            group.metadata.configureGroup(GROUP, "paused", "false");
            group.rejoin("t");
            assertThat(group.fetch("t")).isEqualTo(Map.of(0, 3L, 1, 0L, 2, 0L));

            group.stop();
            group.start("t");
            assertThat(group.fetch("t")).isEqualTo(Map.of(2, 0L));
        }

        private String withoutPosition() {
            return group.bed.ask(machine -> machine.describePause(GROUP)).withoutPosition();
        }
    }

    @Test
    void aDeletedOffsetGivesWayToTheResetPolicyAndNotToAStart() {
        group.start("t");
        group.commit("t", 0, 10);
        group.commit("t", 1, 5);
        group.stop();
        group.bed.ask(machine -> machine.deleteOffsets(GROUP, List.of(group.partition("t", 1))));
        group.failOver();
        assertThat(group.fetch("t")).containsOnlyKeys(0, 2);

        group.bed.ask(machine -> machine.deleteOffsets(GROUP, List.of(group.partition("t", 0))));
        group.metadata.addPartitions("t", 1);
        assertThat(group.fetch("t")).isEmpty();
    }

    @Test
    void aDeletedGroupLeavesNothing() {
        group.start("t", "missing");
        group.stop();
        assertThat(group.bed.delete()).isEqualTo(ErrorCode.NONE);
        group.failOver();

        assertThat(group.fetch("t")).isEmpty();
        assertThat(group.bed.heap.usedBytes()).isZero();
    }

    @Test
    void aFullMemoryLeavesAGroupToItsResetPolicy() {
        group.metadata.addTopic("u", 1);
        group.start("t");
        TestMemory.exhaust(group.bed.heap);
        group.rejoin("u");

        assertThat(group.fetch("u")).isEmpty();
    }

    @Test
    void startsWaitInMemoryForTheirFormatVersion() {
        StartBed lost = new StartBed(FormatGate.GROUP_STARTS.since() - 1);
        StartBed upgraded = new StartBed(FormatGate.GROUP_STARTS.since() - 1);
        for (StartBed each : List.of(lost, upgraded)) {
            each.start("t");
            each.commit("t", 0, 10);
            each.stop();
            assertThat(each.fetch("t")).containsOnlyKeys(0, 1, 2);
        }
        upgraded.metadata.setFormatVersion(FormatGate.GROUP_STARTS.since());
        for (StartBed each : List.of(lost, upgraded)) {
            each.bed.loop.advance(GroupBed.CHECK_MS);
            each.metadata.addPartitions("t", 1);
            each.failOver();
        }

        assertThat(lost.fetch("t")).as("its offset still shows the growth").containsOnlyKeys(0, 3);
        assertThat(upgraded.fetch("t")).containsOnlyKeys(0, 1, 2, 3);
    }
}
