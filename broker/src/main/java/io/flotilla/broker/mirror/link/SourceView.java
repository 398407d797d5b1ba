package io.flotilla.broker.mirror.link;

import io.flotilla.broker.controller.MirrorUpdates.SourceTopic;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.MirroredAcls;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.broker.mirror.rules.MirroredTopics;
import io.flotilla.broker.mirror.rules.SourceVersions;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.mirror.source.SourceConnection;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.fetched.RecordDigests;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeRemoteRequest;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A source's topics at one moment, and the further questions about them. It only reads. */
final class SourceView {
    private static final int TOPICS_PER_REQUEST = 200;
    private static final int LAST_METADATA_WITH_CLUSTER_RIGHTS = 10;
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;

    private final SourceCluster source;
    private final MetadataResponse metadata;
    private final SortedMap<String, MetadataResponse.Topic> topics = new TreeMap<>();

    private SourceView(SourceCluster source, MetadataResponse metadata) {
        this.source = source;
        this.metadata = metadata;
        metadata.topics().stream()
                .filter(topic -> topic.errorCode() == ErrorCode.NONE.code()
                        && !topic.partitions().isEmpty())
                .forEach(topic -> topics.put(topic.name(), topic));
    }

    static CompletableFuture<SourceView> read(SourceCluster source) {
        return source.metadata(null).thenApply(metadata -> new SourceView(source, metadata));
    }

    SourceCluster cluster() {
        return source;
    }

    String clusterId() {
        return String.valueOf(metadata.clusterId());
    }

    /** Returns the names of the topics that a link may copy, in order. */
    List<String> names() {
        return topics.values().stream()
                .filter(topic -> !MirroredTopics.isInternal(topic.name(), topic.isInternal()))
                .map(MetadataResponse.Topic::name)
                .toList();
    }

    /** Returns a topic of {@link #names}. A partition that is being moved has extra replicas, so the smallest count applies. */
    SourceTopic topic(String name) {
        MetadataResponse.Topic topic = Objects.requireNonNull(topics.get(name));
        int factor = topic.partitions().stream()
                .mapToInt(partition -> partition.replicaNodes().size())
                .min()
                .orElse(1);
        return new SourceTopic(name, topic.topicId(), topic.partitions().size(), factor);
    }

    /** Returns why the source's topic of this name is not the one that the mirror copies; null if it is. */
    @Nullable
    String mismatch(String name, MirrorTopic mirror) {
        MetadataResponse.Topic topic = topics.get(name);
        if (topic == null) {
            return "the source no longer has it, or the link's user lacks DESCRIBE on it; the mirror keeps its records";
        }
        boolean comparable = !mirror.sourceTopicId().equals(Message.ZERO_UUID)
                && !topic.topicId().equals(Message.ZERO_UUID);
        return !mirror.sourceClusterId().equals(clusterId())
                        || (comparable && !mirror.sourceTopicId().equals(topic.topicId()))
                ? "the source has re-created it; fail over to keep the mirror's records, or delete the mirror to copy the new topic"
                : null;
    }

    /** Whether the link's user may see the topic from which {@link #lacksCoordinator} tells. */
    boolean showsCoordinators() {
        return topics.containsKey(TopicNames.CONSUMER_OFFSETS);
    }

    /** Whether some groups have no coordinator, so that no broker lists them. */
    boolean lacksCoordinator() {
        MetadataResponse.Topic offsets = topics.get(TopicNames.CONSUMER_OFFSETS);
        return offsets != null && offsets.partitions().stream().anyMatch(partition -> partition.leaderId() < 0);
    }

    /**
     * Asks whether the link's user lacks DESCRIBE on the cluster. The source then lists only the groups that the user may describe, and gives
     * no sign of others. False for a source that reports no rights.
     */
    CompletableFuture<Boolean> mayHideGroups() {
        IntFunction<MetadataRequest> request = version -> MetadataRequest.builder()
                .topics(List.of())
                .allowAutoTopicCreation(false)
                .includeClusterAuthorizedOperations(version >= SourceVersions.METADATA_WITH_RIGHTS)
                .build();
        return source.any(broker -> broker.call(
                        MetadataResponse.class, ApiKey.METADATA, LAST_METADATA_WITH_CLUSTER_RIGHTS, request))
                .thenApply(MetadataResponse::clusterAuthorizedOperations)
                .thenApply(
                        allowed -> allowed != Integer.MIN_VALUE && (allowed & (1 << Operation.DESCRIBE.code())) == 0);
    }

