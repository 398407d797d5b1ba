package io.flotilla.bench.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.mixed.apps.Quiet;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.Endpoints;
import io.flotilla.bench.mixed.client.Run;
import io.flotilla.cli.local.OwnSession;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Plays the quiet application in a JVM and session of its own. Among the other clients, it would measure how long they keep it from a
 * processor. The JVM prints a line when it is ready, starts at the first byte of its input, and prints its {@link Result} as JSON.
 */
public final class QuietProcess implements AutoCloseable {
    /** The quiet application's part of an {@link Outcome}. */
    record Result(
            Outcome.Waits acknowledgements,
            Outcome.Waits deliveries,
            List<Quiet.Wait> waits,
            Map<String, Long> clientErrors,
            Map<String, Long> lost) {}

    private final Process process;
    private final BufferedReader output;

    /** Starts the JVM. The application's topic must exist. */
    QuietProcess(int seconds, File endpoints) throws IOException {
        List<String> command = List.of(
                OwnSession.program(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dflotilla.log.level=ERROR",
                "-cp",
                System.getProperty("java.class.path"),
                QuietProcess.class.getName(),
                Integer.toString(seconds),
                endpoints.toString());
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        output = process.inputReader(UTF_8);
    }

    long pid() {
        return process.pid();
    }

    void awaitReady() throws IOException {
        nextLine();
    }

    void begin() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    Result awaitResult() throws IOException {
        return new ObjectMapper().readValue(nextLine(), Result.class);
    }

    private String nextLine() throws IOException {
        String line = output.readLine();
        if (line == null) {
            throw new IOException("the quiet application's JVM has ended");
        }
        return line;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** Arguments: the seconds to play, and a file with the {@link Endpoints} as JSON. */
    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = new ObjectMapper();
        Run run = new Run(json.readValue(new File(arguments[1]), Endpoints.class), Integer.parseInt(arguments[0]));
        Quiet quiet = new Quiet();
        Run.Task task = quiet.prepare(run);
        System.out.println("ready");
        if (System.in.read() < 0) {
            return;
        }
        endWithParent();
        run.begin();
        run.spawn(quiet.name(), task);
        run.awaitTasks();
        System.out.println(json.writeValueAsString(new Result(
                Outcome.Waits.ofSeconds(quiet.acknowledgementWaits().stream()
                        .map(Quiet.Wait::seconds)
                        .toList()),
                Outcome.Waits.ofSeconds(quiet.deliveryWaits()),
                quiet.acknowledgementWaits(),
                run.errors(),
                new Audit(run, Map.of(quiet.name(), Audit.Unit.RECORD)).findLost())));
    }

    /** Ctrl-C does not reach another session. */
    private static void endWithParent() {
        ProcessHandle.current().parent().ifPresent(parent -> {
            var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
        });
    }
}
