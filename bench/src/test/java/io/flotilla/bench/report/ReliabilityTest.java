package io.flotilla.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.load.Workload;
import io.flotilla.bench.report.Comparison.Run;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReliabilityTest {
    @ParameterizedTest
    @CsvSource({
        "mb_s, 90 100 120, '', true",
        "mb_s, 100 100, '', false",
        "mb_s, 70 100 100, '', false",
        "mb_s, 9 9 9, settled=0, false",
        "mb_s, 9 9 9, settled=1 compiler_share_pct=12, false",
        "mb_s, 9 9 9, settled=1 compiler_share_pct=8, true",
        "gap_ms_max, 2 3 9, '', true",
        "p99_ms, 9 9 9, '', true",
        "p99_ms, 9 9 9, control_disk_stall_ms=300, false",
        "p99_ms, 9 9 9, compiling_pct=8, false",
        "p99_ms, 9 9 9, measured_s=10, false",
        "cpu_s_per_gb, 9 9 9, compiling_pct=8 settled=1, true",
        "cpu_s_per_gb, 9 9 9, settled=0, false",
        "cpu_s_per_gb, 9 9 9, timely_share=0.9, false",
        "rss_mb_per_broker, 9 9 9, acknowledged_share=0.9, false",
    })
    void theSameRulesApplyToBothSystems(String key, String rounds, String conditions, boolean reliable) {
        for (List<String> systems : List.of(List.of("flotilla", "kafka"), List.of("kafka", "flotilla"))) {
            List<Run> runs = runs(systems.get(0), key, rounds, conditions);
            runs.addAll(runs(systems.get(1), key, "100 100 100", ""));

            assertThat(new Reliability(new Comparison(null, "", Map.of(), runs), Workload.STEADY_6K, key).holds())
                    .isEqualTo(reliable);
        }
    }

    private static List<Run> runs(String system, String key, String rounds, String conditions) {
        List<Run> runs = new ArrayList<>();
        for (String value : rounds.split(" ", -1)) {
            Map<String, Double> figures = new HashMap<>(Map.of("compiling_pct", 1.0, "measured_s", 20.0));
            for (String figure : (key + "=" + value + " " + conditions).strip().split(" ", -1)) {
                String[] parts = figure.split("=", 2);
                figures.put(parts[0], Double.valueOf(parts[1]));
            }
            runs.add(new Run(runs.size() + 1, system, Map.of("steady_6k", figures), Map.of()));
        }
        return runs;
    }
}