    /** Reads the settings of topics, and passes on each topic whose settings the source refused. */
    CompletableFuture<Map<String, MirroredSettings>> settings(
            List<String> names, BiConsumer<String, SourceException> refused) {
        Map<String, MirroredSettings> settings = new HashMap<>();
        Consumer<DescribeConfigsResponse.Resource> take = result -> {
            String name = result.resourceName();
            if (result.errorCode() == ErrorCode.NONE.code()) {
                settings.put(name, MirroredSettings.of(result.configs()));
            } else {
                refused.accept(
                        name,
                        SourceException.ofCode(
                                result.errorCode(),
                                "read the settings of topic " + name,
                                "DESCRIBE_CONFIGS on the topic"));
            }
        };
        return Futures.inChunks(names, TOPICS_PER_REQUEST, chunk -> {
                    DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                            .resources(chunk.stream()
                                    .map(name -> new DescribeConfigsRequest.Resource(ConfigResource.TOPIC, name, null))
                                    .toList())
                            .build();
                    return source.any(broker -> broker.call(request))
                            .thenAccept(response -> response.results().forEach(take));
                })
                .thenApply(nothing -> settings);
    }

    /** Reads all ACLs, and judges them for a cluster that does or does not enforce those for groups. */
    CompletableFuture<MirroredAcls> acls(boolean groupsCount) {
        return source.any(broker -> broker.call(MirroredAcls.request())).thenApply(response -> {
            if (response.errorCode() == ErrorCode.SECURITY_DISABLED.code()) {
                throw new SourceException(
                        SourceException.Kind.UNSUPPORTED,
                        "The source has no authorizer, and so no ACLs; copy without them");
            }
            if (response.errorCode() != ErrorCode.NONE.code()) {
                throw SourceException.ofCode(response.errorCode(), "read the ACLs", "DESCRIBE on the cluster");
            }
            return MirroredAcls.of(response.resources(), groupsCount);
        });
    }

    /** Returns those of the topics that have ACLs; none if the source does not list its ACLs. Never fails. */
    CompletableFuture<List<String>> withAcls(List<String> topics) {
        return source.any(broker -> broker.call(MirroredAcls.request()))
                .handle((response, failure) -> response == null
                        ? List.of()
                        : List.copyOf(MirroredAcls.coveredTopics(response.resources(), new TreeSet<>(topics))));
    }

    /** Asks a Flotilla source which of its topics are or were mirrors. Kafka, and brokers that do not answer, report none. */
    CompletableFuture<MirrorPartitions> mirrors() {
        return Futures.gather(
                        source.brokers(),
                        broker -> broker.call(new DescribeMirrorsRequest(null, false))
                                .handle((response, failure) -> Optional.ofNullable(response)))
                .thenApply(responses -> new MirrorPartitions(
                        responses.stream().flatMap(Optional::stream).toList(), topic -> true));
    }

    /** Reads the bytes of one copy of a topic, on disks and in the object store; -1 if no broker tells. */
    CompletableFuture<Long> size(String name) {
        SourceTopic topic = topic(name);
        var onDisk = DescribeLogDirsRequest.builder()
                .topics(List.of(new DescribeLogDirsRequest.Topic(
                        name, IntStream.range(0, topic.partitions()).boxed().toList())))
                .build();
        Map<Integer, Long> sizes = new HashMap<>();
        return Futures.gather(
                        source.brokers(),
                        broker -> broker.call(onDisk)
                                .thenAccept(response -> response.results().stream()
                                        .flatMap(directory -> directory.topics().stream())
                                        .flatMap(stored -> stored.partitions().stream())
                                        .forEach(each ->
                                                sizes.merge(each.partitionIndex(), each.partitionSize(), Math::max)))
                                .thenCompose(nothing -> broker.call(new DescribeRemoteRequest(List.of(topic.id()))))
                                .thenAccept(response -> response.partitions()
                                        .forEach(each -> sizes.merge(
                                                each.partition(),
                                                each.bytes() + Math.max(0, each.localOnlyBytes()),
                                                Math::max)))
                                .exceptionally(failure -> null))
                .thenApply(all -> sizes.values().stream().reduce(Long::sum).orElse(-1L));
    }

