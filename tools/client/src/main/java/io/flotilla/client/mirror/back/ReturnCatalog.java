package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.admin.TopicChange;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorPartition;
import io.flotilla.client.mirror.MirrorStage;
import io.flotilla.client.mirror.MirrorState;
import io.flotilla.client.mirror.MirrorStatus;
import io.flotilla.client.mirror.MirrorTopic;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.text.Amounts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the partitions that return, and creates those that Kafka lacks. For one thread. */
final class ReturnCatalog {
    private static final String POLICY = "cleanup.policy";
    private static final String MAX_BYTES = "max.message.bytes";
    private static final String TIMESTAMP_TYPE = "message.timestamp.type";

    /** The settings that decide which records a topic keeps. Every Kafka has them. */
    private static final List<String> PORTABLE = List.of(
            POLICY, MAX_BYTES, "retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms");

    private static final List<String> AGE_LIMITS =
            List.of("message.timestamp.before.max.ms", "message.timestamp.difference.max.ms");
    private static final int REPLICAS = 3;

    /** Why a mirror stops when Kafka's offsets name other records. */
    private static final Set<String> DIVERGED = Set.of("diverged", "source-recreated", "source-deleted");

    /**
     * A partition of the link whose records do not return: a mirror, or one that the selection leaves out.
     *
     * @param sharedEnd up to this offset, Kafka has the same records
     * @param reason why a later offset cannot travel, and what to do
     */
    record Staying(boolean isMirror, boolean isSelected, long sharedEnd, String reason) {}

    private final ClusterView here;
    private final ClusterView kafka;
    private final MirrorReturn.Selection selection;
    private final Consumer<String> warnings;
    private final SortedMap<TopicPartition, ReturnPartition> partitions = new TreeMap<>();
    private final Map<String, Integer> kafkaPartitions = new HashMap<>();
    private final Map<TopicPartition, Staying> staying = new HashMap<>();
    private Map<String, UUID> kafkaTopicIds = Map.of();
    private int kafkaBrokers;

    ReturnCatalog(ClusterView here, ClusterView kafka, MirrorReturn.Selection selection, Consumer<String> warnings) {
        this.here = here;
        this.kafka = kafka;
        this.selection = selection;
        this.warnings = warnings;
    }

    List<ReturnPartition> matching(Predicate<ReturnPartition> filter) {
        return partitions.values().stream().filter(filter).toList();
    }

    Optional<ReturnPartition> find(TopicPartition id) {
        return Optional.ofNullable(partitions.get(id));
    }

    Optional<Staying> staying(TopicPartition id) {
        return Optional.ofNullable(staying.get(id));
    }

    boolean isOnKafka(TopicPartition id) {
        return id.partition() < kafkaPartitions.getOrDefault(id.topic(), 0);
    }

    void clear() {
        partitions.clear();
    }

    /** Reads both clusters' metadata, and adds new partitions. Those that stalled, or whose topic either cluster has replaced, start over. */
    void discover() {
        List<MetadataResponse.Topic> topics = here.refresh().topics();
        MirrorStatus status = new Mirrors(here.client).status();
        if (status.links().isEmpty() && !status.missingBrokers().isEmpty()) {
            throw ClientException.network(Amounts.brokers(status.missingBrokers()) + " did not answer");
        }
        MirrorLink link = status.link(selection.link());
        Map<String, UUID> earlierIds = kafkaTopicIds;
        String clusterId = refreshKafka();
        if (!link.sourceClusterId().equals(clusterId)) {
            throw ClientException.fatal("--source is cluster %s, but link %s copied from cluster %s"
                    .formatted(clusterId, link.name(), link.sourceClusterId()));
        }
        Set<UUID> ids = topics.stream().map(MetadataResponse.Topic::topicId).collect(Collectors.toSet());
        partitions
                .values()
                .removeIf(partition -> !ids.contains(partition.topic.id())
                        || partition.isDueForRetry()
                        || !Objects.equals(
                                earlierIds.get(partition.id.topic()), kafkaTopicIds.get(partition.id.topic())));
        Map<String, MirrorTopic> mirrors =
                link.topics().stream().collect(Collectors.toMap(MirrorTopic::name, each -> each));
        Set<String> ofAnyLink = status.links().stream()
                .flatMap(each -> each.topics().stream())
                .map(MirrorTopic::name)
                .collect(Collectors.toSet());
        staying.clear();
        for (MetadataResponse.Topic topic : topics) {
            MirrorTopic mirror = mirrors.get(topic.name());
            if (topic.isInternal() || (mirror == null && ofAnyLink.contains(topic.name()))) {
                continue;
            }
            add(topic, mirror);
        }
        if (partitions.isEmpty()) {
            throw ClientException.fatal(
                    "no promoted topic is selected, so nothing can return; see `flotilla mirror status " + link.name()
                            + "`");
        }
    }

