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
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Members of streams groups. As in {@link ConsumerSteps}, a group with several members is stable between steps. */
final class StreamsSteps {
    private static final byte MISSING_INTERNAL_TOPICS = 3;
    private static final String MOVES_STATE = "members share stateful tasks";
    private static final String INSTANCE_REFUSED = "an instance id was refused";
    private static final String[] TASKS = {"activeTasks", "standbyTasks", "warmupTasks", "partitionsByUserEndpoint"};

    private StreamsSteps() {}

    static List<StepKind> kinds() {
        return List.of(
                writing("join streams group", 7, StreamsSteps::join),
                writing("streams heartbeat", 7, StreamsSteps::heartbeat),
                writing("leave streams group", 4, StreamsSteps::leave),
                writing("describe topology", 2, StreamsSteps::describeTopology),
                reading("describe streams groups", 4, StreamsSteps::describe));
    }

    private static void join(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).any(Kind.STREAMS);
        String role = dice.oneOf("m1", "m1", "m2");
        Member known = group.member(Kind.STREAMS, role);
        boolean isStatic = known == null ? dice.chance(20) : known.instanceId != null;
        var request = new StreamsGroupHeartbeatRequestData()
                .setGroupId(group.id)
                .setMemberId(
                        known == null || isStatic
                                ? role + "-" + Groups.of(client).serial()
                                : known.id)
                .setInstanceId(isStatic ? "instance-" + role : null)
                .setProcessId("process-" + role)
                .setRebalanceTimeoutMs(1_800_000)
                .setTopology(topology(client, group))
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setClientTags(
                        role.equals("m1")
                                ? List.of(new KeyValue().setKey("zone").setValue("east"))
                                : List.of());
        // Kafka fails on an endpoint while a source topic is missing.
        boolean lacksSource = Stream.of(
                        request.topology(), Objects.requireNonNullElse(group.topology, request.topology()))
                .anyMatch(topology ->
                        topology.subtopologies().get(0).sourceTopics().contains(client.name("absent")));
        request.setUserEndpoint(
                group.id.endsWith("1") && !lacksSource
                        ? new Endpoint().setHost(role).setPort(7)
                        : null);
        if (dice.chance(15)) {
            spoil(dice, request);
        }
        var answer = send(client, group, request, known == null && !group.members.isEmpty());
        if (answer.errorCode() == 0) {
            group.add(Kind.STREAMS, new Member(role, request.memberId(), request.instanceId()));
            group.topology = group.topology == null ? request.topology() : group.topology;
            learn(group.members.get(role), answer);
            if (answer.status().stream().anyMatch(status -> status.statusCode() == MISSING_INTERNAL_TOPICS)) {
                awaitInternalTopics(client, request.topology());
            }
            stabilizeIfShared(client, group);
        }
    }

    /** Mostly the group's topology, if it has one. */
    private static Topology topology(Client client, Group group) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        String source = topics.ensure(client.name("pair"));
        var first = new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(source));
        var topology = new Topology().setEpoch(dice.oneOf(0, 0, 1)).setSubtopologies(List.of(first));
        switch (dice.between(0, 6)) {
            case 0 -> first.setSourceTopics(List.of(source, client.name("absent")));
            case 1 -> first.setStateChangelogTopics(List.of(new TopicInfo().setName(client.name("changelog"))));
            case 2 -> {
                first.setRepartitionSinkTopics(List.of(client.name("repartition")));
                var second = new Subtopology()
                        .setSubtopologyId("1")
                        .setRepartitionSourceTopics(List.of(new TopicInfo().setName(client.name("repartition"))));
                topology.setSubtopologies(List.of(first, second));
            }
            case 3 ->
                first.setSourceTopics(List.of(source, topics.ensure(client.name("queue"))))
                        .setCopartitionGroups(
                                List.of(new CopartitionGroup().setSourceTopics(List.of((short) 0, (short) 1))));
            default -> {}
        }
        return dice.chance(85) && group.topology != null ? group.topology.duplicate() : topology;
    }

    /** Makes a join invalid. */
    private static void spoil(Dice dice, StreamsGroupHeartbeatRequestData request) {
        Subtopology first = request.topology().subtopologies().get(0);
        switch (dice.between(0, 10)) {
            case 0 -> request.setRebalanceTimeoutMs(-1);
            case 1 -> request.setActiveTasks(null);
            case 2 ->
                request.setStandbyTasks(
                        List.of(new TaskIds().setSubtopologyId("0").setPartitions(List.of(0))));
            case 3 -> request.setTopology(null);
            case 4 -> request.setInstanceId(dice.oneOf("", " "));
            case 5 -> request.setRackId(dice.oneOf("", " "));
            case 6 -> request.setMemberId(dice.oneOf("", " "));
            case 7 -> request.setMemberEpoch(dice.oneOf(-3, 1));
            case 8 -> first.setSourceTopicRegex(List.of("a.*"));
            case 9 -> first.setSourceTopics(List.of(dice.oneOf("in valid", "__consumer_offsets")));
            default ->
                first.setStateChangelogTopics(
                        List.of(new TopicInfo().setName(request.groupId()).setPartitions(3)));
        }
    }

    private static void awaitInternalTopics(Client client, Topology topology) {
        Topics topics = Topics.of(client);
        List<String> names = topology.subtopologies().stream()
                .flatMap(part ->
                        Stream.concat(part.stateChangelogTopics().stream(), part.repartitionSourceTopics().stream()))
                .map(TopicInfo::name)
                .toList();
        client.await("the internal topics exist", () -> {
            topics.refresh(names);
            return names.stream().allMatch(topics::exists);
        });
        client.settle();
    }

    private static void heartbeat(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).any(Kind.STREAMS);
        Identity sender = group.sender(dice);
        Member member = group.members.values().stream()
                .filter(each -> each.id.equals(sender.memberId()))
                .findAny()
                .orElse(null);
        var request = request(group, sender)
                .setMemberEpoch(Math.max(1, sender.epoch()))
                .setShutdownApplication(dice.chance(3));
        if (dice.chance(70) && member != null) {
            request.setActiveTasks(member.tasks)
                    .setStandbyTasks(List.of())
                    .setWarmupTasks(dice.mostly(List.of(), null, null));
        }
        var answer = send(client, group, request, false);
        if (answer.errorCode() == 0) {
            learn(member, answer);
        }
    }

    private static void leave(Client client) {
        Group group = Groups.of(client).any(Kind.STREAMS);
        Identity sender = group.sender(client.dice());
        // Only a heartbeat makes Kafka compute the next assignment, so a member stays away only if it is alone.
        boolean returns = client.dice().chance(sender.instanceId() == null ? 5 : 60) && group.members.size() < 2;
        if (send(client, group, request(group, sender).setMemberEpoch(returns ? Group.AWAY : Group.LEAVING), false)
                        .errorCode()
                == 0) {
            Member member = group.members.values().stream()
                    .filter(each -> each.id.equals(sender.memberId()))
                    .findAny()
                    .orElseThrow();
            member.epoch = Group.AWAY;
            if (!returns) {
                group.remove(member.role);
                group.members.values().stream().filter(Member::isAway).toList().forEach(away -> {
                    client.quietly(Groups.leave(group, away), ApiMessage.class);
                    group.remove(away.role);
                });
                stabilize(client, group);
            }
        }
    }

    private static StreamsGroupHeartbeatRequestData request(Group group, Identity sender) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group.id)
                .setMemberId(sender.memberId())
                .setInstanceId(sender.instanceId())
                .setMemberEpoch(sender.epoch())
                .setEndpointInformationEpoch(-1);
    }

    private static StreamsGroupHeartbeatResponseData send(
            Client client, Group group, StreamsGroupHeartbeatRequestData request, boolean addsCompany) {
        stabilizeIfShared(client, group);
        client.condition(movesState(group, addsCompany), MOVES_STATE);
        boolean shared = addsCompany || group.members.size() > 1;
        client.condition(group.instanceRefused, INSTANCE_REFUSED);
        client.divergeIf(group.instanceRefused);
        var answer = client.anyUser()
                .start(request, client.version(ApiKeys.STREAMS_GROUP_HEARTBEAT))
                .masking(shared ? Masks.without(TASKS) : Masks.without())
                .await(StreamsGroupHeartbeatResponseData.class);
        group.instanceRefused |= answer.errorCode() == Errors.UNRELEASED_INSTANCE_ID.code()
                || answer.errorCode() == Errors.FENCED_INSTANCE_ID.code();
        return answer;
    }

    private static boolean movesState(Group group, boolean addsCompany) {
        return (addsCompany || group.wasShared)
                && group.topology != null
                && !group.topology.subtopologies().get(0).stateChangelogTopics().isEmpty();
    }

    private static void learn(Member member, StreamsGroupHeartbeatResponseData answer) {
        member.epoch = answer.memberEpoch();
        if (answer.activeTasks() != null) {
            member.tasks = answer.activeTasks().stream()
                    .map(part ->
                            new TaskIds().setSubtopologyId(part.subtopologyId()).setPartitions(part.partitions()))
                    .toList();
        }
    }

    private static void stabilizeIfShared(Client client, Group group) {
        if (group.type == Kind.STREAMS && group.members.size() > 1) {
            stabilize(client, group);
        }
    }

    /** Uses version 0, whose members are not asked for a description of the topology. */
    private static void stabilize(Client client, Group group) {
        for (int round = 0; round < 3; round++) {
            for (Member member : group.members.values()) {
                if (!member.isAway()) {
                    var request = request(group, member.identity())
                            .setActiveTasks(member.tasks)
                            .setStandbyTasks(List.of())
                            .setWarmupTasks(List.of());
                    var answer = client.quietly(request, 0, StreamsGroupHeartbeatResponseData.class);
                    if (answer.errorCode() == 0) {
                        learn(member, answer);
                    }
                }
            }
        }
    }

    private static void describeTopology(Client client) {
        Dice dice = client.dice();
        Group group = Groups.of(client).any(Kind.STREAMS);
        var source = new TopologyDescriptionNode()
                .setName("in")
                .setNodeType((byte) 1)
                .setSourceTopics(List.of(client.name("pair")))
                .setSuccessors(List.of("count"));
        var processor = new TopologyDescriptionNode()
                .setName("count")
                .setNodeType(dice.mostly(2, 0, 9).byteValue())
                .setStores(List.of("counts"));
        var part = new TopologyDescriptionSubtopology().setSubtopologyId("0").setNodes(List.of(source, processor));
        int epoch = group.topology == null ? 0 : group.topology.epoch();
        client.anyUser()
                .send(new StreamsGroupTopologyDescriptionUpdateRequestData()
                        .setGroupId(group.id)
                        .setMemberId(group.sender(dice).memberId())
                        .setTopologyEpoch(dice.mostly(epoch, epoch + 1, -1))
                        .setTopologyDescription(
                                new TopologyDescription().setSubtopologies(dice.mostly(List.of(part), List.of()))));
    }

    private static void describe(Client client) {
        List<Group> groups = Groups.of(client).some(Kind.STREAMS);
        int version = client.version(ApiKeys.STREAMS_GROUP_DESCRIBE);
        groups.forEach(group -> stabilizeIfShared(client, group));
        client.condition(groups.stream().anyMatch(group -> group.members.isEmpty()), "a group without members");
        client.condition(groups.stream().anyMatch(group -> movesState(group, false)), MOVES_STATE);
        client.condition(groups.stream().anyMatch(group -> group.instanceRefused), INSTANCE_REFUSED);
        var request = new StreamsGroupDescribeRequestData()
                .setGroupIds(Groups.ids(groups))
                .setIncludeAuthorizedOperations(client.dice().chance(30))
                .setIncludeTopologyDescription(client.dice().chance(60) && version >= 1);
        client.anyUser()
                .start(request, version)
                .masking(Masks.pooled("assignment", "targetAssignment"))
                .await(ApiMessage.class);
    }
}
