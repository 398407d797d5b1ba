package io.flotilla.itests.differential.groups;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.StepKind;
import io.flotilla.itests.differential.groups.Group.Kind;
import io.flotilla.itests.differential.steps.Topics;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Members of consumer groups. A single member's answers are compared whole. With several, who must give up a partition is placement, so
 * each step lets the group become stable, and leaves out who holds what.
 */
final class ConsumerSteps {
    static final String OWN_EPOCHS = "after an empty subscription, a pattern or another assignor";
    private static final int REBALANCE_TIMEOUT_MS = 1_800_000;

    private ConsumerSteps() {}

    static List<StepKind> kinds() {
        return List.of(
                writing("join consumer group", 6, ConsumerSteps::join),
                writing("consumer heartbeat", 8, ConsumerSteps::heartbeat),
                writing("leave consumer group", 4, ConsumerSteps::leave),
                reading(
                        "describe consumer groups",
                        4,
                        client -> describe(client.anyUser(), Groups.of(client).some(Kind.CONSUMER))),
                writing("hand over a partition", 1, ConsumerScripts::handOver),
                writing("subscribe to a pattern", 1, ConsumerScripts::pattern),
                writing("mix protocols", 1, ConsumerScripts::mixProtocols));
    }

    private static void join(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).any(Kind.CONSUMER);
        String role = dice.oneOf("m1", "m1", "m1", "m2", "m3");
        Member known = group.member(Kind.CONSUMER, role);
        boolean isStatic = known == null ? dice.chance(25) : known.instanceId != null;
        boolean restarts = known == null || (isStatic && dice.chance(70));
        boolean choosesId = dice.chance(70) || client.version(ApiKeys.CONSUMER_GROUP_HEARTBEAT) >= 1;
        String newId = choosesId ? role + "-" + Groups.of(client).serial() : "";
        var request = joinRequest(group, restarts ? newId : known.id, subscription(client))
                .setInstanceId(isStatic ? "instance-" + role : null)
                .setRackId(role.equals("m2") ? "rack" : null)
                .setServerAssignor(role.equals("m2") ? "range" : null);
        // Groups with members of both protocols have a step of their own.
        boolean converts = group.hasMembersOf(Kind.CLASSIC)
                && group.members
                        .get(group.members.firstKey())
                        .join
                        .protocolType()
                        .equals("consumer");
        if (dice.chance(15) || converts) {
            spoil(dice, request);
        }
        client.condition(
                known != null && isStatic && !restarts && !known.isAway(), "a static member rejoins under its id");
        group.ownEpochs |= known == null
                && request.subscribedTopicNames() != null
                && request.subscribedTopicNames().isEmpty();
        var answer = send(client.anyUser(), group, request, known == null && !group.members.isEmpty());
        if (answer.errorCode() == 0) {
            if (request.memberId().isEmpty()) {
                client.role(answer.memberId(), role + "." + Groups.of(client).serial());
            }
            group.add(Kind.CONSUMER, new Member(role, answer.memberId(), request.instanceId()));
            learn(group.members.get(role), request, answer);
            stabilizeIfShared(client, group);
        }
    }

    static ConsumerGroupHeartbeatRequestData joinRequest(Group group, String memberId, List<String> topics) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group.id)
                .setMemberId(memberId)
                .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setSubscribedTopicNames(topics)
                .setTopicPartitions(List.of());
    }

    static List<String> subscription(Client client) {
        return client.dice().some(Topics.of(client)::usual);
    }

    /** Makes a join invalid. */
    private static void spoil(Dice dice, ConsumerGroupHeartbeatRequestData request) {
        switch (dice.between(0, 7)) {
            case 0 -> request.setRebalanceTimeoutMs(-1);
            case 1 -> request.setTopicPartitions(null);
            case 2 ->
                request.setTopicPartitions(List.of(
                        new TopicPartitions().setTopicId(Topics.UNKNOWN_ID).setPartitions(List.of(0))));
            case 3 -> request.setSubscribedTopicNames(null);
            case 4 -> request.setInstanceId(dice.oneOf("", " "));
            case 5 -> request.setRackId("");
            case 6 -> request.setServerAssignor(dice.oneOf("unknown", "Range", ""));
            default -> request.setMemberEpoch(-3);
        }
    }

    private static void heartbeat(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).any(Kind.CONSUMER);
        Identity sender = group.sender(dice);
        Member member = group.members.values().stream()
                .filter(each -> each.id.equals(sender.memberId()))
                .findAny()
                .orElse(null);
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group.id)
                .setMemberId(sender.memberId())
                .setInstanceId(sender.instanceId())
                .setMemberEpoch(sender.epoch() > 0 ? sender.epoch() : 1)
                .setRebalanceTimeoutMs(dice.oneOf(-1, REBALANCE_TIMEOUT_MS))
                .setTopicPartitions(dice.chance(70) && member != null ? member.partitions : null)
                .setSubscribedTopicNames(dice.chance(30) ? subscription(client) : null);
        var answer = send(client.anyUser(), group, request, false);
        if (answer.errorCode() == 0) {
            learn(member, request, answer);
            stabilizeIfShared(client, group);
        }
    }

    private static void leave(Client client) {
        Group group = Groups.of(client).any(Kind.CONSUMER);
        Identity sender = group.sender(client.dice());
        boolean returns = client.dice().chance(sender.instanceId() == null ? 5 : 60)
                && !sender.memberId().isEmpty();
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group.id)
                .setMemberId(sender.memberId())
                .setInstanceId(sender.instanceId())
                .setMemberEpoch(returns ? Group.AWAY : Group.LEAVING);
        if (send(client.anyUser(), group, request, false).errorCode() == 0) {
            group.members.values().stream()
                    .filter(member -> returns && member.id.equals(sender.memberId()))
                    .forEach(member -> member.epoch = Group.AWAY);
            afterRemoval(client, group);
        }
    }

    /** Learns who has left, and lets the others take over. */
    static void afterRemoval(Client client, Group group) {
        var described = client.quietly(
                new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group.id)),
                ConsumerGroupDescribeResponseData.class);
        List<String> ids = described.groups().get(0).members().stream()
                .map(member -> member.memberId())
                .toList();
        boolean shrank = ids.size() < group.members.size();
        List.copyOf(group.members.values()).stream()
                .filter(member -> !ids.contains(member.id))
                .forEach(member -> group.remove(member.role));
        // Only a heartbeat makes Kafka compute the next assignment, and members that are away send none.
        if (shrank && group.members.values().stream().allMatch(Member::isAway)) {
            List.copyOf(group.members.values()).forEach(member -> {
                client.quietly(Groups.leave(group, member), ApiMessage.class);
                group.remove(member.role);
            });
        }
        stabilize(client, group);
    }

    private static ConsumerGroupHeartbeatResponseData send(
            Client client, Group group, ConsumerGroupHeartbeatRequestData request, boolean addsCompany) {
        stabilizeIfShared(client, group);
        boolean shared = addsCompany || group.members.size() > 1;
        boolean mayRevoke = request.memberEpoch() > 0 && request.subscribedTopicNames() != null;
        client.condition(group.ownEpochs, OWN_EPOCHS);
        client.condition(shared, "several members");
        return client.start(request, client.version(ApiKeys.CONSUMER_GROUP_HEARTBEAT))
                .masking(
                        !shared
                                ? Masks.without()
                                : mayRevoke ? Masks.without("assignment", "memberEpoch") : Masks.without("assignment"))
                .await(ConsumerGroupHeartbeatResponseData.class);
    }

    static void learn(
            Member member, ConsumerGroupHeartbeatRequestData request, ConsumerGroupHeartbeatResponseData answer) {
        member.epoch = answer.memberEpoch();
        member.topics = Objects.requireNonNullElse(request.subscribedTopicNames(), member.topics);
        if (answer.assignment() != null) {
            member.partitions = answer.assignment().topicPartitions().stream()
                    .map(topic ->
                            new TopicPartitions().setTopicId(topic.topicId()).setPartitions(topic.partitions()))
                    .toList();
        }
    }

    static ConsumerGroupHeartbeatRequestData report(Group group, Member member) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group.id)
                .setMemberId(member.id)
                .setMemberEpoch(member.epoch)
                .setTopicPartitions(member.partitions);
    }

    private static void stabilizeIfShared(Client client, Group group) {
        if (group.type == Kind.CONSUMER && group.members.size() > 1) {
            stabilize(client, group);
        }
    }

    /** Three rounds are enough: members hear what they lose, confirm it, and get what the others gave up. */
    private static void stabilize(Client client, Group group) {
        for (int round = 0; round < 3; round++) {
            for (Member member : group.members.values()) {
                if (!member.isAway()) {
                    var request = report(group, member);
                    var answer = client.quietly(request, ConsumerGroupHeartbeatResponseData.class);
                    if (answer.errorCode() == 0) {
                        learn(member, request, answer);
                    }
                }
            }
        }
    }

    static void describe(Client client, List<Group> groups) {
        groups.forEach(group -> stabilizeIfShared(client, group));
        client.condition(groups.stream().anyMatch(group -> group.ownEpochs), OWN_EPOCHS);
        client.condition(groups.stream().anyMatch(group -> group.members.isEmpty()), "a group without members");
        boolean holdsBack = groups.stream()
                .anyMatch(group -> group.members.size() > 1
                        && group.members.values().stream().anyMatch(Member::isAway));
        var request = new ConsumerGroupDescribeRequestData()
                .setGroupIds(Groups.ids(groups))
                .setIncludeAuthorizedOperations(client.dice().chance(30));
        client.start(request, client.version(ApiKeys.CONSUMER_GROUP_DESCRIBE))
                .masking(Masks.pooled("assignment", "targetAssignment")
                        .andThen(holdsBack ? Masks.without("assignment") : Masks.without()))
                .await(ApiMessage.class);
    }
}
