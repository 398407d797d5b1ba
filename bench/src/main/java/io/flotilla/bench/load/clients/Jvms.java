package io.flotilla.bench.load.clients;

import io.flotilla.bench.cluster.ProcessFigures;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The brokers' JVMs as a load sees them, from its own process. */
@NullMarked
public record Jvms(List<Long> brokers) {
    /** The share of one core that all JIT compilers together may still use in settled JVMs. */
    private static final double SETTLED = 0.05;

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
        do {
            double before = compilerSeconds();
            Stopwatch repetition = new Stopwatch();
            load.call();
            compiling = (compilerSeconds() - before) / repetition.seconds();
        } while (compiling > SETTLED && total.seconds() < maxSeconds);
        return Map.of("warm_up_s", total.seconds(), "compiling_pct", 100 * Math.max(0, compiling));
    }

    private double compilerSeconds() {
        long self = ProcessHandle.current().pid();
        return ProcessFigures.compilerSeconds(self)
                + brokers.stream()
                        .filter(pid -> pid != self)
                        .mapToDouble(ProcessFigures::compilerSeconds)
                        .sum();
    }
}