    /** Reads where the oldest aborted transaction that spans an offset begins; the offset itself if there is none, or no answer. */
    CompletableFuture<Long> firstAborted(String name, int partition, long offset) {
        MetadataResponse.Topic topic = Objects.requireNonNull(topics.get(name));
        SourceConnection leader = topic.partitions().stream()
                .filter(each -> each.partitionIndex() == partition)
                .findFirst()
                .map(each -> source.broker(each.leaderId()))
                .orElse(null);
        if (leader == null) {
            return CompletableFuture.completedFuture(offset);
        }
        FetchRequest oneBatch = FetchRequest.builder()
                .maxBytes(1)
                .isolationLevel((byte) 1)
                .topics(RecordDigests.fetch(name, topic.topicId(), partition, offset)
                        .topics())
                .build();
        return leader.fetch(ApiKey.FETCH.highestVersion(), version -> oneBatch)
                .thenApply(fetched -> {
                    long first = fetched.response().responses().stream()
                            .flatMap(answer -> answer.partitions().stream())
                            .flatMap(answer -> Stream.ofNullable(answer.abortedTransactions()))
                            .flatMap(List::stream)
                            .mapToLong(aborted -> aborted.firstOffset())
                            .reduce(offset, Math::min);
                    fetched.release();
                    return first;
                })
                .exceptionally(failure -> offset);
    }

    /**
     * Reads the end of each partition of some of {@link #names}; -1 where its leader does not tell.
     *
     * @param stable true for the last stable offset, false for the high watermark
     */
    CompletableFuture<Map<String, List<Long>>> ends(Collection<String> names, boolean stable) {
        return offsets(names, LATEST, stable);
    }

    /** Reads the log start offset of each partition of one of {@link #names}; -1 where its leader does not tell. */
    CompletableFuture<List<Long>> starts(String name) {
        return offsets(List.of(name), EARLIEST, false).thenApply(starts -> Objects.requireNonNull(starts.get(name)));
    }

    private CompletableFuture<Map<String, List<Long>>> offsets(
            Collection<String> names, long timestamp, boolean stable) {
        Map<String, List<Long>> ends = new HashMap<>();
        SortedMap<Integer, SortedMap<String, List<ListOffsetsRequest.Partition>>> byLeader = new TreeMap<>();
        for (String name : names) {
            List<MetadataResponse.Partition> partitions =
                    Objects.requireNonNull(topics.get(name)).partitions();
            ends.put(name, new ArrayList<>(Collections.nCopies(partitions.size(), -1L)));
            partitions.forEach(partition -> byLeader.computeIfAbsent(partition.leaderId(), first -> new TreeMap<>())
                    .computeIfAbsent(name, first -> new ArrayList<>())
                    .add(new ListOffsetsRequest.Partition(
                            partition.partitionIndex(), partition.leaderEpoch(), timestamp)));
        }
        return Futures.gather(
                        byLeader.entrySet(),
                        asked -> readEnds(source.broker(asked.getKey()), asked.getValue(), stable, ends))
                .thenApply(all -> ends);
    }

    private static CompletableFuture<Void> readEnds(
            @Nullable SourceConnection leader,
            Map<String, List<ListOffsetsRequest.Partition>> asked,
            boolean stable,
            Map<String, List<Long>> ends) {
        if (leader == null) {
            return Futures.done();
        }
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .isolationLevel((byte) (stable ? 1 : 0))
                .topics(asked.entrySet().stream()
                        .map(topic -> new ListOffsetsRequest.Topic(topic.getKey(), topic.getValue()))
                        .toList())
                .build();
        return leader.call(request)
                .exceptionally(failure -> ListOffsetsResponse.builder().build())
                .thenAccept(response -> response.topics()
                        .forEach(topic -> topic.partitions().forEach(partition -> {
                            List<Long> known = ends.getOrDefault(topic.name(), List.of());
                            int index = partition.partitionIndex();
                            if (partition.errorCode() == ErrorCode.NONE.code() && index >= 0 && index < known.size()) {
                                known.set(index, partition.offset());
                            }
                        })));
    }

    /** Returns the number of a topic's partitions; 0 if the source did not list it. */
    int partitions(String name) {
        MetadataResponse.Topic topic = topics.get(name);
        return topic == null ? 0 : topic.partitions().size();
    }
}
