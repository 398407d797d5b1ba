package io.flotilla.broker.group.classic;

import io.flotilla.broker.coordinator.MachineRecord;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A classic group with members, as it passes to or from another {@code GroupType}.
 *
 * @param protocol null before the first generation
 */
@NullMarked
public record ClassicSnapshot(
        String groupId,
        int generation,
        String protocolType,
        @Nullable String protocol,
        List<Entry> members) {
    /** A member; its assignment is empty if it has none. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Entry(
            MemberIdentity identity,
            String clientId,
            String clientHost,
            int sessionTimeoutMs,
            int rebalanceTimeoutMs,
            List<Protocol> protocols,
            byte[] assignment) {}

    public static ClassicSnapshot of(Group group) {
        List<Entry> members = group.members().stream()
                .map(member -> new Entry(
                        new MemberIdentity(member.id, member.instanceId),
                        member.clientId,
                        member.clientHost,
                        member.sessionTimeoutMs,
                        member.rebalanceTimeoutMs,
                        member.protocols,
                        member.assignment))
                .toList();
        return new ClassicSnapshot(group.id, group.generation, group.protocolType, group.protocol, members);
    }

    /** Returns the record that creates this group. It names no leader, so whichever coordinator replays it starts a rebalance. */
    public MachineRecord toRecord(long timestamp) {
        Group group = new Group(groupId);
        group.generation = generation;
        group.setProtocolType(protocolType);
        group.protocol = protocol;
        for (Entry entry : members) {
            Member member = new Member(
                    entry.identity,
                    entry.clientId,
                    entry.clientHost,
                    entry.sessionTimeoutMs,
                    entry.rebalanceTimeoutMs,
                    entry.protocols);
            member.assignment = entry.assignment;
            group.add(member);
        }
        group.leader = null;
        return GroupRecords.group(group, timestamp);
    }
}
