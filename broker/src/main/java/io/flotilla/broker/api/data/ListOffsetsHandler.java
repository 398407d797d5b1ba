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
import io.flotilla.log.StoredRecords;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.remote.Manifest;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * ListOffsets (2), versions 1 to 11: offsets by time, exact to the record, or by what they mean. Only a leader that has
 * committed in its term answers: before that its high watermark may lie below what the leader before it has told (KIP-207). And
 * only once a quorum has confirmed that it leads (ReadIndex), so that no answer is older than the question.
 *
 * <p>The log ends at the last stable offset for {@code read_committed}, else at the high watermark.
 */
public final class ListOffsetsHandler implements Handler<ListOffsetsRequest, ListOffsetsResponse> {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;

    /**
     * First versions to know the special timestamps -1 (latest), -2 (earliest), -3 (largest timestamp, KIP-734), -4 (earliest
     * local, KIP-405), -5 (latest tiered, KIP-1005) and -6 (earliest to be tiered, KIP-1023).
     */
    private static final int[] SPECIAL_SINCE = {1, 1, 7, 8, 9, 11};

    private static final short FIRST_VERSION_WITH_EPOCHS = 4;
    private static final short FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE = 5;

    private final Partitions partitions;

    public ListOffsetsHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public CompletableFuture<ListOffsetsResponse> handle(RequestContext context, ListOffsetsRequest request) {
        boolean readCommitted = IsolationLevel.isReadCommitted(request.isolationLevel());
        record Key(String topic, int partition) {}
        Set<Key> seen = new HashSet<>();
        Set<Key> twice = new HashSet<>();
        request.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    Key key = new Key(topic.name(), partition.partitionIndex());
                    if (!seen.add(key)) {
                        twice.add(key);
                    }
                }));
        MetadataImage image = partitions.image();
        return Futures.gather(
                        request.topics(),
                        topic -> Futures.gather(topic.partitions(), partition -> {
                                    Key key = new Key(topic.name(), partition.partitionIndex());
                                    return twice.contains(key)
                                            ? failed(partition, ErrorCode.INVALID_REQUEST)
                                            : answer(context, image.topic(topic.name()), partition, readCommitted);
                                })
                                .thenApply(answers -> new ListOffsetsResponse.Topic(topic.name(), answers)))
                .thenApply(ListOffsetsHandler::response);
    }

    private CompletableFuture<ListOffsetsResponse.Partition> answer(
            RequestContext context, TopicInfo topic, ListOffsetsRequest.Partition asked, boolean readCommitted) {
        if (!isKnown(asked.timestamp(), context.apiVersion())) {
            return failed(asked, ErrorCode.UNSUPPORTED_VERSION);
        }
        Partitions.Found found = partitions.find(topic, false, asked.partitionIndex());
        if (found.error() != ErrorCode.NONE) {
            return failed(asked, found.error());
        }
        ReplicaView replica = found.replica();
        return replica.ask(() -> answer(context, replica, asked, readCommitted));
    }

    /**
     * Answers once a quorum has confirmed that this replica still leads: one that was deposed may not know it yet. That also waits for a
     * new leader's first commit, because Metadata names it already and some clients do not retry.
     */
    private static CompletableFuture<ListOffsetsResponse.Partition> answer(
            RequestContext context, ReplicaView replica, ListOffsetsRequest.Partition asked, boolean readCommitted) {
        ErrorCode error = check(context, replica, asked);
        if (error != ErrorCode.NONE && error != notCommitted(context)) {
            return failed(asked, error);
        }
        return replica.confirm().thenCompose(confirmed -> {
            ErrorCode now = confirmed ? check(context, replica, asked) : ErrorCode.NOT_LEADER_OR_FOLLOWER;
            return now == ErrorCode.NONE ? answerConfirmed(context, replica, asked, readCommitted) : failed(asked, now);
        });
    }

    private static ErrorCode check(RequestContext context, ReplicaView replica, ListOffsetsRequest.Partition asked) {
        ErrorCode error = Partitions.checkEpoch(replica, asked.currentLeaderEpoch());
        if (error == ErrorCode.NONE) {
            error = replica.checkLeading();
        }
        return error == ErrorCode.OFFSET_NOT_AVAILABLE ? notCommitted(context) : error;
    }

    private static ErrorCode notCommitted(RequestContext context) {
        return context.apiVersion() < FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE
                ? ErrorCode.LEADER_NOT_AVAILABLE
                : ErrorCode.OFFSET_NOT_AVAILABLE;
    }

    private static CompletableFuture<ListOffsetsResponse.Partition> answerConfirmed(
            RequestContext context, ReplicaView replica, ListOffsetsRequest.Partition asked, boolean readCommitted) {
        long end = readCommitted ? replica.lastStableOffset() : replica.highWatermark();
        return find(replica, asked.timestamp(), end)
                .handle((position, failure) ->
                        failure == null ? found(context, asked, position) : refused(asked, reported(replica, failure)));
    }

    private static ErrorCode reported(ReplicaView replica, Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof DamagedLogException damaged) {
            replica.damaged(damaged.damage());
        }
        return ErrorCode.KAFKA_STORAGE_ERROR;
    }

    private static CompletableFuture<RecordPosition> find(ReplicaView replica, long timestamp, long end) {
        if (timestamp >= 0) {
            return replica.reads().findByTimestamp(timestamp, end);
        } else if (timestamp == MAX_TIMESTAMP) {
            return replica.reads().findMaxTimestamp(end);
        } else if (timestamp == LATEST) {
            return CompletableFuture.completedFuture(new RecordPosition(end, -1, replica.term()));
        }
        long offset = boundary(replica, timestamp);
        return CompletableFuture.completedFuture(
                offset < 0 ? RecordPosition.NONE : new RecordPosition(offset, -1, epochAt(replica, offset)));
    }

    /** Where the log, its local part or its tiered part starts or ends; -1 if it has no such part. */
    private static long boundary(ReplicaView replica, long timestamp) {
        StoredRecords log = replica.stored();
        Manifest manifest = log.manifest();
        if (timestamp == EARLIEST) {
            return log.logStartOffset();
        } else if (timestamp == EARLIEST_LOCAL) {
            return log.localStartOffset();
        } else if (manifest.isEmpty() && !replica.config().tiering().uploads()) {
            return -1;
        } else if (timestamp == LATEST_TIERED) {
            return manifest.isEmpty() ? -1 : manifest.endOffset() - 1;
        }
        return Math.max(manifest.endOffset(), log.logStartOffset());
    }

    private static int epochAt(ReplicaView replica, long offset) {
        return offset < replica.highWatermark() ? replica.offsets().epochAt(offset) : replica.term();
    }

    private static boolean isKnown(long timestamp, short version) {
        return timestamp >= 0 || timestamp >= -SPECIAL_SINCE.length && version >= SPECIAL_SINCE[(int) (-1 - timestamp)];
    }

    private static ListOffsetsResponse.Partition found(
            RequestContext context, ListOffsetsRequest.Partition asked, RecordPosition position) {
        ListOffsetsResponse.Partition.Builder answer = ListOffsetsResponse.Partition.builder()
                .partitionIndex(asked.partitionIndex())
                .timestamp(position.timestamp())
                .offset(position.offset());
        if (context.apiVersion() >= FIRST_VERSION_WITH_EPOCHS) {
            answer.leaderEpoch(position.term());
        }
        return answer.build();
    }

    private static ListOffsetsResponse.Partition refused(ListOffsetsRequest.Partition asked, ErrorCode error) {
        return ListOffsetsResponse.Partition.builder()
                .partitionIndex(asked.partitionIndex())
                .errorCode(error.code())
                .build();
    }

    private static CompletableFuture<ListOffsetsResponse.Partition> failed(
            ListOffsetsRequest.Partition asked, ErrorCode error) {
        return CompletableFuture.completedFuture(refused(asked, error));
    }

    private static ListOffsetsResponse response(List<ListOffsetsResponse.Topic> topics) {
        return ListOffsetsResponse.builder().topics(topics).build();
    }

    @Override
    public Access<ListOffsetsRequest, ListOffsetsResponse> access() {
        return Access.each(
                ListOffsetsRequest::topics,
                Access.right(Operation.DESCRIBE, ResourceType.TOPIC, ListOffsetsRequest.Topic::name),
                (request, part) -> new ListOffsetsRequest(
                        request.replicaId(), request.isolationLevel(), part, request.timeoutMs()),
                (a, b) -> new ListOffsetsResponse(0, Access.concat(a.topics(), b.topics())));
    }

    @Override
    public ListOffsetsResponse error(
            RequestContext context, ListOffsetsRequest request, ErrorCode error, String message) {
        return response(request.topics().stream()
                .map(topic -> new ListOffsetsResponse.Topic(
                        topic.name(),
                        topic.partitions().stream()
                                .map(partition -> refused(partition, error))
                                .toList()))
                .toList());
    }
}
