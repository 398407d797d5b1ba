package io.flotilla.bench.load.clients;

import io.flotilla.bench.cluster.ProcessFigures;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The brokers' JVMs as a load sees them, from its own process. */
@NullMarked
public record Jvms(List<Long> brokers) {
    /** The figure with the CPU of all JIT compilers together during a measurement, in per cent of a core. */
    public static final String COMPILING = "compiling_pct";

    /** The figure with the share of the brokers' CPU that their own compilers took, in per cent. */
    public static final String COMPILER_SHARE = "compiler_share_pct";

    /** The figure with the length of a measurement. */
    public static final String SECONDS = "measured_s";

    /** The highest {@link #COMPILING} of settled JVMs. */
    public static final double SETTLED_PCT = 5;

    /** Lower, so that the measurement after a warm-up has a margin. */
    private static final double WARM_PCT = SETTLED_PCT / 2;

    /** More than one, because compilers work in bursts. */
    private static final int WARM_REPETITIONS = 2;

    /** One measurement; returns its figures. */
    public interface Window<E extends Exception> {
        Map<String, Double> measure() throws E;
    }

    /** One measurement of the variant with this index. */
    public interface Variant {
        Map<String, Double> measure(int index) throws Exception;
    }

    /** Reads what {@link #argument} wrote. */
    public static Jvms parse(String argument) {
        return new Jvms(
                Arrays.stream(argument.split(",", -1)).map(Long::valueOf).toList());
    }

    public String argument() {
        return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    public double cpuSeconds() {
        return brokers.stream().mapToDouble(ProcessFigures::cpuSeconds).sum();
    }

    /**
     * Repeats a few seconds of load until the JIT compilers of the brokers and of this process are nearly idle, or the time is up.
     *
     * @return the figures {@code warm_up_s}, and {@code compiling_pct} of a core during the last repetition
     */
    public Map<String, Double> warmUp(int maxSeconds, Callable<?> load) throws Exception {
        Stopwatch total = new Stopwatch();
        double compiling;
        int warmInARow = 0;
        do {
            double before = compilerSeconds();
            Stopwatch repetition = new Stopwatch();
            load.call();
            compiling = compilingPctSince(before, repetition);
            warmInARow = compiling <= WARM_PCT ? warmInARow + 1 : 0;
        } while (warmInARow < WARM_REPETITIONS && Math.round(total.seconds()) < maxSeconds);
        return Map.of("warm_up_s", total.seconds(), COMPILING, compiling);
    }

    /**
     * Repeats a measurement until the JVMs were settled during it, at most so many times.
     *
     * @return the figures of the last one, with {@link #COMPILING}, {@link #COMPILER_SHARE} and {@link #SECONDS}
     */
    public <E extends Exception> Map<String, Double> settled(int attempts, Window<E> window) throws E {
        for (int attempt = 1; ; attempt++) {
            double before = compilerSeconds();
            double cpuBefore = cpuSeconds();
            double brokersBefore = brokersCompilerSeconds();
            Stopwatch stopwatch = new Stopwatch();
            Map<String, Double> figures = new LinkedHashMap<>(window.measure());
            double compiling = compilingPctSince(before, stopwatch);
            if (compiling <= SETTLED_PCT || attempt >= attempts) {
                figures.put(COMPILING, compiling);
                figures.put(SECONDS, stopwatch.seconds());
                double cpu = cpuSeconds() - cpuBefore;
                double compiled = Math.max(0, brokersCompilerSeconds() - brokersBefore);
                figures.put(COMPILER_SHARE, cpu > 0 ? 100 * compiled / cpu : 0);
                return figures;
            }
        }
    }

    /**
     * Measures the variants of a load one after another.
     *
     * @param suffixes one for each variant, which the keys of its figures get
     * @return also the figures that {@link #settled} adds, for each variant and for all together
     */
    public Map<String, Double> inTurn(List<String> suffixes, Variant variant) throws Exception {
        return settled(1, () -> {
            Map<String, Double> figures = new LinkedHashMap<>();
            for (int i = 0; i < suffixes.size(); i++) {
                int index = i;
                settled(1, () -> variant.measure(index))
                        .forEach((key, figure) -> figures.put(key + suffixes.get(index), figure));
            }
            return figures;
        });
    }

    private double compilingPctSince(double compilerSecondsBefore, Stopwatch stopwatch) {
        return 100 * Math.max(0, compilerSeconds() - compilerSecondsBefore) / stopwatch.seconds();
    }

    private double compilerSeconds() {
        long self = ProcessHandle.current().pid();
        return brokersCompilerSeconds() + (brokers.contains(self) ? 0 : ProcessFigures.compilerSeconds(self));
    }

    private double brokersCompilerSeconds() {
        return brokers.stream().mapToDouble(ProcessFigures::compilerSeconds).sum();
    }
}
