package io.flotilla.programs;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.AppInfoParser;

/** Commits, aborts and is fenced with a client that knows only the first transaction protocol, and prints what it sees. */
public final class OldTransactions {
    private OldTransactions() {}

    /** Arguments: bootstrap servers, and an empty topic of one partition, which also names the group and the transactional id. */
    public static void main(String[] arguments) {
        String name = arguments[1];
        TopicPartition partition = new TopicPartition(name, 0);
        Map<String, Object> writing = Map.of("bootstrap.servers", arguments[0], "transactional.id", name);
        Map<String, Object> reading = Map.of(
                "bootstrap.servers",
                arguments[0],
                "group.id",
                name,
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest");
        System.out.println("version " + AppInfoParser.getVersion());
        try (var first = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
                var second = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(name));
            first.initTransactions();
            begin(first, name, "committed");
            first.commitTransaction();
            printUntil(consumer, "committed");

            begin(first, name, "with offsets");
            first.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(1)), consumer.groupMetadata());
            first.commitTransaction();
            begin(first, name, "aborted");
            first.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(2)), consumer.groupMetadata());
            first.abortTransaction();

            begin(first, name, "fenced");
            second.initTransactions();
            try {
                first.commitTransaction();
            } catch (ProducerFencedException e) {
                System.out.println("the first producer is fenced");
            }
            begin(second, name, "last");
            second.commitTransaction();
            printUntil(consumer, "last");
            System.out.println("offset "
                    + consumer.committed(Set.of(partition)).get(partition).offset());
        }
    }

    private static void begin(KafkaProducer<String, String> producer, String topic, String value) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, value));
        producer.flush();
    }

    private static void printUntil(KafkaConsumer<String, String> consumer, String last) {
        String value = "";
        while (!value.equals(last)) {
            for (var record : consumer.poll(Duration.ofMillis(100))) {
                value = record.value();
                System.out.println("read " + value);
            }
        }
    }
}
