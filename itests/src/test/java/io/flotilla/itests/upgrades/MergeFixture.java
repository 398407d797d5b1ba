package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.log.remote.ObjectName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** What data directories and their store hold from format version 8 on: merged objects, and a manifest that is saved in parts. */
record MergeFixture(Clients clients) {
    /** Lists go into parts at 16 objects. */
    static final Map<String, String> PROPERTIES = Map.of("remote.storage.merge.objects", "2");

    private static final String TOPIC = FeatureFixture.TOPIC_PREFIX + "merged";
    private static final int MERGED = 4;
    private static final String[] RECORDS = Clients.numbered("record ", 24);

    /** Each record gets an object. The later ones are too far apart in time for a merge. */
    void write() throws Exception {
        Cli cli = new Cli(clients);
        cli.out("topic create " + TOPIC + " -p 1 -c remote.storage.enable=true -c retention.ms=-1"
                + " -c segment.ms=1 -c local.retention.bytes=1");
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            for (int i = 0; i < RECORDS.length; i++) {
                long timestamp = TimeUnit.DAYS.toMillis(2L * Math.max(i, MERGED));
                producer.send(new ProducerRecord<>(TOPIC, 0, timestamp, null, RECORDS[i]))
                        .get();
                BackupFixture.awaitSaved(cli, TOPIC);
            }
        }
    }

    static void assertStored(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("bucket"))) {
            Path topic = files.filter(path -> path.endsWith("manifests/0.parts"))
                    .findAny()
                    .orElseThrow()
                    .getParent()
                    .getParent();
            try (Stream<Path> objects = Files.list(topic.resolve("0"))) {
                assertThat(objects.flatMap(
                                path -> ObjectName.parse(path.getFileName().toString()).stream()))
                        .anyMatch(name -> name.baseOffset() == 1 && name.endOffset() == MERGED + 1);
            }
        }
    }

    /** Reads the records through the replica's manifest, and through the saved one. */
    void assertWhole() {
        Cli cli = new Cli(clients);
        cli.out("topic restore " + TOPIC + " --as " + TOPIC + "-again");
        for (String topic : List.of(TOPIC, TOPIC + "-again")) {
            assertThat(Clients.values(clients.consumeAll(topic))).containsExactly(RECORDS);
        }
        Await.untilAsserted(() -> assertThat(cli.out("backup verify " + TOPIC)).contains("intact"));
    }
}
