package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Partial;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeProducersResponse;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.DescribeTransactionsResponse;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.ListTransactionsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.WriteTxnMarkersRequest;
import io.flotilla.wire.message.WriteTxnMarkersResponse;
import io.flotilla.wire.text.Amounts;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Lists, describes and aborts transactions. Every method throws {@link ClientException} when it fails. For one thread. */
@NullMarked
public final class Transactions {
    /** The state of a transaction that has written and is not decided. */
    public static final String ONGOING = "Ongoing";

    /** Kafka's names of the states that a transactional id can be listed in. */
    public static final List<String> STATES = List.of(
            "Empty", ONGOING, "PrepareCommit", "PrepareAbort", "PrepareEpochFence", "CompleteCommit", "CompleteAbort");

    private static final String LIST = "the list of transactions";
    private static final Set<String> ENDED = Set.of("Empty", "CompleteCommit", "CompleteAbort");

    private final KafkaClient client;

    public Transactions(KafkaClient client) {
        this.client = client;
    }

    /** A transactional id in a listing; {@code coordinator} is a broker id. */
    public record Listed(String id, String state, long producerId, int coordinator) {}

    /**
     * A transactional id as its coordinator knows it.
     *
     * @param startTimeMs when the latest transaction began, in milliseconds since the epoch; negative if none has
     * @param partitions those that still need the transaction's marker, sorted
     */
    public record Transaction(
            String id,
            String state,
            long producerId,
            short producerEpoch,
            int coordinator,
            int timeoutMs,
            long startTimeMs,
            List<TopicPartition> partitions) {
        public Preview previewAbort() {
            return Preview.of("Consumers with read_committed skip what the open transaction of %s has written to %s."
                            .formatted(id, Amounts.count(partitions.size(), "partition")))
                    .withNote("Its producer is fenced: the application gets an error, and must create a new producer.");
        }

        /** Whether a transaction has begun, and not all of its markers are written. */
        public boolean isOpen() {
            return !ENDED.contains(state);
        }
    }

    /** A transaction that has records, but no marker, in one partition. */
    public record Open(long startOffset, long producerId, short producerEpoch, int coordinatorEpoch) {}

