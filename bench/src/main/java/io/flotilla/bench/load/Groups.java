package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.PerfTools.Sending;
import io.flotilla.bench.load.clients.RebalanceLoad;
import io.flotilla.bench.load.clients.ShareLoad;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** How fast a share group drains a queue, and how soon a large consumer group settles. */
@NullMarked
final class Groups {
    static final List<Metric> SHARE_METRICS =
            List.of(new Metric("records_s", "1/s"), new Metric("cpu_s_per_gb", "s/GB"));
    static final List<Metric> REBALANCE_METRICS =
            List.of(new Metric("settle_s", "s"), new Metric("produce_max_ms", "ms"));

    private static final String QUEUE = "bench-queue";
    private static final int RECORD_BYTES = 1024;
    private static final int SHARE_CONSUMERS = 8;
    private static final int TIMEOUT_SECONDS = 600;

    private Groups() {}

    static Map<String, Double> share(Target target) throws IOException {
        long records = target.scaled(1_200_000, 10_000);
        target.cluster().createTopic(QUEUE, 2);
        target.tools().produce(QUEUE, records, new Sending(RECORD_BYTES, -1, 5, 65_536));
        drain(target, "warm-up", records);
        target.onMeasured().begin();
        double cpuBefore = target.cluster().cpuSeconds();
        double recordsPerSecond = drain(target, "measured", records);
        double cpu = target.cluster().cpuSeconds() - cpuBefore;
        return Map.of("records_s", recordsPerSecond, "cpu_s_per_gb", cpu * 1e9 / (records * RECORD_BYTES));
    }

    private static double drain(Target target, String group, long records) throws IOException {
        target.cluster().configureGroup(group, "share.auto.offset.reset", "earliest");
        return target.run(ShareLoad.class, TIMEOUT_SECONDS, QUEUE, group, SHARE_CONSUMERS, records)
                .getOrDefault("records_s", Double.NaN);
    }

    static Map<String, Double> rebalance(Target target) throws IOException {
        target.cluster().createTopic("bench-wide", 2_000);
        target.cluster().createTopic("bench-probe", 6);
        target.onMeasured().begin();
        return target.run(RebalanceLoad.class, TIMEOUT_SECONDS, "bench-wide", 200, "bench-probe");
    }
}