    private void add(MetadataResponse.Topic topic, @Nullable MirrorTopic mirror) {
        boolean isSelected = selection.topics().test(topic.name());
        if (mirror != null && (mirror.stage() == MirrorStage.MIRRORING || mirror.stage() == MirrorStage.DRAINING)) {
            mirror.partitions().forEach(each -> staying.put(each.id(), asMirror(each, isSelected)));
        } else if (isSelected) {
            addNewPartitions(topic, mirror == null ? List.of() : mirror.partitions());
        } else {
            warnings.accept("topic " + topic.name() + " does not travel; --topics can select it");
            for (int number = 0; mirror != null && number < topic.partitions().size(); number++) {
                staying.put(
                        new TopicPartition(topic.name(), number),
                        new Staying(
                                false,
                                false,
                                promotedAt(mirror.partitions(), number).orElse(0L),
                                "--topics leaves out records that it has read; select the topic, or delete these offsets here"));
            }
        }
    }

    private Staying asMirror(MirrorPartition partition, boolean isSelected) {
        boolean isShared = isOnKafka(partition.id()) && !DIVERGED.contains(String.valueOf(partition.cause()));
        return new Staying(
                true,
                isSelected,
                isShared ? Long.MAX_VALUE : 0,
                "Kafka no longer has the records of this mirror; set the group's offsets there, and delete them here");
    }

    /** Returns the cluster id. */
    private String refreshKafka() {
        MetadataResponse metadata = kafka.refresh();
        kafkaBrokers = metadata.brokers().size();
        kafkaTopicIds = metadata.topics().stream()
                .collect(Collectors.toMap(MetadataResponse.Topic::name, MetadataResponse.Topic::topicId));
        kafkaPartitions.clear();
        metadata.topics()
                .forEach(topic ->
                        kafkaPartitions.put(topic.name(), topic.partitions().size()));
        return String.valueOf(metadata.clusterId());
    }

    private void addNewPartitions(MetadataResponse.Topic topic, List<MirrorPartition> mirrored) {
        List<Integer> numbers = IntStream.range(0, topic.partitions().size())
                .filter(number -> !partitions.containsKey(new TopicPartition(topic.name(), number)))
                .boxed()
                .toList();
        if (numbers.isEmpty()) {
            return;
        }
        ReturnTopic described = describe(topic, !mirrored.isEmpty());
        for (int number : numbers) {
            Optional<Long> promotedAt = promotedAt(mirrored, number);
            ReturnPartition partition = new ReturnPartition(described, number, promotedAt.orElse(0L));
            if (promotedAt.isEmpty()) {
                partition.fail(
                        ClientException.network("the leader of " + partition.id + " has not reported its promotion"));
            }
            partitions.put(partition.id, partition);
        }
    }

    /** Returns 0 for a partition that was created here, and nothing while its leader has not reported. */
    private static Optional<Long> promotedAt(List<MirrorPartition> mirrored, int number) {
        return number >= mirrored.size()
                ? Optional.of(0L)
                : Optional.of(mirrored.get(number))
                        .filter(partition -> partition.state() == MirrorState.PROMOTED)
                        .map(MirrorPartition::copiedOffset);
    }

