package io.flotilla.broker.api.data;

import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.TrimLock;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DeleteRecordsResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * DeleteRecords (21), versions 0 to 2: gives up a partition's records below an offset (KIP-107). Answered once a majority of
 * replicas has agreed; the low watermark is then the new log start offset, which no later leader goes back behind.
 * It refuses to delete a record while a built-in dead-letter topic has a copy, which would outlive the deletion unnoticed.
 */
public final class DeleteRecordsHandler implements Handler<DeleteRecordsRequest, DeleteRecordsResponse> {
    /** Stands for all that is committed when the request arrives. */
    private static final long HIGH_WATERMARK = -1;

    private static final long NO_LOW_WATERMARK = -1;

    private final Partitions partitions;
    private final Copies copies;
    private final Clock clock;

    /** Finds records that have dead letters. */
    public interface Copies {
        /** Returns the partitions with a copy of a record below their offset. Completes on any thread, and fails if it cannot tell. */
        CompletableFuture<Set<Integer>> partitionsWith(String topic, Map<Integer, Long> below, long deadlineNanos);
    }

    /** One partition's part of a request. If it has a replica, it holds that one's {@link TrimLock}; otherwise it is refused. */
    private record Trim(DeleteRecordsRequest.Partition asked, ErrorCode refusal, ReplicaView replica, long offset) {}

    public DeleteRecordsHandler(Partitions partitions, Copies copies, Clock clock) {
        this.partitions = partitions;
        this.copies = copies;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<DeleteRecordsResponse> handle(RequestContext context, DeleteRecordsRequest request) {
        MetadataImage image = partitions.image();
        long deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.timeoutMs());
        return Futures.gather(withoutRepeats(request), topic -> {
                    TopicInfo info = image.topic(topic.name());
                    return Futures.gather(topic.partitions(), asked -> begin(info, asked))
                            .thenCompose(trims -> finishAll(topic.name(), trims, deadlineNanos))
                            .thenApply(answers -> new DeleteRecordsResponse.Topic(topic.name(), answers));
                })
                .thenApply(DeleteRecordsHandler::response);
    }

    private CompletableFuture<Trim> begin(TopicInfo topic, DeleteRecordsRequest.Partition asked) {
        Partitions.Found found = partitions.find(topic, false, asked.partitionIndex());
        ErrorCode refusal = found.error();
        if (found.id() == null) {
            return CompletableFuture.completedFuture(new Trim(asked, refusal, null, 0));
        }
        if (topic.internal() || partitions.image().isReserved(topic)) {
            refusal = ErrorCode.INVALID_TOPIC_EXCEPTION;
        } else if (DeletionProtection.isOn(topic.configs())) {
            refusal = ErrorCode.POLICY_VIOLATION;
        } else if (refusal == ErrorCode.NONE && isOnlyCompacted(found.replica().config())) {
            refusal = ErrorCode.POLICY_VIOLATION;
        }
        if (refusal != ErrorCode.NONE) {
            return CompletableFuture.completedFuture(new Trim(asked, refusal, null, 0));
        }
        ReplicaView replica = found.replica();
        return replica.ask(() -> {
            if (!replica.isLeading()) {
                return CompletableFuture.completedFuture(new Trim(asked, replica.unavailable(), null, 0));
            }
            long offset = asked.offset() == HIGH_WATERMARK ? replica.highWatermark() : asked.offset();
            return replica.retention()
                    .trimLock()
                    .beginTrim()
                    .thenApply(_ -> new Trim(asked, ErrorCode.NONE, replica, offset));
        });
    }

    /** One search serves all partitions. */
    private CompletableFuture<List<DeleteRecordsResponse.Partition>> finishAll(
            String topic, List<Trim> trims, long deadlineNanos) {
        Map<Integer, Long> below = new TreeMap<>();
        for (Trim trim : trims) {
            if (trim.replica() != null) {
                below.put(trim.asked().partitionIndex(), trim.offset());
            }
        }
        return copies.partitionsWith(topic, below, deadlineNanos)
                .handle((copied, failure) -> Futures.gather(trims, trim -> {
                    ErrorCode refusal = failure != null
                            ? ErrorCode.LEADER_NOT_AVAILABLE
                            : copied.contains(trim.asked().partitionIndex())
                                    ? ErrorCode.POLICY_VIOLATION
                                    : ErrorCode.NONE;
                    return finish(trim, refusal, deadlineNanos);
                }))
                .thenCompose(answers -> answers);
    }

