package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Traffic that comes in lumps. Large records share their requests with short ones for a quiet topic, short-lived producers release a gzip
 * backlog together, and a consumer replays both and stalls. No record may fail, and the quiet topic must have all of its own.
 */
public final class UnevenLoad implements Load {
    private static final TopicPartition UPLOADS = new TopicPartition("app-uploads", 0);
    private static final String INDEX = "app-upload-index";
    private static final int INDEX_PARTITIONS = 5;
    private static final int UPLOAD_BYTES = 300_000;
    private static final int SHIPPERS = 8;
    private static final int BACKLOG_LINES = 2_000;

    private final Clients clients;
    private final KafkaProducer<String, String> uploader;
    private final KafkaConsumer<String, String> replayer;
    private final List<String> indexed = new ArrayList<>();
    private final AtomicLong uploads = new AtomicLong();
    private final AtomicLong backlogs = new AtomicLong();
    private final AtomicLong replayed = new AtomicLong();
    private final List<Repeater> repeaters;

    public UnevenLoad(Journal journal, Login app) {
        app.retry("topic create " + UPLOADS.topic() + " -p 1 -c segment.bytes=1MiB -c retention.bytes=2MiB");
        app.retry("topic create " + INDEX + " -p " + INDEX_PARTITIONS + " -c retention.ms=-1");
        clients = app.clients();
        uploader = clients.producer(Map.of("client.id", "uploads", "linger.ms", 200));
        replayer = clients.consumer(Map.of("client.id", "replay"));
        replayer.assign(List.of(UPLOADS));
        repeaters = List.of(
                new Repeater(journal, "uploads", Duration.ofSeconds(5), this::upload),
                new Repeater(journal, "backlog", Duration.ofSeconds(45), this::releaseBacklog),
                new Repeater(journal, "replay", Duration.ofSeconds(20), this::replay));
    }

    /** The short records linger, so those for the same broker leave with the large one. */
    private void upload() throws ExecutionException, InterruptedException {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int partition = 0; partition < INDEX_PARTITIONS; partition++) {
            String value = uploads.get() + "." + partition;
            indexed.add(value);
            sent.add(uploader.send(new ProducerRecord<>(INDEX, partition, null, value)));
        }
        sent.add(uploader.send(new ProducerRecord<>(UPLOADS.topic(), "x".repeat(UPLOAD_BYTES))));
        await(sent);
        uploads.incrementAndGet();
    }

    private void releaseBacklog() throws ExecutionException, InterruptedException {
        List<KafkaProducer<String, String>> shippers = Stream.generate(
                        () -> clients.producer(Map.of("compression.type", "gzip", "linger.ms", 200)))
                .limit(SHIPPERS)
                .toList();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try {
            for (int line = 0; line < BACKLOG_LINES; line++) {
                for (KafkaProducer<String, String> shipper : shippers) {
                    sent.add(shipper.send(new ProducerRecord<>(UPLOADS.topic(), "GET /items/" + line + " 200 OK")));
                }
            }
            await(sent);
        } finally {
            shippers.forEach(shipper -> shipper.close(PATIENCE));
        }
        backlogs.incrementAndGet();
    }

    /** Leaves a fetch unread until the next step. */
    private void replay() {
        int records = replayer.poll(Login.POLL).count();
        replayed.addAndGet(records);
        if (records > 0) {
            replayer.seekToBeginning(List.of(UPLOADS));
            replayer.poll(Duration.ofMillis(50));
        }
    }

    private static void await(List<Future<RecordMetadata>> sent) throws ExecutionException, InterruptedException {
        for (Future<RecordMetadata> record : sent) {
            record.get();
        }
    }

    @Override
    public long progress() {
        return uploads.get();
    }

    @Override
    public String finish() throws InterruptedException {
        for (Repeater repeater : repeaters) {
            repeater.stop();
        }
        uploader.close();
        replayer.close();
        assertThat(Clients.values(clients.consumeAll(INDEX))).containsExactlyInAnyOrderElementsOf(indexed);
        assertThat(replayed.get()).as("replayed records").isPositive();
        return uploads + " uploads, " + backlogs + " backlogs, " + replayed + " records replayed";
    }
}
