package io.flotilla.broker.telemetry.store;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes clients' series in Prometheus' text format. They bypass the broker's registry, which fails a whole scrape over names that it
 * finds in conflict, such as a gauge {@code x} beside a counter {@code x_total}.
 */
public final class Exposition {
    private Exposition() {}

    private record Line(String client, String labels, double value) {}

    public static void write(List<Report> reports, OutputStream out) throws IOException {
        SortedMap<String, List<Line>> families = new TreeMap<>();
        for (Report report : reports) {
            String client = SeriesName.labelsOf(report.client());
            report.series()
                    .forEach((name, value) -> families.computeIfAbsent(name.family(), first -> new ArrayList<>())
                            .add(new Line(client, name.labels(), value.number())));
        }
        Writer text = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
        for (Map.Entry<String, List<Line>> family : families.entrySet()) {
            String name = family.getKey();
            text.write("# HELP " + name + " Pushed by clients\n");
            text.write("# TYPE " + name + (SeriesName.isCounter(name) ? " counter\n" : " gauge\n"));
            for (Line line : family.getValue()) {
                String labels = line.labels().isEmpty() ? line.client() : line.client() + "," + line.labels();
                text.write(name + "{" + labels + "} " + number(line.value()) + "\n");
            }
        }
        text.flush();
    }

    private static String number(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        return Double.toString(value);
    }
}
