package io.flotilla.client.mirror.verify;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Sends requests to the leaders of one topic, and follows them when they change. For one thread. */
final class Leaders {
    private final KafkaClient client;
    private final String topic;
    private @Nullable TopicDirectory directory;

    Leaders(KafkaClient client, String topic) {
        this.client = client;
        this.topic = topic;
    }

    KafkaClient client() {
        return client;
    }

    /** Repeats an attempt, which gets the leader and the topic's id, while it fails in a way that may pass. */
    <T> T ask(TopicPartition partition, BiFunction<Integer, UUID, T> attempt) {
        return client.retrying(() -> {
            TopicDirectory known = directory == null ? lookUp() : directory;
            directory = null;
            if (known.leader(partition) < 0) {
                throw ClientException.of(ErrorCode.LEADER_NOT_AVAILABLE, "reading " + partition, "it has no leader");
            }
            T result = attempt.apply(known.leader(partition), known.id(topic));
            directory = known;
            return result;
        });
    }

    private TopicDirectory lookUp() {
        List<MetadataResponse.Topic> topics =
                client.metadata(List.of(topic), false).topics();
        client.check(topics.get(0).errorCode(), "looking for topic " + topic, null, Operation.READ.onTopic(topic));
        return new TopicDirectory(topics);
    }
}
