package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.message.ReturnProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The offsets that this cluster's groups had in the returning partitions at one moment. For one thread. */
final class ReturnGroups {
    private static final Set<String> WITHOUT_MEMBERS = Set.of("Empty", "Dead");

    private final SortedMap<String, Map<TopicPartition, ClusterView.Commit>> commits = new TreeMap<>();
    private final List<String> active = new ArrayList<>();
    private final Map<ReturnPartition, Long> highWatermarks = new HashMap<>();
    private final ReturnCatalog catalog;

    /** @param isFinal whether to wait for transactions that may still change the offsets of a stopped group */
    ReturnGroups(ClusterView here, ReturnCatalog catalog, boolean isFinal, Consumer<String> warnings) {
        this.catalog = catalog;

        if (isFinal && !new Groups(here.client).listAvailable().leaderless().isEmpty()) {
            throw ClientException.network("some groups have no coordinator here");
        }
        for (Groups.Listed group : new Groups(here.client).list()) {
            if (group.type() == GroupType.SHARE) {
                warnings.accept("the progress of share group " + group.id() + " does not travel");
            } else if (!RedriveGroups.includes(group.id()) && !ReturnProgress.isKeptIn(group.id())) {
                boolean isStopped = WITHOUT_MEMBERS.contains(group.state());
                Map<TopicPartition, ClusterView.Commit> offsets = here.commits(group.id(), isFinal && isStopped);
                offsets.keySet().removeIf(id -> catalog.find(id).isEmpty());
                if (!offsets.isEmpty()) {
                    commits.put(group.id(), offsets);
                    if (!isStopped) {
                        active.add(group.id());
                    }
                }
            }
        }
        List<ReturnPartition> open = catalog.matching(ReturnPartition::isOpen);
        Map<TopicPartition, Long> ends =
                here.highWatermarks(open.stream().map(each -> each.id).toList());
        open.forEach(each -> highWatermarks.put(each, ends.getOrDefault(each.id, 0L)));
    }

    /** Whether Kafka has all that was written before these offsets. Until then, they would skip input whose output Kafka lacks. */
    boolean isOutputCopied() {
        return catalog.matching(each -> !each.isOpen() || each.position < highWatermarks.getOrDefault(each, 0L))
                .isEmpty();
    }

    List<String> names() {
        return List.copyOf(commits.keySet());
    }

    /** Returns those that have members here. */
    List<String> active() {
        return active;
    }

    Optional<Long> lowestOffset(TopicPartition partition) {
        return commits.values().stream()
                .flatMap(offsets -> Stream.ofNullable(offsets.get(partition)))
                .map(ClusterView.Commit::offset)
                .min(Long::compare);
    }

    /** Commits the offsets on Kafka, also unchanged ones, which would expire there. Returns what failed. */
    List<String> moveTo(ClusterView kafka) {
        Set<String> problems = new TreeSet<>();
        commits.forEach((group, ours) -> {
            try {
                move(kafka, group, ours, problems);
            } catch (ClientException e) {
                if (e.retriable()) {
                    throw e;
                }
                problems.add(
                        e.error() == ErrorCode.UNKNOWN_MEMBER_ID
                                ? "group " + group + " has members on Kafka, so its offsets cannot move; stop them"
                                : "on Kafka, " + e.getMessage());
            }
        });
        return List.copyOf(problems);
    }

    private void move(
            ClusterView kafka, String group, Map<TopicPartition, ClusterView.Commit> ours, Set<String> problems) {
        Map<TopicPartition, ClusterView.Commit> theirs = kafka.commits(group, false);
        Map<TopicPartition, ClusterView.Commit> moving = new HashMap<>();
        ours.forEach((id, commit) -> catalog.find(id)
                .filter(partition -> partition.isChecked && catalog.isOnKafka(id))
                .ifPresent(partition -> {
                    // An offset beyond Kafka's end would reset the consumer. In a skipped partition, this is Kafka's
                    // end.
                    long offset =
                            partition.isSkipped ? partition.position : Math.min(commit.offset(), partition.position);
                    ClusterView.Commit existing = theirs.get(id);
                    if (existing != null && existing.offset() > offset) {
                        // It was rewound here, or has worked there. Only the user knows which offset is right.
                        problems.add(
                                "group %s is further in topic %s on Kafka than here; delete its offsets in the cluster where they are wrong"
                                        .formatted(group, id.topic()));
                    } else {
                        moving.put(id, new ClusterView.Commit(offset, commit.metadata()));
                    }
                }));
        try {
            kafka.commit(group, moving);
        } catch (ClientException e) {
            // A group that never left Kafka refuses the commit, and does not need it.
            if (e.retriable() || !theirs.entrySet().containsAll(moving.entrySet())) {
                throw e;
            }
        }
    }
}
