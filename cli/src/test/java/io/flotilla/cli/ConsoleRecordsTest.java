package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.record.Compression;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console's pages of records, on a partition with 120 small records and then one of 5 MiB. */
class ConsoleRecordsTest {
    private static final String RECORDS = "/topics/t/records";

    /** More than the console has workers. */
    private static final int SEARCHES = 6;

    private static ConsoleFixture fixture;
    private static Visitor visitor;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(dir, false);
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
        "?partition=1,               a range within 0-0",
        "?before=0-x,                This link is damaged"
    })
    void eachAddressShowsItsRecordsOrSaysWhatIsWrong(String address, String text) {
        assertThat(visitor.get(RECORDS + address).body()).contains(text);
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
