package io.flotilla.broker.api.data;

import io.flotilla.broker.clients.ConnectionUsage;
import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.SchemasTopic;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable.Leader;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.Steps;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.txnpartition.VerifiedAppends;
import io.flotilla.broker.validation.CheckedAppends;
import io.flotilla.broker.validation.CheckedAppends.Verdict;
import io.flotilla.broker.validation.RecordChecker;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.RefusalPhrases;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordProbe;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Produce (0), versions 3 to 13: appends one batch to each partition. Whatever {@code acks} says, a record is acknowledged
 * once it is committed: on the disks of a majority of replicas; {@code acks=all} also waits for {@code min.insync.replicas}.
 * With {@code acks=0} there is no response; upon any error the
 * connection is closed, as Kafka does it, so that the producer looks for the leader anew. A batch of a transaction is appended
 * once its coordinator agrees; from v12 on it also adds the partition to the transaction (KIP-890).
 */
public final class ProduceHandler implements Handler<ProduceRequest, ProduceResponse> {
    private static final Logger LOG = LoggerFactory.getLogger(ProduceHandler.class);

    /** As Kafka has it: internal topics are written to by brokers, and by tools that say they know what they do. */
    private static final String ADMIN_CLIENT_ID = "__admin_client";

    private final Partitions partitions;
    private final VerifiedAppends transactions;
    private final CheckedAppends checks;
    private final Clock clock;
    private final LogThrottle logThrottle;

    public ProduceHandler(Partitions partitions, VerifiedAppends transactions, CheckedAppends checks, Clock clock) {
        this.checks = checks;
        this.transactions = transactions;
        this.partitions = partitions;
        this.clock = clock;
        this.logThrottle = new LogThrottle(clock);
    }

    @Override
    public CompletableFuture<ProduceResponse> handle(RequestContext context, ProduceRequest request) {
        if (request.acks() < -1 || request.acks() > 1) {
            throw new ApiException(ErrorCode.INVALID_REQUIRED_ACKS, "acks is " + request.acks() + ", not -1, 0 or 1");
        }
        Answers answers = new Answers(context, request);
        try {
            produce(context, request, answers);
        } finally {
            answers.isDispatched = true;
            answers.elsewhere.post();
        }
        answers.completeIfEmpty();
        return answers.future;
    }

    private void produce(RequestContext context, ProduceRequest request, Answers answers) {
        MetadataImage image = partitions.image();
        long deadline = clock.nanoTime() + request.timeoutMs() * 1_000_000L;
        int slot = 0;
        for (ProduceRequest.Topic topic : request.topicData()) {
            TopicInfo info = Partitions.topic(image, topic.name(), topic.topicId());
            boolean byId = !Message.ZERO_UUID.equals(topic.topicId());
            boolean allowed = Partitions.allows(context.permissions(), Operation.WRITE, info, topic.name(), byId);
            boolean forbidden = info != null
                    && info.internal()
                    && (request.transactionalId() != null || !ADMIN_CLIENT_ID.equals(context.clientId()));
            ProduceResult refusal = allowed && info != null ? refusal(image, info) : null;
            for (ProduceRequest.Partition partition : topic.partitionData()) {
                if (refusal != null) {
                    answers.set(slot++, null, refusal);
                    continue;
                }
                Partitions.Found found = !allowed
                        ? Partitions.Found.DENIED
                        : forbidden && info.hasPartition(partition.index())
                                ? new Partitions.Found(null, null, ErrorCode.INVALID_TOPIC_EXCEPTION)
                                : partitions.find(info, byId, partition.index());
                produce(context, info, partition, found, deadline, slot++, answers);
            }
        }
    }

    /** Returns why no producer may write to a topic, or null. */
    private static ProduceResult refusal(MetadataImage image, TopicInfo topic) {
        if (image.isReserved(topic)) {
            return ProduceResult.failed(
                    ErrorCode.INVALID_TOPIC_EXCEPTION, SchemasTopic.RESERVED + "; use its REST API");
        }
        return ClosedTopic.isClosed(topic.configs()) ? ProduceResult.closed(ClosedTopic.refusal(topic.name())) : null;
    }

