package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Topics;
import io.flotilla.testing.Await;
import io.flotilla.wire.record.Compression;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the console says about groups that do not get past a record. */
@Tag("ci")
class ConsoleVerdictsTest {
    private static final Duration POLL = Duration.ofMillis(500);
    private static ConsoleFixture fixture;
    private static Visitor visitor;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(
                dir, false, Map.of("offsets.topic.num.partitions", "1", "group.initial.rebalance.delay.ms", "0"));
        visitor = fixture.visitor(fixture.startConsole(Map.of()));
        try (KafkaClient client = KafkaClient.connect(fixture.bootstrap(), 60_000)) {
            new Topics(client).create("orders", 1, 1, Map.of());
            try (Producer producer = new Producer(client, "orders", (short) -1, Compression.NONE)) {
                for (int i = 0; i < 100; i++) {
                    producer.add(null, new byte[10]);
                }
                producer.flush();
            }
        }
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @Test
    void theListAndTheOverviewAgreeWithTheGroupsPageBesideAbandonedGroups() {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", fixture.bootstrap()))) {
            IntStream.range(0, 200)
                    .mapToObj(i -> admin.alterConsumerGroupOffsets("abandoned-" + i, at(0))
                            .all())
                    .toList()
                    .forEach(commit ->
                            commit.toCompletionStage().toCompletableFuture().join());
        }
        try (var poisoned = member("poisoned");
                var healthy = member("healthy")) {
            healthy.commitSync(at(100));
            Await.until("the overview names the group", () -> {
                poisoned.poll(POLL);
                poisoned.commitSync(at(7));
                return visitor.get("/").body().matches("(?s).*poisoned is 93 records[^<]*may be stuck.*");
            });
            assertThat(visitor.get("/").body()).doesNotContain("id=healthy");
            assertThat(visitor.get("/groups?q=poisoned").body()).contains("badge warn\">may be stuck");
            assertThat(visitor.get("/groups?q=healthy").body()).contains("badge ok\">keeps up");
            poisoned.commitSync(at(7));
            assertThat(visitor.get("/group?id=poisoned").body())
                    .contains("may be stuck")
                    .doesNotContain("group seek");
        }
    }

    @Test
    void aSeekWithoutACommitCountsFromTheStart() {
        try (var consumer = member("uncommitted")) {
            assertThat(consumer.assignment()).hasSize(1);
            assertThat(visitor.get("/group/seek?id=uncommitted&to=end").body()).contains("may skip about 100 records");
            assertThat(visitor.get("/group/seek?id=uncommitted&to=start").body())
                    .doesNotContain("may skip");
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> at(long offset) {
        return Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset));
    }

    private static KafkaConsumer<String, String> member(String group) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                fixture.bootstrap(),
                "group.id",
                group,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("orders"));
        Await.until(group + " reads", () -> !consumer.poll(POLL).isEmpty());
        return consumer;
    }
}
