package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.topics.OffsetQuery;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** One of the two clusters, with its leaders as of the last {@link #refresh}. Each call is one attempt. For one thread. */
final class ClusterView {

    /** For this replica id, Kafka also counts records that it has not replicated yet. */
    private static final int DEBUGGER = -2;

    /** The last version that asks for one group, and the newest that Kafka 2.8 has. */
    private static final int OFFSET_FETCH_VERSION = 7;

    final KafkaClient client;
    private final String name;
    private TopicDirectory directory = new TopicDirectory(List.of());

    /** A group's offset, with the text that its consumer keeps with it. */
    record Commit(long offset, String metadata) {}

    ClusterView(KafkaClient client, String name) {
        this.client = client;
        this.name = name;
    }

    MetadataResponse refresh() {
        MetadataResponse metadata = client.metadata(null, false);
        directory = new TopicDirectory(metadata.topics());
        return metadata;
    }

    TopicDirectory directory() {
        return directory;
    }

    /** Sends a request to each leader of the partitions, once. Throws unless all answer. */
    <R extends ApiMessage> List<R> askLeaders(
            Collection<TopicPartition> partitions,
            int maxVersion,
            Function<List<TopicPartition>, ApiMessage> request,
            Class<R> type) {
        return List.copyOf(client.brokers()
                .askLeaders(byLeader(partitions), maxVersion, request, type)
                .requireAll()
                .answers()
                .values());
    }

    private Map<Integer, List<TopicPartition>> byLeader(Collection<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            if (directory.leader(partition) < 0) {
                throw ClientException.network(partition + " has no leader in " + name);
            }
        }
        return directory.byLeader(partitions);
    }

    Map<TopicPartition, Long> starts(Collection<TopicPartition> partitions) {
        return offsets(partitions, new OffsetQuery(Topics.EARLIEST, Isolation.READ_UNCOMMITTED));
    }

    Map<TopicPartition, Long> stableEnds(Collection<TopicPartition> partitions) {
        return offsets(partitions, new OffsetQuery(Topics.LATEST, Isolation.READ_COMMITTED));
    }

    Map<TopicPartition, Long> highWatermarks(Collection<TopicPartition> partitions) {
        return offsets(partitions, new OffsetQuery(Topics.LATEST, Isolation.READ_UNCOMMITTED));
    }

    /** Returns where the next records would land. Fails, retriably, while a high watermark hides an earlier write. */
    Map<TopicPartition, Long> settledEnds(Collection<TopicPartition> partitions) {
        Map<TopicPartition, Long> written =
                offsets(partitions, new OffsetQuery(Topics.LATEST, Isolation.READ_UNCOMMITTED, DEBUGGER));
        Map<TopicPartition, Long> replicated = highWatermarks(partitions);
        written.forEach((partition, end) -> {
            if (replicated.getOrDefault(partition, 0L) < end) {
                throw ClientException.network(name + " is still replicating " + partition);
            }
        });
        return replicated;
    }

    private Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetQuery query) {
        var responses =
                query.ask(client, byLeader(partitions)).requireAll().answers().values();
        Map<TopicPartition, Long> offsets = new HashMap<>();
        OffsetQuery.byPartition(responses).forEach((partition, answer) -> {
            ClientException.check(answer.errorCode(), "asking " + name + " for offsets of " + partition, null);
            offsets.put(partition, answer.offset());
        });
        return offsets;
    }

    /** @param stable whether to fail, retriably, while a transaction may still change an offset */
    Map<TopicPartition, Commit> commits(String group, boolean stable) {
        String doing = "reading the offsets of group " + group + " in " + name;
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .groupId(group)
                .topics(null)
                .requireStable(stable)
                .build();
        OffsetFetchResponse response = client.connection(client.retrying(() -> client.coordinator(group)))
                .callUpTo(OFFSET_FETCH_VERSION, request, OffsetFetchResponse.class, client.timeoutMs());
        ClientException.check(response.errorCode(), doing, null);
        Map<TopicPartition, Commit> commits = new HashMap<>();
        for (var topic : response.topics()) {
            for (var answer : topic.partitions()) {
                ClientException.check(answer.errorCode(), doing, null);
                if (answer.committedOffset() >= 0) {
                    commits.put(
                            new TopicPartition(topic.name(), answer.partitionIndex()),
                            new Commit(answer.committedOffset(), Objects.requireNonNullElse(answer.metadata(), "")));
                }
            }
        }
        return commits;
    }

    /** Commits for a group without members. */
    void commit(String group, Map<TopicPartition, Commit> commits) {
        if (!commits.isEmpty()) {
            Map<TopicPartition, Long> offsets = new HashMap<>();
            commits.forEach((partition, commit) -> offsets.put(partition, commit.offset()));
            new CommittedOffsets(client, client.coordinator(group))
                    .commit(
                            group,
                            -1,
                            "",
                            offsets,
                            partition -> Objects.requireNonNull(commits.get(partition))
                                    .metadata(),
                            directory);
        }
    }
}
