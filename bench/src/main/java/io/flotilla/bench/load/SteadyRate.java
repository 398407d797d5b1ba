package io.flotilla.bench.load;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.ResidentLoad;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.PacedProducer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What 6,000 records/s from one default Java producer cost, and how long they wait. */
@NullMarked
public final class SteadyRate implements Measurement {
    static final List<Metric> METRICS = List.of(
            new Metric("p50_ms", "ms"),
            new Metric("p99_ms", "ms"),
            new Metric("cpu_s_per_gb", "s/GB"),
            new Metric("disk_bytes_per_byte", "per replica"),
            new Metric("rss_mb_per_broker", "MiB"));

    private static final String TOPIC = "bench-steady";
    private static final String WARM_UP = "warm-up ";
    private static final String MEASURE = "measure";
    private static final int MAX_WARM_UP_SECONDS = 180;
    private static final int ROUND_SECONDS = 30;

    /** Wakes the partitions, which were idle during the other system's turn. */
    private static final int LEAD_IN_SECONDS = 3;

    private @Nullable ResidentLoad load;

    @Override
    public void warmUp(Target target) throws IOException {
        target.cluster().createTopic(TOPIC, 6);
        load = new ResidentLoad(
                target.programs(),
                SteadyRate.class,
                target.cluster().bootstrap(),
                target.jvms(),
                rate(target),
                seconds(target));
        target.step().save(load.ask(WARM_UP + target.seconds(MAX_WARM_UP_SECONDS, 1)));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        BenchCluster cluster = target.cluster();
        Objects.requireNonNull(load).ask(WARM_UP + target.seconds(LEAD_IN_SECONDS, 1));
        target.onMeasured().begin();
        long writtenBefore = cluster.writtenBytes();
        Map<String, Double> figures = load.ask(MEASURE);
        double bytes = (double) rate(target) * seconds(target) * SteadyLoad.RECORD_BYTES;
        figures.put("disk_bytes_per_byte", (cluster.writtenBytes() - writtenBefore) / bytes / cluster.size());
        figures.put("rss_mb_per_broker", cluster.residentMbPerBroker());
        return figures;
    }

    @Override
    public void close() {
        if (load != null) {
            load.close();
        }
    }

    private static int rate(Target target) {
        return target.count(6_000, 200);
    }

    private static int seconds(Target target) {
        return target.seconds(ROUND_SECONDS, 1);
    }

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids, records per second, seconds of a round. */
    public static void main(String[] arguments) throws Exception {
        int rate = Integer.parseInt(arguments[2]);
        ObjectMapper json = new ObjectMapper();
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (PacedProducer producer = new PacedProducer(arguments[0], TOPIC, SteadyLoad.RECORD_BYTES, Map.of())) {
            SteadyLoad load = new SteadyLoad(producer, Jvms.parse(arguments[1]), Integer.parseInt(arguments[3]));
            for (String request = requests.readLine(); request != null; request = requests.readLine()) {
                Map<String, Double> figures = request.equals(MEASURE)
                        ? load.measure(rate)
                        : load.warmUp(rate, Integer.parseInt(request.substring(WARM_UP.length())));
                System.out.println(json.writeValueAsString(figures));
            }
        }
    }
}
