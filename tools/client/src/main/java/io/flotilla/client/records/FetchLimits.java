package io.flotilla.client.records;

import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.wire.message.FetchRequest;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * What a consumer's fetch may return. The first batch may exceed both sizes.
 *
 * @param waitMs how long the broker waits for a first byte
 */
@NullMarked
public record FetchLimits(Isolation isolation, int waitMs, int maxBytes, int partitionBytes) {
    /** Builds a request without a session. */
    public FetchRequest request(
            List<TopicPartition> partitions, ToLongFunction<TopicPartition> offset, Function<String, UUID> topicId) {
        return request(partitions, offset, any -> partitionBytes, topicId, "");
    }

    /** Builds a request without a session for a consumer in a rack, which the leader may redirect to a follower there. */
    FetchRequest request(
            List<TopicPartition> partitions,
            ToLongFunction<TopicPartition> offset,
            ToIntFunction<TopicPartition> wantedBytes,
            Function<String, UUID> topicId,
            String rack) {
        return FetchRequest.builder()
                .rackId(rack)
                .maxWaitMs(waitMs)
                .minBytes(1)
                .maxBytes(maxBytes)
                .isolationLevel(isolation.code())
                .topics(TopicPartition.nest(
                        partitions,
                        partition -> FetchRequest.Partition.builder()
                                .partition(partition.partition())
                                .fetchOffset(offset.applyAsLong(partition))
                                .partitionMaxBytes(Math.min(partitionBytes, wantedBytes.applyAsInt(partition)))
                                .build(),
                        (topic, asked) -> new FetchRequest.Topic(topic, topicId.apply(topic), asked)))
                .build();
    }
}
