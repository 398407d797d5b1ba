package io.flotilla.broker.api.txn;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.TransactionalWrite;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.txn.ProducerEpoch;
import io.flotilla.broker.txn.TransactionVerifier;
import io.flotilla.broker.txn.TxnPartition;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.TxnOffsetCommitRequest;
import io.flotilla.wire.message.TxnOffsetCommitResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * TxnOffsetCommit: stores a group's offsets as part of a transaction. v3 names the member (KIP-447), v4 knows TRANSACTION_ABORTABLE, and
 * v5 adds the group's partition to the transaction (KIP-890). Like a produce, the first write of a transaction needs the transaction
 * coordinator's consent, and is refused if a marker overtakes that answer (KAFKA-15449).
 */
@NullMarked
public final class TxnOffsetCommitHandler implements Handler<TxnOffsetCommitRequest, TxnOffsetCommitResponse> {
    private static final int LOAD_IN_PROGRESS_SINCE = 2;
    private static final int ABORTABLE_SINCE = 4;
    private static final int V2_SINCE = 5;

    private final GroupCoordinators groups;
    private final TransactionVerifier verifier;
    private final MetadataCache metadata;
    private final Supplier<CompletableFuture<Void>> caughtUp;

    /** Creates the handler; {@code caughtUp} completes once the metadata here has all topics that this broker has heard of. */
    public TxnOffsetCommitHandler(
            GroupCoordinators groups,
            TransactionVerifier verifier,
            MetadataCache metadata,
            Supplier<CompletableFuture<Void>> caughtUp) {
        this.groups = groups;
        this.verifier = verifier;
        this.metadata = metadata;
        this.caughtUp = caughtUp;
    }

    @Override
    public ApiKey api() {
        return ApiKey.TXN_OFFSET_COMMIT;
    }

    /** Returns whether this broker's metadata lacks every partition of a request, which then never reaches a coordinator. */
    public boolean namesNoKnownPartition(RequestContext context, TxnOffsetCommitRequest request) {
        MetadataImage image = metadata.image();
        return request.topics().stream().allMatch(topic -> topic.partitions().stream()
                .allMatch(partition -> new TxnPartition(topic.name(), partition.partitionIndex()).idIn(image) == null));
    }

    /** Catches up first: an offset that was stored under the id of a deleted topic would not count for its successor. */
    @Override
    public CompletableFuture<TxnOffsetCommitResponse> handle(RequestContext context, TxnOffsetCommitRequest request) {
        if (request.groupId().isEmpty()) {
            throw new ApiException(ErrorCode.INVALID_GROUP_ID, "The group id is empty");
        }
        return caughtUp.get()
                .exceptionally(failure -> null)
                .thenCompose(nothing -> commit(context, request, metadata.image()))
                .exceptionally(failure -> error(context, request, CoordinatorException.errorOf(failure), ""));
    }

    @Override
    public Access<TxnOffsetCommitRequest, TxnOffsetCommitResponse> access() {
        return Access.both(
                Access.both(
                        Access.resource(
                                Operation.WRITE,
                                ResourceType.TRANSACTIONAL_ID,
                                TxnOffsetCommitRequest::transactionalId),
                        Access.resource(Operation.READ, ResourceType.GROUP, TxnOffsetCommitRequest::groupId)),
                Access.each(
                        TxnOffsetCommitRequest::topics,
                        Access.right(Operation.READ, ResourceType.TOPIC, TxnOffsetCommitRequest.Topic::name),
                        (request, part) -> new TxnOffsetCommitRequest(
                                request.transactionalId(),
                                request.groupId(),
                                request.producerId(),
                                request.producerEpoch(),
                                request.generationId(),
                                request.memberId(),
                                request.groupInstanceId(),
                                part),
                        (a, b) -> new TxnOffsetCommitResponse(0, Access.concat(a.topics(), b.topics()))));
    }

