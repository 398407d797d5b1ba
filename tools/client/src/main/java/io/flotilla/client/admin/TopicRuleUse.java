package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeTopicRulesRequest;
import io.flotilla.wire.message.DescribeTopicRulesResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * What the topics of one topic rule use. Immutable.
 *
 * @param rule the metadata leader's count, by the topics' settings
 * @param storedBytes what their replicas take on the disks of the brokers that answered; -1 for a rule without {@code total-size}
 */
@NullMarked
public record TopicRuleUse(DescribeTopicRulesResponse.Rule rule, long storedBytes) {
    private static final DescribeTopicRulesRequest REQUEST =
            DescribeTopicRulesRequest.builder().build();

    /** Asks the brokers that are up for the sizes of some partitions. */
    interface Sizes extends Function<DescribeLogDirsRequest, Collection<DescribeLogDirsResponse>> {}

    /** Returns the use of every rule, in order. Throws {@link ClientException}, as without {@code DESCRIBE} on the cluster. */
    public static List<TopicRuleUse> read(KafkaClient client) {
        return measure(
                client.retrying(() -> rules(client, client.call(REQUEST))),
                request -> client.brokers()
                        .askAll(probe -> probe.askPatiently(request))
                        .orWarn("the topics' real sizes")
                        .values());
    }

    /** Asks the metadata leader once. */
    static List<DescribeTopicRulesResponse.Rule> rules(KafkaClient client, BrokerProbe leader) {
        return rules(client, leader.ask(REQUEST));
    }

    private static List<DescribeTopicRulesResponse.Rule> rules(
            KafkaClient client, DescribeTopicRulesResponse response) {
        client.check(
                response.errorCode(),
                "describing the topic rules",
                response.errorMessage(),
                Operation.DESCRIBE.onCluster());
        return response.rules();
    }

    static List<TopicRuleUse> measure(List<DescribeTopicRulesResponse.Rule> rules, Sizes sizes) {
        List<DescribeLogDirsRequest.Topic> topics = rules.stream()
                .flatMap(rule -> rule.members().stream())
                .map(topic -> new DescribeLogDirsRequest.Topic(
                        topic.name(),
                        IntStream.range(0, topic.partitions()).boxed().toList()))
                .toList();
        Map<String, Long> stored = new HashMap<>();
        if (!topics.isEmpty()) {
            sizes.apply(new DescribeLogDirsRequest(topics, false)).stream()
                    .flatMap(broker -> broker.results().stream())
                    .flatMap(directory -> directory.topics().stream())
                    .forEach(topic -> topic.partitions()
                            .forEach(replica -> stored.merge(topic.name(), replica.partitionSize(), Long::sum)));
        }
        return rules.stream()
                .map(rule -> new TopicRuleUse(
                        rule,
                        rule.maxBytes() < 0
                                ? -1
                                : rule.members().stream()
                                        .mapToLong(topic -> stored.getOrDefault(topic.name(), 0L))
                                        .sum()))
                .toList();
    }

    /** Whether the topics really take more than {@code total-size}. */
    public boolean isOverSize() {
        return storedBytes > rule.maxBytes();
    }
}
