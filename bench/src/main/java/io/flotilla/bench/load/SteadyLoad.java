package io.flotilla.bench.load;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.load.clients.ConnectionLoad;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.PacedProducer;
import io.flotilla.bench.load.clients.Stopwatch;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.NullMarked;

/**
 * A program that measures a warm producer at fixed rates of 1 KB records, and prints one line of JSON. Latency counts from when a record
 * was due, so a stall also counts against the records that it kept from being sent.
 */
@NullMarked
public final class SteadyLoad {
    /** In place of a rate: climbs {@link LatencyCurve#RATES} until the cluster is saturated. */
    static final int CURVE = 0;

    static final int RECORD_BYTES = 1024;
    private static final int WARM_UP_REPETITION_SECONDS = 5;
    private static final int CURVE_WARM_UP_RATE = 8_000;

    /** A cluster sustains a rate if it acknowledges at least this share of it. */
    public static final double SUSTAINED = 0.95;

    /** The same for a whole measurement, which a backlog at its end would dominate. */
    static final double SUSTAINED_THROUGHOUT = 0.99;

    /** More than one, so that a single stall at the end of a step does not end the curve. */
    static final int FAILED_STEPS_TO_SATURATE = 2;

    private final PacedProducer producer;
    private final Jvms jvms;
    private final int seconds;

    SteadyLoad(PacedProducer producer, Jvms jvms, int seconds) {
        this.producer = producer;
        this.jvms = jvms;
        this.seconds = seconds;
    }

    /**
     * Runs the load. Arguments: bootstrap servers, the brokers' process ids, topic, {@code linger.ms}, records per second or
     * {@link #CURVE}, seconds for each rate, most seconds of warm-up.
     */
    public static void main(String[] arguments) throws Exception {
        Jvms jvms = Jvms.parse(arguments[1]);
        int rate = Integer.parseInt(arguments[4]);
        Map<String, Object> settings = Map.of("linger.ms", arguments[3]);
        try (PacedProducer producer = new PacedProducer(arguments[0], arguments[2], RECORD_BYTES, settings)) {
            SteadyLoad load = new SteadyLoad(producer, jvms, Integer.parseInt(arguments[5]));
            Map<String, Double> figures = new LinkedHashMap<>(
                    load.warmUp(rate == CURVE ? CURVE_WARM_UP_RATE : rate, Integer.parseInt(arguments[6])));
            figures.putAll(rate == CURVE ? load.curve() : load.measure(rate));
            System.out.println(new ObjectMapper().writeValueAsString(figures));
        }
    }

    private Map<String, Double> curve() throws ExecutionException {
        Map<String, Double> figures = new LinkedHashMap<>();
        int failedInARow = 0;
        for (int rate : LatencyCurve.RATES) {
            Map<String, Double> step = step(rate, seconds);
            step.forEach((name, value) -> figures.put(LatencyCurve.key(name, rate), value));
            if (acknowledgedShare(step) >= SUSTAINED) {
                figures.put(LatencyCurve.HIGHEST_RATE, (double) rate);
                failedInARow = 0;
            } else if (++failedInARow == FAILED_STEPS_TO_SATURATE) {
                break;
            }
        }
        return figures;
    }

    Map<String, Double> warmUp(int rate, int maxSeconds) throws Exception {
        return jvms.warmUp(maxSeconds, () -> producer.send(rate, Math.min(maxSeconds, WARM_UP_REPETITION_SECONDS)));
    }

    /** Measures a rate; once more if only unsettled JVMs spoil the figures. */
    Map<String, Double> measure(int rate) throws ExecutionException {
        Map<String, Double> first = jvms.settled(1, () -> send(rate, seconds));
        boolean again = first.getOrDefault(Jvms.COMPILING, 0.0) > Jvms.SETTLED_PCT
                && seconds >= Latency.P99_SECONDS
                && acknowledgedShare(first) >= SUSTAINED_THROUGHOUT;
        return again ? jvms.settled(1, () -> send(rate, seconds)) : first;
    }

    /** Measures a new rate once. Its first second grows buffers and does not count. */
    Map<String, Double> step(int rate, int stepSeconds) throws ExecutionException {
        producer.send(rate, 1);
        return jvms.settled(1, () -> send(rate, stepSeconds));
    }

    static double acknowledgedShare(Map<String, Double> figures) {
        return figures.getOrDefault("acknowledged_share", 0.0);
    }

    private Map<String, Double> send(int rate, int sendSeconds) throws ExecutionException {
        double cpuBefore = jvms.cpuSeconds();
        Stopwatch stopwatch = new Stopwatch();
        long[] latencies = producer.send(rate, sendSeconds);
        double share = sendSeconds / stopwatch.seconds();
        double cpu = jvms.cpuSeconds() - cpuBefore;
        double gigabytes = (double) latencies.length * RECORD_BYTES / 1e9;
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("p50_ms", ConnectionLoad.quantile(latencies, 0.5));
        figures.put("p99_ms", ConnectionLoad.quantile(latencies, 0.99));
        figures.put("p99.9_ms", ConnectionLoad.quantile(latencies, 0.999));
        figures.put("settled_max_ms", ConnectionLoad.quantile(latencies, 1));
        figures.put("cpu_s_per_gb", cpu / gigabytes);
        figures.put("acknowledged_share", share);
        figures.put(Latency.RATE, (double) rate);
        return figures;
    }
}
