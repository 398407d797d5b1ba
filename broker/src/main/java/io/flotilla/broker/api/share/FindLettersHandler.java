package io.flotilla.broker.api.share;

import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.share.deadletter.LetterScan;
import io.flotilla.log.model.SegmentInfo;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FindLettersRequest;
import io.flotilla.wire.message.FindLettersResponse;
import java.util.concurrent.CompletableFuture;

/** FindLetters (32068): searches the next part of a built-in dead-letter topic for the letters of some records. */
public final class FindLettersHandler implements Handler<FindLettersRequest, FindLettersResponse> {
    private static final int PART_BYTES = 1 << 20;

    private final Partitions partitions;

    public FindLettersHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public Access<FindLettersRequest, FindLettersResponse> access() {
        return Access.resource(Operation.DESCRIBE, ResourceType.TOPIC, FindLettersRequest::topic);
    }

    @Override
    public CompletableFuture<FindLettersResponse> handle(RequestContext context, FindLettersRequest request) {
        TopicInfo topic = partitions.image().topic(request.topic());
        Partitions.Found found = partitions.find(topic, false, request.partition());
        if (found.error() != ErrorCode.NONE) {
            return failed(found.error());
        }
        if (!topic.kind().followsSource()) {
            return failed(ErrorCode.INVALID_TOPIC_EXCEPTION);
        }
        ReplicaView replica = found.replica();
        // A deposed leader would miss its successor's letters.
        return replica.ask(() -> replica.confirm()
                .thenCompose(leads ->
                        leads && replica.isLeading() ? search(replica, request) : failed(replica.unavailable())));
    }

    private static CompletableFuture<FindLettersResponse> search(ReplicaView replica, FindLettersRequest request) {
        long from = Math.max(request.fromOffset(), replica.logStartOffset());
        FindLettersResponse.Builder response = FindLettersResponse.builder()
                .startOffset(replica.logStartOffset())
                .endOffset(replica.logEndOffset())
                .bytes(bytes(replica))
                .nextOffset(from);
        if (request.below().isEmpty() || from >= replica.highWatermark()) {
            return CompletableFuture.completedFuture(response.build());
        }
        return replica.readCommitted(from, PART_BYTES)
                .thenApplyAsync(
                        batches -> {
                            try {
                                return new LetterScan(request.below(), from).run(batches, response);
                            } finally {
                                batches.release();
                            }
                        },
                        replica::runOnWorker)
                .exceptionallyCompose(_ -> failed(ErrorCode.KAFKA_STORAGE_ERROR));
    }

    /** The first segment counts by the share of its offsets that is not deleted. */
    private static long bytes(ReplicaView replica) {
        long bytes = 0;
        for (SegmentInfo segment : replica.stored().segments()) {
            long kept = segment.nextOffset() - Math.max(segment.baseOffset(), replica.logStartOffset());
            if (kept > 0) {
                bytes += segment.sizeInBytes() * kept / (segment.nextOffset() - segment.baseOffset());
            }
        }
        return bytes;
    }

    private static CompletableFuture<FindLettersResponse> failed(ErrorCode error) {
        return CompletableFuture.completedFuture(
                FindLettersResponse.builder().errorCode(error.code()).build());
    }
}
