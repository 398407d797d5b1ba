package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A change of a topic's settings, partitions and replication factor that has been checked, but not made. Failures are
 * {@link ClientException}s. For one thread.
 */
@NullMarked
public final class TopicChange {
    private final KafkaClient client;
    private final String topic;
    private final Configs.Change settings;
    private final int partitionsBefore;
    private final int partitionsAfter;
    private final SortedMap<TopicPartition, List<Integer>> moves = new TreeMap<>();

    /**
     * Checks all parts, so that a bad one fails before another is made.
     *
     * @param partitions the new total, or null to keep it
     * @param replicationFactor null to keep it
     */
    public static TopicChange plan(
            KafkaClient client,
            String topic,
            Configs.Change settings,
            @Nullable Integer partitions,
            @Nullable Integer replicationFactor) {
        MetadataResponse.Topic now = new Topics(client).describe(topic);
        int before = now.partitions().size();
        TopicChange change = new TopicChange(client, topic, settings, before, partitions == null ? before : partitions);
        change.changeSettingsAndPartitions(true);
        if (replicationFactor != null) {
            change.planMoves(now, replicationFactor);
        }
        return change;
    }

    private TopicChange(
            KafkaClient client, String topic, Configs.Change settings, int partitionsBefore, int partitionsAfter) {
        this.client = client;
        this.topic = topic;
        this.settings = settings;
        this.partitionsBefore = partitionsBefore;
        this.partitionsAfter = partitionsAfter;
    }

    public int addedPartitions() {
        return partitionsAfter - partitionsBefore;
    }

    /** The new replicas of the partitions whose replication factor changes. */
    public SortedMap<TopicPartition, List<Integer>> moves() {
        return new TreeMap<>(moves);
    }

    /** Makes the change. The moves go on in the background. */
    public void apply() {
        // Moves come first, because brokers cannot check them without starting them.
        if (!moves.isEmpty()) {
            new Reassignments(client).start(moves, true);
        }
        changeSettingsAndPartitions(false);
    }

    private void planMoves(MetadataResponse.Topic now, int factor) {
        List<Reassignments.Move> running =
                new Reassignments(client).inProgress(new TopicDirectory(List.of(now)).partitions());
        if (!running.isEmpty()) {
            throw ClientException.fatal(
                    running.get(0).partition() + " is moving; change the replication factor when it has finished");
        }
        moves.putAll(ReplicationPlan.of(
                client.retrying(() -> client.metadata(List.of(), false)).brokers(),
                ReplicationPlan.cordonedBrokers(client),
                now,
                factor));
    }

    private void changeSettingsAndPartitions(boolean validateOnly) {
        if (!settings.isEmpty()) {
            new Configs(client).alter(Configs.Resource.TOPIC, topic, settings, validateOnly);
        }
        if (partitionsAfter == partitionsBefore) {
            return;
        }
        CreatePartitionsRequest request = new CreatePartitionsRequest(
                List.of(new CreatePartitionsRequest.Topic(topic, partitionsAfter, null)),
                client.timeoutMs(),
                validateOnly);
        client.retry(() -> {
            CreatePartitionsResponse.Topic result =
                    client.call(request).results().get(0);
            client.check(
                    result.errorCode(),
                    "adding partitions to topic " + topic,
                    result.errorMessage(),
                    Operation.ALTER.onTopic(topic));
        });
    }
}