    /** Lists the transactional ids of all brokers, sorted. An empty filter matches all. */
    public List<Listed> list(List<String> states, List<Long> producerIds) {
        ListTransactionsRequest request = ListTransactionsRequest.builder()
                .stateFilters(states)
                .producerIdFilters(producerIds)
                .build();
        return client
                .retrying(() ->
                        client.brokers().askAll(probe -> list(probe, request)).requireAll())
                .orWarn(LIST)
                .values()
                .stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Listed::id))
                .toList();
    }

    private static List<Listed> list(BrokerProbe probe, ListTransactionsRequest request) {
        int broker = probe.id();
        ListTransactionsResponse response = probe.askPatiently(request);
        ClientException.check(response.errorCode(), "listing the transactions of broker " + broker, null);
        return response.transactionStates().stream()
                .map(one -> new Listed(one.transactionalId(), one.transactionState(), one.producerId(), broker))
                .toList();
    }

    /** Describes the open transactions, oldest first, with two requests to each broker. Does not wait for brokers that are down. */
    public Partial<Transaction> describeOpen() {
        ListTransactionsRequest request = ListTransactionsRequest.builder()
                .stateFilters(
                        STATES.stream().filter(state -> !ENDED.contains(state)).toList())
                .build();
        return Partial.fromCoordinators(client, "__transaction_state", LIST, probe -> {
                    List<String> ids =
                            list(probe, request).stream().map(Listed::id).toList();
                    return describe(probe.id(), ids, asked -> probe.askPatiently(asked)).stream()
                            .filter(Transaction::isOpen)
                            .toList();
                })
                .sorted(Comparator.comparingLong(Transaction::startTimeMs));
    }

    /** Describes a transactional id; empty if the coordinator does not know it. */
    public Optional<Transaction> describe(String id) {
        return client
                .brokers()
                .askTransactionCoordinator(
                        id, coordinator -> describe(coordinator, List.of(id), asked -> client.call(coordinator, asked)))
                .stream()
                .findFirst();
    }

    private List<Transaction> describe(
            int coordinator,
            List<String> ids,
            Function<DescribeTransactionsRequest, DescribeTransactionsResponse> send) {
        if (ids.isEmpty()) {
            return List.of();
        }
        DescribeTransactionsRequest request =
                DescribeTransactionsRequest.builder().transactionalIds(ids).build();
        return send.apply(request).transactionStates().stream()
                .filter(found -> found.errorCode() != ErrorCode.TRANSACTIONAL_ID_NOT_FOUND.code())
                .map(found -> transaction(found, coordinator))
                .toList();
    }

    private Transaction transaction(DescribeTransactionsResponse.Transaction found, int coordinator) {
        client.check(
                found.errorCode(),
                "describing transactional id " + found.transactionalId(),
                null,
                Operation.DESCRIBE.onTransactionalId(found.transactionalId()));
        List<TopicPartition> partitions = found.topics().stream()
                .flatMap(topic -> TopicPartition.all(topic.topic(), topic.partitions()))
                .sorted()
                .toList();
        return new Transaction(
                found.transactionalId(),
                found.transactionState(),
                found.producerId(),
                found.producerEpoch(),
                coordinator,
                found.transactionTimeoutMs(),
                found.transactionStartTimeMs(),
                partitions);
    }

    /** Raises the epoch of a transactional id, which fences its producer and aborts its ongoing transaction. */
    public void fence(Transaction transaction) {
        InitProducerIdRequest request = InitProducerIdRequest.builder()
                .transactionalId(transaction.id())
                .transactionTimeoutMs(transaction.timeoutMs())
                .build();
        client.brokers().askTransactionCoordinator(transaction.id(), coordinator -> {
            InitProducerIdResponse response = client.call(coordinator, request);
            client.check(
                    response.errorCode(),
                    "fencing the producer of " + transaction.id(),
                    null,
                    Operation.WRITE.onTransactionalId(transaction.id()));
            return response;
        });
    }

    /** Lists the transactions that are open at a partition's leader, oldest first. */
    public List<Open> open(TopicPartition partition) {
        return producers(partition).stream()
                .filter(producer -> producer.currentTxnStartOffset() >= 0)
                .map(producer -> new Open(
                        producer.currentTxnStartOffset(),
                        producer.producerId(),
                        (short) producer.producerEpoch(),
                        producer.coordinatorEpoch()))
                .sorted(Comparator.comparingLong(Open::startOffset))
                .toList();
    }

    /** Lists the producers that a partition's leader remembers. */
    public List<DescribeProducersResponse.Producer> producers(TopicPartition partition) {
        DescribeProducersRequest request = DescribeProducersRequest.builder()
                .topics(List.of(DescribeProducersRequest.Topic.builder()
                        .name(partition.topic())
                        .partitionIndexes(List.of(partition.partition()))
                        .build()))
                .build();
        return client.retrying(() -> {
            DescribeProducersResponse.Partition found = client.call(leader(partition), request)
                    .topics()
                    .get(0)
                    .partitions()
                    .get(0);
            client.check(
                    found.errorCode(),
                    "describing the producers of " + partition,
                    found.errorMessage(),
                    Operation.READ.onTopic(partition.topic()));
            return found.activeProducers();
        });
    }

    /** Finds the transactional id whose coordinator will still end a producer's transaction in a partition. */
    public Optional<Transaction> owner(TopicPartition partition, long producerId) {
        return list(List.of(), List.of(producerId)).stream()
                .flatMap(listed -> describe(listed.id()).stream())
                .filter(found -> found.isOpen() && found.partitions().contains(partition))
                .findFirst();
    }

    /** Writes an abort marker to one partition, without the coordinator. */
    public void writeAbortMarker(TopicPartition partition, Open open) {
        WriteTxnMarkersRequest request = WriteTxnMarkersRequest.builder()
                .markers(List.of(WriteTxnMarkersRequest.Marker.builder()
                        .producerId(open.producerId())
                        .producerEpoch(open.producerEpoch())
                        .transactionResult(false)
                        .coordinatorEpoch(Math.max(0, open.coordinatorEpoch()))
                        .topics(List.of(WriteTxnMarkersRequest.Topic.builder()
                                .name(partition.topic())
                                .partitionIndexes(List.of(partition.partition()))
                                .build()))
                        .build()))
                .build();
        client.retrying(() -> {
            WriteTxnMarkersResponse response = client.call(leader(partition), request);
            short code = response.markers()
                    .get(0)
                    .topics()
                    .get(0)
                    .partitions()
                    .get(0)
                    .errorCode();
            client.check(code, "writing an abort marker to " + partition, null, Operation.ALTER.onCluster());
            return response;
        });
    }

    private int leader(TopicPartition partition) {
        List<MetadataResponse.Partition> all =
                new Topics(client).describe(partition.topic()).partitions();
        int leader = all.stream()
                .filter(one -> one.partitionIndex() == partition.partition())
                .findFirst()
                .orElseThrow(() -> ClientException.fatal("%s has no partition %d; it has %d, counted from 0"
                        .formatted(partition.topic(), partition.partition(), all.size())))
                .leaderId();
        if (leader < 0) {
            throw ClientException.of(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "looking for the leader of " + partition,
                    "it has none; `flotilla partition explain " + partition + "` says why");
        }
        return leader;
    }
}
