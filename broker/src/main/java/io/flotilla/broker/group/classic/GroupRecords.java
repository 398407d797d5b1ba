package io.flotilla.broker.group.classic;

import static io.flotilla.broker.coordinator.MachineRecord.encode;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.LiveSeek;
import io.flotilla.broker.group.offsets.OffsetTable;
import io.flotilla.broker.group.offsets.Origin;
import io.flotilla.broker.resume.SafeOffset;
import io.flotilla.wire.message.GroupMetadataKey;
import io.flotilla.wire.message.GroupMetadataValue;
import io.flotilla.wire.message.OffsetCommitKey;
import io.flotilla.wire.message.OffsetCommitValue;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * The records of {@code __consumer_offsets}, in Kafka's format, so that its tools read them and so that a log of Kafka's can be
 * read here:
 *
 * <pre>
 * key    type int16 (0 and 1: offset, 2: group; others belong to a {@code GroupType}), the key's fields
 * value  version int16, the value's fields; null: the offset or the group is forgotten
 * </pre>
 */
public final class GroupRecords {
    public static final short OLD_OFFSET_TYPE = 0;
    public static final short OFFSET_TYPE = 1;
    public static final short GROUP_TYPE = 2;

    /** The one version of offsets that carries a time to forget it. */
    private static final short OFFSET_VERSION_WITH_EXPIRY = 1;

    private static final short OFFSET_VERSION = 4;
    /** The newest that is not flexible, as Kafka writes it. */
    private static final short GROUP_VERSION = 3;

    /** The first with tagged fields. */
    private static final short PAUSED_GROUP_VERSION = 4;

    private static final short KEY_VERSION = 0;

    private GroupRecords() {}

    /** A group as it stands, in a state it has from now on. */
    static MachineRecord group(Group group, long stateTimestamp) {
        List<GroupMetadataValue.Member> members =
                new ArrayList<>(group.members().size());
        for (Member member : group.members()) {
            members.add(GroupMetadataValue.Member.builder()
                    .memberId(member.id)
                    .groupInstanceId(member.instanceId)
                    .clientId(member.clientId)
                    .clientHost(member.clientHost)
                    .rebalanceTimeout(member.rebalanceTimeoutMs)
                    .sessionTimeout(member.sessionTimeoutMs)
                    .subscription(member.metadata(group.protocol))
                    .assignment(member.assignment)
                    .build());
        }
        GroupMetadataValue value = GroupMetadataValue.builder()
                .protocolType(group.protocolType == null ? "" : group.protocolType)
                .generation(group.generation)
                .protocol(group.protocol)
                .leader(group.leader)
                .currentStateTimestamp(stateTimestamp)
                .members(members)
                .paused(group.paused)
                .build();
        short version = group.paused ? PAUSED_GROUP_VERSION : GROUP_VERSION;
        return new MachineRecord(groupKey(group.id), encode(version, value, version));
    }

    public static MachineRecord groupTombstone(String groupId) {
        return new MachineRecord(groupKey(groupId), null);
    }

    public static MachineRecord offset(String groupId, String topic, int partition, CommittedOffset offset) {
        return offset(groupId, topic, partition, offset, LiveSeek.NONE);
    }

    /** Returns the record of an offset, with the {@link LiveSeek#replaced} of the seek that writes it. */
    public static MachineRecord offset(
            String groupId, String topic, int partition, CommittedOffset offset, long replaced) {
        return offset(
                groupId, topic, partition, offset, OffsetCommitValue.builder().replaced(replaced));
    }

    /** Returns the record of an offset with its safe offset, which differs only if a mirror link copied it. */
    public static MachineRecord copiedOffset(
            String groupId, String topic, int partition, CommittedOffset offset, SafeOffset safe) {
        OffsetCommitValue.Builder value = OffsetCommitValue.builder();
        if (safe.offset() < offset.offset()) {
            value.safeOffset(safe.offset()).safeMetadata(safe.metadata());
        }
        return offset(groupId, topic, partition, offset, value);
    }

