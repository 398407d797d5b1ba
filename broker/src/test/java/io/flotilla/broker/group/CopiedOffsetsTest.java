package io.flotilla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.controller.Controllers;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.TransactionalWrite;
import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.group.classic.GroupState;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.consumer.Caller;
import io.flotilla.broker.group.consumer.ConsumerGroups;
import io.flotilla.broker.group.consumer.ConsumerSettings;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.Origin;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.regex.RegexWorkers;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePSet;

class CopiedOffsetsTest {
    private static final UUID ID = new UUID(7, 7);
    private static final TopicPartition ORDERS = new TopicPartition("orders", ID, 0);

    private final GroupBed bed = new GroupBed();
    private final Controllers metadata = Controllers.withBrokers(1);
    private UUID topicId = ID;
    private long rounds;

    @BeforeEach
    void mirrorOrders() {
        createMirror();
        assertThat(copy(5)).isEqualTo(ErrorCode.NONE);
    }

    private void createMirror() {
        stage(MirrorStage.MIRRORING);
        write(new ClusterTopicRecord("orders", topicId, List.of(new ClusterTopicRecord.Partition(List.of(0)))));
    }

    @Test
    void offsetsFollowTheSourceWithoutAnEpochAcrossAFailoverUntilThePromotion() {
        bed.failOver();
        assertThat(copy(9)).isEqualTo(ErrorCode.NONE);
        stage(MirrorStage.OPENING);
        assertThat(copy(3)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);

        assertThat(stored().offset()).isEqualTo(9);
        assertThat(stored().leaderEpoch()).isEqualTo(-1);
    }

    @Test
    void aFailoverResumesAtTheLatestSafeOffsetWithItsMetadataAndFencesEarlierRounds() {
        copyUnsafe(10, 20, 8);
        copyUnsafe(11, 30, 0); // A new metadata leader knows no safe offset.
        bed.failOver();
        assertThat(stored().offset()).isEqualTo(30);

        rewind(20, 0);
        bed.failOver();
        copyUnsafe(12, 40, 9);

        assertThat(stored().offset()).isEqualTo(8);
        assertThat(stored().metadata()).isEqualTo("at 8");
    }

    @Test
    void aFailoverKeepsASafeOffsetAndStillFencesEarlierRounds() {
        rewind(20, 0);
        copyUnsafe(12, 40, 0);

        assertThat(stored().offset()).isEqualTo(5);
    }

    @Test
    void anUnchangedOffsetBecomesSafeOnceItsOutputIsCopied() {
        copyUnsafe(10, 20, 8);
        copyUnsafe(11, 20, -1);
        rewind(20, 0);

        assertThat(stored().offset()).isEqualTo(20);
    }

    @Test
    void aGroupWithoutASafeOffsetResumesAtTheLogStart() {
        bed.delete();
        copyUnsafe(10, 20, 0);
        rewind(20, 3);

        assertThat(stored().offset()).isEqualTo(3);
    }

    @Test
    void anOffsetThatAFailoverRaisesToTheLogStartLosesItsMetadata() {
        copyUnsafe(10, 20, 8);
        rewind(20, 9);

        assertThat(stored().offset()).isEqualTo(9);
        assertThat(stored().metadata()).isEmpty();
    }

    @Test
    void aFailoverLeavesAGroupThatIsUsedHereAlone() {
        copyUnsafe(10, 20, 8);
        bed.stabilize(bed.client("orders"));
        rewind(20, 0);

        assertThat(stored().offset()).isEqualTo(20);
    }

    @Test
    void aFailoverLeavesAGroupWithAMemberOfTheConsumerProtocolAlone() {
        copyUnsafe(10, 20, 8);
        ConsumerSettings settings = ConsumerSettings.of(BrokerConfig.of(Map.of("node.id", "1")));
        bed.types = List.of(context -> new ConsumerGroups(context, settings));
        bed.failOver();
        var join = ConsumerGroupHeartbeatRequest.builder()
                .groupId(GroupBed.GROUP)
                .memberId("a")
                .rebalanceTimeoutMs(GroupBed.REBALANCE_MS)
                .subscribedTopicNames(List.of("orders"))
                .topicPartitions(List.of())
                .build();
        var caller = new Caller(
                "client",
                "/127.0.0.1",
                true,
                topic -> true,
                new RegexWorkers(Runnable::run).client("User:a", "127.0.0.1"));
        bed.ask(machine -> machine.type(ConsumerGroups.class).heartbeat(join, "a", caller));
        rewind(20, 0);

        assertThat(copy(30, 9, false)).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        assertThat(stored().offset()).isEqualTo(20);
    }

