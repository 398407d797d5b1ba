package io.flotilla.client.topics;

import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What a ListOffsets request asks of each partition.
 *
 * @param timestamp in milliseconds since the epoch, or {@link Topics#EARLIEST} or {@link Topics#LATEST}
 */
@NullMarked
public record OffsetQuery(long timestamp, Isolation isolation, int replicaId) {
    private static final int CONSUMER = -1;

    /** Asks as a consumer does. */
    public OffsetQuery(long timestamp, Isolation isolation) {
        this(timestamp, isolation, CONSUMER);
    }

    /** Asks each leader once. */
    public BrokerSurvey<ListOffsetsResponse> ask(KafkaClient client, Map<Integer, List<TopicPartition>> byLeader) {
        return client.brokers()
                .askLeaders(
                        byLeader, Short.MAX_VALUE, led -> request(led, client.timeoutMs()), ListOffsetsResponse.class);
    }

    public ListOffsetsRequest request(List<TopicPartition> partitions, int timeoutMs) {
        return ListOffsetsRequest.builder()
                .replicaId(replicaId)
                .isolationLevel(isolation.code())
                .topics(TopicPartition.nest(
                        partitions,
                        partition -> new ListOffsetsRequest.Partition(partition.partition(), -1, timestamp),
                        ListOffsetsRequest.Topic::new))
                .timeoutMs(timeoutMs)
                .build();
    }

    /** Returns each partition's answer, which may be an error. */
    public static SortedMap<TopicPartition, ListOffsetsResponse.Partition> byPartition(
            Collection<ListOffsetsResponse> responses) {
        SortedMap<TopicPartition, ListOffsetsResponse.Partition> answers = new TreeMap<>();
        responses.stream()
                .flatMap(response -> response.topics().stream())
                .forEach(topic -> topic.partitions()
                        .forEach(answer ->
                                answers.put(new TopicPartition(topic.name(), answer.partitionIndex()), answer)));
        return answers;
    }
}
