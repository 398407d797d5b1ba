package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Repeats a load until its figure stops improving. Not thread-safe. */
@NullMarked
public final class WarmUp {
    /** The figure that is 1 if the warm-up ended because the system had settled, and 0 if the time ran out. */
    public static final String SETTLED = "settled";

    public static final Metric SECONDS = new Metric("warm_up_s", "warm-up, s");

    /** On two cores, Kafka needs 3 to 9 minutes. */
    static final Duration LIMIT = Duration.ofMinutes(10);

    /** The median of so many repetitions ignores one that the machine disturbed. */
    private static final int SPAN = 3;

    private static final double LEAST_GAIN = 0.03;

    /** A figure can stand still for a minute while the compilers work through their queues. */
    public static final double MAX_COMPILER_SHARE_PCT = 10;

    /** Which way a figure improves. */
    enum Better {
        HIGHER,
        LOWER
    }

    private final List<String> keys;
    private final Better better;
    private final List<Map<String, Double>> repetitions = new ArrayList<>();

    /** @param key of the figure to watch */
    WarmUp(String key, Better better) {
        this(List.of(key), better);
    }

    /** @param keys of figures that must all stop improving */
    WarmUp(List<String> keys, Better better) {
        this.keys = keys;
        this.better = better;
    }

    /**
     * Saves {@link #SETTLED} and {@link #SECONDS} in the target's step. A smoke run gets one repetition.
     *
     * @param load 10 to 20 s of it; returns the watched figures and {@link Jvms#COMPILER_SHARE}
     */
    void run(Target target, Jvms.Window<IOException> load) throws IOException {
        Stopwatch stopwatch = new Stopwatch();
        int limitSeconds = target.count(target.seconds((int) LIMIT.toSeconds(), 1), 0);
        do {
            Map<String, Double> figures = load.measure();
            add(figures);
            target.step()
                    .progress(String.format(
                            Locale.ROOT,
                            "%s, compilers take %.0f %% of the brokers' CPU",
                            keys.stream()
                                    .map(key -> String.format(Locale.ROOT, "%s %.1f", key, figures.get(key)))
                                    .collect(Collectors.joining(", ")),
                            figures.get(Jvms.COMPILER_SHARE)));
        } while (!isSettled() && stopwatch.seconds() < limitSeconds);
        target.step().save(Map.of(SETTLED, isSettled() ? 1.0 : 0.0, SECONDS.key(), stopwatch.seconds()));
    }

    void add(Map<String, Double> figures) {
        repetitions.add(figures);
    }

    boolean isSettled() {
        int end = repetitions.size();
        if (end < 2 * SPAN) {
            return false;
        }
        return keys.stream().allMatch(key -> gain(key, end) < LEAST_GAIN)
                && median(Jvms.COMPILER_SHARE, end) <= MAX_COMPILER_SHARE_PCT;
    }

    private double gain(String key, int end) {
        double change = median(key, end) / median(key, end - SPAN) - 1;
        return better == Better.HIGHER ? change : -change;
    }

    /** The first figure's highest median of three repetitions in a row; 0 if there were fewer. */
    double highestMedian() {
        return IntStream.rangeClosed(SPAN, repetitions.size())
                .mapToDouble(end -> median(keys.get(0), end))
                .max()
                .orElse(0);
    }

    private double median(String figure, int end) {
        return repetitions.subList(end - SPAN, end).stream()
                .map(figures -> Objects.requireNonNull(figures.get(figure), figure))
                .sorted()
                .toList()
                .get(SPAN / 2);
    }
}
