package io.flotilla.itests.differential.groups;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.groups.Group.Kind;
import io.flotilla.itests.differential.steps.Topics;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Longer steps in a consumer group of their own, in which every assignor comes to the same numbers. */
final class ConsumerScripts {
    private ConsumerScripts() {}

    /** Two members share two partitions, in any order of heartbeats. */
    static void handOver(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).fresh();
        List<String> topics = List.of(Topics.of(client).ensure(client.name("pair")));
        client.condition(true, "several members");
        Member first = join(client, group, "m1", topics);
        Member second = join(client, group, "m2", topics);
        for (int turn = dice.between(3, 7); turn > 0; turn--) {
            Member member = dice.oneOf(first, second);
            var request = ConsumerSteps.report(group, member).setMemberEpoch(member.epoch + dice.mostly(0, -1, 1));
            send(client, member, dice.chance(20) ? request.setTopicPartitions(null) : request);
            if (dice.chance(40)) {
                describe(client, group);
            }
        }
    }

    /** Kafka matches patterns in the background, and a group's second one only after ten seconds. */
    static void pattern(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).fresh();
        group.ownEpochs = true;
        String topic = Topics.of(client).ensure(client.name("pair"));
        String pattern = dice.oneOf(
                topic,
                client.name("p.*"),
                "(?i)" + client.name("PA[I]R|none"),
                client.name("("),
                client.name("(?=p)"),
                "*");
        var request = ConsumerSteps.joinRequest(group, "m1", dice.oneOf(null, List.of()))
                .setSubscribedTopicRegex(pattern);
        client.condition(true, ConsumerSteps.OWN_EPOCHS);
        var answer = client.start(request, 1)
                .masking(Masks.without("assignment"))
                .await(ConsumerGroupHeartbeatResponseData.class);
        if (answer.errorCode() == 0) {
            Member member = new Member("m1", "m1", null);
            group.add(Kind.CONSUMER, member);
            ConsumerSteps.learn(member, request, answer);
            client.await("the pattern is matched", () -> {
                var report = ConsumerSteps.report(group, member);
                ConsumerSteps.learn(member, report, client.quietly(report, ConsumerGroupHeartbeatResponseData.class));
                return !member.partitions.isEmpty();
            });
        }
        ConsumerSteps.describe(client, List.of(group));
    }

    /** A member of the new protocol joins a classic group, to read another topic, and leaves again. */
    static void mixProtocols(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).fresh();
        Topics.of(client).ensure(client.name("a"));
        List<String> topics = List.of(Topics.of(client).ensure(client.name("pair")));
        var classic = ClassicSteps.joinRequest(client, group, "", List.of("range"), "a");
        ClassicSteps.joined(client, group, "m1", classic, client.start(classic, 3));
        Member old = group.members.get("m1");
        client.send(ClassicSteps.syncRequest(client, group, old.identity()));
        Member modern = join(client, group, "m2", topics);
        for (int turn = dice.between(3, 7); turn > 0; turn--) {
            switch (dice.between(0, 5)) {
                case 0 -> ClassicSteps.heartbeat(client, group, group.sender(dice));
                case 1 ->
                    client.send(ClassicSteps.syncRequest(client, group, group.sender(dice))
                            .setAssignments(List.of()));
                case 2 -> OffsetSteps.commit(client, group, group.sender(dice));
                case 3 -> describe(client, group);
                default ->
                    old.epoch =
                            client.send(old.join, JoinGroupResponseData.class).generationId();
            }
        }
        // Kafka would describe the target assignment of a member that has yet to get it.
        old.epoch = client.send(old.join, JoinGroupResponseData.class).generationId();
        send(client, modern, ConsumerSteps.report(group, modern).setMemberEpoch(Group.LEAVING));
        group.remove(modern.role);
        client.await("the classic group rebalances", () -> ClassicSteps.isRebalancing(client, group));
        AdminSteps.describe(client, List.of(group));
        client.send(old.join);
        client.send(ClassicSteps.leaveRequest(client, group, List.of(old.identity())));
        group.remove(old.role);
    }

    private static Member join(Client client, Group group, String role, List<String> topics) {
        Member member = new Member(role, role, null);
        group.add(Kind.CONSUMER, member);
        send(client, member, ConsumerSteps.joinRequest(group, role, topics));
        return member;
    }

    private static void send(Client client, Member member, ConsumerGroupHeartbeatRequestData request) {
        var answer = client.start(request, client.version(ApiKeys.CONSUMER_GROUP_HEARTBEAT))
                .masking(Masks::counted)
                .await(ConsumerGroupHeartbeatResponseData.class);
        if (answer.errorCode() == 0) {
            ConsumerSteps.learn(member, request, answer);
        }
    }

    private static void describe(Client client, Group group) {
        client.start(
                        new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group.id)),
                        client.version(ApiKeys.CONSUMER_GROUP_DESCRIBE))
                .masking(Masks::counted)
                .await(ApiMessage.class);
    }
}
