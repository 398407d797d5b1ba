package io.flotilla.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.client.admin.ClusterInspector;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.client.tables.TableVerification;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Values without a schema of their own topic, on a broker with ACLs. */
@Tag("ci")
class PlainValuesTest {
    private static final Map<String, String> WITH_ACLS = Map.of(
            "authorizer.class.name", AuthorizerProperties.STANDARD,
            "allow.everyone.if.no.acl.found", "true",
            "inter.broker.secret", "known-to-the-brokers-only");

    @Test
    void errorRowsAreCountedAndTheTopicsSubjectDecodesPlainJson() throws Exception {
        try (TableCluster cluster = new TableCluster(1, WITH_ACLS);
                KafkaClient client = KafkaClient.connect(cluster.address(0), 30_000);
                var producer = cluster.producer(Map.of())) {
            cluster.createTopic("t", Map.of("iceberg.mode", "schema"));
            register(cluster, "payroll-value", "salary");
            producer.send(new ProducerRecord<>("t", "{\"page\":1}")).get();
            producer.send(new ProducerRecord<>("t", "\0\0\0\0\1{\"salary\":1}")).get();
            cluster.awaitRows("flotilla.t", 0, List.of(0L, 1L));

            cluster.set("t", "iceberg.default.schema", "latest");
            producer.send(new ProducerRecord<>("t", "{\"page\":2}")).get();
            cluster.awaitProblem("t-value: it has no schema");
            register(cluster, "t-value", "page");
            cluster.awaitRows("flotilla.t", 0, List.of(0L, 1L, 2L));

            assertThat(cluster.catalog.table("flotilla.t").schema().idToName().values())
                    .contains("page")
                    .doesNotContain("salary");
            TableCluster.await(() -> assertThat(ClusterInspector.inspect(client).tables())
                    .singleElement()
                    .returns(null, IcebergTable::problem)
                    .returns(2L, IcebergTable::errorRows));
            assertThat(new TableVerification(client, "t", (fraction, equal) -> {})
                            .run()
                            .get(0)
                            .differences())
                    .isEmpty();
        }
    }

    private static void register(TableCluster cluster, String subject, String property) throws Exception {
        String body = "{'schemaType':'JSON','schema':'{\\'properties\\':{\\'" + property + "\\':{}}}'}";
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(cluster.registryUrl(0) + "/subjects/" + subject + "/versions"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        TableCluster.await(() -> assertThat(http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                        .join()
                        .body())
                .contains("\"id\":"));
    }
}
