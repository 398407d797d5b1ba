package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Quotas;
import io.flotilla.client.admin.Traffic;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.Seek;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.Topics;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import io.flotilla.wire.message.AlterClientQuotasRequest.Op;
import io.flotilla.wire.record.Compression;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the console's previews promise, and what its pages say about groups and traffic. Each test has its own topic and group. */
@Tag("ci")
class ConsolePreviewsTest {
    private static ConsoleFixture fixture;
    private static Visitor visitor;
    private static KafkaClient client;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(
                dir,
                false,
                Map.of(
                        "offsets.topic.num.partitions", "1",
                        "group.initial.rebalance.delay.ms", "0",
                        "schema.registry.listener", FreePorts.address()));
        visitor = fixture.visitor(fixture.startConsole(Map.of()));
        client = KafkaClient.connect(fixture.bootstrap(), 60_000);
    }

    @AfterAll
    static void stop() {
        client.close();
        fixture.close();
    }

    /** Creates a topic with one batch, whose records are so many hours old. */
    private static void create(String topic, Compression compression, int... hours) {
        new Topics(client).create(topic, 1, 1, Map.of());
        produce(topic, compression, hours);
    }

    private static void produce(String topic, Compression compression, int... hours) {
        try (Producer producer = new Producer(client, topic, (short) -1, compression)) {
            for (int age : hours) {
                long time = Instant.now().minus(Duration.ofHours(age)).toEpochMilli();
                producer.add(new NewRecord(null, new byte[100], List.of(), 0, time));
            }
            producer.flush();
        }
    }

    private static void seek(String group, String topic, long offset) {
        Seek.plan(
                        client,
                        Group.empty(group, GroupType.CONSUMER),
                        List.of(new TopicPartition(topic, 0)),
                        new Position.Offset(offset))
                .apply();
    }

    private static KafkaConsumer<byte[], byte[]> consumer(String group) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", fixture.bootstrap(), "group.id", group, "heartbeat.interval.ms", "200"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    private static void pollUntil(KafkaConsumer<?, ?> consumer, String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            consumer.poll(Duration.ofMillis(50));
            return condition.getAsBoolean();
        });
    }

    private static long start(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        return new Offsets(client).at(List.of(partition), new Position.Start()).get(partition);
    }

    @Test
    void aTrimSparesTheRecordsThatArriveAfterItsPreview() {
        create("late", Compression.NONE, 0, 0);
        HttpResponse<String> preview = visitor.submit("/topics/late/trim", "records=all");
        produce("late", Compression.NONE, 0);

        assertThat(visitor.confirm(preview, "late").statusCode()).isEqualTo(303);

        assertThat(start("late")).isEqualTo(2);
    }

    @Test
    void aTrimSparesATopicThatWasRecreatedAfterItsPreview() {
        create("again", Compression.NONE, 0, 0);
        HttpResponse<String> preview = visitor.submit("/topics/again/trim", "records=all");
        new Topics(client).delete("again");
        create("again", Compression.NONE, 0);

        assertThat(visitor.confirm(preview, "again").body()).contains("about 1 of 1 records");

        assertThat(start("again")).isZero();
    }

    @Test
    void aTrimAndADeletionNameTheGroupsThatLoseSomething() {
        create("orders", Compression.NONE, 0, 0, 0, 0);
        seek("billing", "orders", 1);
        seek("shipping", "orders", 4);

        assertThat(visitor.submit("/topics/orders/trim", "records=offset&before=3")
                        .body())
                .contains("Group billing loses about 2 records that it has not read")
                .doesNotContain("shipping");
        assertThat(visitor.get("/topics/orders/manage").body())
                .contains(
                        "Group billing loses its offsets in topic orders, where it has about 3 records left",
                        "Group shipping loses its offsets in topic orders, where it has no records left");
    }

    @Test
    void settingsSayWhatGoesAndWhen() {
        create("events", Compression.NONE, 48, 0);

        assertThat(visitor.submit("/topics/events/settings", "name=cleanup.policy&value=compact")
                        .body())
                .contains("every record without a key");
        assertThat(visitor.submit("/topics/events/settings", "name=retention.ms&value=1d")
                        .body())
                .contains("expires about 1 of 2 records", "only whole segments");
    }

    @Test
    void onlyATopicWithThePolicyDeleteIsOfferedATrim() {
        new Topics(client).create("prices", 1, 1, Map.of("cleanup.policy", "compact"));
        new Topics(client).create("both", 1, 1, Map.of("cleanup.policy", "compact,delete"));

        assertThat(visitor.get("/topics/prices/manage").body())
                .contains("cannot be trimmed", "Delete topic")
                .doesNotContain("/trim");
        assertThat(visitor.submit("/topics/prices/trim", "records=all").body())
                .contains("must include delete")
                .doesNotContain("data-preview");
        assertThat(visitor.submit("/topics/both/trim", "records=all").body()).contains("data-preview");
    }

    @Test
    void maintenanceOfTheLastBrokerMovesNoLeader() {
        create("alone", Compression.NONE, 0);

        Await.until(
                "the preview counts the leaders that stay",
                () -> visitor.get("/brokers/1/maintenance")
                        .body()
                        .contains("Maintenance moves no leader to other brokers. The broker keeps leading"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"%20", "%09", "%C2%A0", "%E2%80%8B"})
    void aPastedNameLosesThePaddingAroundIt(String padding) {
        String name = "pasted" + padding.replace("%", "");
        String pasted = padding + name + padding;

        visitor.submit("/quotas", "key=producer_byte_rate&limit=1000&client-id=" + pasted);
        visitor.submit("/topics", "name=" + pasted);

        Await.until("the quota shows", () -> visitor.get("/quotas").body().contains("client-id=" + name + "&amp;"));
        Await.until("the topic exists", () -> fixture.broker().image().topic(name) != null);
        Await.until(
                "the subject is registered",
                () -> visitor.submit("/schemas", "type=AVRO&schema=%22string%22&subject=" + pasted)
                        .headers()
                        .firstValue("location")
                        .orElse("")
                        .contains("subject=" + name + "&"));
    }

    @Test
    void aLookAlikeQuotaCanStillBeDeleted() {
        new Quotas(client).alter(List.of(new Entity("user", "bob ")), List.of(new Op("producer_byte_rate", 1, false)));
        Await.until("the quota shows", () -> visitor.get("/quotas").body().contains("user=bob"));

        visitor.submit("/quotas/delete", "user=bob%20&key=producer_byte_rate&confirm=bob%20");

        Await.until("the quota is gone", () -> !visitor.get("/quotas").body().contains("user=bob"));
    }

    @Test
    void commitsOfOffsetsAreNotProducedRecords() {
        create("counted", Compression.NONE, 0, 0);
        Traffic before = Traffic.read(client);

        seek("counted", "counted", 1);
        Traffic.Rates commits = Traffic.read(client).since(before).orElseThrow();
        produce("counted", Compression.NONE, 0);

        assertThat(commits.producedRecordsPerSecond()).isZero();
        assertThat(commits.producedBytesPerSecond()).isZero();
        assertThat(Traffic.read(client).since(before).orElseThrow().producedRecordsPerSecond())
                .isPositive();
    }

    @Test
    void aPausedGroupIsNotOfferedTheDeletionOfItsOffsets() {
        create("paused", Compression.NONE, 0);
        seek("paused", "paused", 0);
        assertThat(visitor.get("/group?id=paused").body()).contains("/group/delete-offsets");

        try (KafkaConsumer<byte[], byte[]> consumer = consumer("paused")) {
            consumer.subscribe(List.of("paused"));
            pollUntil(
                    consumer,
                    "the member has its partition",
                    () -> !consumer.assignment().isEmpty());
            new GroupPause(client, "paused").start();
            pollUntil(consumer, "the member has given it up", () -> {
                Group group = new Groups(client).describe("paused");
                return consumer.assignment().isEmpty() && group.state().equals("Stable");
            });

            assertThat(visitor.get("/group?id=paused").body())
                    .contains("is paused")
                    .doesNotContain("/group/delete-offsets");
        }
    }

    @Test
    void seeksAreNoSignOfAConsumerThatStillCommits() {
        create("stopped", Compression.NONE, 0, 0, 0, 0);
        seek("stopped", "stopped", 0);

        visitor.submit("/group/seek", "id=stopped&to=offset&at=1&confirm=stopped");
        assertThat(visitor.get("/group?id=stopped").body())
                .contains("3 records")
                .doesNotContain("still commits");

        try (KafkaConsumer<byte[], byte[]> consumer = consumer("stopped")) {
            consumer.commitSync(
                    Map.of(new org.apache.kafka.common.TopicPartition("stopped", 0), new OffsetAndMetadata(2)));
        }
        assertThat(visitor.get("/group?id=stopped").body()).contains("still commits");
    }

    @ParameterizedTest
    @CsvSource({"NONE, 0, 9", "NONE, 1, 5", "GZIP, 0, 9"})
    void theOldestUnreadRecordHasItsOwnAgeInABatchThatSpansHours(Compression compression, int offset, int hours) {
        String name = "aged-" + compression + offset;
        create(name, compression, 9, 5, 0);
        seek(name, name, offset);

        assertThat(visitor.get("/group?id=" + name).body()).contains("Oldest unread</dt><dd>" + hours + " h");
    }

    @Test
    void errorsKeepTheCaseOfNames() {
        create("lower", Compression.NONE, 0);

        assertThat(visitor.submit("/topics/lower/trim", "records=all&partition=7")
                        .body())
                .contains("Topic lower has no partition 7");
        assertThat(visitor.submit("/topics/lower/trim", "records=offset&before=9")
                        .body())
                .contains("lower-0 has no offset 9");
        assertThat(visitor.submit("/topics/lower/settings", "name=retention.ms&value=1x")
                        .body())
                .contains("retention.ms=1x");
    }
}
