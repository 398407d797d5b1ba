package io.flotilla.client.groups;

import io.flotilla.client.groups.Group.Member;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Group} without its partitions, so that thousands fit into a small heap. The fields mean what they do there.
 *
 * @param members without their assignments
 */
@NullMarked
public record GroupSummary(
        String id,
        GroupType type,
        String state,
        String protocol,
        List<Member> members,
        boolean hasPartitions,
        @Nullable Long lag,
        @Nullable Long ageMs,
        boolean lacksLags) {
    static GroupSummary of(Group group) {
        List<Member> members = group.members().stream()
                .map(member ->
                        new Member(member.id(), member.instanceId(), member.clientId(), member.host(), List.of()))
                .toList();
        return new GroupSummary(
                group.id(),
                group.type(),
                group.state(),
                group.protocol(),
                members,
                !group.partitions().isEmpty(),
                group.lag(),
                group.ageMs(),
                group.lacksLags());
    }
}
