package io.flotilla.itests.differential.groups;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Client.Pending;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.StepKind;
import io.flotilla.itests.differential.groups.Group.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Members of classic groups. No timer ever fires: a step that starts a rebalance lets all members rejoin, so between steps a group is
 * empty, stable, or waiting for its leader's assignment.
 */
final class ClassicSteps {
    private static final int MAX_SESSION_MS = 1_800_000;
    private static final int STATIC_SINCE = 5;

    private ClassicSteps() {}

    static List<StepKind> kinds() {
        return List.of(
                writing("join", 10, ClassicSteps::join),
                writing("sync", 4, ClassicSteps::sync),
                writing("leave", 3, ClassicSteps::leave),
                reading("heartbeat", 4, client -> {
                    Group group = Groups.of(client).any(Kind.CLASSIC);
                    heartbeat(client.anyUser(), group, group.sender(client.dice()));
                }));
    }

    private static void join(Client client) {
        Group group = Groups.of(client).any(Kind.CLASSIC);
        String role = client.dice().oneOf("m1", "m1", "m2", "m2", "m3");
        JoinGroupRequestData request = drawJoin(client, group, role);
        Pending pending = startJoin(client, group, client.dice().chance(5) ? Client.GUEST : role, request);
        if (pending.isAnswered()) {
            var answer = pending.await(JoinGroupResponseData.class);
            if (answer.errorCode() == Errors.INCONSISTENT_GROUP_PROTOCOL.code() && group.members.isEmpty()) {
                // In Kafka, even a refused join creates the group.
                client.quietly(new DeleteGroupsRequestData().setGroupsNames(List.of(group.id)), ApiMessage.class);
                Groups.of(client).deleted(group.id);
            } else if (answer.errorCode() == Errors.MEMBER_ID_REQUIRED.code()) {
                client.role(answer.memberId(), role + "." + Groups.of(client).serial());
                if (client.dice().chance(10)) {
                    client.on(Client.ADMIN)
                            .send(leaveRequest(client, group, List.of(new Identity(answer.memberId(), null, -1))));
                    client.condition(true, "after a pending member left");
                    group.members.values().forEach(member -> heartbeat(client, group, member.identity()));
                    return;
                }
                request = request.duplicate().setMemberId(answer.memberId());
                pending = startJoin(client, group, role, request);
            }
        }
        if (!pending.isAnswered()) {
            rejoinAll(client, group, role);
        }
        if (joined(client, group, role, request, pending) && client.dice().chance(80)) {
            syncAll(client, group);
        }
    }

    private static JoinGroupRequestData drawJoin(Client client, Group group, String role) {
        Dice dice = client.dice();
        Member known = group.member(Kind.CLASSIC, role);
        boolean isStatic = dice.chance(40) && client.version(ApiKeys.JOIN_GROUP) >= STATIC_SINCE;
        boolean restarts = dice.chance(50) && known != null && known.instanceId != null;
        Identity odd = group.sender(dice);
        var request = joinRequest(
                        client,
                        group,
                        dice.oneOf("", "", "changed"),
                        dice.mostly(
                                dice.oneOf(List.of("range"), List.of("range", "roundrobin")),
                                List.of("roundrobin"),
                                List.of("other"),
                                List.of()),
                        role.equals("m3") ? "b" : "a")
                .setMemberId(known == null || restarts ? "" : known.id)
                .setGroupInstanceId(known != null ? known.instanceId : isStatic ? "instance-" + role : null)
                .setSessionTimeoutMs(dice.mostly(MAX_SESSION_MS, MAX_SESSION_MS + 1, 5_999, 0, -1))
                .setProtocolType(
                        dice.mostly(group.id.endsWith("2") ? "connect" : "consumer", "connect", "consumer", ""))
                .setReason(dice.oneOf(null, "a reason"));
        // Kafka drops an empty group of another type from its memory, but not from its log, if the joining member names
        // an id.
        if (dice.chance(10) && group.type == Kind.CLASSIC && !odd.memberId().isEmpty()) {
            boolean isOther = group.members.values().stream()
                    .anyMatch(other -> !other.role.equals(role) && other.id.equals(odd.memberId()));
            request.setMemberId(odd.memberId()).setGroupInstanceId(isOther ? "nowhere" : odd.instanceId());
        }
        // Groups with members of both protocols have a step of their own.
        return group.hasMembersOf(Kind.CONSUMER) ? request.setProtocolType("connect") : request;
    }

