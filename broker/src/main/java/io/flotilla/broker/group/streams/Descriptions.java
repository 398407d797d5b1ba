package io.flotilla.broker.group.streams;

import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.streams.topology.Layout;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.wire.message.StreamsGroupDescribeResponse;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Assignment;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Endpoint;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.KeyValue;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Member;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Subtopology;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.TaskIds;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.TopicInfo;
import io.flotilla.wire.message.StreamsGroupMemberMetadataValue;
import io.flotilla.wire.message.StreamsGroupTopologyValue;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Renders a group for StreamsGroupDescribe. */
final class Descriptions {
    private Descriptions() {}

    static StreamsGroupDescribeResponse.Group.Builder of(
            Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, MetadataImage image) {
        return StreamsGroupDescribeResponse.Group.builder()
                .groupId(group.id())
                .groupEpoch(group.epoch())
                .assignmentEpoch(group.targetEpoch())
                .topology(topology(group.state(), image))
                .members(group.members().keySet().stream()
                        .map(id -> member(group, id))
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

    private static Member member(Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, String id) {
        StreamsGroupMemberMetadataValue member = group.requireMember(id);
        StreamsGroupMemberMetadataValue.Endpoint endpoint = member.userEndpoint();
        return Member.builder()
                .memberId(id)
                .memberEpoch(group.progress(id).epoch())
                .rackId(member.rackId())
                .clientId(member.clientId())
                .clientHost(member.clientHost())
                .topologyEpoch(member.topologyEpoch())
                .processId(member.processId())
                .userEndpoint(endpoint == null ? null : new Endpoint(endpoint.host(), endpoint.port()))
                .clientTags(member.clientTags().stream()
                        .map(tag -> new KeyValue(tag.key(), tag.value()))
                        .toList())
                .assignment(assignment(group.progress(id).assigned().keySet()))
                .targetAssignment(assignment(group.target(id)))
                .build();
    }

    private static Assignment assignment(Collection<TaskCopy> copies) {
        return new Assignment(
                TaskCopy.list(copies, TaskCopy.Role.ACTIVE, TaskIds::new),
                TaskCopy.list(copies, TaskCopy.Role.STANDBY, TaskIds::new),
                List.of());
    }
}
