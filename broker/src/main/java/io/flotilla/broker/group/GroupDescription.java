package io.flotilla.broker.group;

import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupState;
import io.flotilla.broker.group.classic.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A group as its describers see it.
 *
 * @param protocolType empty for a group that never had members
 * @param protocol the assignment protocol while the group is stable, otherwise empty
 */
public record GroupDescription(
        String groupId, GroupState state, String protocolType, String protocol, List<MemberDescription> members) {
    /** A member; its metadata is empty unless the group is stable, and during a rebalance its assignment is the previous one. */
    @SuppressWarnings("ArrayRecordComponent")
    public record MemberDescription(
            String memberId,
            String instanceId,
            String clientId,
            String clientHost,
            byte[] metadata,
            byte[] assignment) {}

    static GroupDescription of(Group group) {
        boolean stable = group.state() == GroupState.STABLE;
        List<MemberDescription> members = new ArrayList<>(group.members().size());
        for (Member member : group.members()) {
            members.add(new MemberDescription(
                    member.id,
                    member.instanceId,
                    member.clientId,
                    member.clientHost,
                    stable ? member.metadata(group.protocol) : Member.NO_ASSIGNMENT,
                    member.assignment));
        }
        return new GroupDescription(
                group.id,
                group.state(),
                Objects.toString(group.protocolType, ""),
                stable ? Objects.toString(group.protocol, "") : "",
                members);
    }
}
