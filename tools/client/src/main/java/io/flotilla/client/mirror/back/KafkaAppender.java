package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.records.ProducerIdentity;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.WriteTxnMarkersRequest;
import io.flotilla.wire.message.WriteTxnMarkersResponse;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Appends batches and fillers to Kafka, and checks where each one lands. It never repeats a request: after a failure, only Kafka's end
 * says what arrived. For one thread.
 *
 * <p>A filler is a commit marker without a transaction. It goes straight to the leader, because a coordinator sends a marker again after
 * a failover, and the second one would take a record's offset.
 */
final class KafkaAppender {
    static final String MARKERS_DENIED =
            "filling offsets without a record needs ALTER on Kafka's cluster, or CLUSTER_ACTION before Kafka 3.8; grant it there";

    // Later versions belong to the second transaction protocol.
    private static final int PRODUCE_VERSION = 11;
    private static final int MARKERS_VERSION = 1;

    private static final int MAX_FILLERS_PER_PARTITION = 200;
    private static final int MAX_FILLERS = 2_000;

    /** A new epoch cures these. Kafka forgets a producer whose records have old timestamps. */
    private static final Set<ErrorCode> PRODUCER_ERRORS = Set.of(
            ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, ErrorCode.UNKNOWN_PRODUCER_ID, ErrorCode.INVALID_PRODUCER_EPOCH);

    private final ClusterView kafka;
    private final WriteLease lease;

    KafkaAppender(ClusterView kafka, WriteLease lease) {
        this.kafka = kafka;
        this.lease = lease;
    }

