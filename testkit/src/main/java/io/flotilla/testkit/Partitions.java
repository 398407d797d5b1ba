package io.flotilla.testkit;

import io.flotilla.broker.Broker;
import io.flotilla.broker.BrokerTestHooks;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.testkit.internal.Cluster;
import io.flotilla.testkit.internal.Machine;
import io.flotilla.testkit.internal.Waits;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.TransferLeaderRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates topics, and finds and moves leaders. It calls the brokers directly, so it works whatever security they have. Thread-safe. */
final class Partitions {
    private final Cluster cluster;

    Partitions(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Creates topics in a ready cluster, and waits until every broker names their leaders. */
    void create(List<CreateTopicsRequest.Topic> topics) {
        if (topics.isEmpty()) {
            return;
        }
        CreateTopicsRequest request =
                CreateTopicsRequest.builder().topics(topics).timeoutMs(0).build();
        Broker broker = cluster.reachable().get(0);
        Waits.until(
                () -> "the topics to be created",
                () -> answer(BrokerTestHooks.client(broker).<CreateTopicsResponse>ask(ApiKey.CREATE_TOPICS, request))
                        .filter(response -> response.topics().stream().allMatch(Partitions::exists))
                        .isPresent());
        for (CreateTopicsRequest.Topic topic : topics) {
            Waits.until(() -> "topic " + topic.name(), () -> broker.image().topic(topic.name()) != null);
            for (int partition = 0; partition < topic.numPartitions(); partition++) {
                leader(topic.name(), partition);
            }
        }
    }

    private static boolean exists(CreateTopicsResponse.Topic result) {
        ErrorCode error = ErrorCode.of(result.errorCode());
        if (error == ErrorCode.NONE || error == ErrorCode.TOPIC_ALREADY_EXISTS) {
            return true;
        }
        if (error.isRetriable()) {
            return false;
        }
        throw new IllegalArgumentException("Cannot create topic '" + result.name() + "': " + result.errorMessage());
    }

    /** Waits until a reachable broker leads the partition and all other reachable ones name it. */
    Machine leader(String name, int partition) {
        TopicInfo topic = topic(name, partition);
        return Waits.forValue(
                () -> "a leader of " + name + "-" + partition + ", which needs a majority of the brokers "
                        + topic.replicas().get(partition),
                () -> agreedLeader(topic, partition));
    }

    private Optional<Machine> agreedLeader(TopicInfo topic, int partition) {
        return cluster.machines().stream()
                .filter(machine -> machine.reachable()
                        .map(broker -> broker.replicas().get(new PartitionId(topic.id(), partition)))
                        .filter(ReplicaView::isLeading)
                        .isPresent())
                .filter(leader -> cluster.reachable().stream()
                        .allMatch(broker -> broker.image().topic(topic.name()) != null
                                && broker.view().partition(topic, partition).leader() == leader.id()))
                .findFirst();
    }

    /** Transfers the leadership, again and again while the target lags. */
    void moveLeader(String name, int partition, Machine target) {
        TopicInfo topic = topic(name, partition);
        List<Integer> replicas = topic.replicas().get(partition);
        if (!replicas.contains(target.id())) {
            throw new IllegalArgumentException("Broker %d has no replica of %s-%d; choose one of %s"
                    .formatted(target.id(), name, partition, replicas));
        }
        if (target.reachable().isEmpty()) {
            throw new IllegalStateException("Broker " + target.id() + " is down, paused or cut off, and cannot lead");
        }
        TransferLeaderRequest request = TransferLeaderRequest.builder()
                .topicId(topic.id())
                .partition(partition)
                .target(target.id())
                .build();
        Waits.until(() -> "broker " + target.id() + " to take over " + name + "-" + partition, () -> {
            Machine leader = leader(name, partition);
            if (leader.id() == target.id()) {
                return true;
            }
            leader.reachable()
                    .ifPresent(broker -> answer(
                            BrokerTestHooks.client(broker).askBroker(leader.id(), ApiKey.TRANSFER_LEADER, request)));
            return false;
        });
    }

    private TopicInfo topic(String name, int partition) {
        List<Broker> reachable = cluster.reachable();
        if (reachable.isEmpty()) {
            throw new IllegalStateException("Every broker is down, paused or cut off");
        }
        return reachable.stream()
                .map(broker -> broker.image().topic(name))
                .filter(topic -> topic != null && topic.hasPartition(partition))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "There is no partition " + partition + " of a topic '" + name + "'"));
    }

    /** Waits for a response; empty if the request failed on its way, as during an election. */
    private static <R extends ApiMessage> Optional<R> answer(CompletableFuture<R> response) {
        Waits.until(() -> "a broker to answer", response::isDone);
        return response.isCompletedExceptionally() ? Optional.empty() : Optional.of(response.join());
    }
}
