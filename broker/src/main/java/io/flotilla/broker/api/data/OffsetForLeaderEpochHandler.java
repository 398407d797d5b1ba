package io.flotilla.broker.api.data;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.log.index.EpochEnd;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * OffsetForLeaderEpoch (23), versions 2 to 4: where a leader epoch ends, which tells a consumer whether what it read last is
 * still there (KIP-320). A leader that has committed in its term knows that of every epoch up to its own, also when it was deposed:
 * what its successors have of them is the same.
 */
public final class OffsetForLeaderEpochHandler
        implements Handler<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse> {
    private final Partitions partitions;

    public OffsetForLeaderEpochHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public CompletableFuture<OffsetForLeaderEpochResponse> handle(
            RequestContext context, OffsetForLeaderEpochRequest request) {
        MetadataImage image = partitions.image();
        return Futures.gather(request.topics(), topic -> {
                    TopicInfo info = image.topic(topic.topic());
                    return Futures.gather(topic.partitions(), partition -> answer(info, partition))
                            .thenApply(answers -> new OffsetForLeaderEpochResponse.Topic(topic.topic(), answers));
                })
                .thenApply(OffsetForLeaderEpochHandler::response);
    }

    private CompletableFuture<OffsetForLeaderEpochResponse.Partition> answer(
            TopicInfo topic, OffsetForLeaderEpochRequest.Partition asked) {
        Partitions.Found found = partitions.find(topic, false, asked.partition());
        if (found.error() != ErrorCode.NONE) {
            return CompletableFuture.completedFuture(refused(asked, found.error()));
        }
        ReplicaView replica = found.replica();
        return replica.ask(() -> answer(replica, asked));
    }

    /**
     * That there is no such epoch is said only once a quorum has confirmed that this replica still leads: one that was deposed may not
     * know it yet, and consumers would skip or repeat what they have read of its successor. So is everything before it has
     * committed in its term: a successor may have, and have committed, more of an older epoch.
     */
    private static CompletableFuture<OffsetForLeaderEpochResponse.Partition> answer(
            ReplicaView replica, OffsetForLeaderEpochRequest.Partition asked) {
        boolean settled = replica.checkLeading() == ErrorCode.NONE && asked.leaderEpoch() <= replica.term();
        if (check(replica, asked) != ErrorCode.NONE || settled) {
            return CompletableFuture.completedFuture(answerNow(replica, asked));
        }
        return replica.confirm()
                .thenApply(confirmed ->
                        confirmed ? answerNow(replica, asked) : refused(asked, ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }

    private static ErrorCode check(ReplicaView replica, OffsetForLeaderEpochRequest.Partition asked) {
        ErrorCode error = Partitions.checkEpoch(replica, asked.currentLeaderEpoch());
        ErrorCode leading = replica.checkLeading();
        return error == ErrorCode.NONE && leading != ErrorCode.OFFSET_NOT_AVAILABLE ? leading : error;
    }

    private static OffsetForLeaderEpochResponse.Partition answerNow(
            ReplicaView replica, OffsetForLeaderEpochRequest.Partition asked) {
        ErrorCode error = check(replica, asked);
        if (error != ErrorCode.NONE) {
            return refused(asked, error);
        }
        EpochEnd end = asked.leaderEpoch() == EpochZero.EPOCH
                ? EpochZero.end(replica)
                : replica.offsets().endOffsetForEpoch(asked.leaderEpoch());
        return OffsetForLeaderEpochResponse.Partition.builder()
                .partition(asked.partition())
                .leaderEpoch(end.epoch())
                .endOffset(end.endOffset())
                .build();
    }

    private static OffsetForLeaderEpochResponse.Partition refused(
            OffsetForLeaderEpochRequest.Partition asked, ErrorCode error) {
        return OffsetForLeaderEpochResponse.Partition.builder()
                .partition(asked.partition())
                .errorCode(error.code())
                .build();
    }

    private static OffsetForLeaderEpochResponse response(List<OffsetForLeaderEpochResponse.Topic> topics) {
        return OffsetForLeaderEpochResponse.builder().topics(topics).build();
    }

    @Override
    public Access<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse> access() {
        return Access.each(
                OffsetForLeaderEpochRequest::topics,
                (permissions, topic) -> permissions.hasOnCluster(Operation.CLUSTER_ACTION)
                                || permissions.check(Operation.DESCRIBE, ResourceType.TOPIC, topic.topic())
                        ? ErrorCode.NONE
                        : ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                (request, part) -> new OffsetForLeaderEpochRequest(request.replicaId(), part),
                (a, b) -> new OffsetForLeaderEpochResponse(0, Access.concat(a.topics(), b.topics())));
    }

    @Override
    public OffsetForLeaderEpochResponse error(
            RequestContext context, OffsetForLeaderEpochRequest request, ErrorCode error, String message) {
        return response(request.topics().stream()
                .map(topic -> new OffsetForLeaderEpochResponse.Topic(
                        topic.topic(),
                        topic.partitions().stream()
                                .map(partition -> refused(partition, error))
                                .toList()))
                .toList());
    }
}
