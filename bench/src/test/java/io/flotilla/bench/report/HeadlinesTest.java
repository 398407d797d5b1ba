package io.flotilla.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.load.Workload;
import io.flotilla.bench.report.Comparison.Run;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both systems start with the same reliable figures, except that Flotilla's median at 6,000 records/s is twice Kafka's. */
class HeadlinesTest {
    private static final Machine MACHINE = new Machine("CPU", 1024, "ext4", "Linux", "Java", 0, "today", "abc");

    private final Map<String, Map<String, Double>> ours = figures();
    private final Map<String, Map<String, Double>> theirs = figures();

    /** The further systems' figures, by their names. */
    private final Map<String, Map<String, Map<String, Double>>> variants = new HashMap<>();

    HeadlinesTest() {
        ours.get("steady_6k").put("p50_ms", 200.0);
    }

    private static Map<String, Map<String, Double>> figures() {
        Map<String, Map<String, Double>> all = new HashMap<>();
        for (Workload workload : Workload.values()) {
            Map<String, Double> own = new HashMap<>(Map.of("settled", 1.0, "measured_s", 20.0));
            workload.metrics()
                    .forEach(metric -> own.put(metric.key(), metric.unit().equals("records") ? 0.0 : 100.0));
            all.put(workload.option(), own);
        }
        return all;
    }

    private List<String> rows() {
        List<Run> runs = new ArrayList<>();
        for (int round = 1; round <= 3; round++) {
            runs.add(new Run(round, "flotilla", ours, Map.of()));
            runs.add(new Run(round, "kafka", theirs, Map.of()));
            for (String system : variants.keySet()) {
                runs.add(new Run(round, system, variants.get(system), Map.of()));
            }
        }
        return Headlines.markdown(new Comparison(MACHINE, "bench", Map.of(), runs))
                .lines()
                .filter(line -> line.matches("\\| [^ -].*"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "keyed_50; p99_ms; 300; `p99_ms` of `keyed_50`, ms | 300 | 100",
                "sync_producer; records_s@acks_1; 25; with `acks=1`, records/s | 25 | 100",
                "follower_reads; p50_ms@quiet; 300; at 50 records/s, median end-to-end ms | 300 | 100",
                "replay; cpu_s_per_gb; 300; for a replay, s/GB | 300 | 100",
                "failover; lost; 1; `lost` of `failover`, records | 1 | 0",
                "sync_producer; records_s@acks_1; 900; `p50_ms` of `steady_6k`",
                "highest_rate; control_disk_mb_s; 1; `p50_ms` of `steady_6k`",
                "replay; from_disk_pct; 900; `p50_ms` of `steady_6k`",
            })
    void twelveRowsIncludeFollowerReadsAndEndWithTheWorstResult(
            String workload, String key, double figure, String worst) {
        ours.get(workload).put(key, figure);

        List<String> rows = rows();

        assertThat(rows)
                .hasSize(12)
                .filteredOn(row -> row.contains("Follower reads"))
                .hasSize(2);
        assertThat(rows).filteredOn(row -> row.contains(worst)).containsExactly(rows.get(11));
        assertThat(rows.get(11)).contains("Flotilla's worst result");
    }

    @Test
    void threeOfTheTwelveRowsCompareEqualGuaranteesAfterTheDefaults() {
        variants.put("kafka-fsync", figures());
        variants.put("flotilla-write-caching", figures());
        variants.get("kafka-fsync").get("sync_producer").put("records_s@acks_all", 20.0);
        variants.get("flotilla-write-caching").get("sync_producer").put("records_s@acks_all", 300.0);
        theirs.get("sync_producer").put("records_s@acks_all", 150.0);

        List<String> rows = rows();

        assertThat(rows).hasSize(12).anyMatch(row -> row.contains("disk stalls"));
        assertThat(rows.get(8)).contains("Flotilla's worst result");
        assertThat(rows.get(9)).endsWith("`acks=all`, records/s | 100 | 20 | 300 | 150 |");
    }

    @Test
    void anUnreliableWorstResultStaysWithItsMark() {
        ours.get("steady_6k").put("settled", 0.0);

        assertThat(rows().get(11)).contains("| 200 [unsettled] | 100 |");
    }

    @Test
    void eachRateOfFollowerReadsHasItsOwnMarks() {
        ours.get("follower_reads").putAll(Map.of("from_followers_pct@busy", 40.0, "from_followers_pct@quiet", 66.0));
        theirs.get("follower_reads").put("compiler_share_pct@quiet", 30.0);

        assertThat(rows())
                .contains(
                        "| Follower reads at 500 records/s, median end-to-end ms | 100 [from leaders] | 100 |",
                        "| Follower reads at 50 records/s, median end-to-end ms | 100 | 100 [unsettled] |");
    }
}
