package io.flotilla.itests.differential.steps;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.util.List;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;

/** Creates, grows, describes and deletes topics. */
public final class TopicSteps implements Family {
    @Override
    public String name() {
        return "topics";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                writing("create topics", 5, TopicSteps::create),
                reading("describe partitions", 3, TopicSteps::describe));
    }

    private static void create(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new CreateTopicsRequestData().setTimeoutMs(30_000).setValidateOnly(dice.chance(30));
        request.topics().addAll(dice.some(() -> new CreatableTopic()
                .setName(topics.any())
                .setNumPartitions(dice.mostly(2, 0, -1))
                .setReplicationFactor((short) 1)));
        var response = client.anyUser().send(request, CreateTopicsResponseData.class);
        topics.refresh(response.topics().stream()
                .filter(topic -> topic.errorCode() == 0)
                .map(topic -> topic.name())
                .sorted()
                .toList());
    }

    private static void describe(Client client) {
        var topic = new DescribeTopicPartitionsRequestData.TopicRequest()
                .setName(Topics.of(client).usual());
        client.anyUser().send(new DescribeTopicPartitionsRequestData().setTopics(List.of(topic)));
    }
}
