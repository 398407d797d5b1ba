package io.flotilla.bench.mixed;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.clients.Stopwatch;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Plays seeds one after another, and reports each as it ends. Not thread-safe. */
final class Series {
    private final Player player;
    private final SystemUnderTest flotilla;
    private final boolean alwaysKafka;
    private final LongFunction<String> command;
    private final PrintWriter out;
    private final List<Long> failed = new ArrayList<>();
    private final Map<SystemUnderTest, List<Long>> longestWaits = new EnumMap<>(SystemUnderTest.class);
    private int played;

    /**
     * @param flotilla this build or another
     * @param command returns the command that repeats a seed
     */
    Series(
            Player player,
            SystemUnderTest flotilla,
            boolean alwaysKafka,
            LongFunction<String> command,
            PrintWriter out) {
        this.player = player;
        this.flotilla = flotilla;
        this.alwaysKafka = alwaysKafka;
        this.command = command;
        this.out = out;
    }

    void play(SeedPlan plan) throws IOException {
        out.print(plan.describe());
        out.flush();
        Play play = play(plan, flotilla);
        Optional<Play> control = alwaysKafka || Verdict.needsControl(play)
                ? Optional.of(play(plan, SystemUnderTest.KAFKA))
                : Optional.empty();
        List<String> failures = Verdict.failures(play, control);
        played++;
        play.outcome()
                .map(Verdict::excused)
                .orElse(List.of())
                .forEach(line -> out.printf("Not counted, because the event loops waited for a core: %s%n", line));
        if (failures.isEmpty()) {
            out.printf("Seed %d passed%n%n", plan.seed());
        } else {
            failed.add(plan.seed());
            out.printf("Seed %d FAILED%n", plan.seed());
            failures.forEach(failure -> out.println("  " + failure));
            out.println("  The brokers' logs are in " + keepLogs(plan, play));
            out.printf("  Repeat it with: %s%n%n", command.apply(plan.seed()));
        }
        out.flush();
    }

    /** Prints the summary, and returns whether all seeds passed. */
    boolean conclude() {
        out.printf(
                "%d of %d seeds passed%s%n",
                played - failed.size(), played, failed.isEmpty() ? "" : "; failed: " + failed);
        longestWaits.forEach((system, waits) -> out.printf(
                "The quiet application's longest wait for an acknowledgement on %s: %d ms, as the median of %d seeds%n",
                system.option(), waits.stream().sorted().toList().get(waits.size() / 2), waits.size()));
        out.flush();
        return failed.isEmpty();
    }

    private Play play(SeedPlan plan, SystemUnderTest system) throws IOException {
        Stopwatch stopwatch = new Stopwatch();
        Play play = player.play(plan, system);
        out.printf("On %s, in %.0f s:%n", system.option(), stopwatch.seconds());
        play.problems().forEach(problem -> out.println("  " + problem));
        play.outcome().ifPresent(outcome -> {
            print(outcome);
            longestWaits
                    .computeIfAbsent(system, _ -> new ArrayList<>())
                    .add(outcome.acknowledgements().longestMs());
        });
        out.flush();
        return play;
    }

    private void print(Outcome outcome) {
        out.println("  quiet waits for acknowledgements: "
                + outcome.acknowledgements().describe());
        out.println("  quiet waits for deliveries: " + outcome.deliveries().describe());
        out.println("  work: " + list(outcome.work()));
        out.println("  client errors: " + list(outcome.clientErrors()));
        out.println("  lost: " + list(outcome.lost()) + "; elections: " + outcome.elections());
        outcome.brokers().stream()
                .flatMap(broker -> broker.missingMetrics().stream())
                .distinct()
                .forEach(metric -> out.println("  not checked, because this build lacks it: " + metric));
    }

    private static String list(Map<String, Long> counts) {
        return counts.isEmpty()
                ? "none"
                : counts.entrySet().stream()
                        .map(count -> count.getKey() + " " + count.getValue())
                        .collect(Collectors.joining(", "));
    }

    private static Path keepLogs(SeedPlan plan, Play play) throws IOException {
        Path directory = Files.createTempDirectory("flotilla-mixed-" + plan.seed() + "-");
        for (int i = 0; i < play.logs().size(); i++) {
            Files.write(
                    directory.resolve("broker-" + (i + 1) + ".log"), play.logs().get(i));
        }
        return directory;
    }
}
