package io.flotilla.bench.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.Programs;
import io.flotilla.bench.cluster.PropertiesEditor;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.mixed.client.Run;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plays seeds, each on new brokers. Not thread-safe. */
final class Player {
    private static final int AUDIT_SECONDS = 120;

    /** Only C2 encrypts with the processor's instructions. With its usual thresholds it would take a core for most of the run. */
    private static final List<String> LOAD_OPTIONS = List.of(
            "-Xms512m",
            "-XX:+UseParallelGC",
            "-XX:Tier3DelayOn=1",
            "-XX:Tier4InvocationThreshold=50000",
            "-XX:Tier4MinInvocationThreshold=20000",
            "-XX:Tier4CompileThreshold=100000",
            "-XX:Tier4BackEdgeThreshold=200000");

    private final Programs programs;
    private final String heap;
    private final int seconds;

    Player(Programs programs, String heap, int seconds) {
        this.programs = programs;
        this.heap = heap;
        this.seconds = seconds;
    }

    /** @throws CommandException if the brokers do not start */
    Play play(SeedPlan plan, SystemUnderTest system) throws IOException {
        PropertiesEditor editor = (id, properties, sparePorts) ->
                Listeners.addTo(system, programs.security(), properties, sparePorts) + plan.brokerProperties();
        try (BenchCluster cluster = BenchCluster.start(system, programs, heap, editor, false)) {
            List<String> problems = new ArrayList<>();
            Optional<Outcome> outcome = Optional.empty();
            try {
                outcome = Optional.of(runLoad(plan, cluster, seconds));
            } catch (CommandException e) {
                problems.add("the load did not finish: " + e.getMessage());
            }
            if (!cluster.allBrokersRun()) {
                problems.add("a broker has ended");
            }
            List<List<String>> logs = new ArrayList<>();
            for (int id = 1; id <= cluster.size(); id++) {
                logs.add(new String(Files.readAllBytes(cluster.log(id)), UTF_8)
                        .lines()
                        .toList());
            }
            return new Play(outcome, problems, logs);
        }
    }

    /** @throws CommandException if the load does not finish */
    static Outcome runLoad(SeedPlan plan, BenchCluster cluster, int seconds) throws IOException {
        ObjectMapper json = new ObjectMapper();
        Programs programs = cluster.programs();
        Path endpoints = programs.directory().resolve("endpoints.json");
        Path outcome = programs.directory().resolve("outcome.json");
        json.writeValue(endpoints.toFile(), Listeners.endpoints(cluster));
        int limit = MixedLoad.SET_UP_SECONDS + seconds + (int) Run.GRACE.toSeconds() + AUDIT_SECONDS;
        programs.ownProgram(LOAD_OPTIONS, MixedLoad.class, limit, plan.seed(), seconds, endpoints, outcome);
        return json.readValue(outcome.toFile(), Outcome.class);
    }
}
