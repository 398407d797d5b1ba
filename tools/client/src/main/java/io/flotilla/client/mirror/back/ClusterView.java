package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.groups.ShareOffsets;
import io.flotilla.client.topics.OffsetQuery;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.StartRuns;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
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
    record Commit(long offset, String metadata) {
        /** Returns another offset without the metadata, in which an application may name offsets or count from this one. */
        Commit movedTo(long target) {
            return target == offset ? this : new Commit(target, "");
        }
    }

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

    /** Sends a request to each leader of the partitions, once. Reports the partitions whose leader is missing or does not answer. */
    <R extends ApiMessage> List<R> askLeaders(
            Collection<ReturnPartition> partitions,
            int maxVersion,
            Function<List<TopicPartition>, ApiMessage> request,
            Class<R> type,
            BiConsumer<ReturnPartition, ClientException> failed) {
        BrokerSurvey<R> survey = client.brokers()
                .askLeaders(
                        directory.byLeader(
                                partitions.stream().map(each -> each.id).toList()),
                        maxVersion,
                        request,
                        type);
        survey.throwIf(failure -> !failure.retriable());
        for (ReturnPartition partition : partitions) {
            int leader = directory.leader(partition.id);
            ClientException failure = survey.failures().get(leader);
            if (leader < 0) {
                failed.accept(partition, ClientException.network(partition.id + " has no leader in " + name));
            } else if (failure != null) {
                failed.accept(partition, failure.at(leader));
            }
        }
        return List.copyOf(survey.answers().values());
    }

    Map<ReturnPartition, Long> starts(
            Collection<ReturnPartition> partitions, BiConsumer<ReturnPartition, ClientException> failed) {
        return offsets(partitions, new OffsetQuery(Topics.EARLIEST, Isolation.READ_UNCOMMITTED), failed);
    }

    /** Fails the partitions that get no answer. */
    Map<ReturnPartition, Long> stableEnds(Collection<ReturnPartition> partitions) {
        return offsets(partitions, new OffsetQuery(Topics.LATEST, Isolation.READ_COMMITTED), ReturnPartition::fail);
    }

    Map<ReturnPartition, Long> highWatermarks(
            Collection<ReturnPartition> partitions, BiConsumer<ReturnPartition, ClientException> failed) {
        return offsets(partitions, new OffsetQuery(Topics.LATEST, Isolation.READ_UNCOMMITTED), failed);
    }

    /** Returns where the next records would land. Stalls a partition whose high watermark hides an earlier write. */
    Map<ReturnPartition, Long> settledEnds(Collection<ReturnPartition> partitions) {
        Map<ReturnPartition, Long> written = offsets(
                partitions,
                new OffsetQuery(Topics.LATEST, Isolation.READ_UNCOMMITTED, DEBUGGER),
                ReturnPartition::fail);
        Map<ReturnPartition, Long> replicated = highWatermarks(written.keySet(), ReturnPartition::fail);
        replicated.forEach((partition, end) -> {
            if (end < written.getOrDefault(partition, 0L)) {
                partition.fail(ClientException.network(name + " is still replicating " + partition.id));
            }
        });
        return replicated;
    }

    /** Leaves out the partitions that it reports as failed. */
    private Map<ReturnPartition, Long> offsets(
            Collection<ReturnPartition> partitions,
            OffsetQuery query,
            BiConsumer<ReturnPartition, ClientException> failed) {
        var answers = OffsetQuery.byPartition(askLeaders(
                partitions,
                Short.MAX_VALUE,
                led -> query.request(led, client.timeoutMs()),
                ListOffsetsResponse.class,
                failed));
        Map<ReturnPartition, Long> offsets = new HashMap<>();
        for (ReturnPartition partition : partitions) {
            ListOffsetsResponse.Partition answer = answers.get(partition.id);
            if (answer != null && answer.errorCode() == ErrorCode.NONE.code()) {
                offsets.put(partition, answer.offset());
            } else if (answer != null) {
                String doing = "asking " + name + " for offsets of " + partition.id;
                failed.accept(partition, ClientException.of(ErrorCode.of(answer.errorCode()), doing, null));
            }
        }
        return offsets;
    }

    /** @param starts by topic; only Flotilla has them */
    record Positions(Map<TopicPartition, Commit> commits, Map<String, StartRuns> starts) {}

    Map<TopicPartition, Commit> commits(String group, boolean stable) {
        return positions(group, stable).commits();
    }

    /** @param stable whether to fail, retriably, while a transaction may still change an offset */
    Positions positions(String group, boolean stable) {
        String doing = "reading the offsets of group " + group + " in " + name;
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .groupId(group)
                .topics(null)
                .requireStable(stable)
                .startsAsRuns(true)
                .build();
        OffsetFetchResponse response = client.connection(client.retrying(() -> client.coordinator(group)))
                .callUpTo(OFFSET_FETCH_VERSION, request, OffsetFetchResponse.class, client.timeoutMs());
        ClientException.check(response.errorCode(), doing, null);
        Map<TopicPartition, Commit> commits = new HashMap<>();
        Map<String, StartRuns> starts = new HashMap<>();
        for (var topic : response.topics()) {
            starts.put(topic.name(), new StartRuns(topic.starts()));
            for (var answer : topic.partitions()) {
                ClientException.check(answer.errorCode(), doing, null);
                if (answer.committedOffset() >= 0) {
                    commits.put(
                            new TopicPartition(topic.name(), answer.partitionIndex()),
                            new Commit(answer.committedOffset(), Objects.requireNonNullElse(answer.metadata(), "")));
                }
            }
        }
        // As offsets on Kafka, starts would let consumers that never commit reread their partitions at each restart.
        return new Positions(commits, commits.isEmpty() ? Map.of() : starts);
    }

    /** Returns a share group's start offsets. */
    Map<TopicPartition, Long> shareStarts(String group) {
        ShareOffsets.Figures figures = new ShareOffsets(client, client.retrying(() -> client.coordinator(group)))
                .readAll(List.of(group))
                .get(group);
        return figures == null ? Map.of() : figures.starts();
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