    private void produce(
            RequestContext context,
            TopicInfo topic,
            ProduceRequest.Partition partition,
            Partitions.Found found,
            long deadlineNanos,
            int slot,
            Answers answers) {
        if (found.error() != ErrorCode.NONE) {
            answers.set(slot, found.id(), ProduceResult.failed(found.error(), null));
            return;
        }
        ByteBuf records = partition.records();
        if (records == null) {
            answers.set(slot, found.id(), ProduceResult.failed(ErrorCode.INVALID_RECORD, "no records"));
            return;
        }
        if (!context.permissions().isUnlimited() && isMarkedAsLetters(records)) {
            answers.set(
                    slot,
                    found.id(),
                    ProduceResult.failed(ErrorCode.INVALID_RECORD, "its producer epoch marks a broker's dead letters"));
            return;
        }
        ReplicaView replica = found.replica();
        RecordChecker.Check quick = checks.begin(topic.name(), replica);
        boolean accepted = answers.validation.acceptsAtOnce(records, replica.limits(), probe(quick));
        if (accepted && checks.mayPass(context, replica, quick)) {
            append(topic, found, records.retainedSlice(), deadlineNanos, slot, answers);
            return;
        }
        RecordChecker.Check schemas = accepted ? quick : checks.begin(topic.name(), replica);
        long sinceNanos = clock.nanoTime();
        CompletableFuture<Verdict> judged = accepted
                ? CompletableFuture.completedFuture(new Verdict(records.retainedSlice(), null))
                : answers.validation.onWorker(records, replica, probe(schemas));
        checks.submit(new CheckedAppends.Append(
                context,
                replica,
                judged,
                schemas,
                (verdict, failure) -> Steps.take(answers.future, () -> {
                    if (failure != null) {
                        answers.future.completeExceptionally(failure);
                    } else if (verdict.refusal() != null) {
                        answers.set(slot, found.id(), verdict.refusal());
                    } else {
                        long extendedNanos = deadlineNanos + clock.nanoTime() - sinceNanos;
                        append(topic, found, verdict.batch(), extendedNanos, slot, answers);
                    }
                })));
    }

    /** A redrive trusts the mark, and writes the letters' jobs with its own user's rights. */
    private static boolean isMarkedAsLetters(ByteBuf records) {
        return records.readableBytes() >= RecordBatch.HEADER_BYTES
                && new RecordBatch().wrap(records, records.readerIndex()).producerEpoch()
                        == DeadLetterHeaders.BROKER_EPOCH;
    }

    private static RecordProbe probe(RecordChecker.Check schemas) {
        return schemas == null ? null : schemas.probe();
    }

    private void append(
            TopicInfo topic, Partitions.Found found, ByteBuf batch, long deadlineNanos, int slot, Answers answers) {
        ReplicaView replica = found.replica();
        Acks acks = answers.request.acks() == -1 ? Acks.ALL : Acks.MAJORITY;
        String transactionalId = answers.request.transactionalId();
        if (transactionalId != null
                && new RecordBatch().wrap(batch, batch.readerIndex()).isTransactional()) {
            VerifiedAppends.Append append = new VerifiedAppends.Append(
                    transactionalId,
                    topic.name(),
                    batch,
                    answers.context.apiVersion(),
                    acks,
                    deadlineNanos,
                    result -> answers.set(slot, found.id(), result));
            answers.elsewhere.add(
                    replica.appendLoop(),
                    () -> Steps.take(answers.future, () -> transactions.produce(replica, append)));
        } else if (replica.appendLoop().inEventLoop()) {
            replica.writes().produce(batch, acks, deadlineNanos, result -> answers.set(slot, found.id(), result));
        } else {
            answers.elsewhere.add(
                    replica.appendLoop(),
                    () -> Steps.take(
                            answers.future,
                            () -> replica.writes()
                                    .produce(
                                            batch,
                                            acks,
                                            deadlineNanos,
                                            result -> answers.set(slot, found.id(), result))));
        }
        if (answers.isDispatched) {
            answers.elsewhere.post();
        }
    }