    @Override
    public TxnOffsetCommitResponse error(
            RequestContext context, TxnOffsetCommitRequest request, ErrorCode error, String message) {
        ErrorCode told =
                switch (error) {
                    case MESSAGE_TOO_LARGE -> ErrorCode.INVALID_COMMIT_OFFSET_SIZE;
                    case NOT_LEADER_OR_FOLLOWER -> ErrorCode.NOT_COORDINATOR;
                    case TRANSACTION_ABORTABLE ->
                        context.apiVersion() >= ABORTABLE_SINCE ? error : ErrorCode.INVALID_TXN_STATE;
                    case COORDINATOR_LOAD_IN_PROGRESS, NOT_ENOUGH_REPLICAS ->
                        context.apiVersion() >= LOAD_IN_PROGRESS_SINCE
                                ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
                                : ErrorCode.COORDINATOR_NOT_AVAILABLE;
                    default -> error;
                };
        return response(request, partition -> told);
    }

    private CompletableFuture<TxnOffsetCommitResponse> commit(
            RequestContext context, TxnOffsetCommitRequest request, MetadataImage image) {
        List<CommitCommand.OffsetToCommit> offsets = new ArrayList<>();
        for (TxnOffsetCommitRequest.Topic topic : request.topics()) {
            for (TxnOffsetCommitRequest.Partition partition : topic.partitions()) {
                PartitionId id = new TxnPartition(topic.name(), partition.partitionIndex()).idIn(image);
                if (id != null) {
                    offsets.add(new CommitCommand.OffsetToCommit(
                            new TopicPartition(topic.name(), id.topicId(), id.partition()),
                            partition.committedOffset(),
                            partition.committedLeaderEpoch(),
                            partition.committedMetadata()));
                }
            }
        }
        if (offsets.isEmpty()) {
            return CompletableFuture.completedFuture(
                    response(request, partition -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        }
        CommitCommand command = new CommitCommand(
                request.groupId(),
                new MemberIdentity(request.memberId(), request.groupInstanceId()),
                request.generationId(),
                -1,
                false,
                offsets);
        return verify(request, context.apiVersion() >= V2_SINCE)
                .thenCompose(write ->
                        groups.submit(request.groupId(), write, machine -> machine.commitInTransaction(command)))
                .thenApply(results -> {
                    Iterator<ErrorCode> next = results.iterator();
                    return response(
                            request,
                            partition ->
                                    partition.idIn(image) == null ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : next.next());
                });
    }

    private CompletableFuture<TransactionalWrite> verify(TxnOffsetCommitRequest request, boolean v2) {
        ProducerEpoch producer = new ProducerEpoch(request.producerId(), request.producerEpoch());
        return groups.guard(request.groupId(), producer.id(), producer.epoch(), v2)
                .thenCompose(guard -> {
                    TransactionalWrite write = new TransactionalWrite(producer.id(), producer.epoch(), guard);
                    if (!guard.needsVerification()) {
                        return CompletableFuture.completedFuture(write);
                    }
                    TxnPartition partition = new TxnPartition(
                            GroupCoordinators.TOPIC,
                            groups.partitionFor(request.groupId()).partition());
                    return verifier.verify(
                                    new TransactionVerifier.Writer(request.transactionalId(), producer, v2), partition)
                            .thenApply(error -> {
                                if (error != ErrorCode.NONE) {
                                    throw new CoordinatorException(error, error.message());
                                }
                                return write;
                            });
                });
    }

    private static TxnOffsetCommitResponse response(
            TxnOffsetCommitRequest request, Function<TxnPartition, ErrorCode> errors) {
        List<TxnOffsetCommitResponse.Topic> topics = new ArrayList<>();
        for (TxnOffsetCommitRequest.Topic topic : request.topics()) {
            List<TxnOffsetCommitResponse.Partition> partitions = new ArrayList<>();
            for (TxnOffsetCommitRequest.Partition partition : topic.partitions()) {
                int index = partition.partitionIndex();
                partitions.add(new TxnOffsetCommitResponse.Partition(
                        index,
                        errors.apply(new TxnPartition(topic.name(), index)).code()));
            }
            topics.add(new TxnOffsetCommitResponse.Topic(topic.name(), partitions));
        }
        return TxnOffsetCommitResponse.builder().topics(topics).build();
    }
}
