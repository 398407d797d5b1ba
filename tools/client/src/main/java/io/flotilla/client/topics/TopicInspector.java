package io.flotilla.client.topics;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.ClusterRights;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeRemoteRequest;
import io.flotilla.wire.message.DescribeRemoteResponse;
import io.flotilla.wire.message.DescribeTopicSizesRequest;
import io.flotilla.wire.message.DescribeTopicSizesResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adds offsets and sizes to the metadata of topics, with four requests to each broker however many topics there are. */
@NullMarked
final class TopicInspector {
    private final Map<TopicPartition, Long> starts;
    private final Map<TopicPartition, Long> ends;
    private final Map<TopicPartition, Long> sizes = new HashMap<>();
    private final Map<TopicPartition, Long> remoteSizes = new HashMap<>();
    private final Map<TopicPartition, Long> tieredTotals = new HashMap<>();

    private TopicInspector(
            KafkaClient client,
            List<MetadataResponse.Topic> topics,
            Predicate<TopicPartition> withOffsets,
            boolean withSizes) {
        TopicDirectory directory = new TopicDirectory(topics);
        DescribeRemoteRequest remote = new DescribeRemoteRequest(
                topics.stream().map(MetadataResponse.Topic::topicId).toList());
        List<TopicPartition> partitions = directory.partitions();
        List<TopicPartition> asked = partitions.stream().filter(withOffsets).toList();
        starts = new Offsets(client).available(directory, asked, Topics.EARLIEST);
        // A silent leader delays only the first question.
        ends = new Offsets(client).available(directory, starts.keySet(), Topics.LATEST);
        if (!withSizes) {
            return;
        }
        if (!client.retrying(() -> ClusterRights.mayDescribe(client))) {
            readOwnSizes(client, directory, remote);
            return;
        }
        DescribeLogDirsRequest request = new DescribeLogDirsRequest(
                TopicPartition.nest(partitions, TopicPartition::partition, DescribeLogDirsRequest.Topic::new), false);
        BrokerSurvey<Sizes> survey =
                client.brokers().askAll(probe -> new Sizes(probe.askPatiently(request), probe.askIfSupported(remote)));
        for (Sizes answer : survey.orWarn("the sizes of partitions").values()) {
            addSizes(answer.local());
            answer.remote().ifPresent(response -> addRemoteSizes(response, directory));
        }
    }

    private record Sizes(DescribeLogDirsResponse local, Optional<DescribeRemoteResponse> remote) {}

    private record OwnSizes(DescribeTopicSizesResponse local, DescribeRemoteResponse remote) {}

    /** For a user who may not describe the cluster. Kafka tells that user no sizes. */
    private void readOwnSizes(KafkaClient client, TopicDirectory directory, DescribeRemoteRequest remote) {
        var request = new DescribeTopicSizesRequest(remote.topicIds());
        BrokerSurvey<Optional<OwnSizes>> survey = client.brokers()
                .askAll(probe -> probe.askIfSupported(request).map(local -> new OwnSizes(local, probe.ask(remote))));
        for (OwnSizes answer : survey.orWarn("the sizes of partitions").values().stream()
                .flatMap(Optional::stream)
                .toList()) {
            answer.local()
                    .replicas()
                    .forEach(replica -> sizes.merge(
                            new TopicPartition(directory.name("", replica.topicId()), replica.partition()),
                            replica.bytes(),
                            Math::max));
            addRemoteSizes(answer.remote(), directory);
        }
    }

    static List<TopicDetails> inspect(
            KafkaClient client, List<MetadataResponse.Topic> topics, Predicate<TopicPartition> withOffsets) {
        return inspect(client, topics, withOffsets, true);
    }

    static List<TopicDetails> inspect(
            KafkaClient client,
            List<MetadataResponse.Topic> topics,
            Predicate<TopicPartition> withOffsets,
            boolean withSizes) {
        TopicInspector inspector = new TopicInspector(client, topics, withOffsets, withSizes);
        return topics.stream().map(inspector::details).toList();
    }

    private void addSizes(DescribeLogDirsResponse response) {
        for (var directory : response.results()) {
            for (var topic : directory.topics()) {
                for (var replica : topic.partitions()) {
                    sizes.merge(
                            new TopicPartition(topic.name(), replica.partitionIndex()),
                            replica.partitionSize(),
                            Math::max);
                }
            }
        }
    }

    private void addRemoteSizes(DescribeRemoteResponse response, TopicDirectory directory) {
        for (var partition : response.partitions()) {
            TopicPartition name = new TopicPartition(directory.name("", partition.topicId()), partition.partition());
            remoteSizes.merge(name, partition.bytes(), Math::max);
            tieredTotals.merge(name, partition.bytes() + Math.max(0, partition.localOnlyBytes()), Math::max);
        }
    }

    private TopicDetails details(MetadataResponse.Topic topic) {
        List<TopicDetails.Partition> partitions = topic.partitions().stream()
                .map(partition -> details(new TopicPartition(topic.name(), partition.partitionIndex()), partition))
                .sorted(Comparator.comparingInt(TopicDetails.Partition::number))
                .toList();
        return new TopicDetails(topic.name(), topic.topicId(), topic.isInternal(), partitions);
    }

    private TopicDetails.Partition details(TopicPartition name, MetadataResponse.Partition partition) {
        return new TopicDetails.Partition(
                name.partition(),
                partition.leaderId() < 0 ? null : partition.leaderId(),
                partition.leaderEpoch(),
                partition.replicaNodes(),
                partition.isrNodes(),
                starts.get(name),
                ends.get(name),
                sizes.get(name),
                remoteSizes.get(name),
                total(name));
    }

    /** The local size also counts Raft's own entries, which are never uploaded, so it can exceed the size of all records. */
    private @Nullable Long total(TopicPartition name) {
        Long tiered = tieredTotals.get(name);
        if (tiered == null) {
            return sizes.get(name);
        }
        return Math.max(tiered, sizes.getOrDefault(name, 0L));
    }
}
