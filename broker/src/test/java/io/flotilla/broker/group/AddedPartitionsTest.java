package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.CommitCommand.OffsetToCommit;
import io.flotilla.broker.group.GroupBed.Client;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerProtocolAssignment;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Topic {@code t} grows from two partitions to four. */
class AddedPartitionsTest {
    private final GroupBed bed = new GroupBed();
    private final TestMetadata metadata = new TestMetadata();
    private final TopicInfo topic = metadata.addTopic("t", 2);
    private final Client member = bed.client("t");

    @BeforeEach
    void followMetadata() {
        metadata.subscribe(image -> bed.image = image);
    }

    @Test
    void aStoppedGroupStartsThemAtTheirFirstRecordAndKeepsItsOtherPositions() {
        bed.stabilize(member);
        commitAs(member, 0, 7);
        member.leave();
        grow();
        assertThat(stored()).isEqualTo(Map.of(0, 7L, 2, 0L, 3, 0L));
    }

    @Test
    void aRunningGroupNeedsNoCommit() {
        bed.stabilize(member);
        grow();
        assertThat(stored()).isEqualTo(Map.of(2, 0L, 3, 0L));
    }

    @Test
    void aGroupThatNeverCommitsLosesItsStartsAfterAnHour() {
        bed.stabilize(member);
        grow();
        runFor(Duration.ofMinutes(59));
        assertThat(stored()).containsOnlyKeys(2, 3);
        runFor(Duration.ofMinutes(3));
        assertThat(fetch(2)).isNull();
        assertThat(stored()).isEmpty();
    }

    @Test
    void oneCommitInTheTopicKeepsTheStarts() {
        bed.stabilize(member);
        grow();
        commitAs(member, 3, 5);
        runFor(Duration.ofMinutes(62));
        assertThat(stored()).isEqualTo(Map.of(2, 0L, 3, 5L));
    }

    @Test
    void aSecondGrowthGetsItsOwnHour() {
        bed.stabilize(member);
        grow();
        runFor(Duration.ofMinutes(59));
        grow();
        runFor(Duration.ofMinutes(59));
        assertThat(stored()).containsKeys(4, 5);
    }

    @Test
    void aGroupThatComesLaterFollowsItsResetPolicy() {
        grow();
        bed.stabilize(member);
        commitAs(member, 0, 7);
        failOver();
        assertThat(fetch(2)).isNull();
        assertThat(stored()).isEqualTo(Map.of(0, 7L));
    }

    @Test
    void aGroupOfAnotherTopicGetsNoOffset() {
        bed.stabilize(bed.client("other"));
        grow();
        assertThat(stored()).isEmpty();
    }

    @Test
    void theNextCoordinatorFindsAGrowthThatItsPredecessorMissed() {
        bed.stabilize(member);
        commitAs(member, 0, 7);
        metadata.addPartitions("t", 2);
        commitAs(member, 0, 8);
        commitAs(member, 3, 5);
        failOver();
        assertThat(stored()).isEqualTo(Map.of(0, 8L, 2, 0L, 3, 5L));
    }

    @Test
    void withoutACommitTheNextCoordinatorGoesByTheAssignment() {
        // A cooperative rebalance leaves partition 1 without a member for a moment.
        assign(0);
        metadata.addPartitions("t", 2);
        failOver();
        assertThat(stored()).isEqualTo(Map.of(2, 0L, 3, 0L));
    }

    @Test
    void aConsumerGetsTheStartBeforeItIsStored() {
        bed.stabilize(member);
        commitAs(member, 0, 7);
        metadata.addPartitions("t", 2);
        assertThat(fetch(2).offset()).isZero();
        assertThat(fetch(1)).isNull();
        assertThat(fetch(4)).isNull();
    }

    @Test
    void consumersThatChooseTheirPartitionsCountOnlyIfTheyReadAll() {
        commitAlone(0);
        grow();
        assertThat(stored()).containsOnlyKeys(0);
        commitAlone(1);
        assertThat(fetch(2).offset()).isZero();
    }

    @Test
    void theStartsExpireWithTheGroupsOffsets() {
        commitAlone(0);
        commitAlone(1);
        bed.loop.advance(GroupBed.RETENTION_MS / 2);
        grow();
        assertThat(stored()).hasSize(4);
        bed.loop.advance(GroupBed.RETENTION_MS / 2 + GroupBed.CHECK_MS);
        assertThat(stored()).isEmpty();
    }

    @Test
    void aStartThatTheOwnerDeletesStaysDeleted() {
        commitAlone(0);
        commitAlone(1);
        grow();
        commitAlone(0);
        bed.ask(machine -> machine.deleteOffsets(GROUP, List.of(partition(2))));
        failOver();
        assertThat(fetch(2)).isNull();
    }

    private void runFor(Duration time) {
        long stepMs = GroupBed.SESSION_MS / 2;
        for (long passedMs = 0; passedMs < time.toMillis(); passedMs += stepMs) {
            bed.loop.advance(stepMs);
            assertThat(member.heartbeat()).isEqualTo(ErrorCode.NONE);
        }
    }

    private void grow() {
        int before = bed.image.topic("t").partitions();
        metadata.addPartitions("t", 2);
        bed.ask(machine -> {
            machine.topicsGrew(Map.of("t", before));
            return Outcome.read(true);
        });
        bed.loop.advance(1);
    }

    private void failOver() {
        bed.failOver();
        bed.loop.advance(1);
    }

    private void assign(Integer... partitions) {
        var joined = member.join();
        bed.loop.advance(2L * GroupBed.DELAY_MS);
        member.joined(joined);
        ByteBuf assignment = Unpooled.buffer().writeShort(0);
        ConsumerProtocolAssignment.builder()
                .assignedPartitions(List.of(new ConsumerProtocolAssignment.TopicPartition("t", List.of(partitions))))
                .build()
                .write(assignment, (short) 0);
        assertThat(member.sync(Map.of(member.id, ByteBufUtil.getBytes(assignment))))
                .isCompleted();
    }

    private void commitAlone(int partition) {
        commit(new MemberIdentity("", null), -1, partition, 7);
    }

    private void commitAs(Client client, int partition, long offset) {
        commit(client.identity(), client.generation, partition, offset);
    }

    private void commit(MemberIdentity who, int generation, int partition, long offset) {
        var offsets = List.of(new OffsetToCommit(partition(partition), offset, -1, ""));
        assertThat(bed.commit(new CommitCommand(GROUP, who, generation, -1, false, offsets)))
                .containsOnly(ErrorCode.NONE);
    }

    private TopicPartition partition(int number) {
        return new TopicPartition("t", topic.id(), number);
    }

    private CommittedOffset fetch(int number) {
        return bed.ask(machine -> machine.fetch(GROUP, List.of(partition(number)), true))
                .get(0);
    }

    private Map<Integer, Long> stored() {
        Map<Integer, Long> offsets = new TreeMap<>();
        bed.ask(machine -> machine.fetchAll(GROUP, false))
                .values()
                .forEach(partitions -> partitions.forEach((number, offset) -> offsets.put(number, offset.offset())));
        return offsets;
    }
}
