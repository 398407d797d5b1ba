package io.flotilla.client.topics;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * What the coordinators that answered know.
 *
 * @param missingBrokers the ids of those that were asked in vain
 * @param leaderless the partitions of the coordinators' topic that have no leader, if the user may describe that topic
 */
@NullMarked
public record Partial<T>(List<T> items, List<Integer> missingBrokers, List<TopicPartition> leaderless) {
    /** Asks each broker once, and warns that {@code what} lacks the part of those that do not answer. */
    public static <T> Partial<T> fromCoordinators(
            KafkaClient client, String stateTopic, String what, Function<BrokerProbe, List<T>> question) {
        // Naming the topic would put a denial into the audit log for most users.
        MetadataResponse cluster = client.retrying(() -> client.metadata(null, false));
        BrokerSurvey<List<T>> survey = client.brokers().askAll(cluster, question);
        List<T> items =
                survey.orWarn(what).values().stream().flatMap(List::stream).toList();
        List<TopicPartition> leaderless = cluster.topics().stream()
                .filter(topic -> stateTopic.equals(topic.name()))
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leaderId() < 0)
                .map(partition -> new TopicPartition(stateTopic, partition.partitionIndex()))
                .toList();
        return new Partial<>(items, List.copyOf(survey.failures().keySet()), leaderless);
    }

    public boolean isComplete() {
        return missingBrokers.isEmpty() && leaderless.isEmpty();
    }

    public Partial<T> sorted(Comparator<T> order) {
        return new Partial<>(items.stream().sorted(order).toList(), missingBrokers, leaderless);
    }
}
