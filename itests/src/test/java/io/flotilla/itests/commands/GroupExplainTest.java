package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Provokes each cause of {@code group explain} with real clients, and runs healthy groups beside them. The stories mostly wait, so they
 * run at the same time. Each has a group and a topic of its own name.
 */
@Tag("full")
final class GroupExplainTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(200);

    private final Path home = TestDirectory.empty("group-explain");
    private final ProcessCluster cluster = ProcessCluster.start(
            3,
            home,
            Map.of(
                    "auto.replica.rebalance.enable", "false",
                    "group.initial.rebalance.delay.ms", "0",
                    "group.consumer.heartbeat.interval.ms", "500",
                    "offsets.topic.num.partitions", "5",
                    "transaction.state.log.num.partitions", "5"));
    private final Clients clients = new Clients(cluster.bootstrap());
    private final Cli cli = new Cli(clients);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private interface Plot {
        void play(Story story) throws Exception;
    }

    @AfterEach
    void end() {
        threads.shutdownNow();
        cluster.close();
    }

    @TestFactory
    Stream<DynamicTest> namesEachCauseFirstAndNoneForHealthyGroups() {
        Map<String, Plot> plots = new LinkedHashMap<>();
        plots.put("stopped", this::stopped);
        plots.put("paused", this::paused);
        plots.put("late-classic", story -> late(story, "classic", "keeps missing its poll interval"));
        plots.put("late-consumer", story -> late(story, "consumer", "poll interval of 2 s"));
        plots.put("restarting", this::restarting);
        plots.put("resubscribing", this::resubscribing);
        plots.put("crashing-librdkafka", this::crashing);
        plots.put("stuck", this::stuck);
        plots.put("held", this::held);
        plots.put("throttled", this::throttled);
        plots.put("skewed", this::skewed);
        plots.put("slow", this::slow);
        plots.put("quiet", this::quiet);
        plots.put("rare-commits", this::rareCommits);
        plots.put("deployed-classic", story -> deployed(story, "classic"));
        plots.put("deployed-consumer", story -> deployed(story, "consumer"));
        plots.put("exactly-once", this::exactlyOnce);
        plots.put("self-assigned", this::selfAssigned);
        plots.put("scheduled", this::scheduled);
        Map<String, Future<?>> running = new LinkedHashMap<>();
        plots.forEach((name, plot) -> running.put(name, threads.submit(() -> {
            play(name, plot);
            return name;
        })));
        // The last story kills a broker, so it starts when the others have ended.
        return Stream.concat(
                running.entrySet().stream()
                        .map(story -> DynamicTest.dynamicTest(
                                story.getKey(), () -> story.getValue().get(5, TimeUnit.MINUTES))),
                Stream.of(DynamicTest.dynamicTest("leaderless", () -> play("leaderless", this::leaderless))));
    }

    private void play(String name, Plot plot) throws Exception {
        try (Story story = new Story(name)) {
            plot.play(story);
        }
    }

    private void stopped(Story story) throws Exception {
        story.topic(1).write("a").runJob(1);
        story.write("b").expect("no_members", "The last one left");
        assertThat(cli.failure("group explain stoped")).contains("did you mean stopped?");
        assertThat(cli.out("group describe stopped")).contains("2 rebalances", "stopped (127.0.0.1) left");
    }

    private void paused(Story story) throws Exception {
        story.topic(1).write("a").member(Map.of());
        story.awaitCaughtUp();
        cli.out("group pause paused");
        story.write("b").expect("paused", " s ago");
    }

    private void late(Story story, String protocol, String words) throws Exception {
        story.topic(1).feed(1, number -> 0);
        Map<String, Object> settings = Map.of("group.protocol", protocol, "max.poll.interval.ms", 2_000);
        story.member(settings, (consumer, records) -> work(records.isEmpty() ? 0 : 4_000));
        story.expect("rebalancing", words);
    }

    private void restarting(Story story) throws Exception {
        story.topic(2).write("a").member(Map.of("client.id", "steady"));
        for (int run = 1; run <= 3; run++) {
            Loop member = story.member(Map.of());
            story.awaitMembers(2);
            member.close();
            story.awaitMembers(1);
        }
        story.expect("rebalancing", "restarting (127.0.0.1) left after", "probably restarts");
    }

    private void resubscribing(Story story) throws Exception {
        story.topic(1);
        clients.createTopic("other", 1);
        story.member(Map.of("group.protocol", "consumer"), (consumer, records) -> {
            consumer.subscribe(
                    consumer.subscription().size() == 1 ? List.of(story.name, "other") : List.of(story.name));
            work(2_000);
        });
        story.expect("rebalancing", "changing its subscription");
    }

    private void crashing(Story story) throws Exception {
        Assumptions.assumeTrue(Command.of("kcat", "-V").works(), "kcat is not installed");
        story.topic(1).write("a").member(Map.of("client.id", "steady"));
        Command kcat = Command.of("kcat", "-b", cluster.bootstrap(), "-X", "session.timeout.ms=6000")
                .and("-X", "heartbeat.interval.ms=500", "-G", story.name, story.name);
        for (int run = 1; run <= 3; run++) {
            try (Background member = new Background(kcat, home.resolve("kcat.log"))) {
                story.awaitMembers(2);
                member.kill();
            }
            story.awaitMembers(1);
        }
        story.expect("rebalancing", "rdkafka (127.0.0.1) stops sending heartbeats");
    }

    private void stuck(Story story) throws Exception {
        story.topic(2).write("good", "bad", "next").feed(1, number -> 1);
        story.member(
                Map.of(),
                (consumer, records) -> records.forEach(record -> {
                    if (record.value().equals("bad")) {
                        consumer.seek(new TopicPartition(record.topic(), record.partition()), record.offset());
                        work(200);
                    }
                }));
        JsonNode cause = story.expect("stuck", "stuck-0 may be stuck", "past offset 1", "stuck (127.0.0.1) reads it");
        assertThat(cli.out(command(cause, 0))).isEqualTo("bad\nnext\n");
        assertThat(cause.get("next")).hasSize(1);
        cli.out("group seek stuck --live --topic stuck --partition 0 --to-offset 2");
        Await.until(
                PATIENCE,
                () -> "it keeps up",
                () -> story.explain().get("verdict").asText().endsWith("keeps up."));
    }

    private static String command(JsonNode cause, int index) {
        return cause.get("next").get(index).get("command").asText().replaceFirst("flotilla ", "");
    }

    private void held(Story story) throws Exception {
        story.topic(1).write("a").member(Map.of("isolation.level", "read_committed"));
        story.awaitCaughtUp();
        try (var producer = clients.producer(Map.of("transactional.id", "payer", "transaction.timeout.ms", 300_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(story.name, "b")).get();
            story.write("c").expect("open_transaction", "of payer holds held-0 at offset 1");
        }
    }

    private void throttled(Story story) throws Exception {
        cli.out("quota create --client-id throttled consumer_byte_rate=1024");
        story.topic(1).feed(100, number -> 0).member(Map.of());
        story.expect("throttled", "consumer_byte_rate=1024");
    }

    private void skewed(Story story) throws Exception {
        story.topic(3).feed(20, number -> number % 20 < 2 ? number % 20 : 2);
        for (int i = 0; i < 3; i++) {
            story.member(Map.of("max.poll.records", 5), (consumer, records) -> work(50L * records.count()));
        }
        story.expect("skewed", "skewed-2 gets");
    }

    private void slow(Story story) throws Exception {
        story.topic(2).feed(20, number -> number % 2);
        story.member(Map.of("max.poll.records", 5), (consumer, records) -> work(100L * records.count()));
        story.expect("slow", "More members can help", "retention starts to delete");
    }

    private void leaderless(Story story) throws Exception {
        cli.out("topic create leaderless -p 1 --replication-factor 1");
        story.write("a").member(Map.of());
        story.awaitCaughtUp();
        cluster.kill(
                cli.json("topic describe leaderless").at("/partitions/0/leader").asInt());
        story.expect("no_leader", "leaderless-0");
    }

    private void quiet(Story story) throws Exception {
        story.topic(3).write("a").member(Map.of());
        story.awaitCaughtUp();
        assertThat(cli.out("group explain quiet")).startsWith("quiet keeps up.\n");
    }

    private void rareCommits(Story story) throws Exception {
        story.topic(2).feed(2, number -> number % 2).member(Map.of("auto.commit.interval.ms", 30_000));
        story.awaitMembers(1);
        story.expectHealthFor(Duration.ofSeconds(70));
    }

    private void deployed(Story story, String protocol) throws Exception {
        story.topic(4).feed(4, number -> number % 4);
        Map<String, Object> settings = Map.of("group.protocol", protocol);
        List<Loop> old = Stream.generate(() -> story.member(settings)).limit(4).toList();
        story.awaitMembers(4);
        for (Loop member : old) {
            member.close();
            story.awaitMembers(3);
            story.member(settings);
            story.awaitMembers(4);
        }
        assertThat(story.explain().at("/rebalances/count").asInt()).isGreaterThan(4);
        story.expectHealthFor(Duration.ofSeconds(10));
    }

    private void exactlyOnce(Story story) throws Exception {
        story.topic(2).feed(2, number -> number % 2);
        clients.createTopic("exactly-once-out", 1);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(story.name, Consumed.with(Serdes.String(), Serdes.String()))
                .selectKey((key, value) -> value)
                .repartition(Repartitioned.with(Serdes.String(), Serdes.String()))
                .to("exactly-once-out", Produced.with(Serdes.String(), Serdes.String()));
        Properties settings = new Properties();
        settings.put("application.id", story.name);
        settings.put("bootstrap.servers", cluster.bootstrap());
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("commit.interval.ms", 500);
        settings.put("state.dir", home.resolve("streams").toString());
        try (KafkaStreams streams = new KafkaStreams(builder.build(), settings)) {
            streams.start();
            Await.until(
                    PATIENCE,
                    () -> "it has output",
                    () -> cli.json("topic describe exactly-once-out")
                                    .at("/partitions/0/end")
                                    .asLong()
                            > 10);
            story.expectHealthFor(Duration.ofSeconds(20));
        }
    }

    private void selfAssigned(Story story) throws Exception {
        story.topic(1).feed(2, number -> 0);
        KafkaConsumer<String, String> consumer = clients.consumer(Map.of("group.id", story.name));
        consumer.assign(List.of(new TopicPartition(story.name, 0)));
        story.loop(() -> consumer.poll(POLL), consumer::close);
        Await.until(
                "it has committed",
                () -> cli.run("group describe " + story.name).exit() == 0);
        story.expectHealthFor(Duration.ofSeconds(20));
    }

    private void scheduled(Story story) throws Exception {
        story.topic(1);
        for (int run = 0; run < 3; run++) {
            work(run == 0 ? 0 : 30_000);
            story.write("a").runJob(1);
        }
        story.write("b").expectHealthFor(Duration.ZERO);
    }

    /** Stands for the time that an application takes. */
    private static void work(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Repeats a step on a thread of its own. */
    private final class Loop implements AutoCloseable {
        private final CompletableFuture<Void> ended;
        private volatile boolean stopping;

        Loop(Runnable step, Runnable atEnd) {
            Runnable all = () -> {
                try {
                    while (!stopping) {
                        step.run();
                    }
                } finally {
                    atEnd.run();
                }
            };
            ended = CompletableFuture.runAsync(all, threads);
        }

        @Override
        public void close() {
            stopping = true;
            ended.join();
        }
    }

    /** A topic, a group of the same name, and their clients. */
    private final class Story implements AutoCloseable {
        final String name;
        private final Collection<Loop> loops = new ArrayList<>();

        Story(String name) {
            this.name = name;
        }

        Story topic(int partitions) throws Exception {
            clients.createTopic(name, partitions);
            return this;
        }

        Story write(String... values) throws Exception {
            clients.produce(new TopicPartition(name, 0), values);
            return this;
        }

        /** Writes so many records four times a second, each to the partition that its number maps to. */
        Story feed(int count, IntUnaryOperator partition) {
            var producer = clients.producer(Map.of());
            Runnable step = () -> {
                for (int number = 0; number < count; number++) {
                    var _ = producer.send(
                            new ProducerRecord<>(name, partition.applyAsInt(number), null, "x".repeat(50)));
                }
                work(250);
            };
            loop(step, producer::close);
            return this;
        }

        void runJob(int records) {
            try (var consumer = clients.consumer(Map.of("group.id", name, "client.id", name))) {
                consumer.subscribe(List.of(name));
                Clients.poll(consumer, records);
            }
        }

        Loop member(Map<String, Object> settings) {
            return member(settings, (consumer, records) -> {});
        }

        Loop member(
                Map<String, Object> settings,
                BiConsumer<KafkaConsumer<String, String>, ConsumerRecords<String, String>> handler) {
            Map<String, Object> all =
                    new HashMap<>(Map.of("group.id", name, "client.id", name, "auto.commit.interval.ms", 1_000));
            all.putAll(settings);
            KafkaConsumer<String, String> consumer = clients.consumer(all);
            consumer.subscribe(List.of(name));
            return loop(() -> handler.accept(consumer, consumer.poll(POLL)), consumer::close);
        }

        Loop loop(Runnable step, Runnable atEnd) {
            Loop loop = new Loop(step, atEnd);
            loops.add(loop);
            return loop;
        }

        void awaitMembers(int count) {
            awaitDescription("state Stable  members " + count);
        }

        void awaitCaughtUp() {
            awaitDescription(name + " +0 +1 +1 +0 ");
        }

        private void awaitDescription(String pattern) {
            Await.until(PATIENCE, () -> name + " shows " + pattern, () -> {
                work(300);
                return cli.run("group describe " + name).output().matches("(?s).*" + pattern + ".*");
            });
        }

        JsonNode explain() {
            return cli.json("group explain " + name);
        }

        /** Waits until this cause comes first, and returns it. */
        JsonNode expect(String kind, String... words) {
            awaitDescription("Group " + name);
            List<JsonNode> answers = new ArrayList<>();
            Await.until(PATIENCE, () -> name + " gets " + kind + ": " + answers, () -> {
                work(1_000);
                answers.add(0, explain());
                JsonNode first = answers.get(0).at("/causes/0");
                return first.path("kind").asText().equals(kind)
                        && Stream.of(words).allMatch(first.path("text").asText()::contains);
            });
            return answers.get(0).at("/causes/0");
        }

        void expectHealthFor(Duration time) {
            long start = System.nanoTime();
            do {
                JsonNode answer = explain();
                assertThat(answer.get("causes")).as(answer.toString()).isEmpty();
                work(1_000);
            } while (System.nanoTime() - start < time.toNanos());
        }

        @Override
        public void close() {
            loops.forEach(Loop::close);
        }
    }
}
