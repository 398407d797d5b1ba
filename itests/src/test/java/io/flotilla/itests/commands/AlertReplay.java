package io.flotilla.itests.commands;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.harness.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Plays the groups' series of real scrapes to the shipped alerts, with promtool. It stretches time, so that each scrape is a minute. */
final class AlertReplay {
    static final int SECONDS_PER_MINUTE = 4;

    private final Map<String, List<String>> series = new TreeMap<>();
    private int minutes;

    int minutes() {
        return minutes;
    }

    /** Adds one scrape of each broker. */
    void add(List<String> scrapes) {
        for (int broker = 0; broker < scrapes.size(); broker++) {
            String target = "{job=\"flotilla\",instance=\"" + broker + "\",";
            scrapes.get(broker)
                    .lines()
                    .filter(line -> line.startsWith("flotilla_group_") && line.contains("{"))
                    .forEach(line -> add(line.replaceFirst("\\{", target)));
        }
        minutes++;
        series.values().stream().filter(values -> values.size() < minutes).forEach(values -> values.add("stale"));
    }

    private void add(String line) {
        String name = line.substring(0, line.lastIndexOf(' '));
        double value = Double.parseDouble(line.substring(name.length()));
        series.computeIfAbsent(name, first -> new ArrayList<>(Collections.nCopies(minutes, "_")))
                .add(String.valueOf((long) (name.contains("_seconds{") ? value * 60 / SECONDS_PER_MINUTE : value)));
    }

    /** Checks that exactly these groups have fired an alert, and each only the one given. */
    void assertFiring(Map<String, String> alertsByGroup, Path directory) throws IOException {
        Map<String, Object> firing = Map.of(
                "expr",
                "count by (alertname, group) (max_over_time(ALERTS{alertstate=\"firing\"}[1d]))",
                "eval_time",
                minutes + "m",
                "exp_samples",
                alertsByGroup.entrySet().stream()
                        .map(each -> "{group=\"%s\",alertname=\"%s\"}".formatted(each.getKey(), each.getValue()))
                        .map(labels -> Map.of("labels", labels, "value", 1))
                        .toList());
        var input = series.entrySet().stream()
                .map(each -> Map.of("series", each.getKey(), "values", String.join(" ", each.getValue())))
                .toList();
        var test = Map.of("interval", "1m", "input_series", input, "promql_expr_test", List.of(firing));
        String rules =
                Path.of("../deploy/prometheus/alerts.yml").toAbsolutePath().toString();
        Path file = directory.resolve("test.json");
        new ObjectMapper().writeValue(file.toFile(), Map.of("rule_files", List.of(rules), "tests", List.of(test)));
        Command.of("promtool", "test", "rules", file.toString()).run().orFail();
    }
}
