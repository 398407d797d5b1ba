package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.ServicesLoad;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What many small producers and consumers cost, and how long their records take from end to end. */
@NullMarked
final class Services extends ResidentMeasurement {
    static final List<Metric> METRICS = List.of(
            new Metric("p50_ms", "ms"),
            new Metric("p99_ms", "ms"),
            new Metric("cpu_s_per_gb", "s/GB"),
            new Metric("busy_cores", "with the clients"));

    /** Nearly every record is a request of its own. Two cores must carry that for Kafka too, beside the clients. */
    static final int RECORDS_PER_SECOND = 250;

    @Override
    public void warmUp(Target target) throws IOException {
        for (int i = 0; i < ServicesLoad.TOPICS; i++) {
            target.createBalancedTopic(ServicesLoad.topic(i), ServicesLoad.PARTITIONS);
        }
        start(target, ServicesLoad.class, target.count(RECORDS_PER_SECOND, 50));
        new WarmUp("cpu_s_per_gb", WarmUp.Better.LOWER).run(target, () -> runRound(target));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        beginRound(target);
        return runRound(target);
    }
}
