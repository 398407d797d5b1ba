package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ResidentLoad;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.PacedProducer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What 6,000 records/s from one default Java producer cost, and how long they wait. */
@NullMarked
public final class SteadyRate extends ResidentMeasurement {
    static final List<Metric> METRICS = List.of(
            new Metric("p50_ms", "ms"),
            new Metric("p99_ms", "ms"),
            new Metric("cpu_s_per_gb", "s/GB"),
            DISK_WRITES,
            new Metric("rss_mb_per_broker", "MiB"));

    static final String TOPIC = "bench-steady";
    static final int PARTITIONS = 6;

    @Override
    public void warmUp(Target target) throws IOException {
        target.cluster().createTopic(TOPIC, PARTITIONS);
        start(target, SteadyRate.class, rate(target));
        new WarmUp("cpu_s_per_gb", WarmUp.Better.LOWER).run(target, () -> runRound(target));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        beginRound(target);
        Map<String, Double> figures = runRoundCountingWrites(target, rate(target));
        figures.put("rss_mb_per_broker", target.cluster().residentMbPerBroker());
        return figures;
    }

    static int rate(Target target) {
        return target.count(6_000, 200);
    }

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids, records per second. */
    public static void main(String[] arguments) throws Exception {
        int rate = Integer.parseInt(arguments[2]);
        Jvms jvms = Jvms.parse(arguments[1]);
        try (PacedProducer producer = new PacedProducer(arguments[0], TOPIC, SteadyLoad.RECORD_BYTES, Map.of())) {
            ResidentLoad.serve(seconds -> new SteadyLoad(producer, jvms, seconds).measure(rate));
        }
    }
}
