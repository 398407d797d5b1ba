package io.flotilla.broker.group.classic;

import io.flotilla.wire.message.ConsumerProtocolAssignment;
import io.flotilla.wire.message.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The topics in a consumer's subscription: the metadata of protocols whose type is {@code consumer}, which is the clients'
 * own format. Only its beginning is read, which all versions share: {@code version int16, topics []string}, with an int32
 * count and int16 lengths.
 */
public final class Subscription {
    /** Type of groups whose metadata is such a subscription. */
    public static final String PROTOCOL_TYPE = "consumer";

    private Subscription() {}

    /** The topics that the group's members subscribe to, or null when that cannot be known. */
    public static Set<String> topics(Group group) {
        if (!PROTOCOL_TYPE.equals(group.protocolType)) {
            return null;
        }
        Set<String> all = new LinkedHashSet<>();
        for (Member member : group.members()) {
            if (group.protocol == null || !addTopics(member.metadata(group.protocol), all)) {
                return null;
            }
        }
        return all;
    }

    /** Like {@link #topics}, but empty while a rebalance hides them. A sole member's show as soon as it joins. */
    public static Set<String> knownTopics(Group group) {
        Set<String> topics = group.state() == GroupState.STABLE ? topics(group) : null;
        if (topics == null && group.members().size() == 1 && PROTOCOL_TYPE.equals(group.protocolType)) {
            Set<String> first = new LinkedHashSet<>();
            return addTopics(group.members().iterator().next().protocols.get(0).metadata(), first) ? first : Set.of();
        }
        return topics == null ? Set.of() : topics;
    }

    /** Returns the partitions that members are assigned, by topic. */
    public static Map<String, Set<Integer>> assignedPartitions(Group group) {
        Map<String, Set<Integer>> assigned = new HashMap<>();
        if (PROTOCOL_TYPE.equals(group.protocolType)) {
            group.members().forEach(member -> addAssigned(member.assignment, assigned));
        }
        return assigned;
    }

    /** All versions begin like version 0. */
    private static void addAssigned(byte[] assignment, Map<String, Set<Integer>> assigned) {
        try {
            ByteBuf in = Unpooled.wrappedBuffer(assignment).skipBytes(Short.BYTES);
            for (var topic : ConsumerProtocolAssignment.read(in, (short) 0).assignedPartitions()) {
                assigned.computeIfAbsent(topic.topic(), name -> new HashSet<>()).addAll(topic.partitions());
            }
        } catch (MalformedMessageException | IndexOutOfBoundsException e) {
            // The member has no assignment, or one in a format of its own.
        }
    }

    /** Returns whether a member's new protocols name other topics than its present ones. */
    static boolean changes(Group group, Member member, List<Protocol> protocols) {
        Set<String> before = new HashSet<>();
        Set<String> after = new HashSet<>();
        return PROTOCOL_TYPE.equals(group.protocolType)
                && !protocols.isEmpty()
                && addTopics(member.metadata(protocols.get(0).name()), before)
                && addTopics(protocols.get(0).metadata(), after)
                && !before.equals(after);
    }

    private static boolean addTopics(byte[] metadata, Set<String> topics) {
        ByteBuffer in = ByteBuffer.wrap(metadata);
        try {
            in.getShort();
            int count = in.getInt();
            for (int i = 0; i < count; i++) {
                int length = in.getShort();
                if (length < 0 || length > in.remaining()) {
                    return false;
                }
                topics.add(new String(metadata, in.position(), length, StandardCharsets.UTF_8));
                in.position(in.position() + length);
            }
            return true;
        } catch (BufferUnderflowException e) {
            return false;
        }
    }
}