    /** Asks for a marker in a partition that cannot exist, so nothing is written. */
    boolean mayFill(String topic) {
        var request = new WriteTxnMarkersRequest(
                List.of(marker(ProducerIdentity.NONE, List.of(new TopicPartition(topic, Integer.MAX_VALUE)))));
        return kafka.client.call(request).markers().stream()
                .flatMap(marker -> marker.topics().stream())
                .flatMap(each -> each.partitions().stream())
                .noneMatch(each -> each.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
    }

    /** Blocks those of the partitions that have grown on Kafka. */
    void checkEnds(List<ReturnPartition> partitions) {
        kafka.highWatermarks(partitions, ReturnPartition::fail)
                .forEach((partition, end) -> expect(partition, partition.kafkaEnd(), end));
    }

    /** Writes each partition's next batch, and then its next fillers. Returns false if nothing was left. */
    boolean step(List<PendingWrites> pending) {
        lease.renewIfDue();
        Map<TopicPartition, PendingWrites> batches = startingWith(pending, write -> write.batch() != null);
        produce(batches);
        lease.renewIfDue();
        Map<TopicPartition, PendingWrites> fillers = startingWith(pending, write -> write.batch() == null);
        fill(fillers);
        return !batches.isEmpty() || !fillers.isEmpty();
    }

    private static Map<TopicPartition, PendingWrites> startingWith(
            List<PendingWrites> pending, Predicate<PendingWrites.Write> kind) {
        return pending.stream()
                .filter(each -> each.partition.isOpen() && !each.writes.isEmpty() && kind.test(each.writes.getFirst()))
                .collect(Collectors.toMap(each -> each.partition.id, each -> each));
    }

    /** Leaves out those that have failed meanwhile. */
    private static List<ReturnPartition> partitions(Map<TopicPartition, PendingWrites> due) {
        return due.values().stream()
                .map(each -> each.partition)
                .filter(ReturnPartition::isOpen)
                .toList();
    }

    private void produce(Map<TopicPartition, PendingWrites> due) {
        Function<List<TopicPartition>, ApiMessage> request = led -> ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(kafka.client.timeoutMs())
                .topicData(TopicPartition.nest(
                        led,
                        id -> new ProduceRequest.Partition(
                                id.partition(), nextBatch(Objects.requireNonNull(due.get(id)))),
                        (topic, partitions) -> ProduceRequest.Topic.builder()
                                .name(topic)
                                .partitionData(partitions)
                                .build()))
                .build();
        for (var response : kafka.askLeaders(
                partitions(due), PRODUCE_VERSION, request, ProduceResponse.class, ReturnPartition::fail)) {
            for (var topic : response.responses()) {
                for (var answer : topic.partitionResponses()) {
                    PendingWrites pending =
                            Objects.requireNonNull(due.get(new TopicPartition(topic.name(), answer.index())));
                    check(pending.partition, answer.errorCode(), answer.errorMessage());
                    if (expect(pending.partition, pending.partition.kafkaEnd(), answer.baseOffset())) {
                        pending.written(pending.writes.getFirst().offsets());
                    }
                }
            }
        }
    }

    private ByteBuf nextBatch(PendingWrites pending) {
        ByteBuf bytes = Objects.requireNonNull(pending.writes.getFirst().batch());
        RecordBatch batch = new RecordBatch().wrap(bytes, bytes.readerIndex());
        ProducerIdentity producer = lease.producer();
        batch.reassign(producer.id(), producer.epoch(), lease.takeSequence(pending.partition.id, batch.recordCount()));
        return bytes;
    }

    private void fill(Map<TopicPartition, PendingWrites> due) {
        Map<TopicPartition, Long> counts = new HashMap<>();
        due.forEach((id, pending) -> counts.put(
                id,
                Math.min(
                        pending.writes.getFirst().offsets(),
                        Math.min(MAX_FILLERS_PER_PARTITION, 1 + MAX_FILLERS / due.size()))));
        Function<List<TopicPartition>, ApiMessage> request =
                led -> new WriteTxnMarkersRequest(IntStream.range(0, MAX_FILLERS_PER_PARTITION)
                        .mapToObj(done -> led.stream()
                                .filter(id -> counts.getOrDefault(id, 0L) > done)
                                .toList())
                        .takeWhile(partitions -> !partitions.isEmpty())
                        .map(partitions -> marker(lease.producer(), partitions))
                        .toList());
        kafka
                .askLeaders(
                        partitions(due), MARKERS_VERSION, request, WriteTxnMarkersResponse.class, ReturnPartition::fail)
                .stream()
                .flatMap(response -> response.markers().stream())
                .flatMap(marker -> marker.topics().stream())
                .forEach(topic -> {
                    for (var answer : topic.partitions()) {
                        TopicPartition id = new TopicPartition(topic.name(), answer.partitionIndex());
                        check(Objects.requireNonNull(due.get(id)).partition, answer.errorCode(), null);
                    }
                });
        // The response has no offsets, and one error code for all markers of a partition.
        Map<ReturnPartition, Long> ends = kafka.highWatermarks(partitions(due), ReturnPartition::fail);
        due.forEach((id, pending) -> {
            long count = counts.getOrDefault(id, 0L);
            if (expect(
                    pending.partition,
                    pending.partition.kafkaEnd() + count,
                    ends.getOrDefault(pending.partition, -1L))) {
                pending.written(count);
            }
        });
    }

    private static WriteTxnMarkersRequest.Marker marker(ProducerIdentity producer, List<TopicPartition> partitions) {
        return WriteTxnMarkersRequest.Marker.builder()
                .producerId(producer.id())
                .producerEpoch(producer.epoch())
                .transactionResult(true)
                .topics(TopicPartition.nest(partitions, TopicPartition::partition, WriteTxnMarkersRequest.Topic::new))
                .build();
    }

    /** Returns whether the partition is still open. */
    private static boolean expect(ReturnPartition partition, long expected, long actual) {
        if (!partition.isOpen()) {
            return false;
        }
        if (actual < expected) {
            partition.fail(ClientException.network(
                    "Kafka's %s ends at offset %d instead of %d".formatted(partition.id, actual, expected)));
        } else if (actual > expected) {
            partition.blockForStrayProducer("it reached offset %d instead of %d".formatted(actual, expected));
        }
        return partition.isOpen();
    }

    private static void check(ReturnPartition partition, short code, @Nullable String detail) {
        ErrorCode error = ErrorCode.of(code);
        if (error == ErrorCode.NONE) {
            return;
        }
        if (PRODUCER_ERRORS.contains(error) || (error.isRetriable() && error != ErrorCode.CORRUPT_MESSAGE)) {
            partition.fail(ClientException.network("writing " + partition.id + " to Kafka: " + error.message()));
            return;
        }
        String advice = switch (error) {
            case CLUSTER_AUTHORIZATION_FAILED -> MARKERS_DENIED;
            case TOPIC_AUTHORIZATION_FAILED ->
                "allow this user WRITE on the topic there, and remove any denial for User:*";
            case MESSAGE_TOO_LARGE -> "raise the topic's max.message.bytes there";
            case INVALID_TIMESTAMP -> "raise the topic's message.timestamp.*.max.ms there";
            default -> Objects.requireNonNullElse(detail, error.message());
        };
        partition.block("Kafka refused offset %d (%s): %s".formatted(partition.kafkaEnd(), error, advice));
    }
}
