package io.flotilla.broker.group.streams;

import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.streams.topology.Layout;
import io.flotilla.broker.group.streams.topology.TaskId;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.wire.message.StreamsGroupDescribeResponse;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Assignment;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.DescribedSubtopology;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Endpoint;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.GlobalStore;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.KeyValue;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Member;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Node;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Subtopology;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.TaskIds;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.TaskOffset;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.TopicInfo;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.TopologyDescription;
import io.flotilla.wire.message.StreamsGroupMemberMetadataValue;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.flotilla.wire.message.StreamsGroupTopologyValue;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Renders a group for StreamsGroupDescribe. */
final class Descriptions {
    private static final byte NOT_STORED = 1;
    private static final byte ERROR = 2;
    private static final byte AVAILABLE = 3;

    private Descriptions() {}

    static StreamsGroupDescribeResponse.Group.Builder of(
            Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, TaskLags lags, MetadataImage image) {
        return StreamsGroupDescribeResponse.Group.builder()
                .groupId(group.id())
                .groupEpoch(group.epoch())
                .assignmentEpoch(group.targetEpoch())
                .topology(topology(group.state(), image))
                .assignorName(GroupKeys.STICKY)
                .members(group.members().keySet().stream()
                        .map(id -> member(group, id, lags.report(id)))
                        .toList());
    }

    /** Internal topics have their derived partition counts once the topology can run, and the requested ones before. */
    private static StreamsGroupDescribeResponse.Topology topology(Application application, MetadataImage image) {
        Topology topology = application.topology();
        if (topology == null) {
            return new StreamsGroupDescribeResponse.Topology(0, List.of());
        }
        Map<String, Integer> counts =
                application.layout(image) instanceof Layout.Ready ready ? ready.partitions() : Map.of();
        return new StreamsGroupDescribeResponse.Topology(
                topology.epoch(),
                topology.subtopologies().stream()
                        .map(subtopology -> new Subtopology(
                                subtopology.subtopologyId(),
                                subtopology.sourceTopics(),
                                subtopology.repartitionSinkTopics(),
                                topics(subtopology.stateChangelogTopics(), counts),
                                topics(subtopology.repartitionSourceTopics(), counts)))
                        .toList());
    }

    private static List<TopicInfo> topics(
            List<StreamsGroupTopologyValue.TopicInfo> topics, Map<String, Integer> counts) {
        return topics.stream()
                .map(topic -> new TopicInfo(
                        topic.name(),
                        counts.getOrDefault(topic.name(), topic.partitions()),
                        topic.replicationFactor(),
                        topic.topicConfigs().stream()
                                .map(config -> new KeyValue(config.key(), config.value()))
                                .toList()))
                .toList();
    }

    private static Member member(
            Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, String id, OffsetReport report) {
        StreamsGroupMemberMetadataValue member = group.requireMember(id);
        StreamsGroupMemberMetadataValue.Endpoint endpoint = member.userEndpoint();
        return Member.builder()
                .memberId(id)
                .memberEpoch(group.progress(id).epoch())
                .instanceId(member.instanceId())
                .rackId(member.rackId())
                .clientId(member.clientId())
                .clientHost(member.clientHost())
                .topologyEpoch(member.topologyEpoch())
                .processId(member.processId())
                .userEndpoint(endpoint == null ? null : new Endpoint(endpoint.host(), endpoint.port()))
                .clientTags(member.clientTags().stream()
                        .map(tag -> new KeyValue(tag.key(), tag.value()))
                        .toList())
                .taskOffsets(offsets(report.offsets()))
                .taskEndOffsets(offsets(report.ends()))
                .assignment(assignment(group.progress(id).assigned().keySet()))
                .targetAssignment(assignment(group.target(id)))
                .build();
    }

    private static Assignment assignment(Collection<TaskCopy> copies) {
        return new Assignment(
                TaskCopy.list(copies, TaskCopy.Role.ACTIVE, TaskIds::new),
                TaskCopy.list(copies, TaskCopy.Role.STANDBY, TaskIds::new),
                TaskCopy.list(copies, TaskCopy.Role.WARMUP, TaskIds::new));
    }

    private static List<TaskOffset> offsets(Map<TaskId, Long> sums) {
        return sums.entrySet().stream()
                .map(sum ->
                        new TaskOffset(sum.getKey().subtopology(), sum.getKey().partition(), sum.getValue()))
                .toList();
    }

    /** Adds the graph of the processors, unless it names a hidden topic. Unlike the topology, it names the output topics too. */
    static void addGraph(
            StreamsGroupDescribeResponse.Group.Builder group, Application application, Predicate<String> isHidden) {
        var upload = application.description();
        if (upload == null) {
            group.topologyDescriptionStatus(NOT_STORED);
            return;
        }
        var sent = upload.topologyDescription();
        if (TopologyUploads.nodes(sent)
                .flatMap(node -> Stream.concat(node.sourceTopics().stream(), Stream.ofNullable(node.sinkTopic())))
                .anyMatch(isHidden)) {
            group.topologyDescriptionStatus(ERROR);
            return;
        }
        group.topologyDescriptionStatus(AVAILABLE)
                .topologyDescription(new TopologyDescription(
                        sent.subtopologies().stream()
                                .map(each -> new DescribedSubtopology(
                                        each.subtopologyId(),
                                        each.nodes().stream()
                                                .map(Descriptions::node)
                                                .toList()))
                                .toList(),
                        sent.globalStores().stream()
                                .map(store -> new GlobalStore(node(store.source()), node(store.processor())))
                                .toList()));
    }

    private static Node node(StreamsGroupTopologyDescriptionUpdateRequest.Node sent) {
        return new Node(
                sent.name(), sent.nodeType(), sent.sourceTopics(), sent.sinkTopic(), sent.stores(), sent.successors());
    }
}