    private ReturnTopic describe(MetadataResponse.Topic topic, boolean wasMirror) {
        String name = topic.name();
        Map<String, String> ours = settings(here, name);
        Map<String, String> theirs = kafkaPartitions.containsKey(name) ? settings(kafka, name) : portable(ours);
        Stream.concat(PORTABLE.stream(), Stream.of(TIMESTAMP_TYPE))
                .filter(key -> !Objects.equals(ours.get(key), theirs.get(key)))
                .forEach(key -> warnings.accept("topic %s: %s=%s does not travel; Kafka has %s"
                        .formatted(name, key, ours.get(key), theirs.get(key))));
        boolean keepsTimestamps = !"LogAppendTime".equals(theirs.get(TIMESTAMP_TYPE));
        if (!keepsTimestamps) {
            warnings.accept(
                    "topic %s: Kafka replaces the timestamps, because of %s=LogAppendTime; set CreateTime there until the return ends"
                            .formatted(name, TIMESTAMP_TYPE));
        }
        AGE_LIMITS.stream()
                .filter(key -> keepsTimestamps
                        && theirs.containsKey(key)
                        && !String.valueOf(Long.MAX_VALUE).equals(theirs.get(key)))
                .forEach(key -> warnings.accept(
                        "topic %s: Kafka refuses records older than %s=%s; raise it there until the return ends"
                                .formatted(name, key, theirs.get(key))));
        boolean compacted = Stream.of(ours, theirs)
                .anyMatch(each -> each.getOrDefault(POLICY, "").contains("compact"));
        return new ReturnTopic(
                name,
                topic.topicId(),
                wasMirror,
                compacted,
                keepsTimestamps,
                Integer.parseInt(theirs.getOrDefault(MAX_BYTES, "1000000")));
    }

    private static Map<String, String> settings(ClusterView cluster, String topic) {
        return new Configs(cluster.client).values(Configs.Resource.TOPIC, topic);
    }

    private static Map<String, String> portable(Map<String, String> settings) {
        Map<String, String> portable = new HashMap<>(settings);
        portable.keySet().retainAll(PORTABLE);
        portable.put(TIMESTAMP_TYPE, "CreateTime");
        return portable;
    }

    /** Gives a topic all its partitions on Kafka if one of the missing ones can return, so that keys keep their partitions. */
    void createMissing() {
        matching(partition -> !isOnKafka(partition.id)).stream()
                .collect(Collectors.groupingBy(partition -> partition.id.topic()))
                .forEach((topic, missing) -> {
                    if (missing.stream().anyMatch(each -> each.stall != null)) {
                        missing.forEach(each ->
                                each.fail(ClientException.network("topic " + topic + " is not fully available here")));
                        return;
                    }
                    try {
                        if (missing.stream().allMatch(each -> each.promotedAt == 0)
                                && missing.stream().anyMatch(each -> each.problem == null)) {
                            create(topic, missing);
                        } else {
                            missing.forEach(each -> each.block("Kafka lacks the partition"));
                        }
                    } catch (ClientException e) {
                        missing.forEach(each ->
                                each.fail(e.retriable() ? e : ClientException.fatal("on Kafka, " + e.getMessage())));
                    }
                });
    }

    private void create(String topic, List<ReturnPartition> missing) {
        int existing = kafkaPartitions.getOrDefault(topic, 0);
        if (existing == 0) {
            new Topics(kafka.client)
                    .create(topic, missing.size(), Math.min(REPLICAS, kafkaBrokers), portable(settings(here, topic)));
        } else {
            TopicChange.plan(
                            kafka.client,
                            topic,
                            new Configs.Change(Map.of(), List.of()),
                            existing + missing.size(),
                            null)
                    .apply();
        }
        kafka.client.retry(() -> {
            refreshKafka();
            kafka.highWatermarks(missing, (partition, failure) -> {
                throw failure;
            });
        });
    }
}
