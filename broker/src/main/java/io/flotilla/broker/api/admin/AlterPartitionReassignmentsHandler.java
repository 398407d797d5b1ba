package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;

/**
 * AlterPartitionReassignments (KIP-455): answered as soon as the wish is committed. v1 can forbid that the number of replicas
 * changes.
 */
public final class AlterPartitionReassignmentsHandler
        extends MetadataLeaderHandler<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse> {
    public AlterPartitionReassignmentsHandler(MetadataLeader leader) {
        super(ApiKey.ALTER_PARTITION_REASSIGNMENTS, leader, ClusterController::alterReassignments);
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
