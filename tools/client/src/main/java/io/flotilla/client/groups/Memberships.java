package io.flotilla.client.groups;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group.Member;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.ShareGroupDescribeResponse;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupDescribeResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Asks one coordinator for the state and members of groups, with the request of their type. Each call is one attempt. */
@NullMarked
record Memberships(KafkaClient client, int coordinator) {
    /** What all types of groups have in common. */
    record Membership(String group, String state, String protocol, List<Member> members) {}

    /** Describes those of the groups that exist with this type. */
    List<Membership> describe(GroupType type, List<String> ids) {
        return switch (type) {
            case CLASSIC -> classic(ids);
            case CONSUMER -> client.offers(coordinator, ApiKey.CONSUMER_GROUP_DESCRIBE) ? consumer(ids) : List.of();
            case SHARE -> client.offers(coordinator, ApiKey.SHARE_GROUP_DESCRIBE) ? share(ids) : List.of();
            case STREAMS -> client.offers(coordinator, ApiKey.STREAMS_GROUP_DESCRIBE) ? streams(ids) : List.of();
        };
    }

    private List<Membership> classic(List<String> ids) {
        return client.call(coordinator, new DescribeGroupsRequest(ids, false)).groups().stream()
                .filter(group -> exists(group.groupId(), group.errorCode(), group.errorMessage()))
                // Before version 6, this is how a broker describes a group that it does not have.
                .filter(group -> !group.groupState().equals("Dead"))
                .map(group -> new Membership(
                        group.groupId(),
                        group.groupState(),
                        group.protocolType(),
                        group.members().stream()
                                .map(member -> member(member, group.protocolType()))
                                .toList()))
                .toList();
    }

    private List<Membership> consumer(List<String> ids) {
        return client.call(coordinator, new ConsumerGroupDescribeRequest(ids, false)).groups().stream()
                .filter(group -> exists(group.groupId(), group.errorCode(), group.errorMessage()))
                .map(group -> new Membership(
                        group.groupId(),
                        group.groupState(),
                        ConsumerProtocol.TYPE,
                        group.members().stream().map(Memberships::member).toList()))
                .toList();
    }

    private List<Membership> share(List<String> ids) {
        return client.call(coordinator, new ShareGroupDescribeRequest(ids, false)).groups().stream()
                .filter(group -> exists(group.groupId(), group.errorCode(), group.errorMessage()))
                .map(group -> new Membership(
                        group.groupId(),
                        group.groupState(),
                        "share",
                        group.members().stream().map(Memberships::member).toList()))
                .toList();
    }

    private List<Membership> streams(List<String> ids) {
        return client.call(coordinator, new StreamsGroupDescribeRequest(ids, false, false)).groups().stream()
                .filter(group -> exists(group.groupId(), group.errorCode(), group.errorMessage()))
                .map(group -> new Membership(
                        group.groupId(),
                        group.groupState(),
                        "streams",
                        group.members().stream()
                                .map(member -> member(member, group.topology()))
                                .toList()))
                .toList();
    }

    private static Member member(DescribeGroupsResponse.Member member, String protocol) {
        List<TopicPartition> assignment = protocol.equals(ConsumerProtocol.TYPE)
                ? ConsumerProtocol.assignedPartitions(member.memberAssignment())
                : List.of();
        return new Member(
                member.memberId(), member.groupInstanceId(), member.clientId(), member.clientHost(), assignment);
    }

    private static Member member(ConsumerGroupDescribeResponse.Member member) {
        List<TopicPartition> assignment = member.assignment().topicPartitions().stream()
                .flatMap(topic -> TopicPartition.all(topic.topicName(), topic.partitions()))
                .sorted()
                .toList();
        return new Member(member.memberId(), member.instanceId(), member.clientId(), member.clientHost(), assignment);
    }

    private static Member member(ShareGroupDescribeResponse.Member member) {
        List<TopicPartition> assignment = member.assignment().topicPartitions().stream()
                .flatMap(topic -> TopicPartition.all(topic.topicName(), topic.partitions()))
                .sorted()
                .toList();
        return new Member(member.memberId(), null, member.clientId(), member.clientHost(), assignment);
    }

    private static Member member(
            StreamsGroupDescribeResponse.Member member, StreamsGroupDescribeResponse.@Nullable Topology topology) {
        List<TopicPartition> assignment = member.assignment().activeTasks().stream()
                .flatMap(tasks -> inputs(topology, tasks.subtopologyId())
                        .flatMap(topic -> TopicPartition.all(topic, tasks.partitions())))
                .sorted()
                .toList();
        return new Member(
                member.memberId(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                assignment,
                warmups(member));
    }

    private static List<Group.Warmup> warmups(StreamsGroupDescribeResponse.Member member) {
        Map<String, Long> offsets = byTask(member.taskOffsets());
        Map<String, Long> ends = byTask(member.taskEndOffsets());
        return member.assignment().warmupTasks().stream()
                .flatMap(tasks -> tasks.partitions().stream().map(partition -> tasks.subtopologyId() + "_" + partition))
                .map(task -> {
                    Long offset = offsets.get(task);
                    Long end = ends.get(task);
                    return new Group.Warmup(task, offset == null || end == null ? null : Math.max(0, end - offset));
                })
                .toList();
    }

    /** Leaves out the sums that a member marks as unknown. */
    private static Map<String, Long> byTask(List<StreamsGroupDescribeResponse.TaskOffset> sums) {
        Map<String, Long> known = new HashMap<>();
        sums.stream()
                .filter(sum -> sum.offset() >= 0 && sum.offset() < Long.MAX_VALUE)
                .forEach(sum -> known.put(sum.subtopologyId() + "_" + sum.partition(), sum.offset()));
        return known;
    }

    /** The topics that the tasks of a subtopology read. */
    private static Stream<String> inputs(StreamsGroupDescribeResponse.@Nullable Topology topology, String id) {
        if (topology == null || topology.subtopologies() == null) {
            return Stream.empty();
        }
        return topology.subtopologies().stream()
                .filter(subtopology -> subtopology.subtopologyId().equals(id))
                .flatMap(subtopology -> Stream.concat(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSourceTopics().stream()
                                .map(StreamsGroupDescribeResponse.TopicInfo::name)));
    }

    /** UNSUPPORTED_VERSION means that the cluster has this type of group switched off. */
    private boolean exists(String group, short code, @Nullable String message) {
        if (code == ErrorCode.GROUP_ID_NOT_FOUND.code() || code == ErrorCode.UNSUPPORTED_VERSION.code()) {
            return false;
        }
        client.check(code, "describing group " + group, message, Operation.DESCRIBE.onGroup(group));
        return true;
    }
}