    @Test
    void aDelayedFailoverDoesNotRewindALaterRound() {
        copyUnsafe(30, 20, 8);
        rewind(20, 0);

        assertThat(stored().offset()).isEqualTo(20);
    }

    @Test
    void aMirrorDoesNotInheritTheSafeOffsetOfADeletedNamesake() {
        write(ClusterTopicRemovalRecord.builder().topicId(ID).build());
        topicId = new UUID(8, 8);
        createMirror();
        copyUnsafe(10, 20, 0);
        rewind(20, 0);

        assertThat(stored().offset()).isZero();
    }

    @Test
    void theNewestOffsetAndItsMetadataFollowTheSourceWhileTheSafeOneStays() {
        copyUnsafe(10, 30, "first", 8);
        copyUnsafe(11, 20, "first", 8);
        assertThat(stored().offset()).isEqualTo(20);

        copyUnsafe(12, 20, "second", 8);
        assertThat(stored().metadata()).isEqualTo("second");
    }

    private void copyUnsafe(long round, long offset, long safe) {
        copyUnsafe(round, offset, "at " + offset, safe);
    }

    private void copyUnsafe(long round, long offset, String text, long safe) {
        var copied = new CopyGroupOffsetsRequest.Offset(topicId, 0, offset, text, false, safe, "at " + safe);
        var group = CopyGroupOffsetsRequest.Group.builder()
                .groupId(GroupBed.GROUP)
                .offsets(List.of(copied))
                .build();
        bed.ask(machine -> machine.copyOffsets(round, group));
    }

    private void rewind(long round, long logStart) {
        bed.ask(machine -> machine.failoverRewinds().rewind(GroupBed.GROUP, round, Map.of(topicId, List.of(logStart))));
    }

    @Test
    void aGroupThatCommittedHereIsNotRewoundAfterAFailover() {
        commit(20);
        bed.failOver();

        assertThat(copy(9)).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        assertThat(stored().offset()).isEqualTo(20);
    }

