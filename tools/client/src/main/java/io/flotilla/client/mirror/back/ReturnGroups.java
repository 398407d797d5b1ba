package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.message.ReturnProgress;
import io.flotilla.wire.names.StateTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Moves the offsets of this cluster's groups to Kafka, never ahead of their output. For one thread.
 *
 * <p>Nothing records where a group writes. So a group's snapshot waits for every partition that got records before it, except for the
 * internal topics of another Streams application. It stays the same while it waits, or a busy cluster would never let it move.
 */
final class ReturnGroups {
    private static final int MAX_NAMES = 5;

    /** Bounds the heap of a move, because each group may have a start in every partition. */
    private static final int GROUPS_PER_CLAIM = 100;

    private final ClusterView here;
    private final ClusterView kafka;
    private final ReturnCatalog catalog;
    private final ReturnChecks checks;
    private final Consumer<String> warnings;

    /** By group, the snapshots that have not moved. */
    private final SortedMap<String, GroupSnapshot> waiting = new TreeMap<>();

    private final Set<String> streamsGroups = new HashSet<>();

    private List<Groups.Listed> shareGroups = List.of();

    /** Since the last {@link #read}. */
    private final Set<String> problems = new TreeSet<>();

    private OutputMarks latestMarks = new OutputMarks();
    private boolean isFinal;

    ReturnGroups(
            ClusterView here,
            ClusterView kafka,
            ReturnCatalog catalog,
            ReturnChecks checks,
            Consumer<String> warnings) {
        this.here = here;
        this.kafka = kafka;
        this.catalog = catalog;
        this.checks = checks;
        this.warnings = warnings;
    }

    /**
     * Takes a snapshot of each group that has none waiting.
     *
     * @param isFinal whether the applications start on Kafka next. Then it waits for transactions that may still change the offsets of a
     *     stopped group, and a failure that may pass is thrown
     */
    void read(boolean isFinal) {
        this.isFinal = isFinal;
        problems.clear();
        Groups groups = new Groups(here.client);
        if (isFinal && !groups.listAvailable().leaderless().isEmpty()) {
            throw ClientException.network("some groups have no coordinator here");
        }
        List<Groups.Listed> listed = groups.list();
        waiting.keySet().retainAll(listed.stream().map(Groups.Listed::id).collect(Collectors.toSet()));
        Map<Groups.Listed, ClusterView.Positions> commits = new HashMap<>();
        shareGroups =
                listed.stream().filter(group -> group.type() == GroupType.SHARE).toList();
        for (Groups.Listed group : listed) {
            if (group.type() != GroupType.SHARE
                    && !RedriveGroups.includes(group.id())
                    && !ReturnProgress.isKeptIn(group.id())
                    && !waiting.containsKey(group.id())) {
                try {
                    commits.put(group, here.positions(group.id(), isFinal && GroupSnapshot.isStopped(group)));
                } catch (ClientException e) {
                    noteFailure(e, String.valueOf(e.getMessage()));
                }
            }
        }
        Groups.IdleTimes idle = groups.idleTimes();
        latestMarks = new OutputMarks();
        commits.forEach((group, offsets) -> {
            if (idle.missingBrokers().contains(group.coordinator())) {
                String failure = "the coordinator of group " + group.id() + " here did not answer";
                noteFailure(ClientException.network(failure), failure);
            } else {
                waiting.put(
                        group.id(),
                        new GroupSnapshot(
                                group,
                                offsets.commits(),
                                offsets.starts(),
                                idle.copied().contains(group.id()),
                                latestMarks));
            }
        });
        streamsGroups.clear();
        waiting.values().stream().filter(GroupSnapshot::isStreams).forEach(each -> streamsGroups.add(each.id()));
    }

    private void noteFailure(ClientException failure, String problem) {
        if (isFinal && failure.retriable()) {
            throw failure;
        }
        problems.add(problem);
    }

    /** Notes where the snapshots' output ends. The catalog must know the topics that existed at the last {@link #read}. */
    void markOutput() {
        Map<ReturnPartition, Long> ends =
                here.highWatermarks(catalog.matching(any -> true), (partition, failure) -> {});
        waiting.values().stream().map(GroupSnapshot::marks).distinct().forEach(marks -> marks.add(ends));
    }

    /** Whether no snapshot waits that is older than the last {@link #read}. */
    boolean isCurrent() {
        return waiting.values().stream().allMatch(group -> group.marks().equals(latestMarks));
    }

    /** Returns the groups whose offsets travel. */
    List<String> names() {
        return waiting.values().stream()
                .filter(group ->
                        isSelected(group) || !plan(group, problem -> {}).isEmpty())
                .map(GroupSnapshot::id)
                .toList();
    }

