package io.flotilla.bench.load;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.PacedProducer;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A program that measures a default producer at all, half and a quarter of a rate, and prints one line of JSON. Without a rate it first
 * finds the highest that the cluster sustains, and adds it as {@link LatencyCurve#HIGHEST_RATE}.
 */
@NullMarked
public final class FractionsLoad {
    private static final String QUARTER = "@quarter";
    private static final String HALF = "@half";
    private static final String ALL = "@all";

    /** What the keys of the figures end in, by rising rate. */
    public static final List<String> SUFFIXES = List.of(QUARTER, HALF, ALL);

    static final List<Metric> METRICS = SUFFIXES.stream()
            .flatMap(suffix -> Stream.of(
                    new Metric(Latency.RATE + suffix, Metric.RECORDS),
                    new Metric("p50_ms" + suffix, "ms"),
                    new Metric("p99_ms" + suffix, "ms"),
                    new Metric("cpu_s_per_gb" + suffix, "s/GB"),
                    Metric.COMPILING.withKey(Jvms.COMPILING + suffix)))
            .toList();

    /** Records per second. */
    private static final List<Integer> RATES = List.of(
            4_000, 8_000, 12_000, 16_000, 20_000, 24_000, 28_000, 32_000, 40_000, 48_000, 64_000, 96_000, 128_000,
            192_000, 256_000);

    private static final List<Integer> SMOKE_RATES = List.of(200, 400);
    private static final String TOPIC = "bench-fractions";
    private static final int WARM_UP_RATE = 12_000;
    private static final int MAX_WARM_UP_SECONDS = 150;
    private static final int MAX_WARM_UP_SECONDS_PER_RATE = 10;
    private static final int SEARCH_STEP_SECONDS = 4;
    private static final int TIMEOUT_SECONDS = 1_200;

    private final SteadyLoad load;
    private final int maxWarmUpSeconds;
    private final Map<String, Double> figures = new LinkedHashMap<>();

    private FractionsLoad(SteadyLoad load, int maxWarmUpSeconds) {
        this.load = load;
        this.maxWarmUpSeconds = maxWarmUpSeconds;
    }

    static Map<String, Double> measure(Target target) throws IOException {
        Step step = target.step();
        int rate = step.referenceRate();
        int seconds = target.seconds(Latency.P99_SECONDS, 1);
        target.cluster().createTopic(TOPIC, 6);
        step.progress("warming up, then %d s each at all, half and a quarter of %s"
                .formatted(seconds, rate == 0 ? "its highest rate, which a search finds first" : rate + " records/s"));
        target.onMeasured().begin();
        int warmUp = target.seconds(MAX_WARM_UP_SECONDS, 1);
        step.save(
                target.run(FractionsLoad.class, TIMEOUT_SECONDS, target.jvms(), rate, seconds, warmUp, target.smoke()));
        target.discard(TOPIC);
        if (!target.smoke()) {
            target.programs().fillMemory();
        }
        return step.figures();
    }

    /**
     * Runs the load. Arguments: bootstrap servers, the brokers' process ids, records per second or 0, seconds for each rate, most seconds
     * of warm-up, whether this is a smoke run.
     */
    public static void main(String[] arguments) throws Exception {
        int rate = Integer.parseInt(arguments[2]);
        int seconds = Integer.parseInt(arguments[3]);
        int warmUp = Integer.parseInt(arguments[4]);
        List<Integer> rates = Boolean.parseBoolean(arguments[5]) ? SMOKE_RATES : RATES;
        try (PacedProducer producer = new PacedProducer(arguments[0], TOPIC, SteadyLoad.RECORD_BYTES, Map.of())) {
            SteadyLoad steady = new SteadyLoad(producer, Jvms.parse(arguments[1]), seconds);
            steady.warmUp(Math.min(WARM_UP_RATE, rates.getLast()), warmUp);
            FractionsLoad load = new FractionsLoad(steady, Math.min(warmUp, MAX_WARM_UP_SECONDS_PER_RATE));
            if (rate == 0) {
                rate = load.measureHighest(rates, Math.min(seconds, SEARCH_STEP_SECONDS));
            } else {
                load.measureAt(ALL, rate);
            }
            load.measureAt(HALF, rate / 2);
            load.measureAt(QUARTER, rate / 4);
            System.out.println(new ObjectMapper().writeValueAsString(load.figures));
        }
    }

    /** Measures the rate that the search finds, and then lower ones until the cluster sustains one throughout. Returns that rate. */
    private int measureHighest(List<Integer> rates, int stepSeconds) throws Exception {
        int index = search(rates, stepSeconds);
        while (measureAt(ALL, rates.get(index)) < SteadyLoad.SUSTAINED_THROUGHOUT && index > 0) {
            index--;
        }
        figures.put(LatencyCurve.HIGHEST_RATE, (double) rates.get(index));
        return rates.get(index);
    }

    /** Returns the index of the highest rate that the cluster sustains for a few seconds; 0 for none. */
    private int search(List<Integer> rates, int stepSeconds) throws ExecutionException {
        int highest = 0;
        for (int i = 1; i < rates.size() && i - highest <= SteadyLoad.FAILED_STEPS_TO_SATURATE; i++) {
            if (SteadyLoad.acknowledgedShare(load.step(rates.get(i), stepSeconds)) >= SteadyLoad.SUSTAINED) {
                highest = i;
            }
        }
        return highest;
    }

    /** Returns the share of the rate that the cluster acknowledged. */
    private double measureAt(String suffix, int rate) throws Exception {
        load.warmUp(rate, maxWarmUpSeconds);
        Map<String, Double> measured = load.measure(rate);
        measured.forEach((key, value) -> figures.put(key + suffix, value));
        return SteadyLoad.acknowledgedShare(measured);
    }
}
