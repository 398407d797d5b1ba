package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers serve healthy applications whose commits look like trouble, and two sick ones. All read one topic with a quiet and a busy partition. */
@Tag("full")
final class HealthyApplicationsTest {
    private static final String TOPIC = "events";
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final int RECORDS_PER_FILE = 100;

    /** Longer than the silence that {@code group explain} allows a group without commits. */
    private static final Duration WATCH = Duration.ofSeconds(90);

    /** Each scrape stands for a minute, so the applications' pauses of a minute stand for a quarter of an hour. */
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(AlertReplay.SECONDS_PER_MINUTE);

    private static final int ALERT_MINUTES = 40;

    private final ProcessCluster cluster = ProcessCluster.start(
            3, TestDirectory.empty("healthy-applications"), Map.of("offsets.topic.num.partitions", "3"));
    private final Clients clients = new Clients(cluster.bootstrap());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Set<String> reading = ConcurrentHashMap.newKeySet();

    /** @param doubts the causes that a broker cannot rule out for it */
    private record Application(String group, Task task, List<String> doubts) {
        Application(String group, Task task, String... doubts) {
            this(group, task, List.of(doubts));
        }
    }

    private interface Task {
        void run(String name) throws Exception;
    }

    @AfterEach
    void end() {
        threads.shutdownNow();
        cluster.close();
    }

    @Test
    void noneIsCalledStuckOrFiresAnAlert(@TempDir Path directory) throws Exception {
        assumeTrue(Command.of("promtool", "--version").works(), "promtool is not installed");
        List<Application> applications = List.of(
                new Application("slow-commits", group -> subscribe(group, "auto.commit.interval.ms", 60_000)),
                new Application("no-commits", group -> subscribe(group, "enable.auto.commit", false), "stuck"),
                new Application("checkpoints", this::checkpoint, "no_members"),
                new Application("file-sink", this::writeFiles, "stuck"),
                new Application("periodic-job", group -> runEvery(MINUTE, group), "no_members"));
        clients.createTopic(TOPIC, 2);
        List<Future<?>> running = new ArrayList<>(List.of(start(TOPIC, this::feed)));
        running.add(start("stuck", this::stopCommitting));
        running.add(start("looping", group -> runEvery(Duration.ofSeconds(1), group)));
        applications.forEach(each -> running.add(start(each.group(), each.task())));
        Await.until(MINUTE, () -> "all read, not only " + reading, () -> reading.size() == applications.size() + 2);
        Await.until(
                "the first checkpoint",
                () -> new Cli(clients).run("group describe checkpoints").exit() == 0);

        List<Future<?>> watchers = new ArrayList<>();
        applications.forEach(each -> watchers.add(start(each.group(), group -> watch(each))));
        AlertReplay alerts = new AlertReplay();
        while (alerts.minutes() < ALERT_MINUTES && runsAfter(SCRAPE_INTERVAL)) {
            alerts.add(List.of(cluster.scrape(1), cluster.scrape(2), cluster.scrape(3)));
        }
        join(watchers);
        stop.countDown();
        join(running);
        alerts.assertFiring(Map.of("stuck", "FlotillaConsumerLag", "looping", "FlotillaGroupNeverSettles"), directory);
    }

    private void watch(Application application) throws InterruptedException {
        long start = System.nanoTime();
        do {
            JsonNode answer = new Cli(clients).json("group explain " + application.group());
            assertThat(answer.toString()).doesNotContain("is stuck", "is not catching up", "group seek");
            assertThat(answer.get("causes").findValuesAsText("kind"))
                    .as(answer.toString())
                    .isSubsetOf(application.doubts());
        } while (System.nanoTime() - start < WATCH.toNanos() && runsAfter(Duration.ofSeconds(2)));
    }

    private void feed(String topic) throws InterruptedException {
        try (var producer = clients.producer(Map.of())) {
            while (runsAfter(POLL)) {
                for (int i = 0; i < 20; i++) {
                    var _ = producer.send(new ProducerRecord<>(topic, i == 0 ? 0 : 1, null, "event"));
                }
            }
        }
    }

    private void subscribe(String group, String setting, Object value) {
        try (var consumer = clients.consumer(Map.of("group.id", group, setting, value))) {
            consumer.subscribe(List.of(TOPIC));
            while (runs()) {
                poll(group, consumer);
            }
        }
    }

    private void stopCommitting(String group) {
        try (var consumer = clients.consumer(Map.of("group.id", group, "enable.auto.commit", false))) {
            consumer.subscribe(List.of(TOPIC));
            pollFor(POLL, group, consumer);
            consumer.commitSync();
            while (runs()) {
                poll(group, consumer);
            }
        }
    }

    private void checkpoint(String group) {
        try (var consumer = clients.consumer(Map.of("group.id", group, "enable.auto.commit", false))) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1)));
            for (Duration interval = POLL; runs(); interval = MINUTE) {
                pollFor(interval, group, consumer);
                consumer.commitSync();
            }
        }
    }

    private void writeFiles(String group) {
        try (var consumer = clients.consumer(Map.of("group.id", group, "enable.auto.commit", false))) {
            consumer.subscribe(List.of(TOPIC));
            while (runs()) {
                for (var record : poll(group, consumer)) {
                    long next = record.offset() + 1;
                    if (next % RECORDS_PER_FILE == 0) {
                        consumer.commitSync(
                                Map.of(new TopicPartition(TOPIC, record.partition()), new OffsetAndMetadata(next)));
                    }
                }
            }
        }
    }

    private void runEvery(Duration pause, String group) throws InterruptedException {
        do {
            try (var consumer = clients.consumer(Map.of("group.id", group))) {
                consumer.subscribe(List.of(TOPIC));
                pollFor(Duration.ofSeconds(5), group, consumer);
            }
        } while (runsAfter(pause));
    }

    /** The time starts with the first record. */
    private void pollFor(Duration time, String group, KafkaConsumer<String, String> consumer) {
        Await.until(
                MINUTE,
                () -> group + " gets a record",
                () -> !runs() || !poll(group, consumer).isEmpty());
        long start = System.nanoTime();
        while (runs() && System.nanoTime() - start < time.toNanos()) {
            poll(group, consumer);
        }
    }

    private ConsumerRecords<String, String> poll(String group, KafkaConsumer<String, String> consumer) {
        ConsumerRecords<String, String> records = consumer.poll(POLL);
        if (!records.isEmpty()) {
            reading.add(group);
        }
        return records;
    }

    private boolean runs() {
        return stop.getCount() > 0;
    }

    private boolean runsAfter(Duration pause) throws InterruptedException {
        return !stop.await(pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Future<?> start(String name, Task task) {
        return threads.submit(() -> {
            task.run(name);
            return name;
        });
    }

    private static void join(List<Future<?>> tasks) throws Exception {
        for (Future<?> task : tasks) {
            task.get(5, TimeUnit.MINUTES);
        }
    }
}
