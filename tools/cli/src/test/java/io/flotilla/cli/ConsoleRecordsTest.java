package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Topics;
import io.flotilla.testing.Await;
import io.flotilla.wire.record.Compression;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console's pages of records, on a partition with 120 small records and then one of 5 MiB. */
@Tag("ci")
class ConsoleRecordsTest {
    private static final String RECORDS = "/topics/t/records";

    /** More than the console has workers. */
    private static final int SEARCHES = 6;

    private static ConsoleFixture fixture;
    private static Visitor visitor;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(
                dir, false, Map.of("transaction.state.log.num.partitions", "1", "offsets.topic.num.partitions", "1"));
        visitor = fixture.visitor(fixture.startConsole(Map.of()));
        try (KafkaClient client = KafkaClient.connect(fixture.bootstrap(), 60_000)) {
            new Topics(client).create("t", 1, 1, Map.of("max.message.bytes", "10000000"));
            try (Producer producer = new Producer(client, "t", (short) -1, Compression.NONE)) {
                for (int i = 0; i < 120; i++) {
                    producer.add(null, ("(" + i + ")").getBytes(UTF_8));
                }
                producer.add(null, new byte[5 << 20]);
                producer.flush();
            }
        }
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @Test
    void linksLeadToOlderRecordsAndBack() {
        String newest = visitor.get(RECORDS).body();
        assertThat(newest).contains("Too large to show", "(119)", "(71)").doesNotContain("(70)");
        String older = follow(newest, "next");
        assertThat(older).contains("(70)", "(21)", "21 older offsets left").doesNotContain("(71)");
        assertThat(follow(older, "prev")).contains("(71)", "No newer records").doesNotContain("(70)");
    }

    @ParameterizedTest
    @CsvSource({
        "?from=offset&at=119,        '2 records, oldest first'",
        "?from=time&at=1h,           71 newer offsets left",
        "/0/7?format=hex,            28 37 29",
        "/0/120,                     flotilla consume t --partition 0 --offset 120 -n 1",
        "/0/121,                     has no record at offset 121",
        "?from=offset&at=-1,         is not an offset",
        "?from=time&at=yesterday,    is not a time",
        "?from=time&at=1h&zone=Mars, does not know the time zone",
        "?partition=1,               a range within 0-0",
        "/download?as=xml,           must be jsonl or csv",
        "/download?as=csv,           INCOMPLETE: Offsets 120 to 120 of partition 0 are too large",
        "/0/120/republish,           too large for the console",
        "/0/7/copy?part=value,       (7)",
        "?values=int32,              674838825",
        "?keys=int8,                 must be int16",
        "?before=0-x,                This link is damaged"
    })
    void eachAddressShowsItsRecordsOrSaysWhatIsWrong(String address, String text) {
        assertThat(visitor.get(RECORDS + address).body()).contains(text);
    }

    @Test
    void recordsShowTheOutcomeOfTheirTransactionAlsoBehindAnOpenOne() throws Exception {
        create("txn", 1);
        try (KafkaProducer<String, String> slow = transactional("slow");
                KafkaProducer<String, String> quick = transactional("quick")) {
            send(quick, "early");
            quick.abortTransaction();
            send(slow, "open");
            send(quick, "late");
            quick.abortTransaction();
            send(quick, "x".repeat(900_000));
            quick.send(new ProducerRecord<>("txn", "y".repeat(900_000))).get();
            quick.sendOffsetsToTransaction(
                    Map.of(new TopicPartition("txn", 0), new OffsetAndMetadata(4711)), groupMetadata("billing\u202e"));
            quick.commitTransaction();
            // The next transaction starts once the markers of this one are written.
            send(quick, "last");

            assertThat(Pattern.compile("data-outcome=\"(\\w+)")
                            .matcher(visitor.get("/topics/txn/records").body())
                            .results()
                            .map(found -> found.group(1)))
                    .containsExactly("OPEN", "COMMITTED", "COMMITTED", "ABORTED", "OPEN", "ABORTED");
            assertThat(visitor.get("/topics/txn/records/0/0").body()).contains("Its transaction was aborted");
            assertThat(visitor.get("/topics/txn/records/download?as=jsonl").body())
                    .contains(
                            "\"aborted\",\"key\":null,\"value\":\"late\"",
                            "\"open\",\"key\":null,\"value\":\"open\"",
                            "{\"incomplete\":");
            assertThat(visitor.get("/topics/txn/records/download?as=csv&committed=1")
                            .body())
                    .hasLineCount(1);
            assertThat(visitor.get("/topics/__consumer_offsets/records?field=offset%3D4711")
                            .body())
                    .contains("1 match in", "OffsetCommit", "U+202E")
                    .doesNotContain("\u202e");
            assertThat(visitor.get("/topics/txn").body()).contains("/group?id=billing");
        }
    }

