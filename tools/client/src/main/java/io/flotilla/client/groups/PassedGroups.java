package io.flotilla.client.groups;

import static java.util.Objects.requireNonNull;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.CommittedOffsets.Positions;
import io.flotilla.client.groups.Groups.Listed;
import io.flotilla.client.groups.Groups.Progresses;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.message.ReturnProgress;
import io.flotilla.wire.message.StartRuns;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The groups whose offsets or starts lie before the new starts of a topic's partitions. A consumer whose offset is gone jumps to the end by default,
 * so they must move to those starts. Share groups are not among them: leaders move those, and keep their acknowledgements, which a seek
 * would discard. Failures are {@link ClientException}s. For one thread.
 */
@NullMarked
public final class PassedGroups {
    /** Clients commit every 5 seconds by default. */
    private static final Duration COMMIT_GRACE = Duration.ofSeconds(6);

    private static final long POLL_MS = 500;
    private static final int MAX_NAMED = 5;

    private final KafkaClient client;
    private final MetadataResponse.Topic topic;
    private final Map<TopicPartition, Long> newStarts;
    private final Progresses found;

    /** All readers of the topic, by id. */
    private final SortedMap<String, Group> readers = new TreeMap<>();

    /** Of the idle groups that have starts in the topic, by id. */
    private final Map<String, Positions> withStarts = new HashMap<>();

    /** Reads all groups' offsets, with a few requests for each batch of groups. */
    public PassedGroups(KafkaClient client, String topic, Map<TopicPartition, Long> newStarts) {
        this.client = client;
        this.topic = new Topics(client).describe(topic);
        this.newStarts = newStarts;
        this.found = new Groups(client).progressIn(List.of(this.topic));
        found.groups().forEach(group -> readers.put(group.id(), group));
        readStarts();
    }

    /** Also finds the groups that have committed nothing and wait for their first record. Listings show no position for those. */
    private void readStarts() {
        TopicDirectory directory = new TopicDirectory(List.of(topic));
        Map<StartRuns, StartRuns> distinct = new HashMap<>();
        SharedProgress shared = new SharedProgress();
        List<Listed> groups = found.listed().values().stream()
                .filter(group -> group.type() != GroupType.SHARE)
                .toList();
        for (List<Listed> batch : Groups.batches(groups)) {
            client.retrying(() -> new CommittedOffsets(client, batch.getFirst().coordinator())
                            .positions(batch.stream().map(Listed::id).toList(), topic.name(), directory))
                    .forEach((id, positions) -> {
                        StartRuns starts = distinct.computeIfAbsent(positions.starts(), first -> first);
                        if (starts.coversAny(topic.partitions().size()) && isIdle(id)) {
                            withStarts.put(id, new Positions(positions.withOffset(), starts));
                            if (!listsPosition(id)) {
                                readers.put(id, shared.share(waiting(id, starts)));
                            }
                        }
                    });
        }
    }

    /** Whether a group is stopped, or paused without a commit. A running group without commits may be far beyond its starts. */
    private boolean isIdle(String id) {
        return requireNonNull(found.listed().get(id)).state().equals("Empty")
                || (!listsPosition(id) && new GroupPause(client, id).isInForce());
    }

    private boolean listsPosition(String id) {
        Group group = readers.get(id);
        return group != null && group.partitions().stream().anyMatch(progress -> progress.offset() != null);
    }

    private Group waiting(String id, StartRuns starts) {
        Listed group = requireNonNull(found.listed().get(id));
        List<Group.Progress> partitions = new ArrayList<>();
        starts.expand(topic.partitions().size())
                .forEach((number, start) -> partitions.add(new Group.Progress(
                        new TopicPartition(topic.name(), number),
                        start,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        List.of())));
        return new Group(id, group.type(), group.state(), group.protocol(), List.of(), partitions);
    }

    /** All visible groups that read the topic, passed or not. */
    public Progresses readers() {
        return new Progresses(List.copyOf(readers.values()), found.listed(), found.sawAll());
    }

    /** Gives running groups time for their next commit. One that keeps up then needs neither a pause nor a right. */
    public void awaitCommits() {
        long start = System.nanoTime();
        while (!running().isEmpty() && System.nanoTime() - start < COMMIT_GRACE.toNanos()) {
            KafkaClient.pause(POLL_MS);
            new Groups(client).progressOf(listed(running()), topic).forEach(group -> readers.put(group.id(), group));
        }
    }

