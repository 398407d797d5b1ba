package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.ClusterName;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.web.Paging;
import io.flotilla.testing.Await;
import io.flotilla.wire.record.Compression;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's lists sort over all their pages. The row that belongs first has the last name. */
@Tag("ci")
class ConsoleSortingTest {
    private static ConsoleFixture fixture;
    private static Visitor visitor;
    private static KafkaClient client;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(dir, false, Map.of("offsets.topic.num.partitions", "1"));
        visitor = fixture.visitor(fixture.startConsole(Map.of()));
        client = KafkaClient.connect(fixture.bootstrap(), 60_000);
    }

    @AfterAll
    static void stop() {
        client.close();
        fixture.close();
    }

    @Test
    void groupsSortByLag() throws Exception {
        new Topics(client).create("read", 1, 1, Map.of());
        produce("read", 100);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", fixture.bootstrap()))) {
            for (int lag = 0; lag <= Paging.SIZE; lag++) {
                admin.alterConsumerGroupOffsets(
                                "g%02d".formatted(lag),
                                Map.of(new TopicPartition("read", 0), new OffsetAndMetadata(100 - lag)))
                        .all()
                        .get();
            }
        }
        assertThat(rows("/groups")).startsWith("g00").doesNotContain("g50");
        assertThat(rows("/groups?sort=-lag")).startsWith("g50", "g49").hasSize(Paging.SIZE);
        assertThat(rows("/groups?sort=-lag&page=2")).containsExactly("g00");
        assertThat(rows("/groups?sort=lag&q=g4")).startsWith("g40", "g41").hasSize(10);
    }

    @Test
    void topicsSortByTraffic() {
        for (int i = 0; i <= Paging.SIZE; i++) {
            new Topics(client).create("t%02d".formatted(i), 1, 1, Map.of());
        }
        assertThat(visitor.get("/topics?sort=-out&q=t").body())
                .as("the first request")
                .contains("B/s");
        Await.until("the busy topic comes first", () -> {
            produce("t50", 1);
            return rows("/topics?sort=-in&q=t").get(0).equals("t50");
        });
        assertThat(rows("/topics?q=t")).doesNotContain("t50");
    }

    @Test
    void everyPageNamesTheCluster() {
        String name = ClusterName.of(client).name();
        assertThat(visitor.get("/groups").body())
                .contains("<title>Groups · " + name + " · Flotilla", "<strong>" + name + "</strong>");
    }

    private static void produce(String topic, int records) {
        try (Producer producer = new Producer(client, topic, (short) -1, Compression.NONE)) {
            for (int i = 0; i < records; i++) {
                producer.add(null, new byte[100]);
            }
            producer.flush();
        }
    }

    private static List<String> rows(String path) {
        return Pattern.compile(">([gt]\\d\\d)</a>")
                .matcher(visitor.get(path).body())
                .results()
                .map(row -> row.group(1))
                .toList();
    }
}
