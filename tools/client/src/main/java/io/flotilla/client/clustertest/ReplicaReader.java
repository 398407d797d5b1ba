package io.flotilla.client.clustertest;

import io.flotilla.check.live.Ledger;
import io.flotilla.check.live.Reading;
import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.FetchLimits;
import io.flotilla.client.records.FetchedBatches;
import io.flotilla.client.topics.Offsets;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.fetched.AbortedBatches;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Reads every replica that one broker has, from its first offset, whether it leads or follows. */
final class ReplicaReader extends Worker {
    /** The last that names topics. Followers answer from version 11 on. */
    private static final int MAX_VERSION = 12;

    private static final int WAIT_MS = 250;
    private static final int PARTITION_BYTES = 1 << 20;
    private static final int MAX_BYTES = 4 << 20;

    private final int broker;
    private final Placement placement;
    private final Map<TopicPartition, Ledger> ledgers;
    private final Map<TopicPartition, Replica> replicas = new ConcurrentHashMap<>();
    private boolean knowsAddress;
    private int fetches;

    /** How far one replica is read. Any thread may ask. */
    static final class Replica {
        final Reading reading;
        private long position;
        private volatile boolean atEnd;

        private Replica(Reading reading) {
            this.reading = reading;
        }

        /** Whether the last fetch reached the high watermark. */
        boolean isAtEnd() {
            return atEnd;
        }
    }

    ReplicaReader(
            Supplier<KafkaClient> connections, int broker, Placement placement, Map<TopicPartition, Ledger> ledgers) {
        super(connections);
        this.broker = broker;
        this.placement = placement;
        this.ledgers = ledgers;
    }

    Optional<Replica> replica(TopicPartition partition) {
        return Optional.ofNullable(replicas.get(partition));
    }

    @Override
    void step(KafkaClient kafka) {
        followMoves();
        if (replicas.isEmpty()) {
            KafkaClient.pause(WAIT_MS);
            return;
        }
        FetchResponse response;
        try {
            if (!knowsAddress) {
                kafka.metadata(List.of(), false);
            }
            response = kafka.connection(broker)
                    .callUpTo(MAX_VERSION, request(), FetchResponse.class, WAIT_MS + TIMEOUT_MS);
            ClientException.check(response.errorCode(), "reading from broker " + broker, null);
            knowsAddress = true;
        } catch (ClientException e) {
            knowsAddress = false;
            replicas.values().forEach(replica -> replica.atEnd = false);
            throw e;
        }
        // One partition's error must not keep the others' records from being read.
        response.responses().forEach(topic -> topic.partitions().forEach(answer -> read(topic.topic(), answer)));
        response.responses()
                .forEach(topic -> topic.partitions().forEach(answer -> check(kafka, topic.topic(), answer)));
        succeeded();
    }

    private void followMoves() {
        ledgers.forEach((partition, ledger) -> {
            if (placement.replicas(partition).contains(broker)) {
                replicas.computeIfAbsent(partition, added -> new Replica(ledger.open("broker " + broker, false)));
            } else {
                Optional.ofNullable(replicas.remove(partition)).ifPresent(moved -> moved.reading.close());
            }
        });
    }

    private FetchRequest request() {
        // The first partitions may use up the limit, so they take turns.
        List<TopicPartition> partitions = new ArrayList<>(replicas.keySet());
        Collections.rotate(partitions, fetches++);
        // MAX_VERSION names topics, and sends no ids.
        return new FetchLimits(Isolation.READ_COMMITTED, WAIT_MS, MAX_BYTES, PARTITION_BYTES)
                .request(
                        partitions,
                        partition -> Objects.requireNonNull(replicas.get(partition)).position,
                        topic -> new UUID(0, 0));
    }

    private void read(String topic, FetchResponse.Partition answer) {
        TopicPartition partition = new TopicPartition(topic, answer.partitionIndex());
        Replica replica = replicas.get(partition);
        if (replica == null) {
            return;
        }
        AbortedBatches aborted = new AbortedBatches(answer);
        FetchedBatches.forEach(partition, answer.records(), batch -> {
            if (!aborted.hides(batch)) {
                FetchedBatches.forEachRecord(partition, batch, record -> {
                    if (record.offset() >= replica.position) {
                        replica.reading.accept(record.offset(), Objects.requireNonNullElse(record.valueText(), ""));
                    }
                    return true;
                });
            }
            replica.position = Math.max(replica.position, batch.nextOffset());
            return true;
        });
        replica.atEnd = answer.errorCode() == 0 && replica.position >= answer.highWatermark();
    }

    /** Skips to the log's start if records were deleted, so that they count as lost. Kafka names it only in ListOffsets. */
    private void skipDeleted(KafkaClient kafka, TopicPartition partition) {
        long start = Objects.requireNonNull(
                new Offsets(kafka).at(List.of(partition), new Position.Start()).get(partition));
        replica(partition).ifPresent(replica -> replica.position = Math.max(replica.position, start));
    }

    private void check(KafkaClient kafka, String topic, FetchResponse.Partition answer) {
        if (answer.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
            skipDeleted(kafka, new TopicPartition(topic, answer.partitionIndex()));
        }
        String doing = "reading " + topic + "-" + answer.partitionIndex() + " from broker " + broker;
        kafka.check(answer.errorCode(), doing, null, Operation.READ.onTopic(topic));
    }

    @Override
    void end() {
        replicas.values().forEach(replica -> replica.reading.close());
    }
}