    static JoinGroupRequestData joinRequest(
            Client client, Group group, String userData, List<String> protocols, String topic) {
        var subscription = new Subscription(
                List.of(client.name(topic)), ByteBuffer.wrap(userData.getBytes(StandardCharsets.UTF_8)));
        byte[] metadata = Utils.toArray(ConsumerProtocol.serializeSubscription(subscription));
        var request = new JoinGroupRequestData()
                .setGroupId(group.id)
                .setSessionTimeoutMs(MAX_SESSION_MS)
                .setRebalanceTimeoutMs(MAX_SESSION_MS)
                .setProtocolType("consumer");
        protocols.forEach(name -> request.protocols()
                .add(new JoinGroupRequestProtocol().setName(name).setMetadata(metadata)));
        return request;
    }

    /** Returns once the join is answered or waits for other members. */
    private static Pending startJoin(Client client, Group group, String connection, JoinGroupRequestData request) {
        Pending pending = client.on(connection).start(request, joinVersion(client, request));
        boolean alone = group.members.keySet().stream().allMatch(connection::equals);
        client.await("the join is handled", () -> pending.isAnswered() || (!alone && isRebalancing(client, group)));
        return pending;
    }

    private static int joinVersion(Client client, JoinGroupRequestData request) {
        return Math.max(client.version(ApiKeys.JOIN_GROUP), request.groupInstanceId() == null ? 0 : STATIC_SINCE);
    }

    static boolean isRebalancing(Client client, Group group) {
        return describe(client, group).groupState().equals("PreparingRebalance");
    }

    private static DescribeGroupsResponseData.DescribedGroup describe(Client client, Group group) {
        return client.quietly(
                        new DescribeGroupsRequestData().setGroups(List.of(group.id)), DescribeGroupsResponseData.class)
                .groups()
                .get(0);
    }

    /** Sends a request into the rebalance, and then lets all members rejoin but the one that waits already. */
    private static void rejoinAll(Client client, Group group, String waiting) {
        List<Member> others = group.members.values().stream()
                .filter(member -> !member.role.equals(waiting))
                .toList();
        Identity sender = client.dice().among(others).identity();
        client.on(Client.ADMIN);
        switch (client.dice().between(0, 3)) {
            case 0 -> heartbeat(client, group, sender);
            case 1 -> client.send(syncRequest(client, group, sender));
            case 2 -> OffsetSteps.commit(client, group, sender);
            default -> AdminSteps.describe(client, List.of(group));
        }
        List<Pending> joins = others.stream()
                .map(member -> client.on(member.role).start(member.join, joinVersion(client, member.join)))
                .toList();
        for (int i = 0; i < joins.size(); i++) {
            joined(client, group, others.get(i).role, others.get(i).join, joins.get(i));
        }
    }

    /** Returns whether the member is in. */
    static boolean joined(Client client, Group group, String role, JoinGroupRequestData request, Pending pending) {
        var answer = pending.await(JoinGroupResponseData.class);
        if (answer.errorCode() != 0) {
            return false;
        }
        Member member = group.member(Kind.CLASSIC, role);
        if (member == null || !member.id.equals(answer.memberId())) {
            client.role(answer.memberId(), role + "." + Groups.of(client).serial());
            member = new Member(role, answer.memberId(), request.groupInstanceId());
            Member former = group.members.get(role);
            group.add(Kind.CLASSIC, member);
            // An old static leader that restarts is told that its former self leads.
            group.leader = former != null && former.id.equals(answer.leader()) ? member.id : answer.leader();
        } else {
            group.leader = answer.leader();
        }
        member.join = request.duplicate().setMemberId(member.id).setGroupInstanceId(member.instanceId);
        member.epoch = answer.generationId();
        group.protocol = answer.protocolName();
        return true;
    }

    /** Followers may ask before or after the leader has assigned; the answers are the same. */
    private static void syncAll(Client client, Group group) {
        group.members.values().stream()
                .map(member -> client.on(member.role)
                        .start(syncRequest(client, group, member.identity()), client.version(ApiKeys.SYNC_GROUP)))
                .toList()
                .forEach(pending -> pending.await(ApiMessage.class));
    }