    @Test
    void aGroupThatHadAMemberTakesNoOffsetsUntilItIsDeleted() {
        bed.stabilize(bed.client("orders"));
        assertThat(copy(9)).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        bed.loop.advance(2 * GroupBed.SESSION_MS);
        bed.failOver();

        assertThat(bed.state()).isEqualTo(GroupState.EMPTY);
        assertThat(copy(9)).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        bed.delete();
        assertThat(copy(9)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void offsetsExpireOnlyAfterTheMirroringHasEnded() {
        bed.loop.advance(2 * GroupBed.RETENTION_MS);
        assertThat(stored().offset()).isEqualTo(5);

        stage(MirrorStage.PROMOTED);
        bed.loop.advance(2 * GroupBed.CHECK_MS);
        assertThat(stored()).isNull();
    }

    @Test
    void aCoordinatorWithoutMetadataExpiresNoCopy() {
        bed.image = MetadataImage.EMPTY;
        bed.loop.advance(2 * GroupBed.RETENTION_MS);

        assertThat(stored()).isNotNull();
    }

    @Test
    void theOffsetsOfAPromotedTopicStayWhileItsLinkExists() {
        write(new MirrorLink("old", "source", ".*", null, false, -1, false, TreePSet.empty(), null, TreePSet.empty())
                .toRecord());
        stage(MirrorStage.PROMOTED);
        bed.loop.advance(2 * GroupBed.RETENTION_MS);

        assertThat(stored()).isNotNull();
    }

    @Test
    void anIdleGroupHasItsRetentionLeftWhenTheMirroringEnds() {
        bed.loop.advance(GroupBed.RETENTION_MS / 2);
        copy(5);
        stage(MirrorStage.PROMOTED);
        bed.loop.advance(GroupBed.RETENTION_MS - GroupBed.CHECK_MS);

        assertThat(stored()).isNotNull();
    }

    /** The copy would be later in the log, and so win over the transaction's offset. */
    @Test
    void aCopyDoesNotOvertakeAnOffsetThatWaitsForItsTransaction() {
        var write = new TransactionalWrite(7, (short) 0, VerificationGuard.NONE);
        var pending = bed.host.submit(GroupBed.GROUP, write, machine -> machine.commitInTransaction(command(20)));
        bed.loop.run();
        assertThat(pending).isCompletedWithValue(List.of(ErrorCode.NONE));
        copy(9);
        var marker = bed.host.submit(new TransactionMarker(7, (short) 0, true, 1), 0);
        bed.loop.run();

        assertThat(marker).isCompleted();
        assertThat(stored().offset()).isEqualTo(20);
    }

    @Test
    void aDelayedRequestDoesNotOverwriteALaterRoundEvenAfterAFailover() {
        assertThat(copy(30, 9, false)).isEqualTo(ErrorCode.NONE);
        bed.failOver();

        assertThat(copy(20, 7, false)).isEqualTo(ErrorCode.STALE_CONTROLLER_EPOCH);
        assertThat(stored().offset()).isEqualTo(9);
    }

    @Test
    void theLastRoundFencesEarlierOnesEvenIfItChangesNoOffset() {
        assertThat(copy(30, 5, true)).isEqualTo(ErrorCode.NONE);
        bed.failOver();

        copy(20, 7, false);
        assertThat(stored().offset()).isEqualTo(5);
    }

    @Test
    void aGroupIsAheadOnceTheSourcePassesTheLastCopiedOffsetHoweverFarItHasComeHere() {
        assertThat(isAhead(6)).isFalse();
        commit(20);
        bed.failOver();
        commit(30);
        bed.failOver();

        assertThat(isAhead(5)).isFalse();
        assertThat(isAhead(6)).isTrue();
    }

    @Test
    void aMemberWithoutACommitIsEnoughToSplitAGroup() {
        bed.stabilize(bed.client("orders"));

        assertThat(isAhead(5)).isFalse();
        assertThat(isAhead(6)).isTrue();
    }

    @Test
    void aGroupThatStartedHereWithoutItsOffsetsIsAhead() {
        bed.delete();
        commit(20);

        assertThat(isAhead(5)).isTrue();
    }

    @Test
    void aGroupThatMovedBeforeTheUpgradeIsComparedWithItsOwnOffset() {
        // Before format 5, a commit had no handover, like one in a topic that is no mirror.
        bed.image = Controllers.withBrokers(1).image();
        commit(20);
        bed.image = metadata.image();
        assertThat(stored().origin()).isEqualTo(Origin.Local.CLIENT);
        commit(21);

        assertThat(isAhead(21)).isFalse();
        assertThat(isAhead(22)).isTrue();
    }

    private void commit(long offset) {
        bed.commit(command(offset));
    }

    private static CommitCommand command(long offset) {
        return new CommitCommand(
                GroupBed.GROUP,
                new MemberIdentity("", null),
                -1,
                -1,
                false,
                List.of(new CommitCommand.OffsetToCommit(ORDERS, offset, -1, "")));
    }

    private boolean isAhead(long sourceOffset) {
        return bed.ask(machine -> Outcome.read(machine.isAheadAtSource(atSource(sourceOffset, false))));
    }

    private static CopyGroupOffsetsRequest.Group atSource(long offset, boolean last) {
        return new CopyGroupOffsetsRequest.Group(
                GroupBed.GROUP,
                List.of(new CopyGroupOffsetsRequest.Offset(ID, 0, offset, "", last, -1, "")),
                List.of(),
                false,
                List.of(),
                false,
                false);
    }

    @Test
    void aCutRaisesASafeOffsetAndNeverLowersOne() {
        copy(new CopyGroupOffsetsRequest.Offset(ID, 0, 30, "", false, 10, ""), false);
        copy(new CopyGroupOffsetsRequest.Offset(ID, 0, 5, "", true, -1, ""), true);
        assertThat(stored().offset()).isEqualTo(30);

        copy(new CopyGroupOffsetsRequest.Offset(ID, 0, 20, "at the cut", true, -1, ""), true);
        assertThat(stored().offset()).isEqualTo(20);
        assertThat(stored().metadata()).isEqualTo("at the cut");
    }

    private void copy(CopyGroupOffsetsRequest.Offset offset, boolean atCut) {
        var group = CopyGroupOffsetsRequest.Group.builder()
                .groupId(GroupBed.GROUP)
                .offsets(List.of(offset))
                .atCut(atCut)
                .build();
        assertThat(bed.<ErrorCode>ask(machine -> machine.copyOffsets(++rounds, group)))
                .isEqualTo(ErrorCode.NONE);
    }

    private ErrorCode copy(long offset) {
        return copy(++rounds, offset, false);
    }

    private ErrorCode copy(long round, long offset, boolean last) {
        return bed.ask(machine -> machine.copyOffsets(round, atSource(offset, last)));
    }

    private CommittedOffset stored() {
        return bed.ask(machine ->
                        machine.fetch(GroupBed.GROUP, List.of(new TopicPartition("orders", topicId, 0)), false))
                .get(0);
    }

    private void stage(MirrorStage stage) {
        write(new MirrorTopic(topicId, "old", "source", ID, 1, stage, 1, List.of(), false, false, null).toRecord());
    }

    private void write(Message record) {
        metadata.run(machine -> new Outcome<>(List.of(RecordType.encode(record)), 0));
        bed.image = metadata.image();
    }
}
