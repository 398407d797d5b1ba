package io.flotilla.itests.differential.groups;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.groups.Group.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** A sequence's groups on one broker, which all families share. */
final class Groups {
    private final Client client;
    private final Map<String, Group> groups = new TreeMap<>();
    private int serial;

    private Groups(Client client) {
        this.client = client;
    }

    static Groups of(Client client) {
        return client.state(Groups.class, () -> new Groups(client));
    }

    /** Draws one of the two ids that a type mostly uses; sometimes, another type's. */
    Group usual(Kind type) {
        Dice dice = client.dice();
        Kind owner = dice.mostly(type, Kind.values());
        return named(owner.name().toLowerCase(Locale.ROOT) + dice.oneOf(1, 1, 2));
    }

    /** Like {@link #usual}, but rarely the empty id. All sequences share that, so the request must not create the group. */
    Group any(Kind type) {
        Group usual = usual(type);
        return client.dice().chance(3) ? new Group("") : usual;
    }

    List<Group> some(Kind type) {
        return client.dice().some(() -> any(type));
    }

    /** Returns an id that no step has used. */
    Group fresh() {
        return named("fresh" + serial());
    }

    /** Counts up, to make names. */
    int serial() {
        return ++serial;
    }

    static List<String> ids(List<Group> groups) {
        return groups.stream().map(group -> group.id).toList();
    }

    private Group named(String name) {
        return groups.computeIfAbsent(client.name(name), Group::new);
    }

    void deleted(String id) {
        groups.remove(id);
    }

    /** Removes all members and groups, so that listings stay short. */
    void removeAll() {
        for (Group group : groups.values()) {
            group.members.values().forEach(member -> client.quietly(leave(group, member), ApiMessage.class));
        }
        if (!groups.isEmpty()) {
            client.quietly(
                    new DeleteGroupsRequestData().setGroupsNames(List.copyOf(groups.keySet())), ApiMessage.class);
        }
        groups.clear();
    }

    static ApiMessage leave(Group group, Member member) {
        return switch (group.type) {
            case CLASSIC, CONSUMER ->
                new LeaveGroupRequestData()
                        .setGroupId(group.id)
                        .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(member.id)));
            case SHARE ->
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(group.id)
                        .setMemberId(member.id)
                        .setMemberEpoch(Group.LEAVING);
            case STREAMS ->
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId(group.id)
                        .setMemberId(member.id)
                        .setMemberEpoch(Group.LEAVING);
        };
    }
}
