package io.flotilla.broker.api.admin;

import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** DescribeCluster (KIP-700). v1 says which kind of endpoint is meant (KIP-919), v2 also shows dead brokers (KIP-1073). */
public final class DescribeClusterHandler implements Handler<DescribeClusterRequest, DescribeClusterResponse> {
    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;

    private final ClusterView cluster;

    public DescribeClusterHandler(ClusterView cluster) {
        this.cluster = cluster;
    }

    @Override
    public CompletableFuture<DescribeClusterResponse> handle(RequestContext context, DescribeClusterRequest request) {
        return CompletableFuture.completedFuture(answer(context, request));
    }

    /** Every client may list the brokers, as with Metadata; only the authorized operations need a right. */
    @Override
    public Access<DescribeClusterRequest, DescribeClusterResponse> access() {
        return Access.checkedByHandler();
    }

    private DescribeClusterResponse answer(RequestContext context, DescribeClusterRequest request) {
        if (request.endpointType() == CONTROLLERS) {
            return error(
                    context,
                    request,
                    ErrorCode.MISMATCHED_ENDPOINT_TYPE,
                    "There are no separate controllers: every broker answers as a broker");
        }
        if (request.endpointType() != BROKERS) {
            return error(
                    context,
                    request,
                    ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
                    "Endpoint type " + request.endpointType() + " is not known");
        }
        MetadataImage image = cluster.image();
        List<BrokerInfo> brokers =
                request.includeFencedBrokers() ? cluster.allBrokers(image) : cluster.aliveBrokers(image);
        DescribeClusterResponse.Builder answer = DescribeClusterResponse.builder();
        if (request.includeClusterAuthorizedOperations()) {
            answer.clusterAuthorizedOperations(context.permissions().clusterOperations());
        }
        return answer.clusterId(image.clusterId() == null ? "" : image.clusterId())
                .controllerId(cluster.controller())
                .brokers(BrokerInfo.reachedThrough(context.listener(), brokers).stream()
                        .map(broker -> new DescribeClusterResponse.Broker(
                                broker.id(),
                                broker.host(),
                                broker.port(),
                                broker.rack(),
                                request.includeFencedBrokers() && !cluster.isAlive(broker.id())))
                        .toList())
                .build();
    }
}
