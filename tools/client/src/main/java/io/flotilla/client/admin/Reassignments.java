package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.ListPartitionReassignmentsRequest;
import io.flotilla.wire.message.ListPartitionReassignmentsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Moves replicas between brokers. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class Reassignments {
    private final KafkaClient client;

    public Reassignments(KafkaClient client) {
        this.client = client;
    }

    /** A move in progress, with the brokers that gain and lose a replica. */
    public record Move(TopicPartition partition, List<Integer> adding, List<Integer> removing) {}

    /**
     * Starts to move each partition to the given brokers, of which the first is the preferred leader.
     *
     * @param resize whether the number of replicas may change
     */
    public void start(Map<TopicPartition, List<Integer>> targets, boolean resize) {
        alter(targets.keySet(), targets::get, resize, "moving ");
    }

    /** Returns a sentence that says why a move of the partition cannot begin now; empty if it can. */
    public Optional<String> obstacle(TopicPartition partition) {
        boolean leaderless = new Topics(client)
                .describe(partition.topic()).partitions().stream()
                        .anyMatch(each -> each.partitionIndex() == partition.partition() && each.leaderId() < 0);
        return leaderless
                ? Optional.of(
                        "Partition " + partition
                                + " has no leader, so it is unavailable and nothing can be copied. The move waits until a majority of its present replicas is back.")
                : Optional.empty();
    }

    /** Returns a moving partition to the brokers that it had. */
    public void cancel(TopicPartition partition) {
        alter(List.of(partition), cancelled -> null, true, "cancelling the move of ");
    }

    /** Returns the moves of these partitions that have not finished. */
    public List<Move> inProgress(Collection<TopicPartition> partitions) {
        ListPartitionReassignmentsRequest request = new ListPartitionReassignmentsRequest(
                client.timeoutMs(),
                TopicPartition.nest(
                        partitions, TopicPartition::partition, ListPartitionReassignmentsRequest.Topic::new));
        return client.retrying(() -> {
            ListPartitionReassignmentsResponse response = client.call(request);
            client.check(
                    response.errorCode(), "listing moves", response.errorMessage(), Operation.DESCRIBE.onCluster());
            List<Move> moves = new ArrayList<>();
            for (var topic : response.topics()) {
                for (var partition : topic.partitions()) {
                    moves.add(new Move(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            partition.addingReplicas(),
                            partition.removingReplicas()));
                }
            }
            return moves;
        });
    }

    private void alter(
            Collection<TopicPartition> partitions,
            Function<TopicPartition, @Nullable List<Integer>> target,
            boolean resize,
            String doing) {
        AlterPartitionReassignmentsRequest request = AlterPartitionReassignmentsRequest.builder()
                .timeoutMs(client.timeoutMs())
                .allowReplicationFactorChange(resize)
                .topics(TopicPartition.nest(
                        partitions,
                        partition -> new AlterPartitionReassignmentsRequest.Partition(
                                partition.partition(), target.apply(partition)),
                        AlterPartitionReassignmentsRequest.Topic::new))
                .build();
        client.retry(() -> {
            AlterPartitionReassignmentsResponse response = client.call(request);
            client.check(
                    response.errorCode(), doing + "replicas", response.errorMessage(), Operation.ALTER.onCluster());
            for (var topic : response.responses()) {
                for (var partition : topic.partitions()) {
                    boolean resized = !resize && partition.errorCode() == ErrorCode.INVALID_REPLICATION_FACTOR.code();
                    client.check(
                            partition.errorCode(),
                            doing + topic.name() + "-" + partition.partitionIndex(),
                            resized ? partition.errorMessage() + "; --resize allows it" : partition.errorMessage(),
                            Operation.ALTER.onCluster());
                }
            }
        });
    }
}
