package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * AlterPartitionReassignments (KIP-455): answered as soon as the wish is committed. v1 can forbid that the number of replicas
 * changes.
 */
public final class AlterPartitionReassignmentsHandler
        extends MetadataLeaderHandler<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse> {
    public AlterPartitionReassignmentsHandler(MetadataLeader leader) {
        super(leader, ClusterController::alterReassignments);
    }

    @Override
    public Access<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(
            AlterPartitionReassignmentsRequest request, AlterPartitionReassignmentsResponse response) {
        Map<String, String> targets = new TreeMap<>();
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> targets.put(
                                topic.name() + "-" + partition.partitionIndex(),
                                partition.replicas() == null ? "cancel" : "replicas " + partition.replicas())));
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> Change.ofTopic(
                                topic.name(),
                                "partition " + partition.partitionIndex() + ": "
                                        + targets.get(topic.name() + "-" + partition.partitionIndex()),
                                partition.errorCode())))
                .toList();
    }

    @Override
    public AlterPartitionReassignmentsResponse error(
            RequestContext context, AlterPartitionReassignmentsRequest request, ErrorCode error, String message) {
        // Kafka's client looks for each partition it asked for, also where all failed for the same reason.
        return AlterPartitionReassignmentsResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .responses(request.topics().stream()
                        .map(topic -> failed(topic, error, message))
                        .toList())
                .build();
    }

    private static AlterPartitionReassignmentsResponse.Topic failed(
            AlterPartitionReassignmentsRequest.Topic topic, ErrorCode error, String message) {
        return new AlterPartitionReassignmentsResponse.Topic(
                topic.name(),
                topic.partitions().stream()
                        .map(partition -> new AlterPartitionReassignmentsResponse.Partition(
                                partition.partitionIndex(), error.code(), message))
                        .toList());
    }
}
