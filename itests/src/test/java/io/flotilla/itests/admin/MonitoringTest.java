package io.flotilla.itests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Holds the dashboard and the alert rules in {@code deploy} against real scrapes, with Prometheus' own query engine. */
@Tag("ci")
@ExtendWith(SharedCluster.class)
final class MonitoringTest {
    private static final Path DASHBOARD = Path.of("../deploy/grafana/flotilla.json");
    private static final Path RULES = Path.of("../deploy/prometheus/alerts.yml");
    private static final ObjectMapper JSON = new ObjectMapper();

    @BeforeEach
    void needsPromtool() {
        assumeTrue(
                Command.of("promtool", "--version").works(),
                "promtool is not installed; on Debian: apt-get install prometheus");
    }

    @Test
    void alertsFireForTheirProblemsAndAreDocumented() throws IOException {
        Command.of(
                        "promtool",
                        "test",
                        "rules",
                        RULES.resolveSibling("alerts.test.yml").toString())
                .run()
                .orFail();
        List<String> alerts = find("(?<=alert: )\\w+", RULES);
        assertThat(find("(?<=alertname=\")\\w+", RULES.resolveSibling("alerts.test.yml")).stream()
                        .distinct())
                .isEqualTo(alerts);
        assertThat(find("(?<=\\| `)Flotilla\\w+", Path.of("../docs/reference/alerts.md")))
                .isEqualTo(alerts);
    }

    @Test
    void theQueryForScalingWorkersCountsDueJobsOnceWhileTwoCoordinatorsReport(@TempDir Path directory)
            throws IOException {
        String query =
                find("(?<=```promql\n).*", Path.of("../docs/develop/queues.md")).get(0);
        String scrape = """
                flotilla_share_group_records{group="workers",topic="a",state="ready"} 1
                flotilla_share_group_records{group="workers",topic="b",state="ready"} 2
                flotilla_share_group_records{group="workers",topic="a",state="in_flight"} 4
                flotilla_share_group_records{group="workers",topic="a",state="waiting"} 8
                flotilla_share_group_records{group="others",topic="a",state="ready"} 16
                """;
        Map<String, Object> expected =
                Map.of("expr", query, "eval_time", "1m", "exp_samples", List.of(Map.of("labels", "{}", "value", 7)));
        check(List.of(scrape, scrape), List.of(expected), directory);
    }

    @Tag("full")
    @Test
    void everyQueryFindsSeriesInRealScrapes(ProcessCluster cluster, Clients clients, @TempDir Path directory)
            throws Exception {
        TopicPartition partition = new TopicPartition("monitored", 0);
        clients.createTopic(partition.topic(), 1);
        clients.produce(partition, "a", "b", "c");
        // Only a group that has had a member counts rebalances.
        try (KafkaConsumer<String, String> member = clients.consumer(Map.of("group.id", "members"))) {
            member.subscribe(List.of(partition.topic()));
            Clients.poll(member, 3);
            member.commitSync();
        }
        try (Admin admin = clients.admin()) {
            Clients.get(admin.alterConsumerGroupOffsets("monitors", Map.of(partition, new OffsetAndMetadata(1)))
                    .all());
            // Puts an error into a response.
            assertThat(admin.describeTopics(List.of("unmonitored")).allTopicNames())
                    .failsWithin(Await.SOON);
        }
        Await.untilAsserted(() -> assertThat(
                        String.join("", scrapes(cluster)).lines().filter(line -> line.startsWith("flotilla_group_lag")))
                .contains("flotilla_group_lag_records{group=\"monitors\",topic=\"monitored\"} 2.0"));

        List<String> queries = new ArrayList<>(JSON.readTree(DASHBOARD.toFile()).findValuesAsText("expr"));
        assertThat(queries).isNotEmpty();
        queries.addAll(find("flotilla_\\w+", RULES));
        // This cluster has no link and no table; MirroringTest and TablesTest look for these series.
        queries.removeIf(query -> query.contains("flotilla_mirror_") || query.contains("flotilla_iceberg_"));
        // Nor a registry; RestApiTest looks for those series.
        queries.removeIf(query -> query.contains("flotilla_registry_"));
        // Nor a reader without a group; GrouplessLagTest looks for that series.
        queries.removeIf(query -> query.contains("flotilla_reader_lag_"));
        // Nor does it let records expire unread; RetentionHoldTest looks for that series.
        queries.removeIf(query -> query.contains("flotilla_group_expired_"));
        check(
                scrapes(cluster),
                queries.stream().map(MonitoringTest::returnsSeries).toList(),
                directory);
    }

    private static void check(List<String> scrapes, List<?> expectations, Path directory) throws IOException {
        Map<String, Object> test =
                Map.of("interval", "1m", "input_series", series(scrapes), "promql_expr_test", expectations);
        Path file = directory.resolve("test.json");
        JSON.writeValue(file.toFile(), Map.of("tests", List.of(test)));
        Command.of("promtool", "test", "rules", file.toString()).run().orFail();
    }

    private static List<String> find(String regex, Path file) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(file))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static List<String> scrapes(ProcessCluster cluster) {
        return List.of(cluster.scrape(1), cluster.scrape(2), cluster.scrape(3));
    }

    /** Each series starts at 0 and has its scraped value a minute later, with the labels that Prometheus would add. */
    private static List<Map<String, String>> series(List<String> scrapes) {
        List<Map<String, String>> series = new ArrayList<>();
        for (int broker = 0; broker < scrapes.size(); broker++) {
            String target = "{job=\"flotilla\",instance=\"" + broker + "\"";
            scrapes.get(broker).lines().filter(line -> !line.startsWith("#")).forEach(line -> {
                String name = line.substring(0, line.lastIndexOf(' '));
                String labelled = name.contains("{") ? name.replaceFirst("\\{", target + ",") : name + target + "}";
                series.add(Map.of("series", labelled, "values", "0" + line.substring(name.length())));
            });
        }
        return series;
    }

    private static Map<String, Object> returnsSeries(String query) {
        String expression = query.replace("$job", "flotilla").replace("$__rate_interval", "5m");
        return Map.of(
                "expr",
                "count(" + expression + ") > bool 0",
                "eval_time",
                "1m",
                "exp_samples",
                List.of(Map.of("labels", "{}", "value", 1)));
    }
}
