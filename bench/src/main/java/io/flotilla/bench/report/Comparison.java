package io.flotilla.bench.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.load.clients.PerfTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * The raw figures of a comparison, as they stand in its file.
 *
 * @param command what repeats it
 * @param settings heap and scale
 * @param runs in the order in which they were made
 */
public record Comparison(Machine machine, String command, Map<String, String> settings, List<Run> runs) {
    /** A setting. Files up to release 0.3.0 lack it, and their MB have 2^20 bytes. */
    public static final String BYTES_PER_MB = "bytes_per_mb";

    /**
     * One system's figures of one round.
     *
     * @param figures by workload and metric; a workload that failed has those that it got to, or is missing
     * @param failures what failed and why, by workload
     */
    public record Run(
            int round, String system, Map<String, Map<String, Double>> figures, Map<String, String> failures) {}

    /** Reads what {@link #write} wrote. */
    public static Comparison read(Path file) throws IOException {
        Comparison read = new ObjectMapper().readValue(file.toFile(), Comparison.class);
        if (read == null || read.machine() == null || read.settings() == null || read.runs() == null) {
            throw new IOException("it lacks machine, settings or runs");
        }
        if (read.settings().putIfAbsent(BYTES_PER_MB, "1000000") == null) {
            read.runs()
                    .forEach(run -> run.figures().values().forEach(figures -> figures.replaceAll(Comparison::fromMib)));
        }
        return read;
    }

    private static double fromMib(String key, double figure) {
        if (key.endsWith("mb_s")) {
            return figure * PerfTools.MB_PER_MIB;
        }
        return key.endsWith("per_mb") ? figure / PerfTools.MB_PER_MIB : figure;
    }

    /** Replaces a file in one step, so that an interrupted run leaves a whole one. */
    public void write(Path file) throws IOException {
        String json = new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(this) + "\n";
        if (Files.exists(file) && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            Files.writeString(file, json);
            return;
        }
        Files.createDirectories(file.toAbsolutePath().getParent());
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".tmp"), json);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The median of {@link #figures}; empty if there are none. */
    public OptionalDouble median(SystemUnderTest system, Workload workload, String metric) {
        List<Double> rounds = figures(system.option(), workload.option(), metric);
        return rounds.isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(Spread.of(rounds).median());
    }

    /** All figures of one metric of one system, in the order of the rounds. */
    public List<Double> figures(String system, String workload, String metric) {
        List<Double> found = new ArrayList<>();
        for (Run run : runs) {
            Double figure = run.figures().getOrDefault(workload, Map.of()).get(metric);
            if (run.system().equals(system) && figure != null) {
                found.add(figure);
            }
        }
        return found;
    }

    /** What failed, by system and workload, with the last reason. */
    public Map<String, String> failures() {
        Map<String, String> failures = new LinkedHashMap<>();
        for (Run run : runs) {
            run.failures().forEach((workload, why) -> failures.put(run.system() + " " + workload, why));
        }
        return failures;
    }
}
