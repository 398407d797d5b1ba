package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.RebalanceLoad;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** How soon a large consumer group settles. */
@NullMarked
final class Groups {
    static final List<Metric> REBALANCE_METRICS =
            List.of(new Metric("settle_s", "s"), new Metric("produce_max_ms", "ms"));

    private static final int TIMEOUT_SECONDS = 600;

    private Groups() {}

    static Map<String, Double> rebalance(Target target) throws IOException {
        target.cluster().createTopic("bench-wide", 2_000);
        target.cluster().createTopic("bench-probe", 6);
        target.onMeasured().begin();
        return target.run(RebalanceLoad.class, TIMEOUT_SECONDS, "bench-wide", 200, "bench-probe");
    }
}
