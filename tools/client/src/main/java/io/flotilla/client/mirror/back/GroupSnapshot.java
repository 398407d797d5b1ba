package io.flotilla.client.mirror.back;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.message.StartRuns;
import io.flotilla.wire.names.StateTopics;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The offsets that one of this cluster's groups had at one moment.
 *
 * @param starts by topic, where the group starts in partitions without a commit
 * @param isCopy whether a link has copied all of them from Kafka, because the group has never run here
 */
record GroupSnapshot(
        Groups.Listed group,
        Map<TopicPartition, ClusterView.Commit> commits,
        Map<String, StartRuns> starts,
        boolean isCopy,
        OutputMarks marks) {
    private static final Set<String> WITHOUT_MEMBERS = Set.of("Empty", "Dead");

    /** What Kafka Streams commits with an offset: a version of 1 or 2 and the stream time, in Base64. */
    private static final Pattern STREAMS_METADATA = Pattern.compile("A([Qg]A|[fv]/)[A-Za-z0-9+/=]{9,}");

    static boolean isStopped(Groups.Listed group) {
        return WITHOUT_MEMBERS.contains(group.state());
    }

    String id() {
        return group.id();
    }

    /** Returns its commits, and its starts in the other partitions that exist. */
    Map<TopicPartition, ClusterView.Commit> positions(TopicDirectory directory) {
        Map<TopicPartition, ClusterView.Commit> positions = new HashMap<>(commits);
        starts.forEach((topic, runs) -> runs.expand(directory.partitionCount(topic))
                .forEach((number, start) ->
                        positions.putIfAbsent(new TopicPartition(topic, number), new ClusterView.Commit(start, ""))));
        return positions;
    }

    OptionalLong position(TopicPartition id) {
        ClusterView.Commit commit = commits.get(id);
        return commit == null
                ? starts.getOrDefault(id.topic(), StartRuns.NONE).at(id.partition())
                : OptionalLong.of(commit.offset());
    }

    /** Whether its position in a partition is only a start. That is no progress, so it conflicts with nothing on Kafka. */
    boolean isStart(TopicPartition id) {
        return !commits.containsKey(id);
    }

    /** Whether Streams would give this group's application an internal topic of that name. */
    boolean isNamedIn(String topic) {
        return StateTopics.streamsGroup(topic, Set.of(id())).isPresent();
    }

    /** Whether its commits show that this is a Streams application. A topic's name alone might be chance. */
    boolean isStreams() {
        return commits.keySet().stream()
                        .anyMatch(id -> isNamedIn(id.topic()) && StateTopics.isPurgedByStreams(id.topic()))
                || commits.values().stream()
                        .anyMatch(commit ->
                                STREAMS_METADATA.matcher(commit.metadata()).matches());
    }
}
