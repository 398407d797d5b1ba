package io.flotilla.broker.group.classic;

import io.flotilla.wire.message.ConsumerProtocolSubscription;
import io.flotilla.wire.message.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * How far the members of a classic group have followed a pause. An eager member gives up its partitions before it joins. A cooperative
 * one does so after it gets its empty assignment, and shows that in its next join.
 */
@NullMarked
public final class ClassicPause {
    /** Version 0, no topics and no user data. Some clients cannot parse an assignment of zero bytes. */
    static final byte[] EMPTY_ASSIGNMENT = new byte[Short.BYTES + 2 * Integer.BYTES];

    private static final String STREAMS_PROTOCOL = "stream";

    private ClassicPause() {}

    /** Returns whether the members accept an empty assignment. Those of Kafka Streams and Connect need their leader's private data. */
    public static boolean isPossible(Group group) {
        return Subscription.PROTOCOL_TYPE.equals(group.protocolType) && !STREAMS_PROTOCOL.equals(group.protocol);
    }

    /** Returns the ids of the members that may still read. */
    public static List<String> busyMembers(Group group) {
        return group.members().stream()
                .filter(member -> !member.confirmedPause)
                .map(member -> member.id)
                .toList();
    }

    /** Returns whether the group has members, and no pause has emptied their assignments. */
    public static boolean isAssigned(Group group) {
        return !group.paused && !group.members().isEmpty();
    }

    /** Returns whether a pause has taken all of a member's partitions. That lasts until the first assignment after the pause. */
    public static boolean hasRevoked(Group group, String memberId) {
        Member member = group.paused ? group.member(memberId) : null;
        return member != null && (member.confirmedPause || !claimsPartitions(member.metadata(group.protocol)));
    }

    static boolean claimsPartitions(byte[] subscription) {
        ByteBuf in = Unpooled.wrappedBuffer(subscription);
        try {
            // Version 1 added the owned partitions, and later versions only append fields.
            return in.readShort() >= 1
                    && ConsumerProtocolSubscription.read(in, (short) 1).ownedPartitions().stream()
                            .anyMatch(topic -> !topic.partitions().isEmpty());
        } catch (MalformedMessageException | IndexOutOfBoundsException e) {
            return false; // No leader could read its claims either, so it is not cooperative.
        }
    }
}
