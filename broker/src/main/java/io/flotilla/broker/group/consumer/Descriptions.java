package io.flotilla.broker.group.consumer;

import io.flotilla.broker.group.assignor.Assignor;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.TopicPartitions;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse.Assignment;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse.Member;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Consumer groups as ConsumerGroupDescribe shows them. */
final class Descriptions {
    private static final byte CLASSIC_MEMBER = 0;
    private static final byte CONSUMER_MEMBER = 1;

    private Descriptions() {}

    static ConsumerGroupDescribeResponse.Group of(
            Roster<ConsumerState, ConsumerMember, PartitionId> group, Assignor assignor, MetadataImage image) {
        List<Member> members = new ArrayList<>();
        group.members()
                .forEach((memberId, member) -> members.add(Member.builder()
                        .memberId(memberId)
                        .instanceId(member.instanceId())
                        .rackId(member.rackId())
                        .memberEpoch(group.progress(memberId).epoch())
                        .clientId(member.clientId())
                        .clientHost(member.clientHost())
                        .subscribedTopicNames(List.copyOf(member.topics()))
                        .subscribedTopicRegex(member.regex())
                        .assignment(named(group.progress(memberId).held(), image))
                        .targetAssignment(named(group.target(memberId), image))
                        .memberType(member.classic() == null ? CONSUMER_MEMBER : CLASSIC_MEMBER)
                        .build()));
        return ConsumerGroupDescribeResponse.Group.builder()
                .groupId(group.id())
                .groupState(group.phase())
                .groupEpoch(group.epoch())
                .assignmentEpoch(group.targetEpoch())
                .assignorName(assignor.title())
                .members(members)
                .build();
    }

    /** Leaves out deleted topics, which have no name any more. */
    static Assignment named(Set<PartitionId> partitions, MetadataImage image) {
        List<PartitionId> existing = partitions.stream()
                .filter(partition -> image.topic(partition.topicId()) != null)
                .toList();
        return new Assignment(TopicPartitions.byTopic(
                existing, (id, numbers) -> new Topic(id, image.topic(id).name(), numbers)));
    }
}
