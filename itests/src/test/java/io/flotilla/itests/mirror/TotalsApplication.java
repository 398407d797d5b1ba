package io.flotilla.itests.mirror;

import io.flotilla.itests.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * An exactly-once application that uses topics as Kafka Streams does, and starts in a fraction of its time. It passes each payment through
 * a repartition topic to its output, so a lost or repeated one shows there.
 */
record TotalsApplication(String group, String input) {
    /**
     * How one run goes.
     *
     * @param drains whether it reads the repartition topic too, or leaves a backlog there
     * @param aborts whether each batch's first transaction aborts
     * @param purges whether it then deletes what it has read of the repartition topic
     */
    record Run(boolean drains, boolean aborts, boolean purges) {}

    String repartition() {
        return group + "-by-key-repartition";
    }

    String output() {
        return group + "-out";
    }

    /** Starts, processes what the cluster has now, and stops. */
    void run(TrialCluster cluster, Run run) throws Exception {
        List<String> topics = run.drains() ? List.of(input, repartition()) : List.of(input);
        Map<String, Object> settings = Map.of(
                "group.id",
                group,
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed",
                "fetch.max.wait.ms",
                20);
        try (var producer = cluster.clients().producer(Map.of("transactional.id", group));
                var consumer = cluster.clients().consumer(settings)) {
            producer.initTransactions();
            Map<TopicPartition, Long> ends = cluster.ends(topics);
            consumer.subscribe(topics);
            long deadline = System.nanoTime() + Await.SOON.toNanos();
            while (!hasReached(consumer, ends)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError(group + " did not read up to " + ends);
                }
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(50));
                if (!records.isEmpty()) {
                    if (run.aborts()) {
                        write(producer, consumer, records, ends);
                        producer.abortTransaction();
                    }
                    write(producer, consumer, records, ends);
                    producer.commitTransaction();
                }
            }
        }
        if (run.purges()) {
            for (var offset : cluster.offsets(group).entrySet()) {
                if (offset.getKey().topic().equals(repartition())) {
                    cluster.trim(offset.getKey(), offset.getValue());
                }
            }
        }
    }

    private static boolean hasReached(Consumer<String, String> consumer, Map<TopicPartition, Long> ends) {
        return consumer.assignment().containsAll(ends.keySet())
                && ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    /** Leaves the transaction open, and raises the {@code ends} of the partitions that it writes. */
    private void write(
            Producer<String, String> producer,
            Consumer<String, String> consumer,
            ConsumerRecords<String, String> records,
            Map<TopicPartition, Long> ends)
            throws Exception {
        producer.beginTransaction();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (var record : records) {
            String next = record.topic().equals(input) ? repartition() : output();
            sent.add(producer.send(new ProducerRecord<>(next, "by-" + record.key(), record.value())));
            offsets.put(
                    new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        for (Future<RecordMetadata> each : sent) {
            RecordMetadata at = each.get();
            ends.computeIfPresent(
                    new TopicPartition(at.topic(), at.partition()), (partition, end) -> Math.max(end, at.offset() + 1));
        }
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
    }
}
