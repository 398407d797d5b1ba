package io.flotilla.broker.lag;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupActivity;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.sharestate.ShareOffsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the progress of the groups that this broker coordinates. Thread-safe. */
public final class CommitReader {
    /** Bounds the heap that one measurement takes for groups without members. */
    private static final int MAX_IDLE_OFFSETS = 250_000;

    /** Shorter than a {@link ReaderSurvey} waits, so that one unavailable share group does not hide this broker's other groups. */
    private static final long SHARE_STATE_TIMEOUT_MS = 2_000;

    /**
     * The progress of the groups that were chosen.
     *
     * @param commits those of the most recently used groups first
     * @param inUse the groups that have members
     * @param omitted how many offsets the other groups have
     */
    record Reading(List<Commit> commits, Set<String> inUse, int omitted) {}

    /** What one coordinator knows. The offsets of share groups are with the share coordinators. */
    private record Coordinated(List<Commit> commits, List<String> shareGroups) {}

    private final GroupCoordinators groups;
    private final ShareOffsets shareOffsets;
    private final MetadataCache metadata;
    private final EventLoop loop;

    public CommitReader(GroupCoordinators groups, ShareOffsets shareOffsets, MetadataCache metadata, EventLoop loop) {
        this.groups = groups;
        this.shareOffsets = shareOffsets;
        this.metadata = metadata;
        this.loop = loop;
    }

    /** Completes on any thread. Fails while a group coordinator loads; leaves out share groups whose state is unavailable. */
    CompletableFuture<Reading> read() {
        return groups.readAll(GroupMachine::activity)
                .thenCompose(all -> readRecent(all.stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparingLong(GroupActivity::lastUsedMs)
                                .reversed()
                                .thenComparing(GroupActivity::groupId))
                        .toList()));
    }

    /** Like {@link #read}, for the groups and partitions that pass a test. */
    CompletableFuture<List<Commit>> readMatching(Predicate<GroupActivity> wanted, Predicate<PartitionId> partitions) {
        return groups.readAll(GroupMachine::activity)
                .thenCompose(all -> readGroups(
                        all.stream()
                                .flatMap(List::stream)
                                .filter(wanted)
                                .map(GroupActivity::groupId)
                                .collect(Collectors.toSet()),
                        partitions));
    }

    private CompletableFuture<Reading> readRecent(List<GroupActivity> recentFirst) {
        Map<String, Integer> ranks = new HashMap<>();
        Set<String> inUse = new HashSet<>();
        long idleOffsets = 0;
        for (GroupActivity group : recentFirst) {
            if (group.isInUse()) {
                inUse.add(group.groupId());
            } else if (idleOffsets < MAX_IDLE_OFFSETS) {
                idleOffsets += group.offsets();
            } else {
                break;
            }
            ranks.put(group.groupId(), ranks.size());
        }
        int omitted = recentFirst.stream()
                .skip(ranks.size())
                .mapToInt(GroupActivity::offsets)
                .sum();
        Comparator<Commit> byRank = Comparator.comparingInt(commit -> ranks.getOrDefault(commit.group(), 0));
        return readGroups(ranks.keySet(), partition -> true)
                .thenApply(
                        commits -> new Reading(commits.stream().sorted(byRank).toList(), inUse, omitted));
    }

    /** Reads these groups. Fails unless this broker coordinates all of them. */
    CompletableFuture<List<Commit>> readEach(List<String> ids) {
        Predicate<PartitionId> all = partition -> true;
        return Futures.gatherInSlices(
                        loop, ids, id -> groups.read(id, machine -> readMachine(machine, List.of(id), all)))
                .thenCompose(coordinated -> addShareGroups(coordinated, all));
    }

    private CompletableFuture<List<Commit>> readGroups(Set<String> chosen, Predicate<PartitionId> partitions) {
        return groups.readAll(machine -> readMachine(
                        machine,
                        machine.list().response().stream()
                                .map(ListedGroup::groupId)
                                .filter(chosen::contains)
                                .toList(),
                        partitions))
                .thenCompose(all -> addShareGroups(all, partitions));
    }

    private CompletableFuture<List<Commit>> addShareGroups(List<Coordinated> all, Predicate<PartitionId> partitions) {
        List<String> shareGroups =
                all.stream().flatMap(one -> one.shareGroups().stream()).toList();
        return Futures.gather(
                        shareGroups,
                        group -> Futures.orElse(readShareGroup(group), List.of(), loop, SHARE_STATE_TIMEOUT_MS))
                .thenApply(shared -> Stream.concat(all.stream().map(Coordinated::commits), shared.stream())
                        .flatMap(List::stream)
                        .filter(commit -> partitions.test(commit.position().partition()))
                        .toList());
    }

    private Outcome<Coordinated> readMachine(
            GroupMachine machine, List<String> ids, Predicate<PartitionId> partitions) {
        List<Commit> commits = new ArrayList<>();
        List<String> shareGroups = new ArrayList<>();
        for (String id : ids) {
            if (!machine.commitsOffsets(id)) {
                shareGroups.add(id);
                continue;
            }
            var offsets = machine.fetchAll(id, false).response();
            Map<String, Long> subscribed = machine.subscribedSince(id);
            Set<String> topics = new TreeSet<>(offsets.keySet());
            topics.addAll(subscribed.keySet());
            for (String topic : topics) {
                Map<Integer, CommittedOffset> ofTopic = offsets.getOrDefault(topic, Collections.emptySortedMap());
                add(id, topic, ofTopic, subscribed.get(topic), partitions, commits);
            }
        }
        return Outcome.read(new Coordinated(commits, shareGroups));
    }

    /** @param sinceMs since when the group has read all of the topic; null if it reads only where it commits */
    private void add(
            String group,
            String topicName,
            Map<Integer, CommittedOffset> offsets,
            @Nullable Long sinceMs,
            Predicate<PartitionId> partitions,
            List<Commit> commits) {
        TopicInfo topic = metadata.image().topic(topicName);
        if (topic == null) {
            return;
        }
        Iterable<Integer> numbers = sinceMs == null
                ? offsets.keySet()
                : IntStream.range(0, topic.partitions()).boxed().toList();
        for (int partition : numbers) {
            PartitionId id = new PartitionId(topic.id(), partition);
            if (!topic.hasPartition(partition) || !partitions.test(id)) {
                continue;
            }
            CommittedOffset committed = offsets.get(partition);
            if (committed != null && committed.offset() >= 0 && committed.isFor(topic.id())) {
                commits.add(new Commit(group, topicName, new Position(id, committed.offset()), 0));
            } else if (sinceMs != null) {
                commits.add(new Commit(group, topicName, Position.uncommitted(id, sinceMs), 0));
            }
        }
    }

    /** Reads any share group, whoever coordinates it. Fails while its state is unavailable. */
    CompletableFuture<List<Commit>> readShareGroup(String group) {
        return shareOffsets.list(group).thenApply(positions -> {
            List<Commit> commits = new ArrayList<>();
            positions.forEach((partition, state) -> {
                TopicInfo topic = metadata.image().topic(partition.topicId());
                if (topic != null && state.startOffset() >= 0) {
                    Position position = new Position(partition, state.startOffset(), -1, group);
                    commits.add(new Commit(group, topic.name(), position, state.finishedCount()));
                }
            });
            return commits;
        });
    }
}
