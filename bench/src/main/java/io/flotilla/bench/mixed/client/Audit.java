package io.flotilla.bench.mixed.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads every partition of the {@link Ledger} after a run. */
public final class Audit {
    /** What a partition has not delivered after so long without progress counts as lost. */
    private static final int PATIENCE_SECONDS = 20;

    private static final Duration POLL = Duration.ofMillis(100);

    /** What the ledger's entries of a topic stand for. */
    public enum Unit {
        RECORD,
        /** A record with a key of four bytes, which a later one may replace. */
        COMPACTED_RECORD,
        /** A batch, which the audit need not decompress. */
        BATCH
    }

    private final Run run;
    private final Map<String, Unit> units;
    private double deadline;

    /** @param units by topic */
    public Audit(Run run, Map<String, Unit> units) {
        this.run = run;
        this.units = units;
    }

    /** Returns how many entries each partition has lost, and omits those that are whole. */
    public Map<String, Long> findLost() throws IOException, InterruptedException {
        Map<TopicPartition, Ledger.Comparison> all = run.ledger().compare();
        Map<TopicPartition, Ledger.Comparison> ofRecords = new HashMap<>(all);
        ofRecords.keySet().removeIf(partition -> units.get(partition.topic()) == Unit.BATCH);
        readRecords(ofRecords);
        noteProgress();
        Map<String, Long> lost = new TreeMap<>();
        for (Map.Entry<TopicPartition, Ledger.Comparison> entry : all.entrySet()) {
            Ledger.Comparison comparison = entry.getValue();
            if (!ofRecords.containsKey(entry.getKey())) {
                readBatches(entry.getKey(), comparison);
            }
            if (comparison.lost() > 0) {
                lost.put(entry.getKey().toString(), comparison.lost());
            }
        }
        return lost;
    }

    private void readRecords(Map<TopicPartition, Ledger.Comparison> comparisons) {
        Map<String, Object> settings = run.endpoints().settings(Access.PLAINTEXT);
        settings.putAll(Map.of(
                "auto.offset.reset",
                "earliest",
                "isolation.level",
                "read_committed",
                "max.poll.records",
                10_000,
                "fetch.max.bytes",
                16 << 20,
                "fetch.max.wait.ms",
                20,
                "receive.buffer.bytes",
                -1));
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(Set.copyOf(comparisons.keySet()));
            noteProgress();
            while (run.now() < deadline && !comparisons.values().stream().allMatch(Ledger.Comparison::isDone)) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                    int key = units.get(record.topic()) == Unit.COMPACTED_RECORD
                            ? ByteBuffer.wrap(record.key()).getInt()
                            : Ledger.NOT_COMPACTED;
                    Objects.requireNonNull(comparisons.get(new TopicPartition(record.topic(), record.partition())))
                            .found(record.offset(), Ledger.checksum(record.value()), key);
                    noteProgress();
                }
            }
        }
    }

    private void readBatches(TopicPartition partition, Ledger.Comparison comparison)
            throws IOException, InterruptedException {
        long offset = 0;
        while (true) {
            for (var leader : run.partitionsByLeader(partition.topic()).entrySet()) {
                if (leader.getValue().contains(partition.partition())) {
                    offset = readBatches(leader.getKey(), partition, offset, comparison);
                }
            }
            if (comparison.isDone() || run.now() >= deadline) {
                return;
            }
            Thread.sleep(POLL.toMillis());
        }
    }

    /** Reads until this broker has no more, and returns the next offset. */
    private long readBatches(int broker, TopicPartition partition, long from, Ledger.Comparison comparison)
            throws IOException {
        long offset = from;
        try (RawConnection connection = run.dialer().connect(Access.PLAINTEXT, broker)) {
            for (long before = -1; offset > before && !comparison.isDone(); ) {
                before = offset;
                RawRequest fetch = RawRequest.fetch(partition.topic(), List.of(partition.partition()), offset);
                for (var topic : connection.call(fetch, FetchResponseData.class).responses()) {
                    for (RecordBatch batch : FetchResponse.recordsOrFail(
                                    topic.partitions().get(0))
                            .batches()) {
                        if (batch.isValid()) {
                            comparison.found(batch.baseOffset(), (int) batch.checksum(), Ledger.NOT_COMPACTED);
                        }
                        offset = batch.nextOffset();
                        noteProgress();
                    }
                }
            }
        }
        return offset;
    }

    private void noteProgress() {
        deadline = run.now() + PATIENCE_SECONDS;
    }
}
