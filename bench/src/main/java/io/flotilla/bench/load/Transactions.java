package io.flotilla.bench.load;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** How many small transactions producers commit, and how long a commit takes. */
@NullMarked
final class Transactions extends ResidentMeasurement {
    static final int PARTITIONS = 4;

    static final List<Metric> METRICS = List.of(
            new Metric("commits_s", "1/s"),
            new Metric("best_commits_s", "1/s"),
            new Metric("commit_p50_ms", "ms"),
            new Metric("commit_p99_ms", "ms"));

    private final int producers;
    private final WarmUp warmUp = new WarmUp("commits_s", WarmUp.Better.HIGHER);

    Transactions(int producers) {
        this.producers = producers;
    }

    @Override
    public void warmUp(Target target) throws IOException {
        String topic = "bench-transactions-" + producers;
        target.createBalancedTopic(topic, PARTITIONS);
        start(target, TransactionLoad.class, topic, producers);
        warmUp.run(target, () -> runRound(target));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        beginRound(target);
        Map<String, Double> figures = runRound(target);
        // A warm system's rate wanders, and a warm-up tends to end on a decline.
        figures.put(
                "best_commits_s", Math.max(warmUp.highestMedian(), Objects.requireNonNull(figures.get("commits_s"))));
        return figures;
    }
}
