package io.flotilla.broker.api.txn;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.txn.ProducerEpoch;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.broker.txn.TxnPartition;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * AddPartitionsToTxn. Clients of the first protocol send up to v3, and v2 knows PRODUCER_FENCED. Partition leaders send v4 and later, to
 * verify a write or to add its partition (KIP-890). Either all partitions of a transaction are added or none.
 */
@NullMarked
public final class AddPartitionsToTxnHandler implements Handler<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse> {
    private static final int FENCED_SINCE = 2;
    private static final int FROM_BROKERS_SINCE = 4;

    private final TransactionCoordinators coordinators;
    private final MetadataCache metadata;

    public AddPartitionsToTxnHandler(TransactionCoordinators coordinators, MetadataCache metadata) {
        this.coordinators = coordinators;
        this.metadata = metadata;
    }

    /** Returns whether a request names a partition that this broker's metadata lacks, perhaps only because it lags. */
    public boolean namesUnknownPartition(RequestContext context, AddPartitionsToTxnRequest request) {
        MetadataImage image = metadata.image();
        return transactions(context, request).stream()
                .flatMap(transaction -> partitions(transaction).stream())
                .anyMatch(partition -> partition.idIn(image) == null);
    }

    /**
     * Returns whether a producer would hear that a partition is unknown. One that may not write to the topic must not learn whether it
     * exists, and a broker's request carries other transactions too.
     */
    public boolean tellsProducerOfUnknownPartition(RequestContext context, AddPartitionsToTxnRequest request) {
        MetadataImage image = metadata.image();
        return context.apiVersion() < FROM_BROKERS_SINCE
                && context.permissions()
                        .has(Operation.WRITE, ResourceType.TRANSACTIONAL_ID, request.v3AndBelowTransactionalId())
                && partitions(transactions(context, request).get(0)).stream()
                        .anyMatch(partition -> partition.idIn(image) == null
                                && context.permissions().has(Operation.WRITE, ResourceType.TOPIC, partition.topic()));
    }