    private static CompletableFuture<DeleteRecordsResponse.Partition> finish(
            Trim trim, ErrorCode refusal, long deadlineNanos) {
        ReplicaView replica = trim.replica();
        if (replica == null) {
            return CompletableFuture.completedFuture(answer(trim.asked(), NO_LOW_WATERMARK, trim.refusal()));
        }
        return replica.ask(() -> {
            TrimLock lock = replica.retention().trimLock();
            CompletableFuture<DeleteRecordsResponse.Partition> answer =
                    refusal == ErrorCode.NONE || !replica.isLeading()
                            ? delete(replica, trim.asked(), trim.offset(), deadlineNanos)
                            : CompletableFuture.completedFuture(answer(trim.asked(), NO_LOW_WATERMARK, refusal));
            return answer.whenComplete((_, _) -> lock.endTrim());
        });
    }

    /** Of a partition's offsets, the last counts. */
    private static List<DeleteRecordsRequest.Topic> withoutRepeats(DeleteRecordsRequest request) {
        Map<String, Map<Integer, DeleteRecordsRequest.Partition>> byTopic = new LinkedHashMap<>();
        for (DeleteRecordsRequest.Topic topic : request.topics()) {
            var byIndex = byTopic.computeIfAbsent(topic.name(), name -> new LinkedHashMap<>());
            topic.partitions().forEach(partition -> byIndex.put(partition.partitionIndex(), partition));
        }
        return byTopic.entrySet().stream()
                .map(topic -> new DeleteRecordsRequest.Topic(
                        topic.getKey(), List.copyOf(topic.getValue().values())))
                .toList();
    }

    private static boolean isOnlyCompacted(TopicConfig config) {
        return config.compact() && !config.delete();
    }

    private static CompletableFuture<DeleteRecordsResponse.Partition> delete(
            ReplicaView replica, DeleteRecordsRequest.Partition asked, long offset, long deadlineNanos) {
        CompletableFuture<ProduceResult> deleted = new CompletableFuture<>();
        // Only a write proves the leadership. A deposed leader would refuse its successor's offsets, or find nothing
        // left to delete.
        boolean writes = offset > replica.logStartOffset() && offset <= replica.highWatermark();
        CompletableFuture<Boolean> current =
                replica.isLeading() && !writes ? replica.confirm() : CompletableFuture.completedFuture(true);
        replica.retention().deleteBelow(offset, deadlineNanos, deleted::complete);
        return deleted.thenCombine(
                current,
                (result, isCurrent) -> isCurrent
                        ? answer(asked, result.logStartOffset(), result.error())
                        : answer(asked, NO_LOW_WATERMARK, ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }

    private static DeleteRecordsResponse.Partition answer(
            DeleteRecordsRequest.Partition asked, long lowWatermark, ErrorCode error) {
        return new DeleteRecordsResponse.Partition(asked.partitionIndex(), lowWatermark, error.code());
    }

    private static DeleteRecordsResponse response(List<DeleteRecordsResponse.Topic> topics) {
        return DeleteRecordsResponse.builder().topics(topics).build();
    }

    @Override
    public Access<DeleteRecordsRequest, DeleteRecordsResponse> access() {
        return Access.each(
                DeleteRecordsRequest::topics,
                Access.right(Operation.DELETE, ResourceType.TOPIC, DeleteRecordsRequest.Topic::name),
                (request, part) -> new DeleteRecordsRequest(part, request.timeoutMs()),
                (a, b) -> new DeleteRecordsResponse(0, Access.concat(a.topics(), b.topics())));
    }

    @Override
    public List<Change> changes(DeleteRecordsRequest request, DeleteRecordsResponse response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> Change.ofTopic(
                                topic.name(),
                                "partition " + partition.partitionIndex() + " starts at offset "
                                        + partition.lowWatermark(),
                                partition.errorCode())))
                .toList();
    }

    @Override
    public DeleteRecordsResponse error(
            RequestContext context, DeleteRecordsRequest request, ErrorCode error, String message) {
        return response(request.topics().stream()
                .map(topic -> new DeleteRecordsResponse.Topic(
                        topic.name(),
                        topic.partitions().stream()
                                .map(partition -> answer(partition, NO_LOW_WATERMARK, error))
                                .toList()))
                .toList());
    }
}
