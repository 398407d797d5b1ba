package io.flotilla.itests.differential.steps;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates, grows, describes and deletes topics. */
public final class TopicSteps implements Family {
    static final int TIMEOUT_MS = 30_000;

    @Override
    public String name() {
        return "topics";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                writing("create topics", 8, TopicSteps::create),
                writing("create partitions", 4, TopicSteps::grow),
                writing("delete topics", 4, TopicSteps::delete),
                reading("metadata", 6, TopicSteps::metadata),
                reading("describe partitions", 4, TopicSteps::describe),
                AclSteps.GRANT);
    }

    private static String newName(Client client) {
        Dice dice = client.dice();
        String usual = dice.oneOf(Topics.of(client).any(), client.name("d.e"), client.name("d_e"), client.name("f"));
        int room = 249 - client.name("").length();
        return dice.mostly(
                usual,
                "",
                ".",
                "..",
                client.name("in valid"),
                client.name("é"),
                client.name("x".repeat(room)),
                client.name("x".repeat(room + 1)),
                "__consumer_offsets",
                "__cluster_metadata");
    }

    private static void create(Client client) {
        Dice dice = client.dice();
        boolean validateOnly = dice.chance(60);
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(validateOnly);
        request.topics().addAll(dice.some(() -> creatable(client)));
        client.condition(
                request.topics().stream().anyMatch(topic -> topic.numPartitions() > 10_000), "over 10,000 partitions");
        client.condition(
                request.topics().find(client.name("d.e")) != null
                        && request.topics().find(client.name("d_e")) != null,
                "names that collide");
        client.condition(validateOnly, "only validating");
        var response = client.anyUser().send(request, CreateTopicsResponseData.class);
        if (!validateOnly) {
            Topics.of(client)
                    .refresh(response.topics().stream()
                            .filter(topic -> topic.errorCode() == 0)
                            .map(topic -> topic.name())
                            .sorted()
                            .toList());
        }
    }

    private static CreateTopicsRequestData.CreatableTopic creatable(Client client) {
        Dice dice = client.dice();
        var topic = new CreateTopicsRequestData.CreatableTopic().setName(newName(client));
        if (dice.chance(25)) {
            topic.setNumPartitions(dice.mostly(-1, 1))
                    .setReplicationFactor(dice.mostly(-1, 1).shortValue());
            for (int index = 0; index < 2; index++) {
                topic.assignments()
                        .add(new CreateTopicsRequestData.CreatableReplicaAssignment()
                                .setPartitionIndex(dice.mostly(index, 0, 2, -1))
                                .setBrokerIds(replicas(dice)));
            }
        } else {
            topic.setNumPartitions(dice.mostly(dice.oneOf(2, 2, 3, -1), 0, -2, 10_001));
            topic.setReplicationFactor(
                    dice.mostly(dice.oneOf(1, -1), 0, -2, 2, 32_767).shortValue());
        }
        for (Setting setting : dice.times(dice.oneOf(0, 0, 0, 1, 1, 2), () -> Setting.ofTopic(dice))) {
            topic.configs()
                    .add(new CreateTopicsRequestData.CreatableTopicConfig()
                            .setName(setting.name())
                            .setValue(setting.value()));
        }
        return topic;
    }

    static List<Integer> replicas(Dice dice) {
        return dice.mostly(List.of(1), List.of(), List.of(1, 1), List.of(2), List.of(1, 2), List.of(-1));
    }

    private static void grow(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(dice.chance(60));
        request.topics().addAll(dice.some(() -> {
            String name = topics.usual();
            int now = topics.partitions(name);
            int count = dice.mostly(dice.oneOf(now + 1, now + 1, now + 2, now), now - 1, 0, -1, 20_000);
            return new CreatePartitionsRequestData.CreatePartitionsTopic()
                    .setName(name)
                    .setCount(count)
                    .setAssignments(
                            dice.chance(60)
                                    ? null
                                    : dice.some(() -> new CreatePartitionsRequestData.CreatePartitionsAssignment()
                                            .setBrokerIds(replicas(dice))));
        }));
        client.condition(request.topics().stream().anyMatch(topic -> topic.count() > 10_000), "over 10,000 partitions");
        var response = client.anyUser().send(request, CreatePartitionsResponseData.class);
        if (!request.validateOnly()) {
            topics.grown |= response.results().stream().anyMatch(topic -> topic.errorCode() == 0);
            topics.refresh(response.results().stream()
                    .filter(topic -> topic.errorCode() == 0)
                    .map(topic -> topic.name())
                    .sorted()
                    .toList());
        }
    }

    private static void delete(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        List<String> names = dice.some(() -> dice.mostly(
                dice.oneOf(topics.any(), topics.any(), client.name("d.e"), client.name("f")),
                "",
                client.name("in valid"),
                "__cluster_metadata"));
        var request = new DeleteTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        if (client.version(ApiKeys.DELETE_TOPICS) < 6) {
            request.setTopicNames(names);
        } else {
            for (String name : names) {
                boolean byId = dice.chance(50);
                boolean byName = dice.mostly(!byId, byId);
                request.topics()
                        .add(new DeleteTopicsRequestData.DeleteTopicState()
                                .setName(byName ? name : null)
                                .setTopicId(byId ? topics.id(name) : Uuid.ZERO_UUID));
            }
        }
        client.condition(
                request.topics().stream()
                        .anyMatch(topic -> topic.name() == null
                                && request.topics().stream()
                                        .anyMatch(other -> other.name() != null
                                                && topics.id(other.name()).equals(topic.topicId()))),
                "a topic by name and by id");
        client.anyUser().send(request);
        topics.refresh(names.stream().filter(topics::exists).toList());
    }

    private static void metadata(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        int version = client.version(ApiKeys.METADATA);
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(version < 4 || dice.chance(30))
                .setIncludeClusterAuthorizedOperations(version >= 8 && version <= 10 && dice.chance(50))
                .setIncludeTopicAuthorizedOperations(version >= 8 && dice.chance(50));
        boolean byId = version >= 10 && dice.chance(version >= 12 ? 40 : 10);
        request.setTopics(dice.some(() -> {
            String name = dice.chance(70)
                    ? topics.ensure(topics.any())
                    : dice.oneOf(
                            topics.any(), client.name("f"), "", "..", client.name("in valid"), "__consumer_offsets");
            var topic = new MetadataRequestData.MetadataRequestTopic().setName(name);
            return dice.mostly(byId, false)
                    ? topic.setTopicId(topics.id(name)).setName(dice.oneOf(null, null, "", name))
                    : topic;
        }));
        if (version >= 1 && dice.chance(8)) {
            request.setTopics(null);
        }
        client.condition(
                request.allowAutoTopicCreation()
                        && request.topics() != null
                        && request.topics().stream()
                                .anyMatch(topic -> topic.name() != null && !topics.exists(topic.name())),
                "a topic to create");
        client.anyUser().send(request);
        if (request.allowAutoTopicCreation() && request.topics() != null) {
            topics.refreshAfterAutomaticCreation(request.topics().stream()
                    .map(topic -> topic.name())
                    .filter(name -> name != null && name.startsWith(client.name("")) && !topics.exists(name))
                    .toList());
        }
    }

    private static void describe(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new DescribeTopicPartitionsRequestData()
                .setTopics(
                        dice.some(() -> new DescribeTopicPartitionsRequestData.TopicRequest().setName(topics.usual())));
        client.condition(
                request.topics().stream().anyMatch(topic -> topic.name().isEmpty()), "an empty name");
        // A page of all topics would depend on the other sequences.
        if (!request.topics().isEmpty()) {
            request.setResponsePartitionLimit(dice.oneOf(2000, 2000, 1, 2, 3, 0, -1));
            if (dice.chance(40)) {
                request.setCursor(new DescribeTopicPartitionsRequestData.Cursor()
                        .setTopicName(dice.mostly(dice.among(request.topics()).name(), topics.any()))
                        .setPartitionIndex(topics.partition()));
            }
        }
        client.anyUser().send(request);
    }
}
