package io.flotilla.client.usage;

import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupSummary;
import io.flotilla.client.topics.TopicUser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds the groups of a topic's readers. A fetch names no group, so this matches the client id and address of the current members. */
public final class ReaderGroups {
    private final Map<Member, Set<String>> groups = new HashMap<>();

    private record Member(String clientId, String address) {}

    public ReaderGroups(List<GroupSummary> reading) {
        for (GroupSummary group : reading) {
            for (Group.Member member : group.members()) {
                // Kafka writes a host as /10.0.0.7, and IPv6 may have brackets.
                String address = member.host().replaceAll("[/\\[\\]]", "");
                groups.computeIfAbsent(new Member(member.clientId(), address), first -> new TreeSet<>())
                        .add(group.id());
            }
        }
    }

    /** Empty for a reader without a group, for one that has left it, and if the user may not describe the group. */
    public List<String> of(TopicUser reader) {
        TopicUser.Names names = reader.names();
        return names == null
                ? List.of()
                : List.copyOf(groups.getOrDefault(new Member(names.clientId(), names.address()), Set.of()));
    }
}