    @Test
    void aRecordFarFromItsMarkerIsUnconfirmedUntilTheEarlierTransactionEnds() throws Exception {
        create("far", 1);
        try (KafkaProducer<String, String> earlier = transactional("earlier");
                KafkaProducer<String, String> large = transactional("large")) {
            earlier.beginTransaction();
            earlier.send(new ProducerRecord<>("far", "open")).get();
            large.beginTransaction();
            for (int i = 0; i < 12; i++) {
                large.send(new ProducerRecord<>("far", "x".repeat(900_000))).get();
            }
            large.abortTransaction();
            String record = "/topics/far/records/0/1";
            Await.until(
                    "the marker is written", () -> visitor.get(record).body().contains(">Unconfirmed<"));

            earlier.commitTransaction();
            Await.until(
                    "the abort is reported", () -> visitor.get(record).body().contains(">Aborted<"));
        }
    }

    @Test
    void aDownloadInStepsAndARepublishKeepEveryByte() {
        create("source", 2);
        create("copy", 2);
        String lines =
                "{\"partition\":0,\"keyBase64\":\"/wA=\",\"value\":null,\"headers\":[{\"key\":\"h\",\"value\":null}]}\n"
                        + ("{\"partition\":1,\"value\":\"-" + "v".repeat(400_000) + "\"}\n").repeat(4);
        produce("source", lines);
        String file = download("source", "jsonl");
        assertThat(file).hasLineCount(5).contains("\"keyBase64\":\"/wA=\",\"value\":null");
        produce("copy", file);
        assertThat(download("copy", "jsonl").replace("\"copy\"", "\"source\"").equals(file))
                .isTrue();
        assertThat(download("source", "csv")).hasLineCount(6).contains(",\"'-vvv");

        String form = "to=source&key=7&keyAs=int32&keep=value&keep=headers";
        assertThat(visitor.submit("/topics/source/records/1/0/republish", form).statusCode())
                .isEqualTo(303);
        assertThat(visitor.get("/topics/source/records/1/4/copy?part=key&keys=int32")
                        .body())
                .isEqualTo("7");
        assertThat(visitor.get("/topics/source/records/1/4/copy?part=value").body())
                .hasSize(400_001);
    }

    private static String download(String topic, String format) {
        StringBuilder file = new StringBuilder();
        Optional<String> next = Optional.of("/topics/" + topic + "/records/download?as=" + format);
        for (int steps = 0; next.isPresent() && steps < 100; steps++) {
            HttpResponse<String> step = visitor.get(next.get(), "X-Console", "1");
            assertThat(step.body().length()).isLessThan(1_500_000);
            file.append(step.body());
            next = step.headers().firstValue("x-next");
        }
        return file.toString();
    }

    private static void create(String topic, int partitions) {
        try (KafkaClient client = KafkaClient.connect(fixture.bootstrap(), 60_000)) {
            new Topics(client).create(topic, partitions, 1, Map.of());
        }
    }

    private static void produce(String topic, String lines) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        int code = Flotilla.run(
                new ByteArrayInputStream(lines.getBytes(UTF_8)),
                said,
                said,
                "produce",
                topic,
                "--json",
                "--keep-partitions",
                "-b",
                fixture.bootstrap());
        assertThat(code).as(said.toString(UTF_8)).isZero();
    }

    private static KafkaProducer<String, String> transactional(String id) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", fixture.bootstrap(), "transactional.id", id),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    @SuppressWarnings("removal") // a real consumer would have to join first
    private static ConsumerGroupMetadata groupMetadata(String group) {
        return new ConsumerGroupMetadata(group);
    }

    private static void send(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("txn", value)).get();
    }

    @Test
    void producingToAMissingTopicDoesNotCreateIt() {
        assertThat(visitor.submit("/topics/typo/records", "value=v").statusCode())
                .isEqualTo(404);
        assertThat(fixture.broker().image().topic("typo")).isNull();
    }

    @Test
    void producersAreServedWhileSearchesOccupyEveryWorker() {
        AtomicBoolean produced = new AtomicBoolean();
        ExecutorService browsers = Executors.newFixedThreadPool(SEARCHES);
        List<Future<?>> searches = new ArrayList<>();
        try (KafkaClient client = KafkaClient.connect(fixture.bootstrap(), 60_000)) {
            new Topics(client).create("haystack", 1, 1, Map.of());
            try (Producer producer = new Producer(client, "haystack", (short) -1, Compression.NONE)) {
                for (int i = 0; i < 16; i++) {
                    producer.add(null, new byte[500_000]);
                    producer.flush();
                }
                for (int i = 0; i < SEARCHES; i++) {
                    searches.add(browsers.submit(() -> searchUntil(produced)));
                }
                for (int i = 0; i < 50; i++) {
                    producer.add(null, new byte[1]);
                    producer.flush();
                }
            }
            assertThat(searches).noneMatch(Future::isDone);
        } finally {
            produced.set(true);
            browsers.shutdown();
        }
        searches.forEach(search -> assertThat(search).succeedsWithin(Duration.ofSeconds(60)));
    }

    private static void searchUntil(AtomicBoolean done) {
        do {
            assertThat(visitor.get("/topics/haystack/records?q=needle").statusCode())
                    .isEqualTo(200);
        } while (!done.get());
    }

    private static String follow(String page, String relation) {
        Matcher link =
                Pattern.compile("rel=\"" + relation + "\" href=\"([^\"]+)\"").matcher(page);
        assertThat(link.find()).as("a link to the %s page", relation).isTrue();
        return visitor.get(link.group(1).replace("&amp;", "&")).body();
    }
}
