package io.flotilla.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.admin.ReplicaReports;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.explain.Recovery;
import io.flotilla.client.tables.TableVerification;
import io.flotilla.iceberg.parquet.ParquetRows;
import io.flotilla.wire.message.VerifyTableResponse.Difference;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expressions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a table does when the only replica of the schemas, or of its topic, is lost. */
@Tag("full")
final class LostBrokerTest {
    private static final int LOST = 2;

    /** Precedes a value of the schema with id 1. */
    private static final String FRAME = "\0\0\0\0\1";

    @AutoClose
    private TableCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new TableCluster(3, Map.of("schema.registry.request.timeout.ms", "1000"));
    }

    @Test
    void aRegistryWithoutALeaderDelaysTheTableAndGivesNoErrorRow() throws Exception {
        registerIntegerSchema();
        moveSchemasToLostBroker();
        cluster.createTopic("t", Map.of("iceberg.mode", "schema"));
        produce(FRAME + 7);
        cluster.awaitRows("flotilla.t", 0, List.of(0L));

        cluster.stop(LOST);
        produce(FRAME + 8);
        cluster.awaitProblem("cannot read topic _schemas");
        assertThat(errorsAndValues()).containsExactly("null 7");

        cluster.start(LOST);
        cluster.awaitRows("flotilla.t", 0, List.of(0L, 1L));
        assertThat(errorsAndValues()).containsExactlyInAnyOrder("null 7", "null 8");
    }

    @Test
    void aForcedRecoveryStopsTheTableUntilItIsContinued() throws Exception {
        NewTopic topic = new NewTopic("t", Map.of(0, List.of(LOST))).configs(Map.of("iceberg.mode", "raw"));
        cluster.admin.createTopics(List.of(topic)).all().get();
        produce("lost", "lost");
        cluster.awaitRows("flotilla.t", 0, List.of(0L, 1L));

        cluster.stop(LOST);
        cluster.replaceDisk(LOST);
        cluster.start(LOST);
        forceRecovery();
        cluster.awaitProblem("partition 0 from offset 0 to 1");
        TableCluster.await(() -> assertThatThrownBy(() -> differences(2_000))
                .hasMessageContaining("The table reaches offset 2, and the partition only 0"));

        produce("new", "new", "new");
        cluster.set("t", "iceberg.continue", TableCluster.continueCode(cluster.awaitProblem("forced recovery")));
        cluster.awaitRows("flotilla.t", 0, List.of(0L, 0L, 1L, 1L, 2L));
        assertThat(differences(30_000)).contains(new Difference("doubled", 2, 0));

        cluster.set("t", "iceberg.table", "fresh");
        cluster.awaitRows("flotilla.fresh", 0, List.of(0L, 1L, 2L));
        assertThat(differences(30_000)).isEmpty();
    }

    private void registerIntegerSchema() throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.registryUrl(0) + "/subjects/t-value/versions"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{'schemaType':'JSON','schema':'{\\'type\\':\\'integer\\'}'}".replace('\'', '"')))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        TableCluster.await(() -> assertThat(http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                        .thenApply(HttpResponse::body))
                .succeedsWithin(Duration.ofSeconds(30))
                .asString()
                .contains("\"id\":1"));
    }

    private void moveSchemasToLostBroker() throws Exception {
        var target = Optional.of(new NewPartitionReassignment(List.of(LOST)));
        cluster.admin
                .alterPartitionReassignments(Map.of(new TopicPartition("_schemas", 0), target))
                .all()
                .get();
        TableCluster.await(() -> {
            var topics = cluster.admin
                    .describeTopics(List.of("_schemas"))
                    .allTopicNames()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            assertThat(topics.get("_schemas").partitions().get(0).replicas())
                    .map(Node::id)
                    .containsExactly(LOST);
        });
    }

    private void forceRecovery() throws InterruptedException {
        try (KafkaClient client = KafkaClient.connect(cluster.address(0), 30_000)) {
            ReplicaReports reports = new ReplicaReports(client);
            TableCluster.await(() -> {
                List<Recovery> needed = Recovery.needed(reports.askAll());
                assertThat(needed).map(Recovery::name).containsExactly("t-0");
                assertThat(needed.get(0).survivor()).isEqualTo(LOST);
                reports.force(LOST, needed.get(0).chosen(), needed.get(0).highestTerm());
            });
        }
    }

    private void produce(String... values) throws Exception {
        try (var producer = cluster.producer(Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>("t", value)).get();
            }
        }
    }

    private List<Difference> differences(int timeoutMs) {
        try (KafkaClient client = KafkaClient.connect(cluster.address(0), timeoutMs)) {
            return new TableVerification(client, "t", (fraction, equal) -> {})
                    .run()
                    .get(0)
                    .differences();
        }
    }

    private List<String> errorsAndValues() throws IOException {
        Table table = cluster.catalog.table("flotilla.t");
        List<String> rows = new ArrayList<>();
        try (var tasks = table.newScan().planFiles()) {
            tasks.forEach(task -> ParquetRows.read(
                    table.io().newInputFile(task.file()),
                    table.schema().select("_error", "value"),
                    Expressions.alwaysTrue(),
                    row -> rows.add(row.get(0, Object.class) + " " + row.get(1, Object.class))));
        }
        return rows;
    }
}