    /** Returns the selected groups that have members here. */
    List<String> active() {
        return waiting.values().stream()
                .filter(each -> !GroupSnapshot.isStopped(each.group()) && isSelected(each))
                .map(GroupSnapshot::id)
                .toList();
    }

    /** Returns why offsets cannot travel, as far as this cluster tells. */
    List<String> obstacles() {
        waiting.values().forEach(group -> plan(group, problems::add));
        return List.copyOf(problems);
    }

    /** Returns a problem for each share group that is further in a selected topic here than on Kafka. Their positions do not travel. */
    List<String> shareGroupsLeftBehind() {
        List<String> found = new ArrayList<>();
        for (Groups.Listed group : shareGroups) {
            SortedMap<TopicPartition, Long> ours = new TreeMap<>(here.shareStarts(group.id()));
            ours.keySet()
                    .removeIf(id -> catalog.find(id).isEmpty()
                            && catalog.staying(id)
                                    .filter(ReturnCatalog.Staying::isSelected)
                                    .isEmpty());
            Map<TopicPartition, Long> theirs = ours.isEmpty() ? Map.of() : shareStartsOnKafka(group.id());
            ours.entrySet().removeIf(each -> each.getValue() <= theirs.getOrDefault(each.getKey(), -1L));
            if (!ours.isEmpty()) {
                found.add(
                        "share group %s would repeat or skip jobs on Kafka, because its position does not travel; set its start offsets there with kafka-share-groups.sh (%s), or add --without-groups"
                                .formatted(
                                        group.id(),
                                        some(ours.entrySet().stream()
                                                .map(each -> each.getKey() + " at " + each.getValue())
                                                .toList())));
            }
        }
        return found;
    }

    /** An older Kafka has no share groups, and the user may lack the right to describe one. */
    private Map<TopicPartition, Long> shareStartsOnKafka(String group) {
        try {
            return kafka.shareStarts(group);
        } catch (ClientException e) {
            if (e.retriable()) {
                throw e;
            }
            return Map.of();
        }
    }

    Optional<Long> lowestOffset(TopicPartition partition) {
        return waiting.values().stream()
                .flatMap(group -> group.position(partition).stream().boxed())
                .min(Long::compare);
    }

    /** Whether the group reads a selected topic, or keeps its state in one. */
    private boolean isSelected(GroupSnapshot group) {
        return group.positions(here.directory()).keySet().stream()
                        .anyMatch(id -> catalog.find(id).isPresent()
                                || (!group.isCopy()
                                        && catalog.staying(id)
                                                .filter(ReturnCatalog.Staying::isSelected)
                                                .isPresent()))
                || (streamsGroups.contains(group.id())
                        && !catalog.matching(each -> group.isNamedIn(each.id.topic()))
                                .isEmpty());
    }

    /** Returns the group's offsets as Kafka needs them, and reports those of the link's topics that cannot travel. */
    private Map<TopicPartition, ClusterView.Commit> plan(GroupSnapshot group, Consumer<String> obstacles) {
        boolean isSelected = isSelected(group);
        Map<TopicPartition, ClusterView.Commit> plan = new HashMap<>();
        group.positions(here.directory()).forEach((id, commit) -> {
            catalog.find(id)
                    .filter(partition -> partition.isChecked && catalog.isOnKafka(id))
                    .ifPresent(partition -> plan.put(id, commit.movedTo(partition.kafkaOffset(commit.offset()))));
            // The link's copy of an offset is older than Kafka's own, and would undo a seek there.
            catalog.staying(id)
                    .filter(staying -> !group.isCopy() && (isSelected || staying.isMirror()))
                    .ifPresent(staying -> {
                        if (commit.offset() <= staying.sharedEnd() && catalog.isOnKafka(id)) {
                            plan.put(id, commit);
                        } else if (isSelected && !group.isStart(id) && !isCommittedOnKafka(group, id, commit)) {
                            obstacles.accept("group %s cannot take its offsets in topic %s to Kafka: %s"
                                    .formatted(group.id(), id.topic(), staying.reason()));
                        }
                    });
        });
        return plan;
    }

    /** An earlier return, with other topics, may have moved it. */
    private boolean isCommittedOnKafka(GroupSnapshot group, TopicPartition id, ClusterView.Commit commit) {
        return commit.equals(kafka.commits(group.id(), false).get(id));
    }

