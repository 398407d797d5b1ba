package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.Stopwatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** How long topics take that are created one request at a time, and whether that grows with their number. */
@NullMarked
final class ManyTopics {
    static final List<Metric> METRICS = List.of(new Metric("create_s", "s"), new Metric("serving_s", "s"));

    static final List<Metric> SERIES_METRICS = List.of(
            new Metric("topics", "created"),
            new Metric("serving_s", "s"),
            new Metric("start_ms_per_topic", "ms"),
            new Metric("end_ms_per_topic", "ms"),
            new Metric("growth", "end to start"));

    private static final int BATCH = 1_000;

    private ManyTopics() {}

    /** Creates topics of one partition until there are so many or the time is up, then waits until all answer. */
    static Map<String, Double> create(Target target, int most, int maxSeconds) throws IOException {
        Step step = target.step();
        int count = target.count(most, 20);
        List<String> topics = new ArrayList<>();
        // Element n is the time when n topics existed.
        List<Double> seconds = new ArrayList<>(List.of(0.0));
        target.onMeasured().begin();
        Stopwatch stopwatch = new Stopwatch();
        while (topics.size() < count && stopwatch.seconds() < maxSeconds) {
            String topic = "bench-topic-" + topics.size();
            target.cluster().requestTopic(topic, 1);
            topics.add(topic);
            seconds.add(stopwatch.seconds());
            if (topics.size() % BATCH == 0) {
                step.progress("%d topics after %.0f s".formatted(topics.size(), stopwatch.seconds()));
            }
        }
        step.save("topics", topics.size());
        step.save("create_s", stopwatch.seconds());
        step.save(growth(seconds));
        for (int from = 0; from < topics.size(); from += BATCH) {
            target.cluster().leaders().awaitServing(topics.subList(from, Math.min(topics.size(), from + BATCH)), 1);
        }
        step.save("serving_s", stopwatch.seconds());
        return step.figures();
    }

    /** Compares the last tenth with the second, because cold JVMs slow the first and would hide growth. */
    static Map<String, Double> growth(List<Double> seconds) {
        int count = seconds.size() - 1;
        int tenth = count / 10;
        if (tenth == 0) {
            return Map.of();
        }
        double start = 1_000 * (seconds.get(2 * tenth) - seconds.get(tenth)) / tenth;
        double end = 1_000 * (seconds.get(count) - seconds.get(count - tenth)) / tenth;
        return Map.of("start_ms_per_topic", start, "end_ms_per_topic", end, "growth", end / start);
    }
}