    @Override
    public long heldBytes(ProduceRequest request) {
        MetadataImage image = partitions.image();
        long most = 0;
        for (ProduceRequest.Topic topic : request.topicData()) {
            TopicInfo info = Partitions.topic(image, topic.name(), topic.topicId());
            for (ProduceRequest.Partition partition : topic.partitionData()) {
                ReplicaView replica =
                        partitions.find(info, false, partition.index()).replica();
                most = Math.max(most, replica == null ? 0 : replica.heldBytes() + checks.heldBytes(replica));
            }
        }
        return most;
    }

    /** The batches say whether a write is transactional (CVE-2018-17196). The handler checks the topics. */
    @Override
    public Access<ProduceRequest, ProduceResponse> access() {
        return Access.require(ProduceHandler::checkTransactionalId);
    }

    private static ErrorCode checkTransactionalId(Permissions permissions, ProduceRequest request) {
        for (ProduceRequest.Topic topic : request.topicData()) {
            for (ProduceRequest.Partition partition : topic.partitionData()) {
                ByteBuf records = partition.records();
                if (records != null
                        && records.readableBytes() >= RecordBatch.HEADER_BYTES
                        && new RecordBatch()
                                .wrap(records, records.readerIndex())
                                .isTransactional()) {
                    String id = request.transactionalId();
                    return id != null && permissions.check(Operation.WRITE, ResourceType.TRANSACTIONAL_ID, id)
                            ? ErrorCode.NONE
                            : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
                }
            }
        }
        return ErrorCode.NONE;
    }

    @Override
    public ProduceResponse error(RequestContext context, ProduceRequest request, ErrorCode error, String message) {
        Answers answers = new Answers(context, request);
        ProduceResult result = ProduceResult.failed(error, message);
        for (int slot = 0; slot < answers.results.length; slot++) {
            answers.results[slot] = result;
        }
        // With acks=0, an error follows the results that were counted.
        if (request.acks() != 0
                && context.usage() != ConnectionUsage.NONE
                && context.loop().inEventLoop()) {
            answers.count();
        }
        return request.acks() == 0 ? null : answers.response();
    }

    /** Gathers the partitions' results from any loop. Only the last one costs a task on the connection's loop, which answers. */
    private final class Answers {
        private final RequestContext context;
        private final ProduceRequest request;
        private final ProduceValidation validation;
        private final ProduceResult[] results;
        private final PartitionId[] ids;
        private final CompletableFuture<ProduceResponse> future = new CompletableFuture<>();
        /** Appends for other loops, until they are handed over. On the connection's loop. */
        private final TaskBatch elsewhere = new TaskBatch();
        /** Whether {@link #elsewhere} was posted, so that a batch that waited for validation must go alone. */
        private boolean isDispatched;
        /** Counting down also publishes a result to the loop that sees zero. */
        private final AtomicInteger missing;

        Answers(RequestContext context, ProduceRequest request) {
            this.context = context;
            this.request = request;
            this.validation = new ProduceValidation(context.apiVersion(), request.transactionalId(), clock);
            int count = 0;
            for (ProduceRequest.Topic topic : request.topicData()) {
                count += topic.partitionData().size();
            }
            this.results = new ProduceResult[count];
            this.ids = new PartitionId[count];
            this.missing = new AtomicInteger(count);
        }

        void set(int slot, PartitionId id, ProduceResult result) {
            results[slot] = result;
            ids[slot] = id;
            if (missing.decrementAndGet() != 0) {
                return;
            }
            if (context.loop().inEventLoop()) {
                complete();
            } else {
                context.loop().execute(() -> Steps.take(future, this::complete));
            }
        }

        void completeIfEmpty() {
            if (results.length == 0) {
                complete();
            }
        }

        private void complete() {
            // After a failure the request is answered, and its records are released.
            if (!future.isDone()) {
                count();
            }
            if (request.acks() != 0) {
                future.complete(response());
                return;
            }
            for (ProduceResult result : results) {
                if (result.error() != ErrorCode.NONE) {
                    future.completeExceptionally(new ApiException(
                            result.error(),
                            "produce with acks=0 failed: " + result.error().message()));
                    return;
                }
            }
            future.complete(null);
        }

