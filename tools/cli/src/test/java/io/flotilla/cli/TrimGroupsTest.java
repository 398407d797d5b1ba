package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a trim, every group gets the records that were kept. Each test's topic has the records 0 to 9, and a group of its name at 2. */
@NullMarked
@SuppressWarnings("NullAway.Init") // JUnit starts the broker
@Tag("ci")
class TrimGroupsTest {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final List<String> KEPT = List.of("5", "6", "7", "8", "9");

    private static ScriptedBroker broker;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        broker = new ScriptedBroker(dir, Map.of());
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void aStoppedGroupGetsTheKeptRecordsAndOneThatIsAheadStays() {
        create("stopped", "consumer");
        broker.succeeds("group seek ahead --create consumer -t stopped --to-offset 7");

        assertThat(broker.succeeds("topic trim stopped --before-offset 5 --dry-run"))
                .contains("moves group stopped to the first kept record");
        assertThat(offset("stopped")).isEqualTo(2);
        assertThat(broker.succeeds("topic trim stopped --before-offset 5")).contains("Moved 1 group");

        assertThat(offset("ahead")).isEqualTo(7);
        try (KafkaConsumer<String, String> consumer = broker.consumer("stopped", RangeAssignor.class)) {
            consumer.subscribe(List.of("stopped"));
            assertThat(readToTheEnd(consumer)).isEqualTo(KEPT);
        }
    }

    @Test
    void aRunningGroupThatIsStuckGetsTheKeptRecords() {
        create("running", "consumer");
        try (KafkaConsumer<String, String> consumer = broker.consumer("running", RangeAssignor.class)) {
            joinWithoutReading(consumer, "running");

            String said = runWhilePolling(consumer, "topic trim running --before-offset 5", () -> {});

            assertThat(said).contains("It pauses group running", "Moved 1 group");
            assertThat(readToTheEnd(consumer)).isEqualTo(KEPT);
        }
    }

    @Test
    void aRunningGroupThatOnlyHasToCommitIsNotPaused() {
        create("quick", "consumer");
        try (KafkaConsumer<String, String> consumer = broker.consumer("quick", RangeAssignor.class)) {
            consumer.subscribe(List.of("quick"));
            readToTheEnd(consumer);

            String said = runWhilePolling(consumer, "topic trim quick --all", consumer::commitSync);

            assertThat(said).doesNotContain("pauses", "Moved");
        }
    }

    @Test
    void aPausedGroupWithoutACommitGetsTheKeptRecords() {
        broker.succeeds("topic create paused -p 1");
        try (KafkaConsumer<String, String> consumer = broker.consumer("paused", RangeAssignor.class)) {
            joinWithoutReading(consumer, "paused");
            runWhilePolling(consumer, "group pause paused --yes", () -> {});
            broker.produce("paused");

            assertThat(runWhilePolling(consumer, "topic trim paused --before-offset 5", () -> {}))
                    .contains("Moved 1 group");

            broker.succeeds("group resume paused");
            assertThat(readToTheEnd(consumer)).isEqualTo(KEPT);
        }
    }

    /** Brokers recognize Kafka Streams by its assignor's name. */
    public static final class StreamsAssignor extends RangeAssignor {
        @Override
        public String name() {
            return "stream";
        }
    }

    @Test
    void aRunningGroupThatCannotPauseStopsTheTrim() {
        create("streams", "consumer");
        try (KafkaConsumer<String, String> consumer = broker.consumer("streams", StreamsAssignor.class)) {
            joinWithoutReading(consumer, "streams");

            assertThat(broker.fails("topic trim streams --before-offset 5"))
                    .contains("nothing was deleted", "cannot pause group streams");

            assertThat(readToTheEnd(consumer)).startsWith("2");
        }
    }

    @Test
    void aShareGroupGetsTheKeptRecords() {
        create("queue", "share");

        broker.succeeds("topic trim queue --before-offset 5");

        List<String> values = new ArrayList<>();
        try (var worker = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", broker.address(), "group.id", "queue"),
                new StringDeserializer(),
                new StringDeserializer())) {
            worker.subscribe(List.of("queue"));
            Await.until("the last job", () -> {
                worker.poll(POLL).forEach(job -> values.add(job.value()));
                return values.contains("9");
            });
        }
        assertThat(values).isEqualTo(KEPT);
    }

    @Test
    void theConsoleMovesGroupsToo() throws IOException {
        create("web", "consumer");
        ConsoleFixture.Visitor browser = broker.browser();

        var preview = browser.submit("/topics/web/trim", "records=offset&before=5");
        assertThat(preview.body()).contains("moves group web");
        assertThat(browser.confirm(preview, "web").statusCode()).isEqualTo(303);

        assertThat(offset("web")).isEqualTo(5);
    }

    @Test
    void anOperatorMayLeaveTheGroupsAlone() {
        create("ignored", "consumer");

        assertThat(broker.succeeds("topic trim ignored --before-offset 5 --ignore-groups"))
                .contains("No group is moved");

        assertThat(offset("ignored")).isEqualTo(2);
    }

    private static void create(String name, String type) {
        broker.succeeds("topic create " + name + " -p 1");
        broker.produce(name);
        broker.succeeds("group seek %s --create %s -t %1$s --to-offset 2".formatted(name, type));
    }

    private static long offset(String group) {
        String line = broker.succeeds("group export " + group).strip();
        return Long.parseLong(line.substring(line.lastIndexOf(',') + 1));
    }

    private static void joinWithoutReading(KafkaConsumer<String, String> consumer, String topic) {
        consumer.subscribe(List.of(topic), new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                consumer.pause(partitions);
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
        });
        Await.until(
                "an assignment",
                () -> consumer.poll(POLL).isEmpty() && !consumer.assignment().isEmpty());
    }

    /** Runs {@code late} once, after some polls. */
    private static String runWhilePolling(KafkaConsumer<String, String> consumer, String line, Runnable late) {
        CompletableFuture<String> command =
                CompletableFuture.supplyAsync(() -> broker.succeeds(line), Thread::startVirtualThread);
        for (int polls = 0; !command.isDone(); polls++) {
            assertThat(consumer.poll(POLL)).isEmpty();
            if (polls == 10) {
                late.run();
            }
        }
        return command.join();
    }

    private static List<String> readToTheEnd(KafkaConsumer<String, String> consumer) {
        List<String> values = new ArrayList<>();
        Await.until("the last record", () -> {
            consumer.resume(consumer.assignment());
            consumer.poll(POLL).forEach(record -> values.add(record.value()));
            return values.contains("9");
        });
        return values;
    }
}
