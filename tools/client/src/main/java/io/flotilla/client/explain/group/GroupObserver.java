package io.flotilla.client.explain.group;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.admin.Transactions;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.explain.group.Conditions.OpenTransaction;
import io.flotilla.client.explain.group.Conditions.Throttle;
import io.flotilla.client.explain.group.Samples.Sample;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.queues.Backlog;
import io.flotilla.client.queues.DeadLetterCount;
import io.flotilla.client.queues.QueueReport;
import io.flotilla.client.queues.QueueStatus;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeTopicUsageRequest;
import io.flotilla.wire.message.DescribeTopicUsageResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Collects the facts about one group, and has them explained. It needs DESCRIBE on the group and its topics, and notes what it cannot check
 * without further rights. Failures are {@link ClientException}s. For one thread.
 */
public final class GroupObserver {
    private static final long INTERVAL_MS = 1_000;

    /** Bound the requests for a group with many topics or held partitions. Those that are furthest behind come first. */
    private static final int MAX_TOPICS = 5;

    private static final int MAX_TRANSACTIONS = 3;

    private final KafkaClient client;
    private final Set<String> notes = new LinkedHashSet<>();

    public GroupObserver(KafkaClient client) {
        this.client = client;
    }

    /** An explanation, with the samples that it rests on, and the counts of a share group. */
    public record Result(Samples samples, GroupExplanation explanation, Backlog backlog) {}

    /**
     * Samples a group until the explanation is final, for at most about 12 s.
     *
     * @param waiting runs once, if the first sample does not suffice
     */
    public Result watch(Group first, Runnable waiting) {
        Losses losses = Losses.read(client, first);
        boolean shared = first.type() == GroupType.SHARE;
        DeadLetterCount counted = shared
                ? DeadLetterCount.inNamedTopic(client, first.id(), new Topics(client)::mayRead)
                : DeadLetterCount.UNKNOWN;
        Supplier<QueueStatus> queue =
                () -> shared ? QueueStatus.of(first.id(), QueueReport.read(client), counted) : QueueStatus.NONE;
        Result result = observe(Samples.NONE, first, losses, queue.get());
        if (!result.explanation().isFinal()) {
            waiting.run();
        }
        while (!result.explanation().isFinal() && !result.samples().isComplete()) {
            KafkaClient.pause(
                    Math.min(INTERVAL_MS, Samples.WINDOW_MS - result.samples().spanMs()));
            result = observe(result.samples(), new Groups(client).describe(first.id()), losses, queue.get());
        }
        return result;
    }

    /** Adds a description that the caller has just fetched to earlier samples, and explains them without waiting. */
    public Result observe(Samples earlier, Group group, Losses losses, QueueStatus queue) {
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        Samples samples = earlier.plus(
                new Sample(nowMs, group, GroupHistory.of(client, group.id()).orElse(null)));
        Conditions conditions = conditions(samples, losses, queue);
        return new Result(samples, GroupExplainer.explain(samples, conditions), conditions.backlog());
    }

    private Conditions conditions(Samples samples, Losses losses, QueueStatus queue) {
        notes.clear();
        Group group = samples.last().group();
        boolean shared = group.type() == GroupType.SHARE;
        // The explainer needs the costly facts only for a group that has stayed behind.
        List<Track> behind = samples.isComplete()
                ? samples.tracks().stream()
                        .filter(track -> !track.keepsUp())
                        .sorted(Comparator.comparingLong(Track::lag).reversed())
                        .toList()
                : List.of();
        List<String> topics = behind.stream()
                .map(track -> track.partition().topic())
                .distinct()
                .limit(MAX_TOPICS)
                .toList();
        return new Conditions(
                new GroupPause(client, group.id()).isInForce(),
                leaderless(group),
                samples.isComplete() ? transactions(samples, behind) : List.of(),
                group.members().isEmpty() ? List.of() : throttles(group, topics),
                retentionMs(topics),
                queue,
                shared ? Backlog.of(client, group.id()) : Backlog.UNKNOWN,
                losses,
                List.copyOf(notes));
    }

