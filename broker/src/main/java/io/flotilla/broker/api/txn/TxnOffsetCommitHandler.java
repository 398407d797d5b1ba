package io.flotilla.broker.api.txn;

import io.flotilla.broker.api.data.EpochZero;
import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.TransactionalWrite;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.broker.txn.ProducerEpoch;
import io.flotilla.broker.txn.TransactionVerifier;
import io.flotilla.broker.txn.TxnPartition;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.message.TxnOffsetCommitRequest;
import io.flotilla.wire.message.TxnOffsetCommitResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * TxnOffsetCommit: stores a group's offsets as part of a transaction. v3 names the member (KIP-447), v4 knows TRANSACTION_ABORTABLE,
 * v5 adds the group's partition to the transaction (KIP-890), and v6 has topic ids and the errors of OffsetCommit (KIP-1319).
 * Like a produce, the first write of a transaction needs the transaction
 * coordinator's consent, and is refused if a marker overtakes that answer (KAFKA-15449).
 */
@NullMarked
public final class TxnOffsetCommitHandler implements Handler<TxnOffsetCommitRequest, TxnOffsetCommitResponse> {
    private static final int LOAD_IN_PROGRESS_SINCE = 2;
    private static final int ABORTABLE_SINCE = 4;
    private static final int V2_SINCE = 5;
    private static final int TOPIC_IDS_SINCE = 6;

    private final GroupCoordinators groups;
    private final TransactionVerifier verifier;
    private final MetadataCache metadata;
    private final Leaders leaders;
    private final Supplier<CompletableFuture<Void>> caughtUp;

    /** Creates the handler; {@code caughtUp} completes once the metadata here has all topics that this broker has heard of. */
    public TxnOffsetCommitHandler(
            GroupCoordinators groups,
            TransactionVerifier verifier,
            MetadataCache metadata,
            Leaders leaders,
            Supplier<CompletableFuture<Void>> caughtUp) {
        this.groups = groups;
        this.verifier = verifier;
        this.metadata = metadata;
        this.leaders = leaders;
        this.caughtUp = caughtUp;
    }

    /** Returns whether this broker's metadata lacks every partition of a request, which then never reaches a coordinator. */
    public boolean namesNoKnownPartition(RequestContext context, TxnOffsetCommitRequest request) {
        MetadataImage image = metadata.image();
        return request.topics().stream().allMatch(asked -> {
            TopicInfo topic = find(context, asked, image);
            return topic == null
                    || asked.partitions().stream()
                            .noneMatch(partition -> topic.hasPartition(partition.partitionIndex()));
        });
    }

    /** Catches up first: an offset that was stored under the id of a deleted topic would not count for its successor. */
    @Override
    public CompletableFuture<TxnOffsetCommitResponse> handle(RequestContext context, TxnOffsetCommitRequest request) {
        return caughtUp.get()
                .exceptionally(failure -> null)
                .thenCompose(nothing -> commit(context, request, metadata.image()));
    }

    /** The handler checks the topics, which a request may name by id. */
    @Override
    public Access<TxnOffsetCommitRequest, TxnOffsetCommitResponse> access() {
        return Access.both(
                Access.resource(
                        Operation.WRITE, ResourceType.TRANSACTIONAL_ID, TxnOffsetCommitRequest::transactionalId),
                Access.resource(Operation.READ, ResourceType.GROUP, TxnOffsetCommitRequest::groupId));
    }

