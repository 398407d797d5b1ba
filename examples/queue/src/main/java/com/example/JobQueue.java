package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A job queue on a share group. The brokers retry failed jobs after a backoff, and write the dead letters. */
public final class JobQueue {
    private static final String BOOTSTRAP =
            System.getenv().getOrDefault("FLOTILLA_BOOTSTRAP", "127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094");

    // Each run has its own topics and group, so it starts with an empty queue.
    private static final String GROUP = "example-queue-" + System.currentTimeMillis();
    private static final String TOPIC = GROUP + "-jobs";
    private static final String DEAD_LETTERS = "dlq." + TOPIC;

    private static final List<String> JOBS = List.of("slow", "poison", "flaky", "malformed", "easy");

    /** Well below the group's share.record.lock.duration.ms, which is 30 seconds by default. */
    private static final long RENEW_MS = 1_000;

    public static void main(String[] args) throws Exception {
        createQueue();
        sendJobs();
        runWorker();
        System.out.println("Every job is done or a dead letter");
    }

    private static void createQueue() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", BOOTSTRAP))) {
            createTopic(admin, DEAD_LETTERS, Map.of("errors.deadletterqueue.group.enable", "true"));
            List<AlterConfigOp> settings = List.of(
                    set("share.auto.offset.reset", "earliest"),
                    set("share.delivery.count.limit", "3"),
                    // The first wait. It doubles with each further delivery.
                    set("share.redelivery.backoff.ms", "1000"),
                    // Without a topic of its own, the group keeps only the jobs that run out of deliveries.
                    set("errors.deadletterqueue.topic.name", DEAD_LETTERS));
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, GROUP), settings))
                    .all()
                    .get();
            createTopic(admin, TOPIC, Map.of());
        }
        System.out.println("Created " + TOPIC + " and " + DEAD_LETTERS + " for the group " + GROUP);
    }

    /** Creates a topic with one partition and the cluster's default number of replicas. */
    private static void createTopic(Admin admin, String name, Map<String, String> settings) throws Exception {
        NewTopic topic = new NewTopic(name, Optional.of(1), Optional.empty()).configs(settings);
        admin.createTopics(List.of(topic)).all().get();
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private static void sendJobs() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", BOOTSTRAP);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String job : JOBS) {
                producer.send(new ProducerRecord<>(TOPIC, job)).get();
            }
        }
        System.out.println("Sent the jobs " + JOBS);
    }

    /** A real worker loops forever. This one also reads the dead letters, to print them and to know when to stop. */
    private static void runWorker() {
        Map<String, Object> workerSettings = Map.of(
                "bootstrap.servers",
                BOOTSTRAP,
                "group.id",
                GROUP,
                "share.acknowledgement.mode",
                "explicit",
                // Otherwise it would lock whole batches, and the locks would expire while jobs wait for their turn.
                "share.acquire.mode",
                "record_limit",
                "max.poll.records",
                1);
        Map<String, Object> readerSettings = Map.of("bootstrap.servers", BOOTSTRAP, "auto.offset.reset", "earliest");
        var text = new StringDeserializer();
        try (var worker = new KafkaShareConsumer<>(workerSettings, text, text);
                var reader = new KafkaConsumer<>(readerSettings, text, text)) {
            worker.subscribe(List.of(TOPIC));
            reader.assign(List.of(new TopicPartition(DEAD_LETTERS, 0)));
            Set<String> unfinished = new HashSet<>(JOBS);
            Runner runner = new Runner();
            long start = System.nanoTime();
            while (!unfinished.isEmpty()) {
                if (millisSince(start) > 120_000) {
                    throw new RuntimeException(unfinished + " did not finish; see target/kafka.log");
                }
                for (var job : worker.poll(Duration.ofMillis(100))) {
                    int delivery = job.deliveryCount().orElseThrow();
                    AcknowledgeType outcome = runner.advance(job);
                    print(start, job.value() + ", delivery " + delivery + ": " + outcome);
                    worker.acknowledge(job, outcome);
                    if (outcome == AcknowledgeType.ACCEPT) {
                        unfinished.remove(job.value());
                    }
                }
                // A lost lock shows only in this result.
                for (var error : worker.commitSync().values()) {
                    error.ifPresent(e -> print(start, "a job may run again: " + e));
                }

                for (var letter : reader.poll(Duration.ofMillis(10))) {
                    print(start, letter.value() + " is a dead letter: " + cause(letter));
                    unfinished.remove(letter.value());
                }
            }
        }
    }

    /** Runs a job on another thread, so that the worker can renew its lock. */
    private static final class Runner {
        private String running;
        private CompletableFuture<AcknowledgeType> result;

        /** Returns the job's outcome, or RENEW while it runs. The next poll returns a renewed job again. */
        AcknowledgeType advance(ConsumerRecord<String, String> job) {
            String id = job.topic() + "-" + job.partition() + "@" + job.offset();
            if (!id.equals(running)) {
                int delivery = job.deliveryCount().orElseThrow();
                result = CompletableFuture.supplyAsync(() -> work(job.value(), delivery));
            }
            AcknowledgeType outcome = result.copy()
                    .completeOnTimeout(AcknowledgeType.RENEW, RENEW_MS, TimeUnit.MILLISECONDS)
                    .join();
            running = outcome == AcknowledgeType.RENEW ? id : null;
            return outcome;
        }
    }

    /** Stands for your work. Release a job that may succeed later, and reject one that never will. */
    private static AcknowledgeType work(String job, int delivery) {
        return switch (job) {
            case "slow" -> workSlowly();
            case "easy" -> AcknowledgeType.ACCEPT;
            case "flaky" -> delivery == 1 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
            case "poison" -> AcknowledgeType.RELEASE;
            default -> AcknowledgeType.REJECT;
        };
    }

    private static AcknowledgeType workSlowly() {
        try {
            Thread.sleep(2_500);
            return AcknowledgeType.ACCEPT;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return AcknowledgeType.RELEASE;
        }
    }

    private static String cause(ConsumerRecord<String, String> letter) {
        return new String(letter.headers().lastHeader("__dlq.errors.message").value(), UTF_8);
    }

    private static void print(long start, String event) {
        System.out.printf("%6d ms  %s%n", millisSince(start), event);
    }

    private static long millisSince(long start) {
        return Duration.ofNanos(System.nanoTime() - start).toMillis();
    }
}
