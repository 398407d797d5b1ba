package io.flotilla.itests.upgrades;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** What data directories and their store hold from format version 8 on: merged objects, and a manifest that is saved in parts. */
record MergeFixture(Clients clients) {
    /** Lists go into parts at 16 objects. */
    static final Map<String, String> PROPERTIES = Map.of("remote.storage.merge.objects", "2");

    private static final String TOPIC = FeatureFixture.TOPIC_PREFIX + "merged";
    private static final int MERGED = 4;
    private static final int RECORDS = 24;

    /** Each record gets an object. The later ones are too far apart in time for a merge. */
    void write() throws Exception {
        Cli cli = new Cli(clients);
        cli.out("topic create " + TOPIC + " -p 1 -c remote.storage.enable=true -c retention.ms=-1");
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            for (int i = 0; i < RECORDS; i++) {
                long timestamp = TimeUnit.DAYS.toMillis(2L * Math.max(i, MERGED));
                producer.send(new ProducerRecord<>(TOPIC, 0, timestamp, null, "record " + i))
                        .get();
                BackupFixture.awaitSaved(cli, TOPIC);
            }
        }
    }
}
