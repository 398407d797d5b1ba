package io.flotilla.client.mirror.back;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.Groups;
import io.flotilla.wire.names.StateTopics;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The offsets that one of this cluster's groups had at one moment.
 *
 * @param isCopy whether a link has copied all of them from Kafka, because the group has never run here
 */
record GroupSnapshot(
        Groups.Listed group, Map<TopicPartition, ClusterView.Commit> commits, boolean isCopy, OutputMarks marks) {
    private static final Set<String> WITHOUT_MEMBERS = Set.of("Empty", "Dead");

    /** What Kafka Streams commits with an offset: a version of 1 or 2 and the stream time, in Base64. */
    private static final Pattern STREAMS_METADATA = Pattern.compile("A([Qg]A|[fv]/)[A-Za-z0-9+/=]{9,}");

    static boolean isStopped(Groups.Listed group) {
        return WITHOUT_MEMBERS.contains(group.state());
    }

    String id() {
        return group.id();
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