    /** Each step of a redrive commits its position in the dead-letter topic, in the transaction that sends the jobs. */
    @Override
    public List<Change> changes(TxnOffsetCommitRequest request, TxnOffsetCommitResponse response) {
        if (!RedriveGroups.includes(request.groupId())) {
            return List.of();
        }
        String positions = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> topic.name() + "-" + partition.partitionIndex() + " up to "
                                + partition.committedOffset()))
                .collect(Collectors.joining(", "));
        short error = response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(TxnOffsetCommitResponse.Partition::errorCode)
                .filter(code -> code != ErrorCode.NONE.code())
                .findFirst()
                .orElse(ErrorCode.NONE.code());
        String group = RedriveGroups.shareGroupOf(request.groupId());
        return List.of(new Change(ResourceType.GROUP.name(), group, "redrive " + positions, error));
    }

    @Override
    public TxnOffsetCommitResponse error(
            RequestContext context, TxnOffsetCommitRequest request, ErrorCode error, String message) {
        ErrorCode known = forVersion(error, context.apiVersion());
        return response(request, () -> known);
    }

    private static ErrorCode forVersion(ErrorCode error, short version) {
        return switch (error) {
            case MESSAGE_TOO_LARGE -> ErrorCode.INVALID_COMMIT_OFFSET_SIZE;
            case NOT_LEADER_OR_FOLLOWER -> ErrorCode.NOT_COORDINATOR;
            case TRANSACTION_ABORTABLE -> version >= ABORTABLE_SINCE ? error : ErrorCode.INVALID_TXN_STATE;
            case COORDINATOR_LOAD_IN_PROGRESS, NOT_ENOUGH_REPLICAS ->
                version >= LOAD_IN_PROGRESS_SINCE
                        ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
                        : ErrorCode.COORDINATOR_NOT_AVAILABLE;
            default -> error;
        };
    }

    private static @Nullable TopicInfo find(
            RequestContext context, TxnOffsetCommitRequest.Topic asked, MetadataImage image) {
        return context.apiVersion() >= TOPIC_IDS_SINCE ? image.topic(asked.topicId()) : image.topic(asked.name());
    }

    private CompletableFuture<TxnOffsetCommitResponse> commit(
            RequestContext context, TxnOffsetCommitRequest request, MetadataImage image) {
        boolean byId = context.apiVersion() >= TOPIC_IDS_SINCE;
        List<CommitCommand.OffsetToCommit> offsets = new ArrayList<>();
        // One for each partition of the request; NONE for those in offsets.
        List<ErrorCode> refusals = new ArrayList<>();
        for (TxnOffsetCommitRequest.Topic asked : request.topics()) {
            TopicInfo topic = find(context, asked, image);
            boolean allowed = Partitions.allows(context.permissions(), Operation.READ, topic, asked.name(), byId);
            for (TxnOffsetCommitRequest.Partition partition : asked.partitions()) {
                if (!allowed) {
                    refusals.add(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
                } else if (topic == null || !topic.hasPartition(partition.partitionIndex())) {
                    refusals.add(
                            topic == null && byId ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
                } else {
                    refusals.add(ErrorCode.NONE);
                    offsets.add(new CommitCommand.OffsetToCommit(
                            new TopicPartition(topic.name(), topic.id(), partition.partitionIndex()),
                            partition.committedOffset(),
                            EpochZero.forCommit(
                                    partition.committedLeaderEpoch(),
                                    new PartitionId(topic.id(), partition.partitionIndex()),
                                    leaders),
                            partition.committedMetadata()));
                }
            }
        }
        return store(context, request, offsets)
                .exceptionally(failure -> Collections.nCopies(
                        offsets.size(), forVersion(CoordinatorException.errorOf(failure), context.apiVersion())))
                .thenApply(stored -> {
                    Iterator<ErrorCode> results = stored.iterator();
                    return response(
                            request,
                            refusals.stream()
                                    .map(refusal -> refusal == ErrorCode.NONE ? results.next() : refusal)
                                    .toList()
                                    .iterator()::next);
                });
    }

    /** Returns one error code for each offset, in order. */
    private CompletableFuture<List<ErrorCode>> store(
            RequestContext context, TxnOffsetCommitRequest request, List<CommitCommand.OffsetToCommit> offsets) {
        if (offsets.isEmpty() || request.groupId().isEmpty()) {
            return CompletableFuture.completedFuture(Collections.nCopies(offsets.size(), ErrorCode.INVALID_GROUP_ID));
        }
        CommitCommand command = new CommitCommand(
                request.groupId(),
                new MemberIdentity(request.memberId(), request.groupInstanceId()),
                request.generationIdOrMemberEpoch(),
                -1,
                context.apiVersion() >= TOPIC_IDS_SINCE,
                offsets);
        return verify(request, context.apiVersion() >= V2_SINCE)
                .thenCompose(write -> groups.submit(
                        request.groupId(),
                        write,
                        machine -> machine.calledBy(request.groupId(), context.principal())
                                .commitInTransaction(command)));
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
                                    new TransactionVerifier.Writer(request.transactionalId(), producer, v2),
                                    partition,
                                    guard)
                            .thenApply(error -> {
                                if (error != ErrorCode.NONE) {
                                    throw new CoordinatorException(error, error.message());
                                }
                                return write;
                            });
                });
    }

    /** Asks {@code errors} once for each partition, in the order of the request. */
    private static TxnOffsetCommitResponse response(TxnOffsetCommitRequest request, Supplier<ErrorCode> errors) {
        List<TxnOffsetCommitResponse.Topic> topics = new ArrayList<>();
        for (TxnOffsetCommitRequest.Topic topic : request.topics()) {
            List<TxnOffsetCommitResponse.Partition> partitions = new ArrayList<>();
            for (TxnOffsetCommitRequest.Partition partition : topic.partitions()) {
                partitions.add(new TxnOffsetCommitResponse.Partition(
                        partition.partitionIndex(), errors.get().code()));
            }
            topics.add(new TxnOffsetCommitResponse.Topic(topic.name(), topic.topicId(), partitions));
        }
        return TxnOffsetCommitResponse.builder().topics(topics).build();
    }
}