    private static void sync(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).any(Kind.CLASSIC);
        var request = syncRequest(client, group, group.sender(dice));
        request.setProtocolType(dice.mostly(request.protocolType(), null, "other"))
                .setProtocolName(dice.mostly(request.protocolName(), null, "unknown"));
        Pending pending = client.on(dice.chance(5) ? Client.GUEST : "follower")
                .start(request, client.version(ApiKeys.SYNC_GROUP));
        if (group.hasMembersOf(Kind.CLASSIC) && !request.memberId().equals(group.leader)) {
            group.members.values().stream()
                    .filter(member -> member.id.equals(group.leader))
                    .forEach(leader -> client.on(leader.role).send(syncRequest(client, group, leader.identity())));
        }
        pending.await(ApiMessage.class);
    }

    /** Assigns partition 0 to m1 and partition 1 to m2, and forgets m3. */
    static SyncGroupRequestData syncRequest(Client client, Group group, Identity sender) {
        var request = new SyncGroupRequestData()
                .setGroupId(group.id)
                .setMemberId(sender.memberId())
                .setGroupInstanceId(sender.instanceId(client.version(ApiKeys.SYNC_GROUP), 3))
                .setGenerationId(sender.epoch())
                .setProtocolType("consumer")
                .setProtocolName(group.protocol);
        for (Member member : group.members.values()) {
            if (member.join != null && !member.role.equals("m3")) {
                var assignment =
                        new Assignment(List.of(new TopicPartition(client.name("a"), member.role.equals("m1") ? 0 : 1)));
                request.assignments()
                        .add(new SyncGroupRequestAssignment()
                                .setMemberId(member.id)
                                .setAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(assignment))));
            }
            request.setProtocolType(member.join == null ? request.protocolType() : member.join.protocolType());
        }
        return request;
    }

    static void heartbeat(Client client, Group group, Identity sender) {
        client.send(new HeartbeatRequestData()
                .setGroupId(group.id)
                .setMemberId(sender.memberId())
                .setGroupInstanceId(sender.instanceId(client.version(ApiKeys.HEARTBEAT), 3))
                .setGenerationId(sender.epoch()));
    }

    private static void leave(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).any(Kind.CLASSIC);
        List<Identity> leaving = dice.some(() -> {
            Identity sender = group.sender(dice);
            return dice.chance(20) ? new Identity("", sender.instanceId(), -1) : sender;
        });
        client.anyUser().send(leaveRequest(client, group, leaving));
        if (group.hasMembersOf(Kind.CONSUMER)) {
            ConsumerSteps.afterRemoval(client, group);
        } else if (group.hasMembersOf(Kind.CLASSIC)) {
            afterLeave(client, group);
        }
    }

    private static void afterLeave(Client client, Group group) {
        List<String> ids = describe(client, group).members().stream()
                .map(member -> member.memberId())
                .toList();
        List<Member> before = List.copyOf(group.members.values());
        before.stream().filter(member -> !ids.contains(member.id)).forEach(member -> group.remove(member.role));
        // Kafka picks the next leader by the hash of its random id, so only one candidate stays.
        while (!ids.contains(group.leader) && group.members.size() > 1) {
            client.quietly(Groups.leave(group, group.members.get(group.members.lastKey())), ApiMessage.class);
            group.remove(group.members.lastKey());
        }
        if (!group.members.isEmpty() && group.members.size() < before.size()) {
            rejoinAll(client, group, "");
        }
    }

    static LeaveGroupRequestData leaveRequest(Client client, Group group, List<Identity> leaving) {
        var request = new LeaveGroupRequestData().setGroupId(group.id);
        if (client.version(ApiKeys.LEAVE_GROUP) < 3) {
            return request.setMemberId(leaving.isEmpty() ? "" : leaving.get(0).memberId());
        }
        return request.setMembers(leaving.stream()
                .map(each -> new LeaveGroupRequestData.MemberIdentity()
                        .setMemberId(each.memberId())
                        .setGroupInstanceId(each.instanceId())
                        .setReason("done"))
                .toList());
    }
}
