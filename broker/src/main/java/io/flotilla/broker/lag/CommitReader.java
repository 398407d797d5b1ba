package io.flotilla.broker.lag;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupActivity;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.sharestate.ShareOffsets;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.message.ReturnProgress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the progress of the groups that this broker coordinates. Thread-safe. */
public final class CommitReader {
    /** Bounds the heap and the tasks of a reading, however many groups there are. */
    private static final int GROUPS_PER_SLICE = 50;

    /** Makes slices smaller where topics are wide, because each group may have a start in every partition. */
    private static final int PARTITIONS_PER_SLICE = 25_000;

    /** Shorter than a {@link ReaderSurvey} waits, so that one unavailable share group does not hide this broker's other groups. */
    private static final long SHARE_STATE_TIMEOUT_MS = 2_000;

    /**
     * A group without members that committed in fewer partitions was a brief visitor, and must not cost a search in all others. Partitions
     * with a start count on neither side: they show no reading, and need no search.
     */
    private static final int MAX_PARTITIONS_PER_IDLE_COMMIT = 16;

    /** Which partitions of a group a reading covers. */
    enum Scope {
        /** Those with a commit. */
        COMMITS,
        /** All partitions of the subscribed topics that have a commit. A group that never commits keeps its progress elsewhere. */
        COMMITTED_TOPICS,
        /** All partitions of the subscribed topics. */
        SUBSCRIBED_TOPICS
    }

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

    /** Redrives and {@code mirror return} keep their own progress in groups, with which no application reads. */
    static boolean isApplication(String group) {
        return !RedriveGroups.includes(group) && !ReturnProgress.isKeptIn(group);
    }

    /** Lists the groups, the most recently used first. Completes on any thread. Fails while a group coordinator loads. */
    CompletableFuture<List<GroupActivity>> list() {
        return groups.readAll(GroupMachine::activity)
                .thenApply(all -> all.stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparingLong(GroupActivity::lastUsedMs)
                                .reversed()
                                .thenComparing(GroupActivity::groupId))
                        .toList());
    }

    /**
     * Reads groups in order, a slice at a time. Runs {@code step} on the loop for each slice, and waits for its result. Fails unless this
     * broker coordinates all of the groups; leaves out share groups whose state is unavailable.
     */
    CompletableFuture<Void> read(List<String> ids, Scope scope, Function<List<Commit>, CompletableFuture<Void>> step) {
        int widest = metadata.image().topics().stream()
                .mapToInt(TopicInfo::partitions)
                .reduce(1, Math::max);
        return Futures.inChunks(
                ids,
                Math.clamp(PARTITIONS_PER_SLICE / widest, 1, GROUPS_PER_SLICE),
                slice -> Futures.gather(slice, id -> readGroup(id, scope))
                        .thenComposeAsync(
                                all -> step.apply(
                                        all.stream().flatMap(List::stream).toList()),
                                loop));
    }

    private CompletableFuture<List<Commit>> readGroup(String id, Scope scope) {
        return groups.<Optional<List<Commit>>>read(
                        id,
                        machine -> Outcome.read(
                                machine.commitsOffsets(id)
                                        ? Optional.of(commits(machine, id, scope))
                                        : Optional.empty()))
                .thenCompose(commits -> commits.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> Futures.orElse(readShareGroup(id), List.of(), loop, SHARE_STATE_TIMEOUT_MS)));
    }

    private List<Commit> commits(GroupMachine machine, String group, Scope scope) {
        var offsets = machine.fetchAll(group, false).response();
        var committed = machine.committed(group, false);
        Map<String, Long> subscribed = scope == Scope.COMMITS ? Map.of() : machine.subscribedSince(group);
        if (scope == Scope.SUBSCRIBED_TOPICS) {
            subscribed.keySet().forEach(topic -> offsets.putIfAbsent(topic, Collections.emptySortedMap()));
        }
        boolean inUse = machine.activity(group).isInUse();
        List<Commit> commits = new ArrayList<>();
        offsets.forEach((name, ofTopic) -> {
            TopicInfo topic = metadata.image().topic(name);
            if (topic != null) {
                int read = committed
                        .getOrDefault(name, Collections.emptySortedMap())
                        .size();
                int withoutStart = topic.partitions() - (ofTopic.size() - read);
                boolean readsAll = inUse || withoutStart <= MAX_PARTITIONS_PER_IDLE_COMMIT * read;
                add(group, topic, ofTopic, readsAll ? subscribed.get(name) : null, commits);
            }
        });
        return commits;
    }

    /** @param sinceMs since when the group has read all of the topic; null if it reads only where it commits */
    private static void add(
            String group,
            TopicInfo topic,
            Map<Integer, CommittedOffset> offsets,
            @Nullable Long sinceMs,
            List<Commit> commits) {
        Iterable<Integer> numbers = sinceMs == null
                ? offsets.keySet()
                : IntStream.range(0, topic.partitions()).boxed().toList();
        for (int partition : numbers) {
            if (!topic.hasPartition(partition)) {
                continue;
            }
            PartitionId id = new PartitionId(topic.id(), partition);
            CommittedOffset committed = offsets.get(partition);
            if (committed != null && committed.offset() >= 0 && committed.isFor(topic.id())) {
                commits.add(new Commit(group, topic.name(), new Position(id, committed.offset()), 0));
            } else if (sinceMs != null) {
                commits.add(new Commit(group, topic.name(), Position.uncommitted(id, sinceMs), 0));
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
