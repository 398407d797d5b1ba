package io.flotilla.itests.differential.groups;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.StepKind;
import io.flotilla.itests.differential.groups.Group.Kind;
import io.flotilla.itests.differential.steps.Topics;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Commits, fetches and deletes the offsets of groups of any type. */
final class OffsetSteps {
    private static final int MAX_METADATA = 4096;

    /** An offset to commit. */
    record Offset(int partition, long offset, int leaderEpoch, String metadata) {}

    /** The offsets of one topic. */
    record TopicOffsets(String topic, List<Offset> offsets) {}

    private OffsetSteps() {}

    static List<StepKind> kinds(Kind type) {
        int weight = type == Kind.SHARE ? 1 : 4;
        return List.of(
                writing("commit offsets", weight, client -> {
                    Group group = Groups.of(client).usual(type);
                    commit(client.anyUser(), group, group.sender(client.dice()));
                }),
                reading("fetch offsets", weight, client -> fetch(client.anyUser(), type)),
                writing(
                        "delete offsets",
                        (weight + 1) / 2,
                        client -> delete(client.anyUser(), Groups.of(client).any(type))));
    }

    /** Kafka creates a group in memory even for a commit that stores nothing, so oversized metadata never comes alone. */
    static List<TopicOffsets> draw(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        List<TopicOffsets> drawn = new ArrayList<>();
        for (String topic : dice.some(topics::usual).stream().distinct().toList()) {
            List<Offset> offsets = dice.some(() -> new Offset(
                    topics.partition(),
                    dice.mostly((long) dice.between(0, 20), -1L, -5L, Long.MAX_VALUE),
                    dice.mostly(-1, 0, 7, -3),
                    dice.mostly(dice.oneOf("", "note"), null, "m".repeat(MAX_METADATA))));
            if (dice.chance(5)) {
                offsets.add(new Offset(0, 1, -1, ""));
                offsets.add(new Offset(0, 2, -1, "m".repeat(MAX_METADATA + 1)));
            }
            drawn.add(new TopicOffsets(topic, offsets));
        }
        return drawn;
    }

    static void commit(Client client, Group group, Identity sender) {
        group.overtaken |= group.hadTransaction;
        var request = new OffsetCommitRequestData()
                .setGroupId(group.id)
                .setMemberId(sender.memberId())
                .setGroupInstanceId(sender.instanceId(client.version(ApiKeys.OFFSET_COMMIT), 7))
                .setGenerationIdOrMemberEpoch(sender.epoch())
                .setRetentionTimeMs(client.dice().mostly(-1L, 86_400_000L));
        for (TopicOffsets topic : draw(client)) {
            request.topics()
                    .add(new OffsetCommitRequestTopic()
                            .setName(topic.topic())
                            .setTopicId(Topics.of(client).id(topic.topic()))
                            .setPartitions(topic.offsets().stream()
                                    .map(offset -> new OffsetCommitRequestPartition()
                                            .setPartitionIndex(offset.partition())
                                            .setCommittedOffset(offset.offset())
                                            .setCommittedLeaderEpoch(offset.leaderEpoch())
                                            .setCommittedMetadata(offset.metadata()))
                                    .toList()));
        }
        client.start(request, client.version(ApiKeys.OFFSET_COMMIT))
                .masking(Masks::byPartition)
                .await(ApiMessage.class);
    }

    static void fetch(Client client, Kind type) {
        Dice dice = client.dice();
        int version = client.version(ApiKeys.OFFSET_FETCH);
        var request = new OffsetFetchRequestData().setRequireStable(dice.chance(50) && version >= 7);
        if (version >= 8) {
            List<Group> groups = Groups.of(client).some(type);
            client.conditionOnRepeats(Groups.ids(groups), "a group twice");
            request.setGroups(
                    groups.stream().map(group -> asked(client, group, version)).toList());
        } else {
            var group = asked(client, Groups.of(client).any(type), version);
            request.setGroupId(group.groupId())
                    .setTopics(
                            group.topics() == null
                                    ? null
                                    : group.topics().stream()
                                            .map(topic -> new OffsetFetchRequestTopic()
                                                    .setName(topic.name())
                                                    .setPartitionIndexes(topic.partitionIndexes()))
                                            .toList());
        }
        client.send(request);
    }

    private static OffsetFetchRequestGroup asked(Client client, Group group, int version) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        client.condition(group.overtaken, "a plain commit after a transactional one");
        client.condition(topics.grown, "a topic has grown");
        client.condition(group.wasJoined, "a member has joined");
        client.condition(topics.trimmed, "after DeleteRecords");
        var asked = new OffsetFetchRequestGroup().setGroupId(group.id).setTopics(null);
        if (dice.chance(50)) {
            Identity sender = group.sender(dice);
            asked.setMemberId(sender.memberId()).setMemberEpoch(sender.epoch());
        }
        if (version < 2 || dice.chance(50)) {
            asked.setTopics(dice.some(() -> {
                String topic = topics.usual();
                return new OffsetFetchRequestTopics()
                        .setName(topic)
                        .setTopicId(topics.id(topic))
                        .setPartitionIndexes(dice.some(topics::partition));
            }));
        }
        return asked;
    }

    private static void delete(Client client, Group group) {
        Topics topics = Topics.of(client);
        var request = new OffsetDeleteRequestData().setGroupId(group.id);
        for (String topic :
                client.dice().some(topics::usual).stream().distinct().toList()) {
            request.topics()
                    .add(new OffsetDeleteRequestTopic()
                            .setName(topic)
                            .setPartitions(client.dice()
                                    .some(() ->
                                            new OffsetDeleteRequestPartition().setPartitionIndex(topics.partition()))));
        }
        client.start(request, 0).masking(Masks::byPartition).await(ApiMessage.class);
    }
}
