package io.flotilla.bench.load;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** How many small transactions producers commit, and how long a commit takes. */
@NullMarked
final class Transactions {
    static final int PARTITIONS = 4;

    static final List<Metric> METRICS = List.of(
            new Metric("commits_s", "1/s"), new Metric("commit_p50_ms", "ms"), new Metric("commit_p99_ms", "ms"));

    private static final int SECONDS = 20;
    private static final int TIMEOUT_SECONDS = 300;

    private Transactions() {}

    static Map<String, Double> measure(Target target, int producers) throws IOException {
        String topic = "bench-transactions-" + producers;
        target.cluster().createTopic(topic, PARTITIONS);
        target.onMeasured().begin();
        return target.run(TransactionLoad.class, TIMEOUT_SECONDS, topic, producers, target.seconds(SECONDS, 2));
    }
}
