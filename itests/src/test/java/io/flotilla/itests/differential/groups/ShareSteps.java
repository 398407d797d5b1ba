package io.flotilla.itests.differential.groups;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.StepKind;
import io.flotilla.itests.differential.groups.Group.Kind;
import io.flotilla.itests.differential.steps.Topics;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Members and offsets of share groups. Kafka assigns a partition only after storing its state, so each step waits for that. */
final class ShareSteps {
    private ShareSteps() {}

    static List<StepKind> kinds() {
        return List.of(
                writing("join share group", 3, ShareSteps::join),
                writing("share heartbeat", 6, ShareSteps::heartbeat),
                reading("describe share groups", 3, ShareSteps::describe),
                reading(
                        "describe share offsets",
                        3,
                        client -> describeOffsets(
                                client.anyUser(), Groups.of(client).some(Kind.SHARE), null)),
                writing("alter share offsets", 3, ShareSteps::alterOffsets),
                writing("delete share offsets", 2, ShareSteps::deleteOffsets),
                writing("consume a queue", 4, client -> new QueueScript(client).run()));
    }

    /** Topics that no other family deletes: Kafka removes a deleted topic's state in the background. */
    static String topic(Client client) {
        String topic = Topics.of(client).ensure(client.name(client.dice().oneOf("queue", "queue", "pair")));
        return client.dice().mostly(topic, client.name("absent"), client.name("in valid"));
    }

    private static void join(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).any(Kind.SHARE);
        String role = dice.oneOf("m1", "m1", "m2");
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(group.id)
                .setMemberId(dice.mostly(role, "", " "))
                .setRackId(dice.mostly(null, "rack", ""))
                .setSubscribedTopicNames(dice.chance(5) ? null : dice.some(() -> topic(client)));
        var answer = send(client, group, request);
        if (answer.errorCode() == 0) {
            group.add(Kind.SHARE, new Member(role, role, null));
            group.members.get(role).epoch = answer.memberEpoch();
            group.members.get(role).topics = request.subscribedTopicNames();
            stabilize(client, group);
        }
    }

    private static void heartbeat(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).any(Kind.SHARE);
        String role = dice.oneOf("m1", "m1", "m2");
        Member member = group.member(Kind.SHARE, role);
        int epoch = member == null ? 1 : member.epoch;
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(group.id)
                .setMemberId(role)
                .setMemberEpoch(dice.chance(40) ? Group.LEAVING : dice.mostly(epoch, epoch + 1, -2))
                .setSubscribedTopicNames(dice.chance(30) ? dice.some(() -> topic(client)) : null);
        var answer = send(client, group, request);
        if (answer.errorCode() == 0) {
            member.epoch = answer.memberEpoch();
            member.topics = Objects.requireNonNullElse(request.subscribedTopicNames(), member.topics);
            if (request.memberEpoch() == Group.LEAVING) {
                group.remove(role);
            }
            stabilize(client, group);
        }
    }

    private static ShareGroupHeartbeatResponseData send(
            Client client, Group group, ShareGroupHeartbeatRequestData request) {
        client.condition(request.subscribedTopicNames() != null, "with a subscription");
        boolean shared = !Set.of(request.memberId()).containsAll(group.members.keySet());
        return client.anyUser()
                .start(request, 1)
                .masking(shared ? Masks.without("assignment") : Masks.without())
                .await(ShareGroupHeartbeatResponseData.class);
    }

    /** Sends heartbeats until every subscribed partition is assigned and all members are in the group's epoch. */
    static void stabilize(Client client, Group group) {
        Topics topics = Topics.of(client);
        int expected = group.members.values().stream()
                .flatMap(member -> member.topics.stream())
                .distinct()
                .mapToInt(topics::partitions)
                .sum();
        client.await("all partitions are assigned", () -> {
            Set<String> assigned = new HashSet<>();
            boolean changed = false;
            for (Member member : group.members.values()) {
                var request = new ShareGroupHeartbeatRequestData()
                        .setGroupId(group.id)
                        .setMemberId(member.id)
                        .setMemberEpoch(member.epoch)
                        .setSubscribedTopicNames(member.topics);
                var answer = client.quietly(request, ShareGroupHeartbeatResponseData.class);
                changed |= answer.memberEpoch() != member.epoch;
                member.epoch = answer.memberEpoch();
                if (answer.assignment() != null) {
                    answer.assignment()
                            .topicPartitions()
                            .forEach(topic ->
                                    topic.partitions().forEach(number -> assigned.add(topic.topicId() + " " + number)));
                }
            }
            return !changed && assigned.size() == expected;
        });
    }

    private static void describe(Client client) {
        var request = new ShareGroupDescribeRequestData()
                .setGroupIds(Groups.ids(Groups.of(client).some(Kind.SHARE)))
                .setIncludeAuthorizedOperations(client.dice().chance(30));
        client.anyUser().start(request, 1).masking(Masks.pooled("assignment")).await(ApiMessage.class);
    }

    /** Kafka never answers about a partition that a topic lacks. A null {@code topic} draws some. */
    static void describeOffsets(Client client, List<Group> groups, String topic) {
        Dice dice = client.dice();
        var request = new DescribeShareGroupOffsetsRequestData();
        for (Group group : groups) {
            var asked = new DescribeShareGroupOffsetsRequestGroup()
                    .setGroupId(group.id)
                    .setTopics(null);
            if (dice.chance(70)) {
                List<String> names = topic == null ? dice.some(() -> topic(client)) : List.of(topic);
                asked.setTopics(names.stream()
                        .distinct()
                        .map(name -> new DescribeShareGroupOffsetsRequestTopic()
                                .setTopicName(name)
                                .setPartitions(dice.oneOf(List.of(0), List.of(1), List.of(0, 1))))
                        .toList());
            }
            request.groups().add(asked);
        }
        client.condition(groups.stream().anyMatch(group -> group.wasJoined), "a member has joined");
        client.condition(groups.stream().anyMatch(group -> group.id.isEmpty()), "the empty group id");
        client.start(request, client.version(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS))
                .masking(Masks::defaultEpochs)
                .await(ApiMessage.class);
    }

    private static void alterOffsets(Client client) {
        Dice dice = client.dice();
        var request = new AlterShareGroupOffsetsRequestData()
                .setGroupId(Groups.of(client).any(Kind.SHARE).id);
        for (String topic : dice.times(dice.oneOf(1, 1, 2), () -> topic(client)).stream()
                .distinct()
                .toList()) {
            request.topics()
                    .add(new AlterShareGroupOffsetsRequestTopic()
                            .setTopicName(topic)
                            .setPartitions(dice.oneOf(List.of(0, 1), List.of(1, 0, 2)).stream()
                                    .map(number -> new AlterShareGroupOffsetsRequestPartition()
                                            .setPartitionIndex(number)
                                            .setStartOffset(dice.mostly(0L, -1L, 1_000L)))
                                    .toList()));
        }
        client.anyUser().send(request);
    }

    private static void deleteOffsets(Client client) {
        List<String> topics = client.dice().some(() -> topic(client));
        client.anyUser()
                .send(new DeleteShareGroupOffsetsRequestData()
                        .setGroupId(Groups.of(client).any(Kind.SHARE).id)
                        .setTopics(topics.stream()
                                .distinct()
                                .map(name -> new DeleteShareGroupOffsetsRequestTopic().setTopicName(name))
                                .toList()));
    }
}