    private static MachineRecord offset(
            String groupId, String topic, int partition, CommittedOffset offset, OffsetCommitValue.Builder extras) {
        short version =
                offset.expireTimestamp() == CommittedOffset.NO_EXPIRY ? OFFSET_VERSION : OFFSET_VERSION_WITH_EXPIRY;
        OffsetCommitValue value = extras.offset(offset.offset())
                .leaderEpoch(offset.leaderEpoch())
                .metadata(offset.metadata())
                .commitTimestamp(offset.commitTimestamp())
                .expireTimestamp(offset.expireTimestamp())
                .topicId(offset.topicId())
                .copyRound(offset.origin().copyRoundField())
                .handover(offset.origin().handoverField())
                .partitionTerm(offset.packedTerm())
                .topicPartitions(offset.topicPartitions())
                .build();
        return new MachineRecord(offsetKey(groupId, topic, partition), encode(version, value, version));
    }

    public static MachineRecord offsetTombstone(String groupId, String topic, int partition) {
        return new MachineRecord(offsetKey(groupId, topic, partition), null);
    }

    /** The offset in a record's value. */
    public static CommittedOffset readOffset(ByteBuf in) {
        return offsetOf(readOffsetValue(in));
    }

    public static OffsetCommitValue readOffsetValue(ByteBuf in) {
        return OffsetCommitValue.read(in, in.readShort());
    }

    public static CommittedOffset offsetOf(OffsetCommitValue value) {
        return new CommittedOffset(
                value.offset(),
                value.leaderEpoch(),
                value.metadata(),
                value.commitTimestamp(),
                value.expireTimestamp(),
                value.topicId(),
                Origin.of(value.copyRound(), value.handover()).packed(),
                value.partitionTerm(),
                value.topicPartitions(),
                0,
                0);
    }

    /** The group in a record's value, as it is after a change of leader: stable if it has members. */
    public static Group readGroup(String id, OffsetTable offsets, ByteBuf in) {
        GroupMetadataValue value = GroupMetadataValue.read(in, in.readShort());
        Group group = new Group(id, offsets);
        group.setProtocolType(value.protocolType().isEmpty() ? null : value.protocolType());
        group.generation = value.generation();
        group.protocol = value.protocol();
        for (GroupMetadataValue.Member stored : value.members()) {
            Member member = new Member(
                    new MemberIdentity(stored.memberId(), stored.groupInstanceId()),
                    stored.clientId(),
                    stored.clientHost(),
                    stored.sessionTimeout(),
                    stored.rebalanceTimeout() < 0 ? stored.sessionTimeout() : stored.rebalanceTimeout(),
                    List.of(new Protocol(value.protocol(), stored.subscription())));
            member.assignment = stored.assignment();
            member.isRemembered = true;
            group.add(member);
        }
        group.leader = value.leader();
        group.paused = value.paused();
        group.enter(value.members().isEmpty() ? GroupState.EMPTY : GroupState.STABLE, value.currentStateTimestamp());
        return group;
    }

    public static String readGroupKey(ByteBuf in) {
        return GroupMetadataKey.read(in, KEY_VERSION).group();
    }

    public static OffsetCommitKey readOffsetKey(ByteBuf in) {
        return OffsetCommitKey.read(in, KEY_VERSION);
    }

    private static byte[] groupKey(String groupId) {
        return encode(GROUP_TYPE, GroupMetadataKey.builder().group(groupId).build(), KEY_VERSION);
    }

    private static byte[] offsetKey(String groupId, String topic, int partition) {
        OffsetCommitKey key = OffsetCommitKey.builder()
                .group(groupId)
                .topic(topic)
                .partition(partition)
                .build();
        return encode(OFFSET_TYPE, key, KEY_VERSION);
    }
}