    private List<TopicPartition> leaderless(Group group) {
        List<TopicPartition> unanswered = group.partitions().stream()
                .filter(progress -> progress.end() == null)
                .map(Group.Progress::partition)
                .toList();
        if (unanswered.isEmpty()) {
            return List.of();
        }
        return client.retrying(() -> client.metadata(group.topics(), false)).topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.leaderId() < 0)
                        .map(partition -> new TopicPartition(String.valueOf(topic.name()), partition.partitionIndex())))
                .filter(Set.copyOf(unanswered)::contains)
                .sorted()
                .toList();
    }

    /** Finds the partitions in which the group has waited at the last stable offset since the first sample. */
    private List<OpenTransaction> transactions(Samples samples, List<Track> behind) {
        List<Track> still = behind.stream().filter(Track::standsStill).toList();
        Map<TopicPartition, Long> stable = stableOffsets(still);
        Map<TopicPartition, Long> held = new TreeMap<>();
        for (Track track : still) {
            Long offset = stable.get(track.partition());
            // An estimated lag includes the marker that may lie between the group and the transaction.
            long markers = track.last().progress().stable() == null ? 1 : 0;
            if (offset != null
                    && offset >= track.position()
                    && offset - track.position() <= markers
                    && offset < track.last().end()) {
                held.put(track.partition(), offset);
            }
        }
        Set<TopicPartition> heldAtFirst = samples.all().get(0).group().partitions().stream()
                .filter(GroupExplainer::isHeldAtStart)
                .map(Group.Progress::partition)
                .collect(Collectors.toSet());
        samples.last().group().partitions().stream()
                .filter(progress ->
                        GroupExplainer.isHeldAtStart(progress) && heldAtFirst.contains(progress.partition()))
                .forEach(progress -> held.put(progress.partition(), progress.stable()));
        List<OpenTransaction> found = new ArrayList<>();
        held.forEach((partition, offset) -> found.add(
                found.size() < MAX_TRANSACTIONS
                        ? identify(partition, offset)
                        : new OpenTransaction(partition, offset, null, null)));
        return found;
    }

    private Map<TopicPartition, Long> stableOffsets(List<Track> tracks) {
        Map<TopicPartition, Long> stable = new HashMap<>();
        List<TopicPartition> unknown = new ArrayList<>();
        for (Track track : tracks) {
            Long offset = track.last().progress().stable();
            if (offset == null) {
                unknown.add(track.partition());
            } else {
                stable.put(track.partition(), offset);
            }
        }
        if (!unknown.isEmpty()) {
            TopicDirectory directory = client.retrying(() -> TopicDirectory.covering(client, unknown));
            stable.putAll(new Offsets(client).available(directory, unknown, Topics.LATEST, Isolation.READ_COMMITTED));
        }
        return stable;
    }

    private OpenTransaction identify(TopicPartition partition, long offset) {
        Transactions transactions = new Transactions(client);
        try {
            Optional<Long> producer =
                    transactions.open(partition).stream().findFirst().map(Transactions.Open::producerId);
            return transactions.describeOpen().items().stream()
                    .filter(open -> producer.equals(Optional.of(open.producerId())))
                    .map(open -> new OpenTransaction(
                            partition, offset, open.id(), Math.max(0, System.currentTimeMillis() - open.startTimeMs())))
                    .findFirst()
                    .orElseGet(() -> new OpenTransaction(partition, offset, null, null));
        } catch (ClientException deniedOrUnavailable) {
            return new OpenTransaction(partition, offset, null, null);
        }
    }

    private List<Throttle> throttles(Group group, List<String> topics) {
        Set<String> members = group.members().stream().map(Group.Member::name).collect(Collectors.toSet());
        List<Throttle> throttles = new ArrayList<>();
        for (String topic : topics) {
            for (DescribeTopicUsageResponse.Client reader : users(topic)) {
                DescribeTopicUsageResponse.Throttle pause = reader.throttle();
                if (pause != null
                        && !reader.writes()
                        && pause.ageMs() - pause.pauseMs() < Samples.WINDOW_MS
                        && members.contains(Group.Member.name(reader.clientId(), reader.address()))) {
                    throttles.add(new Throttle(reader.clientId(), pause.quota(), pause.entity(), pause.value()));
                }
            }
        }
        return throttles;
    }

    private List<DescribeTopicUsageResponse.Client> users(String topic) {
        List<DescribeTopicUsageResponse.Client> users = new ArrayList<>();
        for (DescribeTopicUsageResponse answer : client.brokers()
                .askAll(probe -> probe.ask(new DescribeTopicUsageRequest(topic)))
                .orWarn("the check of quotas")
                .values()) {
            if (answer.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                notes.add("Quotas and retention were not checked: that needs DESCRIBE_CONFIGS on topic " + topic + ".");
            }
            users.addAll(answer.clients());
        }
        return users;
    }

    private Map<String, Long> retentionMs(List<String> topics) {
        Map<String, Long> limits = new HashMap<>();
        if (!topics.isEmpty()) {
            new Configs(client)
                    .ofTopics(topics, List.of("retention.ms", "cleanup.policy"))
                    .forEach((topic, settings) -> {
                        long limitMs = Long.parseLong(settings.getOrDefault("retention.ms", "-1"));
                        if (limitMs >= 0
                                && settings.getOrDefault("cleanup.policy", "").contains("delete")) {
                            limits.put(topic, limitMs);
                        }
                    });
        }
        return limits;
    }
}
