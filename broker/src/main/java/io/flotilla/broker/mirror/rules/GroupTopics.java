package io.flotilla.broker.mirror.rules;

import io.flotilla.wire.names.StateTopics;
import io.flotilla.wire.text.ShellWords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the topics that a source's groups need: those in which they have offsets, and the internal topics of Kafka Streams. No offset
 * points into a changelog, so only its name ties it to its application. Immutable.
 */
public final class GroupTopics {
    private static final int MAX_LISTED = 10;
    /** Half of what a link's pattern may have. */
    private static final int MAX_ADDED_CHARS = 4_096;

    private final NavigableMap<String, SortedSet<String>> byGroup = new TreeMap<>();

    /**
     * Matches groups and topics.
     *
     * @param committed by group, the topics in which it has offsets
     * @param groups the ids of all of the source's groups
     * @param topics the source's topics that a link may copy
     */
    public GroupTopics(Map<String, Set<String>> committed, Set<String> groups, Set<String> topics) {
        committed.forEach((group, read) -> byGroup.put(
                group, read.stream().filter(topics::contains).collect(Collectors.toCollection(TreeSet::new))));
        topics.forEach(topic ->
                StateTopics.streamsGroup(topic, groups).map(byGroup::get).ifPresent(needed -> needed.add(topic)));
    }

    /** Returns the internal topics of Kafka Streams among {@link #neededBy}. */
    public List<String> stateOf(String group) {
        return neededBy(group).stream()
                .filter(topic -> StateTopics.streamsGroup(topic, Set.of(group)).isPresent())
                .toList();
    }

    public List<String> neededBy(String group) {
        return List.copyOf(byGroup.getOrDefault(group, Collections.emptySortedSet()));
    }

    /** Returns the missing topics of each group that has only some of its topics copied. */
    public LeftOut leftOut(Predicate<String> copied) {
        SortedMap<String, List<String>> missing = new TreeMap<>();
        byGroup.forEach((group, needed) -> {
            List<String> topics = needed.stream().filter(copied.negate()).toList();
            if (!topics.isEmpty() && topics.size() < needed.size()) {
                missing.put(group, topics);
            }
        });
        return new LeftOut(missing);
    }

    /** Returns the first few of some names, for a message. */
    public static String some(List<String> names) {
        return names.stream().limit(MAX_LISTED).collect(Collectors.joining(", "))
                + (names.size() > MAX_LISTED ? " and " + (names.size() - MAX_LISTED) + " more" : "");
    }

    /** The topics that copied groups need and a link leaves out. */
    public record LeftOut(SortedMap<String, List<String>> byGroup) {
        public List<String> topics() {
            return byGroup.values().stream().flatMap(List::stream).distinct().toList();
        }

        /** Returns each topic with a group that needs it. */
        public List<String> describe() {
            List<String> lines = new ArrayList<>();
            byGroup.forEach((group, topics) -> topics.forEach(topic -> lines.add(topic + " (group " + group + ")")));
            return lines;
        }

        /** Returns the option that adds the topics to a pattern, quoted for a shell. It selects all topics if there are too many to list. */
        public String option(String pattern) {
            String added = String.join("|", topics()).replace(".", "[.]");
            return "--topics " + ShellWords.quoted(added.length() > MAX_ADDED_CHARS ? ".*" : pattern + "|" + added);
        }
    }
}
