package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.harness.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Feeds an Iceberg topic, and watches its table grow in the catalog. At the end the table must have every record once, also in merged files. */
public final class IcebergLoad implements Load {
    private static final String TOPIC = "app-events";
    private static final String TABLE_PATH = "/v1/namespaces/flotilla/tables/app_events";

    /** One for each broker. A broker that loaded Iceberg's classes late in the run would seem to leak. */
    private static final int PARTITIONS = 5;

    private static final int PER_SECOND = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Login app;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpRequest loadTable;
    private final Feed feed;
    private final Repeater watcher;
    private volatile long rows;
    private volatile boolean merged;

    public IcebergLoad(Journal journal, Login app, URI catalog) {
        this.app = app;
        // The comparison starts at the log's start. With tiering, the log keeps every record and the disks do not fill.
        app.retry("topic create " + TOPIC + " -p " + PARTITIONS + " -c iceberg.mode=raw -c retention.ms=-1"
                + " -c iceberg.upkeep=on -c remote.storage.enable=true -c local.retention.ms=60000"
                + " -c segment.ms=60000");
        feed = new Feed(
                journal,
                app,
                "events",
                PER_SECOND,
                number -> new ProducerRecord<>(TOPIC, (int) (number % PARTITIONS), null, Long.toString(number)));
        loadTable = HttpRequest.newBuilder(catalog.resolve(TABLE_PATH))
                .timeout(TIMEOUT)
                .build();
        watcher = new Repeater(journal, "table", Duration.ofSeconds(3), this::countRows);
    }

    private void countRows() throws InterruptedException {
        try {
            JsonNode table = JSON.readTree(
                    http.send(loadTable, HttpResponse.BodyHandlers.ofString()).body());
            if (table.findValuesAsText("operation").contains("replace")) {
                merged = true;
            }
            // Each snapshot has its total. An error's body has none.
            rows = table.findValues("total-records").stream()
                    .mapToLong(JsonNode::asLong)
                    .max()
                    .orElse(rows);
        } catch (IOException expected) {
            // The catalog is down with the store.
        }
    }

    @Override
    public long progress() {
        return rows;
    }

    @Override
    public String finish() throws InterruptedException {
        long sent = feed.stop();
        Await.until(PATIENCE, () -> "the table has " + rows + " of " + sent + " rows", () -> rows >= sent);
        watcher.stop();
        JsonNode comparison = app.cli().json("topic verify-table " + TOPIC);
        long equal = comparison.findValues("equal").stream()
                .mapToLong(JsonNode::asLong)
                .sum();
        assertThat(equal).as("%s", comparison).isEqualTo(sent);
        assertThat(merged).as("upkeep has merged files").isTrue();
        return sent + " rows";
    }
}
