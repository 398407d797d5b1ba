package io.flotilla.itests.differential.groups;

import io.flotilla.itests.differential.client.Dice;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/** What a sequence knows about one group id on one broker. Whatever decides a roll of the dice is the same for both brokers. */
final class Group {
    static final int LEAVING = -1;
    static final int AWAY = -2;

    enum Kind {
        CLASSIC,
        CONSUMER,
        SHARE,
        STREAMS
    }

    final String id;
    /** By role. */
    final SortedMap<String, Member> members = new TreeMap<>();
    /** Of the last member that joined. */
    Kind type = Kind.CLASSIC;
    /** The member id of a classic group's leader. */
    String leader = "";
    /** The protocol that a classic group has chosen. */
    String protocol = "range";
    /** The id of a member that is gone. */
    String formerId = "nobody";
    /** Whether a member has ever joined, so that Flotilla knows where the group starts. */
    boolean wasJoined;
    /** Whether members have passed partitions on, so that an earlier epoch's worth depends on the assignor. */
    boolean wasShared;
    /** Whether the brokers have raised the group epoch at different times, as they do on purpose. */
    boolean ownEpochs;

    /** The topology of a streams group; otherwise null. */
    StreamsGroupHeartbeatRequestData.Topology topology;

    /** Whether a transaction has sent offsets. */
    boolean hadTransaction;
    /** Whether a plain commit has followed. */
    boolean overtaken;

    /** Whether another member has tried to use a member's instance id. */
    boolean instanceRefused;

    Group(String id) {
        this.id = id;
    }

    /** Returns the member with this role, if the group has this type; otherwise null. */
    Member member(Kind expected, String role) {
        return type == expected ? members.get(role) : null;
    }

    boolean hasMembersOf(Kind expected) {
        return type == expected && !members.isEmpty();
    }

    /** Adds a member, in place of one with its role. */
    void add(Kind joined, Member member) {
        remove(member.role);
        topology = joined == type ? topology : null;
        type = joined;
        wasJoined = true;
        members.put(member.role, member);
        wasShared |= members.size() > 1 || member.instanceId != null;
    }

    void remove(String role) {
        Member gone = members.remove(role);
        formerId = gone == null ? formerId : gone.id;
    }

    /** Draws a sender: mostly a member in its epoch, if there is one. */
    Identity sender(Dice dice) {
        if (members.isEmpty() || dice.chance(10)) {
            return dice.mostly(
                    Identity.NONE,
                    new Identity(formerId, null, 1),
                    new Identity("", null, 0),
                    new Identity("nobody", "nowhere", -1));
        }
        Member member = dice.among(List.copyOf(members.values()));
        String otherInstance = dice.among(List.copyOf(members.values())).instanceId;
        boolean comparable = type == Kind.CLASSIC || !(wasShared || ownEpochs);
        Identity odd = dice.oneOf(
                new Identity(member.id, member.instanceId, member.epoch + 1),
                new Identity(member.id, member.instanceId, member.epoch + (comparable ? -1 : 2)),
                new Identity(member.id, null, member.epoch),
                new Identity(member.id, otherInstance, member.epoch),
                new Identity(member.id, "nowhere", member.epoch),
                new Identity(formerId, member.instanceId, member.epoch));
        return dice.chance(70) ? member.identity() : odd;
    }
}