    /** Says which groups move. Changes nothing, and fails if one cannot move. */
    public Preview check() {
        if (new UnseenGroups(client, found)
                .furthestBehind(topic.name()).stream().anyMatch(this::isPassed)) {
            throw ClientException.fatal(
                    "a group that you may not describe is behind; wait until it has read on, or ask an administrator");
        }
        List<Group> passed = passed();
        if (passed.isEmpty()) {
            return Preview.HARMLESS;
        }
        passed.forEach(new GroupRights(client, listed(passed))::requireSeek);
        if (!new Topics(client).mayRead(topic.name())) {
            throw ClientException.denied("moving groups", client.user(), Operation.READ.onTopic(topic.name()));
        }
        Preview preview =
                Preview.HARMLESS.withNote("The trim first moves " + names(passed) + " to the first kept record.");
        for (Group group : running()) {
            GroupPause pause = new GroupPause(client, group.id());
            pause.pausableStatus();
            preview = preview.and(pause.preview(new Groups(client).describe(group.id())));
        }
        return running().isEmpty() ? preview : preview.withNote("It pauses " + names(running()) + " for that.");
    }

    public boolean isEmpty() {
        return passed().isEmpty();
    }

    /** Moves the groups, and returns their number. The running ones go first, because they are the likeliest to fail. */
    public int move(GroupPause.Wait wait) {
        for (Group group : running()) {
            Seek.computed(client, group, this::targets).applyLive(wait);
        }
        TopicDirectory directory = new TopicDirectory(List.of(topic));
        List<Group> passed = passed();
        passed.stream().filter(group -> group.members().isEmpty()).forEach(group -> moveStopped(group, directory));
        return passed.size();
    }

    /** A start stays a start, so the group gets no offset in each partition. */
    private void moveStopped(Group group, TopicDirectory directory) {
        SortedMap<TopicPartition, Long> offsets = targets(group);
        Positions positions = withStarts.get(group.id());
        if (positions != null) {
            SortedMap<TopicPartition, Long> starts = passedStarts(positions.starts());
            offsets.keySet().removeIf(partition -> !positions.withOffset().contains(partition.partition()));
            client.brokers().askCoordinator(group.id(), coordinator -> {
                new CommittedOffsets(client, coordinator).setStarts(group.id(), starts, directory);
                return starts;
            });
        }
        if (!offsets.isEmpty()) {
            commit(group, offsets, directory);
        }
    }

    /** Includes those that offsets override, so that all groups end with the same starts, which coordinators keep once. */
    private SortedMap<TopicPartition, Long> passedStarts(StartRuns starts) {
        SortedMap<TopicPartition, Long> passed = new TreeMap<>();
        newStarts.forEach((partition, newStart) -> {
            if (starts.at(partition.partition()).orElse(newStart) < newStart) {
                passed.put(partition, newStart);
            }
        });
        return passed;
    }

    /** Takes one request, unless the coordinator has changed. */
    private void commit(Group group, SortedMap<TopicPartition, Long> offsets, TopicDirectory directory) {
        try {
            new CommittedOffsets(client, listed(group).coordinator()).commit(group.id(), -1, "", offsets, directory);
        } catch (ClientException e) {
            if (!e.retriable()) {
                throw e;
            }
            Seek.computed(client, new Groups(client).describe(group.id()), this::targets)
                    .apply();
        }
    }

    private SortedMap<TopicPartition, Long> targets(Group group) {
        SortedMap<TopicPartition, Long> targets = new TreeMap<>();
        group.partitions().stream()
                .filter(this::isPassed)
                .map(Group.Progress::partition)
                .forEach(partition -> targets.put(partition, requireNonNull(newStarts.get(partition))));
        return targets;
    }

    private boolean isPassed(Group.Progress progress) {
        Long offset = progress.offset();
        return offset != null && offset < newStarts.getOrDefault(progress.partition(), 0L);
    }

    /** Redrives and {@code mirror return} keep their own progress in groups, with which no application reads. */
    private List<Group> passed() {
        return readers.values().stream()
                .filter(group -> group.type() != GroupType.SHARE)
                .filter(group -> !RedriveGroups.includes(group.id()) && !ReturnProgress.isKeptIn(group.id()))
                .filter(group -> group.partitions().stream().anyMatch(this::isPassed))
                .toList();
    }

    private List<Group> running() {
        return passed().stream().filter(group -> !group.members().isEmpty()).toList();
    }

    private List<Listed> listed(List<Group> groups) {
        return groups.stream().map(this::listed).toList();
    }

    private Listed listed(Group group) {
        return requireNonNull(found.listed().get(group.id()));
    }

    private static String names(List<Group> groups) {
        return (groups.size() == 1 ? "group " : "the groups ")
                + groups.stream().limit(MAX_NAMED).map(Group::id).collect(Collectors.joining(", "))
                + (groups.size() > MAX_NAMED ? " and " + Amounts.number(groups.size() - MAX_NAMED) + " more" : "");
    }
}
