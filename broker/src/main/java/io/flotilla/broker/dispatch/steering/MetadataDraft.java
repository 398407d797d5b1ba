package io.flotilla.broker.dispatch.steering;

import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.MetadataResponse.Broker;
import io.flotilla.wire.message.MetadataResponse.Partition;
import io.flotilla.wire.message.MetadataResponse.Topic;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Metadata response, and the changes that steering makes to it.
 *
 * <p>A <i>guess</i> names another replica as the leader of a partition that has none here. The client connects there and learns the
 * truth. The guess keeps the old leader epoch and has no in-sync replicas.
 */
record MetadataDraft(MetadataResponse response) {
    boolean lacksLeader() {
        return partitions().anyMatch(MetadataDraft::isLeaderless);
    }

    boolean lacksTopic() {
        return response.topics().stream().anyMatch(MetadataDraft::isUnknown);
    }

    boolean namesLeader(int brokerId) {
        return partitions().anyMatch(partition -> partition.leaderId() == brokerId);
    }

    /** A leader without a majority does not count: it is about to step down. */
    boolean hasWorkingPartition() {
        return partitions().anyMatch(partition -> partition.leaderId() >= 0 && hasMajority(partition));
    }

    boolean lacksMajority() {
        return !partitions().allMatch(MetadataDraft::hasMajority);
    }

    MetadataDraft withBrokers(List<BrokerInfo> brokers) {
        return with(
                brokers.stream()
                        .map(each -> new Broker(each.id(), each.host(), each.port(), each.rack()))
                        .toList(),
                response.topics());
    }

    MetadataDraft withoutBroker(int brokerId) {
        return with(
                response.brokers().stream()
                        .filter(broker -> broker.nodeId() != brokerId)
                        .toList(),
                response.topics());
    }

    /** Names no broker and no partition, so that the client keeps what it knows and retries. */
    MetadataDraft unavailable() {
        return with(
                List.of(),
                response.topics().stream()
                        .map(topic -> copy(topic, ErrorCode.LEADER_NOT_AVAILABLE.code(), List.of()))
                        .toList());
    }

    /** Guesses all missing leaders, and omits the topics that this broker does not know. */
    MetadataDraft withoutErrors(int self, int choice) {
        return with(
                response.brokers(),
                response.topics().stream()
                        .filter(topic -> !isUnknown(topic))
                        .map(topic -> guess(topic, self, choice))
                        .toList());
    }

    /** Spares a topic with a working partition: a guess would draw records without a key away from it. */
    MetadataDraft withGuessesForLeaderlessTopics(int self, int choice) {
        return with(
                response.brokers(),
                response.topics().stream()
                        .map(topic -> topic.partitions().stream().allMatch(MetadataDraft::isLeaderless)
                                ? guess(topic, self, choice)
                                : topic)
                        .toList());
    }

    private static Topic guess(Topic topic, int self, int choice) {
        return copy(
                topic,
                topic.errorCode(),
                topic.partitions().stream()
                        .map(partition -> guess(partition, self, choice))
                        .toList());
    }

    private static Partition guess(Partition partition, int self, int choice) {
        List<Integer> others = partition.replicaNodes().stream()
                .filter(replica -> replica != self)
                .toList();
        if (!isLeaderless(partition) || others.isEmpty()) {
            return partition;
        }
        return new Partition(
                ErrorCode.NONE.code(),
                partition.partitionIndex(),
                others.get(Math.floorMod(choice, others.size())),
                partition.leaderEpoch(),
                partition.replicaNodes(),
                List.of(),
                partition.offlineReplicas());
    }

    private static boolean isLeaderless(Partition partition) {
        return partition.errorCode() == ErrorCode.LEADER_NOT_AVAILABLE.code();
    }

    private static boolean hasMajority(Partition partition) {
        return 2 * partition.offlineReplicas().size() < partition.replicaNodes().size();
    }

    private static boolean isUnknown(Topic topic) {
        return switch (ErrorCode.of(topic.errorCode())) {
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, LEADER_NOT_AVAILABLE -> true;
            default -> false;
        };
    }

    private Stream<Partition> partitions() {
        return response.topics().stream().flatMap(topic -> topic.partitions().stream());
    }

    private static Topic copy(Topic topic, short errorCode, List<Partition> partitions) {
        return new Topic(
                errorCode,
                topic.name(),
                topic.topicId(),
                topic.isInternal(),
                partitions,
                topic.topicAuthorizedOperations());
    }

    private MetadataDraft with(List<Broker> brokers, List<Topic> topics) {
        return new MetadataDraft(new MetadataResponse(
                response.throttleTimeMs(),
                brokers,
                response.clusterId(),
                response.controllerId(),
                topics,
                response.clusterAuthorizedOperations(),
                response.errorCode()));
    }
}