    /** Commits on Kafka the snapshots whose output it has, also unchanged ones, which would expire there. Returns the problems. */
    List<String> move() {
        Map<OutputMarks, List<ReturnPartition>> unsettled = new HashMap<>();
        SortedMap<TopicPartition, List<String>> held = new TreeMap<>();
        List<Runnable> commits = new ArrayList<>();
        Map<TopicPartition, Long> highestStaying = new HashMap<>();
        for (GroupSnapshot group : List.copyOf(waiting.values())) {
            OutputMarks marks = group.marks();
            List<ReturnPartition> awaited = unsettled
                    .computeIfAbsent(
                            marks, first -> catalog.matching(each -> marks.isMissing(each) || marks.isOutdated(each)))
                    .stream()
                    .filter(mayHoldOutputOf(group))
                    .toList();
            attempt(group, () -> {
                Map<TopicPartition, ClusterView.Commit> plan = plan(group, problems::add);
                if (plan.isEmpty() || awaited.isEmpty() || awaited.stream().anyMatch(marks::isOutdated)) {
                    waiting.remove(group.id());
                }
                if (plan.isEmpty()) {
                    return;
                }
                Map<TopicPartition, ClusterView.Commit> theirs = kafka.commits(group.id(), false);
                plan.entrySet().removeIf(each -> isFurther(group, each.getKey(), each.getValue(), theirs));
                if (awaited.isEmpty()) {
                    plan.forEach((id, commit) ->
                            catalog.staying(id).ifPresent(any -> highestStaying.merge(id, commit.offset(), Math::max)));
                    commits.add(() -> attempt(group, () -> commit(group, plan, theirs)));
                }
                awaited.stream()
                        .filter(partition -> isFinal || !partition.isOpen())
                        .findFirst()
                        .ifPresent(partition -> held.computeIfAbsent(partition.id, first -> new ArrayList<>())
                                .add(group.id()));
            });
            if (commits.size() == GROUPS_PER_CLAIM) {
                claimAndCommit(highestStaying, commits);
            }
        }
        claimAndCommit(highestStaying, commits);
        held.forEach((partition, groups) -> problems.add(heldBy(partition, groups)));
        return List.copyOf(problems);
    }

    /** Empties both collections. */
    private void claimAndCommit(Map<TopicPartition, Long> highestStaying, List<Runnable> commits) {
        try {
            checks.claimGroupOffsets(highestStaying);
        } catch (ClientException e) {
            if (e.retriable()) {
                throw e;
            }
            problems.add("on Kafka, " + e.getMessage());
        }
        commits.forEach(Runnable::run);
        commits.clear();
        highestStaying.clear();
    }

    /** A topic that two applications' ids fit, as {@code billing} and {@code billing-v2}, counts for both. */
    private Predicate<ReturnPartition> mayHoldOutputOf(GroupSnapshot group) {
        return partition -> group.isNamedIn(partition.id.topic())
                || StateTopics.streamsGroup(partition.id.topic(), streamsGroups).isEmpty();
    }

    private static String heldBy(TopicPartition partition, List<String> groups) {
        return "group offsets stop following (%s), because %s has records that Kafka lacks, which may be their output; --topics can leave it out"
                .formatted(some(groups), partition);
    }

    private static String some(List<String> names) {
        return String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
    }

    private void attempt(GroupSnapshot group, Runnable work) {
        try {
            work.run();
        } catch (ClientException e) {
            noteFailure(
                    e,
                    e.error() == ErrorCode.UNKNOWN_MEMBER_ID
                            ? "group " + group.id() + " has members on Kafka, so its offsets cannot move; stop them"
                            : "on Kafka, " + e.getMessage());
        }
    }

    /** The group was rewound here, or has worked there. Only the user knows which offset is right. */
    private boolean isFurther(
            GroupSnapshot group,
            TopicPartition id,
            ClusterView.Commit ours,
            Map<TopicPartition, ClusterView.Commit> theirs) {
        if (theirs.getOrDefault(id, ours).offset() <= ours.offset()) {
            return false;
        }
        if (group.isStart(id)) {
            return true;
        }
        String text =
                "group %s is further in topic %s on Kafka than here; delete its offsets in the cluster where they are wrong"
                        .formatted(group.id(), id.topic());
        // Brokers up to 0.5.0 do not tell a link's copy from a group that commits without members.
        if (catalog.staying(id).isPresent() && group.group().protocol().isEmpty()) {
            warnings.accept(text);
        } else {
            problems.add(text);
        }
        return true;
    }

    private void commit(
            GroupSnapshot group,
            Map<TopicPartition, ClusterView.Commit> plan,
            Map<TopicPartition, ClusterView.Commit> theirs) {
        try {
            kafka.commit(group.id(), plan);
        } catch (ClientException e) {
            // A group that never left Kafka refuses the commit, and does not need it.
            boolean isNeeded = plan.entrySet().stream()
                    .anyMatch(each ->
                            !theirs.entrySet().contains(each) && !(group.isCopy() && group.isStart(each.getKey())));
            if (e.retriable() || isNeeded) {
                throw e;
            }
        }
    }
}
