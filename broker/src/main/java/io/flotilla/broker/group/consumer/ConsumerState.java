package io.flotilla.broker.group.consumer;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.pcollections.PSortedMap;

/**
 * A consumer group's own state.
 *
 * @param metadataHash of the subscribed topics, as of the group epoch
 * @param matches the sorted topics of each resolved regular expression
 */
record ConsumerState(long metadataHash, PSortedMap<String, Set<String>> matches) {
    boolean subscribes(ConsumerMember member, String topic) {
        return member.topics().contains(topic)
                || matches.getOrDefault(member.regex(), Set.of()).contains(topic);
    }

    /** Returns the names that any of the members subscribes to, whether or not the topics exist. */
    Set<String> topicsOf(Collection<ConsumerMember> members) {
        Set<String> topics = new TreeSet<>();
        members.forEach(member -> topics.addAll(member.topics()));
        members.stream()
                .map(ConsumerMember::regex)
                .distinct()
                .forEach(regex -> topics.addAll(matches.getOrDefault(regex, Set.of())));
        return topics;
    }
}