        /** Counts the results toward the topics' usage. On the request's loop. */
        void count() {
            long now = clock.nanoTime();
            int slot = 0;
            for (int t = 0; t < request.topicData().size(); t++) {
                ProduceRequest.Topic topic = request.topicData().get(t);
                for (int p = 0; p < topic.partitionData().size(); p++, slot++) {
                    ErrorCode error = results[slot].error();
                    if (error == ErrorCode.NONE) {
                        ByteBuf batch = topic.partitionData().get(p).records();
                        context.usage()
                                .wrote(
                                        ids[slot].topicId(),
                                        batch.readableBytes(),
                                        RecordBatch.recordCountOf(batch),
                                        now);
                    } else {
                        TopicInfo info = Partitions.topic(partitions.image(), topic.name(), topic.topicId());
                        if (info != null) {
                            context.usage().refused(info.id(), error, now);
                        }
                        logIfClosed(results[slot]);
                    }
                }
            }
        }

        /** Most applications see only a time-out, and librdkafka never shows the message. */
        private void logIfClosed(ProduceResult result) {
            if (RefusalPhrases.refusesWrites(result.message())) {
                logThrottle.log(LOG.atWarn(), "Refused a batch from {}: {}", context.clientAddress(), result.message());
            }
        }

        ProduceResponse response() {
            List<ProduceResponse.Topic> topics =
                    new ArrayList<>(request.topicData().size());
            Map<Integer, ProduceResponse.NodeEndpoint> endpoints = new TreeMap<>();
            int slot = 0;
            for (ProduceRequest.Topic topic : request.topicData()) {
                List<ProduceResponse.Partition> answered =
                        new ArrayList<>(topic.partitionData().size());
                for (ProduceRequest.Partition partition : topic.partitionData()) {
                    answered.add(answer(partition.index(), ids[slot], results[slot], endpoints));
                    slot++;
                }
                topics.add(ProduceResponse.Topic.builder()
                        .name(topic.name())
                        .topicId(topic.topicId())
                        .partitionResponses(answered)
                        .build());
            }
            return ProduceResponse.builder()
                    .responses(topics)
                    .nodeEndpoints(List.copyOf(endpoints.values()))
                    .build();
        }

        /** As in Kafka, a batch that the log itself refuses also learns where the log starts. */
        private long logStartOffset(PartitionId id, ProduceResult result) {
            boolean byLog = switch (result.error()) {
                case OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_TIMESTAMP, INVALID_RECORD -> true;
                case INVALID_PRODUCER_EPOCH -> request.transactionalId() == null;
                default -> false;
            };
            ReplicaView replica = byLog && id != null
                    ? partitions
                            .find(partitions.image().topic(id.topicId()), true, id.partition())
                            .replica()
                    : null;
            return replica == null ? result.logStartOffset() : replica.logStartOffset();
        }

        private ProduceResponse.Partition answer(
                int index, PartitionId id, ProduceResult result, Map<Integer, ProduceResponse.NodeEndpoint> endpoints) {
            ProduceResponse.Partition.Builder answer = ProduceResponse.Partition.builder()
                    .index(index)
                    .errorCode(result.error().code())
                    .baseOffset(result.baseOffset())
                    .logAppendTimeMs(result.logAppendTime())
                    .logStartOffset(logStartOffset(id, result))
                    .errorMessage(result.message());
            if (!result.records().isEmpty()) {
                answer.recordErrors(result.records().stream()
                        .map(record -> new ProduceResponse.RecordError(record.index(), record.reason()))
                        .toList());
            }
            Leader leader = result.error() == ErrorCode.NOT_LEADER_OR_FOLLOWER ? partitions.leader(id) : null;
            if (leader != null && context.apiVersion() >= 10) {
                answer.currentLeader(ProduceResponse.Leader.builder()
                        .leaderId(leader.brokerId())
                        .leaderEpoch(leader.term())
                        .build());
                BrokerInfo broker = partitions.broker(leader.brokerId());
                HostPort address = broker == null ? null : broker.address(context.listener());
                if (address != null) {
                    endpoints.put(
                            broker.id(),
                            ProduceResponse.NodeEndpoint.builder()
                                    .nodeId(broker.id())
                                    .host(address.host())
                                    .port(address.port())
                                    .rack(broker.rack())
                                    .build());
                }
            }
            return answer.build();
        }
    }
}
