package io.flotilla.broker.mirror.verify;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DigestMirrorRequest;
import io.flotilla.wire.message.DigestMirrorResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * DigestMirror (32082): the bounds of a mirror partition or its source, or the digests of some records.
 *
 * <p>Both sides are digested only below the end of the copy. Beyond it, the source has records that the caller may not read, and the
 * caller could write guesses to a promoted topic and compare their digests.
 */
public final class DigestMirrorHandler implements Handler<DigestMirrorRequest, DigestMirrorResponse> {
    private final MetadataCache metadata;
    private final Replicas replicas;
    private final MirrorDigests digests;

    public DigestMirrorHandler(MetadataCache metadata, Replicas replicas, MirrorDigests digests) {
        this.metadata = metadata;
        this.replicas = replicas;
        this.digests = digests;
    }

    @Override
    public Access<DigestMirrorRequest, DigestMirrorResponse> access() {
        return Access.both(
                Access.resource(Operation.READ, ResourceType.TOPIC, DigestMirrorRequest::topic),
                Access.cluster(Operation.DESCRIBE));
    }

    /** A comparison begins with the source's bounds. A line for each page would flood the audit log. */
    @Override
    public List<Change> changes(DigestMirrorRequest request, DigestMirrorResponse response) {
        return request.source() && request.offset() < 0
                ? List.of(Change.ofTopic(
                        request.topic(),
                        "verify partition " + request.partition() + " with link " + request.link(),
                        response.errorCode()))
                : List.of();
    }

    @Override
    public CompletableFuture<DigestMirrorResponse> handle(RequestContext context, DigestMirrorRequest request) {
        MetadataImage image = metadata.image();
        TopicInfo topic = image.topic(request.topic());
        MirrorTopic mirror = topic == null ? null : image.mirrors().topic(topic.id());
        if (mirror == null
                || !mirror.link().equals(request.link())
                || request.partition() < 0
                || request.partition() >= mirror.partitions()) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The partition is no mirror of this link");
        }
        ReplicaView replica = replicas.get(new PartitionId(mirror.topicId(), request.partition()));
        if (replica == null || !replica.isLeading()) {
            throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "This broker does not lead the partition");
        }
        return replica.ask(() -> answer(request, mirror, replica));
    }

    private CompletableFuture<DigestMirrorResponse> answer(
            DigestMirrorRequest request, MirrorTopic mirror, ReplicaView replica) {
        long copied = copiedOffset(mirror, replica);
        if (request.offset() >= copied || (request.offset() >= 0 && request.offset() < replica.logStartOffset())) {
            throw new ApiException(ErrorCode.OFFSET_OUT_OF_RANGE, "The copy does not include this offset");
        }
        if (request.offset() >= 0) {
            return digests.read(request, mirror, copied);
        }
        DigestMirrorResponse.Builder bounds = DigestMirrorResponse.builder()
                .copiedOffset(copied)
                .withheldEnd(withheldEnd(mirror, replica))
                .compacted(replica.config().compact());
        return request.source()
                ? digests.sourceBounds(request, mirror, bounds)
                : CompletableFuture.completedFuture(bounds.startOffset(replica.logStartOffset())
                        .stableOffset(replica.lastStableOffset())
                        .highWatermark(replica.highWatermark())
                        .build());
    }

    private static long copiedOffset(MirrorTopic mirror, ReplicaView replica) {
        MirrorMark mark = replica.mirror().latestMark();
        if (mark == null || mark.generation() != mirror.generation()) {
            return 0;
        }
        if (mark.end() instanceof MirrorMark.Opening opening) {
            return Math.min(mark.intactOffset(opening.offset()), replica.highWatermark());
        }
        if (mark.end() instanceof MirrorMark.Promoted promoted) {
            return Math.min(mark.intactOffset(promoted.offset()), replica.highWatermark());
        }
        return replica.highWatermark();
    }

    /** Where the copy ends with its held or removed records. */
    private static long withheldEnd(MirrorTopic mirror, ReplicaView replica) {
        MirrorMark mark = replica.mirror().latestMark();
        if (mark == null || mark.generation() != mirror.generation()) {
            return 0;
        }
        return switch (mark.end()) {
            case MirrorMark.Opening opening -> opening.offset();
            case MirrorMark.Promoted promoted -> promoted.offset();
            case MirrorMark.Stopped _ -> replica.committedOffset();
            case null -> replica.committedOffset();
        };
    }
}
