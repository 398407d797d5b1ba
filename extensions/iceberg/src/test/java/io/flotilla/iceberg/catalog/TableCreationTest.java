package io.flotilla.iceberg.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.iceberg.catalog.CatalogServer.Refusal;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.iceberg.rows.TableLayout;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog.TableBuilder;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TableCreationTest {
    private static final String TABLE = "lake.orders";
    private static final UUID TOPIC = new UUID(1, 1);

    @AutoClose
    private final CatalogServer server = new CatalogServer();

    private Map<String, String> properties = new HashMap<>(server.clientProperties());

    TableCreationTest() throws IOException {}

    @Test
    void glueGetsSignedRequestsALocationAndATopLevelPartitionColumn() {
        signFor("glue");
        server.intercept(request -> {
            if (!String.valueOf(request.authorization())
                    .matches("AWS4-HMAC-SHA256 Credential=demo/\\d+/eu-west-1/glue/aws4_request.*")) {
                throw new Refusal(403, "unsigned");
            }
            if (request.path().endsWith("/tables") && !request.body().contains("\"location\":\"")) {
                throw new Refusal(400, "no location");
            }
            return null;
        });
        assertRefused("give the namespace lake one");

        server.setLocation("lake", "memory://glue/lake/");
        open(TOPIC);
        Table table = server.table(TABLE);
        assertThat(table.location()).isEqualTo("memory://glue/lake/orders");
        assertThat(table.spec().identitySourceIds())
                .containsExactly(table.schema().findField("_day").fieldId());
    }

    @Test
    void s3TablesGetsLowerCaseColumnsAndNoUpkeep() {
        signFor("s3tables");
        open(TOPIC);
        assertThat(server.table(TABLE).properties())
                .containsEntry(TableLayout.LOWER_CASE_COLUMNS, "true")
                .doesNotContainKey("flotilla.upkeep");
    }

    @Test
    void aUsersTableKeepsItsPropertiesAndGoesToOneTopic() {
        usersTable().withProperty("flotilla.upkeep", "false").create();
        UUID faster = new UUID(2, 2);
        server.interceptNextCommit(late -> {
            open(faster);
            return late.get();
        });
        assertThat(open(TOPIC)).isEqualTo(Progress.initial(faster, 1));
        assertThat(server.table(TABLE).properties())
                .containsEntry("flotilla.upkeep", "false")
                .containsKey("write.metadata.metrics.column._kafka.offset");
    }

    @Test
    void aTableThatDoesNotFitIsLeftAlone() {
        Table table = usersTable().withProperty("format-version", "1").create();
        assertRefused("format-version");
        table.updateProperties().set("format-version", "2").commit();
        table.updateSchema()
                .allowIncompatibleChanges()
                .requireColumn("_kafka.key")
                .commit();
        assertRefused("_kafka.key is required");
        table.updateSchema().deleteColumn("_error").commit();
        assertRefused("no column _error of type string");
        table.newAppend()
                .appendFile(DataFiles.builder(table.spec())
                        .withPath("a.parquet")
                        .withFileSizeInBytes(1)
                        .withRecordCount(1)
                        .build())
                .commit();
        assertRefused("has rows");
        assertThat(server.table(TABLE).properties().keySet()).noneMatch(name -> name.startsWith("flotilla."));
    }

    @ParameterizedTest
    @CsvSource({
        "gs://b/t, comment, none, location is gs://b/t",
        "s3://b/t, write.data.path, abfss://c@a/t, write.data.path is abfss",
        "s3://b/t, write.metadata.path, gs://b/m, write.metadata.path is gs",
        "s3://b/t, write.data.path, s3://b/data, needs Hadoop"
    })
    void aLocationThatBrokersCannotWriteIsRefused(String location, String property, String value, String cause) {
        properties = server.s3ClientProperties();
        usersTable()
                .withLocation(location)
                .withProperty(property, value)
                .withProperty("write.object-storage.enabled", "true")
                .create();
        assertRefused(cause);
    }

    @Test
    void anotherCloudsOwnS3EndpointServesItsScheme() {
        assertThat(TableLocations.isServedBy("https://storage.googleapis.com", "gs://b/t"))
                .isTrue();
        assertThat(TableLocations.isServedBy("", "oss://b/t")).isFalse();
    }

    private TableBuilder usersTable() {
        return server.buildTable(TABLE, TableLayout.schema());
    }

    private void signFor(String service) {
        properties.putAll(Map.of(
                "rest.auth.type",
                "sigv4",
                "rest.signing-name",
                service,
                "rest.signing-region",
                "eu-west-1",
                "rest.access-key-id",
                "demo",
                "rest.secret-access-key",
                "made-up"));
    }

    private void assertRefused(String cause) {
        assertThatThrownBy(() -> open(TOPIC))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(cause);
    }

    private Progress open(UUID topicId) {
        try (CatalogClient client = new CatalogClient(properties, Long.MAX_VALUE, new SystemClock())) {
            return client.open(
                            new Target(topicId, "orders", TABLE, IcebergTopic.of(Map.of())),
                            Progress.initial(topicId, 1))
                    .progress();
        }
    }
}
