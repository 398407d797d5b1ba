package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.record.Compression;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Commits records together with a group's offsets. Each transaction has its own epoch, so a late request cannot end the next one
 * (KAFKA-17754). Failures are {@link ClientException}s. For one thread.
 */
@NullMarked
public final class TransactionalProducer implements AutoCloseable {
    private final KafkaClient client;
    private final String id;
    private final TransactionRequests requests;
    private ProducerIdentity identity = ProducerIdentity.NONE;
    private boolean epochUsed;

    /** The records of a transaction for one topic. Each names its partition, and gets its own batch: a share consumer locks whole batches. */
    public record Write(String topic, List<NewRecord> records, Compression compression) {
        private List<Integer> partitions() {
            return records.stream()
                    .map(record -> Objects.requireNonNull(record.partition()))
                    .distinct()
                    .toList();
        }
    }

    /** A group's offset, with the text that its consumer keeps with it. */
    public record Offset(long offset, String metadata) {}

    /** Fences any other producer with this transactional id, and aborts its open transaction. */
    public TransactionalProducer(KafkaClient client, String id) {
        this.client = client;
        this.id = id;
        this.requests = new TransactionRequests(id);
        try {
            nextEpoch();
        } catch (ClientException e) {
            throw e.needing(Right.Operation.WRITE);
        }
    }

    /** Runs one transaction. The records go last, so that a missing right leaves no aborted records. */
    public void commit(List<Write> writes, String group, Map<TopicPartition, Offset> offsets) {
        if (epochUsed) {
            nextEpoch();
        }
        epochUsed = true;
        client.retry(() -> requests.addOffsets(client, identity, group, offsets));
        for (Write write : writes) {
            client.retry(() -> requests.add(client, identity, write.topic(), write.partitions()));
        }
        for (Write write : writes) {
            try (Producer producer = new Producer(client, write.topic(), write.compression(), id, identity)) {
                write.records().forEach(producer::addAndEndBatch);
                producer.flush();
            }
        }
        client.retry(() -> requests.end(client, identity, true));
    }

    /** Earlier producers with this transactional id had the same, unless the id expired or its epochs ran out. */
    public long producerId() {
        return identity.id();
    }

    private void nextEpoch() {
        identity = client.retrying(() -> requests.nextEpoch(client, identity));
    }

    /** Waits until readers see the last transaction, or aborts it if it failed. */
    @Override
    public void close() {
        try {
            nextEpoch();
        } catch (ClientException e) {
            // The next producer or the transaction's timeout ends it.
        }
    }
}
