package io.flotilla.broker.mirror.verify;

import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.source.Fetched;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.mirror.source.SourceConnection;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.fetched.RecordDigests;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DigestMirrorRequest;
import io.flotilla.wire.message.DigestMirrorResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads a link's source on connections of its own, so that the copy never waits behind it. Lives on one loop. Futures fail with
 * {@link ApiException}, with a retriable code if the failure may pass.
 */
final class SourceReader {
    private static final long EARLIEST = -2;
    private static final long LATEST = -1;
    private static final byte READ_UNCOMMITTED = 0;
    private static final byte READ_COMMITTED = 1;
    private static final int TIMEOUT_MS = 10_000;

    private final SourceCluster cluster;

    /** The topic that was read last, until a read fails. */
    private MetadataResponse.@Nullable Topic known;

    SourceReader(SourceCluster cluster) {
        this.cluster = cluster;
    }

    /** Adds the source's bounds to a response. */
    CompletableFuture<DigestMirrorResponse.Builder> bounds(
            DigestMirrorRequest request, MirrorTopic mirror, DigestMirrorResponse.Builder response) {
        known = null;
        return explained(leader(request, mirror)
                .thenCompose(leader -> offset(leader, request, EARLIEST, READ_UNCOMMITTED)
                        .thenApply(response::startOffset)
                        .thenCompose(done -> offset(leader, request, LATEST, READ_COMMITTED))
                        .thenApply(response::stableOffset)
                        .thenCompose(done -> offset(leader, request, LATEST, READ_UNCOMMITTED))
                        .thenApply(response::highWatermark)));
    }

    /** The caller releases the result, and calls {@link #forgetLeaders} if it holds an error. */
    CompletableFuture<Fetched> fetch(DigestMirrorRequest request, MirrorTopic mirror) {
        // Without a topic id, only the versions that name topics will do.
        int version = mirror.sourceTopicId().equals(Message.ZERO_UUID) ? 12 : ApiKey.FETCH.highestVersion();
        return explained(leader(request, mirror)
                .thenCompose(leader -> leader.fetch(
                        version,
                        negotiated -> RecordDigests.fetch(
                                request.topic(), mirror.sourceTopicId(), request.partition(), request.offset()))));
    }

    void forgetLeaders() {
        known = null;
    }

    void close() {
        cluster.close();
    }

    private CompletableFuture<SourceConnection> leader(DigestMirrorRequest request, MirrorTopic mirror) {
        CompletableFuture<MetadataResponse.Topic> topic =
                known != null && request.topic().equals(known.name())
                        ? CompletableFuture.completedFuture(known)
                        : cluster.metadata(List.of(request.topic()))
                                .thenApply(metadata -> metadata.topics().get(0));
        return topic.thenApply(found -> {
            check(found.errorCode());
            if (!mirror.sourceTopicId().equals(Message.ZERO_UUID)
                    && !mirror.sourceTopicId().equals(found.topicId())) {
                throw new ApiException(
                        ErrorCode.INVALID_TOPIC_EXCEPTION, "The source's topic was re-created since it was copied");
            }
            known = found;
            int leaderId = found.partitions().stream()
                    .filter(partition -> partition.partitionIndex() == request.partition())
                    .mapToInt(MetadataResponse.Partition::leaderId)
                    .findFirst()
                    .orElse(-1);
            SourceConnection leader = cluster.broker(leaderId);
            if (leader == null) {
                throw new ApiException(ErrorCode.LEADER_NOT_AVAILABLE, "The partition has no leader at the source");
            }
            return leader;
        });
    }

    private static CompletableFuture<Long> offset(
            SourceConnection leader, DigestMirrorRequest request, long timestamp, byte isolation) {
        ListOffsetsRequest question = ListOffsetsRequest.builder()
                .replicaId(-1)
                .isolationLevel(isolation)
                .topics(List.of(new ListOffsetsRequest.Topic(
                        request.topic(),
                        List.of(new ListOffsetsRequest.Partition(request.partition(), -1, timestamp)))))
                .timeoutMs(TIMEOUT_MS)
                .build();
        return leader.call(question).thenApply(response -> {
            ListOffsetsResponse.Partition answer =
                    response.topics().get(0).partitions().get(0);
            check(answer.errorCode());
            return answer.offset();
        });
    }

    /** Throws if the source answered with an error. A denial there must not look like one of the caller. */
    static void check(short code) {
        ErrorCode error = ErrorCode.of(code);
        if (error != ErrorCode.NONE) {
            SourceException why = SourceException.ofCode(code, "read the topic", "READ on the topic");
            throw new ApiException(
                    why.kind() == SourceException.Kind.AUTHORIZATION ? ErrorCode.INVALID_TOPIC_EXCEPTION : error,
                    why.getMessage());
        }
    }

    private <T> CompletableFuture<T> explained(CompletableFuture<T> read) {
        return read.exceptionally(failure -> {
            known = null;
            if (failure.getCause() instanceof ApiException refusal) {
                throw refusal;
            }
            SourceException why = SourceException.of(failure);
            throw new ApiException(
                    why.kind() == SourceException.Kind.UNAVAILABLE
                            ? ErrorCode.NETWORK_EXCEPTION
                            : ErrorCode.INVALID_CONFIG,
                    why.getMessage());
        });
    }
}