    @Override
    public CompletableFuture<AddPartitionsToTxnResponse> handle(
            RequestContext context, AddPartitionsToTxnRequest request) {
        if (context.apiVersion() >= FROM_BROKERS_SINCE) {
            Access.demand(context, Operation.CLUSTER_ACTION, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        } else {
            Access.demand(context, Operation.WRITE, ResourceType.TRANSACTIONAL_ID, request.v3AndBelowTransactionalId());
        }
        return Futures.gatherInSlices(
                        context.loop(),
                        transactions(context, request),
                        transaction ->
                                run(context, transaction).thenApply(errors -> result(context, transaction, errors)))
                .thenApply(results -> response(context, results).build());
    }

    /** The rights depend on the version: later ones are for brokers. */
    @Override
    public Access<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public AddPartitionsToTxnResponse error(
            RequestContext context, AddPartitionsToTxnRequest request, ErrorCode error, String message) {
        if (context.apiVersion() >= FROM_BROKERS_SINCE) {
            return AddPartitionsToTxnResponse.builder().errorCode(error.code()).build();
        }
        List<AddPartitionsToTxnResponse.Transaction> results = transactions(context, request).stream()
                .map(transaction -> result(
                        context,
                        transaction,
                        Collections.nCopies(partitions(transaction).size(), error)))
                .toList();
        return response(context, results).build();
    }

    /** Returns one error for each partition, in order. */
    private CompletableFuture<List<ErrorCode>> run(
            RequestContext context, AddPartitionsToTxnRequest.Transaction transaction) {
        boolean fromBroker = context.apiVersion() >= FROM_BROKERS_SINCE;
        MetadataImage image = metadata.image();
        List<TxnPartition> partitions = partitions(transaction);
        List<ErrorCode> problems = partitions.stream()
                .map(each ->
                        fromBroker || context.permissions().check(Operation.WRITE, ResourceType.TOPIC, each.topic())
                                ? problem(each, image, fromBroker)
                                : ErrorCode.TOPIC_AUTHORIZATION_FAILED)
                .toList();
        if (problems.stream().anyMatch(error -> error != ErrorCode.OPERATION_NOT_ATTEMPTED)) {
            return CompletableFuture.completedFuture(problems);
        }
        String id = transaction.transactionalId();
        ProducerEpoch client = new ProducerEpoch(transaction.producerId(), transaction.producerEpoch());
        Function<ErrorCode, List<ErrorCode>> forAll = error -> Collections.nCopies(partitions.size(), error);
        if (transaction.verifyOnly()) {
            return coordinators.run(
                    id, machine -> machine.verifyPartitions(id, client, partitions, transaction.markerTerm()), forAll);
        }
        return coordinators
                .run(id, machine -> machine.addPartitions(id, client, partitions, fromBroker, transaction.markerTerm()))
                .thenApply(result -> forAll.apply(result.error()));
    }

    /** Returns why a partition cannot join a transaction; OPERATION_NOT_ATTEMPTED if it can. */
    private static ErrorCode problem(TxnPartition partition, MetadataImage image, boolean fromBroker) {
        if (TopicNames.isInternal(partition.topic())
                && !(fromBroker && partition.topic().equals(TopicNames.CONSUMER_OFFSETS))) {
            return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        }
        TopicInfo topic = image.topic(partition.topic());
        if (topic != null && image.isReserved(topic)) {
            return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        }
        return partition.idIn(image) == null ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.OPERATION_NOT_ATTEMPTED;
    }

    private static List<AddPartitionsToTxnRequest.Transaction> transactions(
            RequestContext context, AddPartitionsToTxnRequest request) {
        if (context.apiVersion() >= FROM_BROKERS_SINCE) {
            return request.transactions();
        }
        return List.of(new AddPartitionsToTxnRequest.Transaction(
                request.v3AndBelowTransactionalId(),
                request.v3AndBelowProducerId(),
                request.v3AndBelowProducerEpoch(),
                false,
                request.v3AndBelowTopics().stream()
                        .map(topic -> new AddPartitionsToTxnRequest.Topic(topic.name(), topic.partitions()))
                        .toList(),
                -1));
    }

    private static List<TxnPartition> partitions(AddPartitionsToTxnRequest.Transaction transaction) {
        List<TxnPartition> partitions = new ArrayList<>();
        for (AddPartitionsToTxnRequest.Topic topic : transaction.topics()) {
            topic.partitions().forEach(index -> partitions.add(new TxnPartition(topic.name(), index)));
        }
        return partitions;
    }

    private static AddPartitionsToTxnResponse.Transaction result(
            RequestContext context, AddPartitionsToTxnRequest.Transaction transaction, List<ErrorCode> errors) {
        Iterator<ErrorCode> next = errors.iterator();
        List<AddPartitionsToTxnResponse.Topic> topics = new ArrayList<>();
        for (AddPartitionsToTxnRequest.Topic topic : transaction.topics()) {
            List<AddPartitionsToTxnResponse.Partition> partitions = new ArrayList<>();
            for (int index : topic.partitions()) {
                partitions.add(new AddPartitionsToTxnResponse.Partition(
                        index, Fencing.code(next.next(), context, FENCED_SINCE)));
            }
            topics.add(new AddPartitionsToTxnResponse.Topic(topic.name(), partitions));
        }
        return new AddPartitionsToTxnResponse.Transaction(transaction.transactionalId(), topics);
    }

    private static AddPartitionsToTxnResponse.Builder response(
            RequestContext context, List<AddPartitionsToTxnResponse.Transaction> results) {
        if (context.apiVersion() >= FROM_BROKERS_SINCE) {
            return AddPartitionsToTxnResponse.builder().resultsByTransaction(results);
        }
        return AddPartitionsToTxnResponse.builder()
                .resultsByTopicV3AndBelow(results.get(0).topicResults().stream()
                        .map(topic -> new AddPartitionsToTxnResponse.OldTopic(
                                topic.name(),
                                topic.resultsByPartition().stream()
                                        .map(each -> new AddPartitionsToTxnResponse.OldPartition(
                                                each.partitionIndex(), each.partitionErrorCode()))
                                        .toList()))
                        .toList());
    }
}
