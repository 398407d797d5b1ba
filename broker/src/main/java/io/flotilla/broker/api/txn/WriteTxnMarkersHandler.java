package io.flotilla.broker.api.txn;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.broker.txn.TxnPartition;
import io.flotilla.broker.txnpartition.MarkerWriter;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.WriteTxnMarkersRequest;
import io.flotilla.wire.message.WriteTxnMarkersResponse;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * WriteTxnMarkers: ends transactions in partitions that this broker leads. Coordinators send it, and so do tools that abort a transaction.
 * v2 names the transaction protocol (KIP-1228). The response keeps the request's order.
 */
@NullMarked
public final class WriteTxnMarkersHandler implements Handler<WriteTxnMarkersRequest, WriteTxnMarkersResponse> {
    private final MarkerWriter writer;

    public WriteTxnMarkersHandler(MarkerWriter writer) {
        this.writer = writer;
    }

    @Override
    public CompletableFuture<WriteTxnMarkersResponse> handle(RequestContext context, WriteTxnMarkersRequest request) {
        List<Supplier<CompletableFuture<ErrorCode>>> writes = new ArrayList<>();
        for (WriteTxnMarkersRequest.Marker marker : request.markers()) {
            for (WriteTxnMarkersRequest.Topic topic : marker.topics()) {
                topic.partitionIndexes()
                        .forEach(index -> writes.add(() -> write(marker, new TxnPartition(topic.name(), index))));
            }
        }
        // Slices bound the heap of a client's request. A stalled partition would delay a coordinator's later slices.
        CompletableFuture<List<ErrorCode>> written = context.principal().equals(Principal.BROKER)
                ? Futures.gather(writes, Supplier::get)
                : Futures.gatherInSlices(context.loop(), writes, Supplier::get);
        return written.thenApply(errors -> response(request, errors.iterator()::next));
    }

    @Override
    public Access<WriteTxnMarkersRequest, WriteTxnMarkersResponse> access() {
        return Access.require((permissions, request) ->
                permissions.hasOnCluster(Operation.ALTER) || permissions.checkCluster(Operation.CLUSTER_ACTION)
                        ? ErrorCode.NONE
                        : ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }

    @Override
    public List<Change> changes(WriteTxnMarkersRequest request, WriteTxnMarkersResponse response) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < request.markers().size(); i++) {
            WriteTxnMarkersRequest.Marker marker = request.markers().get(i);
            String what = (marker.transactionResult() ? "commit" : "abort") + " for producer " + marker.producerId();
            response.markers()
                    .get(i)
                    .topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> changes.add(Change.ofTopic(
                                    topic.name(),
                                    what + " in partition " + partition.partitionIndex(),
                                    partition.errorCode()))));
        }
        return changes;
    }

    @Override
    public WriteTxnMarkersResponse error(
            RequestContext context, WriteTxnMarkersRequest request, ErrorCode error, String message) {
        return response(request, () -> error);
    }

    private CompletableFuture<ErrorCode> write(WriteTxnMarkersRequest.Marker marker, TxnPartition partition) {
        if (marker.producerId() < 0 || marker.producerEpoch() < 0) {
            return CompletableFuture.completedFuture(ErrorCode.INVALID_REQUEST);
        }
        return writer.write(
                partition,
                new TransactionMarker(
                        marker.producerId(),
                        marker.producerEpoch(),
                        marker.transactionResult(),
                        marker.coordinatorEpoch()),
                marker.transactionVersion());
    }

    private static WriteTxnMarkersResponse response(WriteTxnMarkersRequest request, Supplier<ErrorCode> nextError) {
        List<WriteTxnMarkersResponse.Marker> markers = new ArrayList<>();
        for (WriteTxnMarkersRequest.Marker marker : request.markers()) {
            List<WriteTxnMarkersResponse.Topic> topics = new ArrayList<>();
            for (WriteTxnMarkersRequest.Topic topic : marker.topics()) {
                List<WriteTxnMarkersResponse.Partition> partitions = new ArrayList<>();
                for (int index : topic.partitionIndexes()) {
                    partitions.add(new WriteTxnMarkersResponse.Partition(
                            index, nextError.get().code()));
                }
                topics.add(new WriteTxnMarkersResponse.Topic(topic.name(), partitions));
            }
            markers.add(new WriteTxnMarkersResponse.Marker(marker.producerId(), topics));
        }
        return new WriteTxnMarkersResponse(markers);
    }
}
