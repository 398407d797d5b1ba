package io.flotilla.itests.soak.load;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Writes what happens in a run to the standard output and a file, and collects the violations. Thread-safe. */
public final class Journal {
    public static final String FILE = "soak.log";

    private static final int MAX_VIOLATIONS = 200;

    /** Something that may fail. */
    public interface Step {
        void run() throws Exception;
    }

    private final long startNanos = System.nanoTime();
    private final PrintStream file;
    private final List<String> violations = new ArrayList<>();

    public Journal(Path directory) throws IOException {
        file = new PrintStream(Files.newOutputStream(directory.resolve(FILE)), true, StandardCharsets.UTF_8);
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** The line has the time of day as in the brokers' logs, and the minute of the run. */
    public synchronized void say(String text) {
        String line =
                "%tT %3d  %s".formatted(LocalTime.now(ZoneOffset.UTC), elapsed().toMinutes(), text);
        System.out.println(line);
        file.println(line);
    }

    public synchronized void violation(String text) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(text.strip().lines().findFirst().orElse(""));
            say("VIOLATION " + text);
        }
    }

    /** Runs a step whose failure is a violation, and returns whether it succeeded. */
    public boolean attempt(String who, Step step) {
        try {
            step.run();
            return true;
        } catch (Exception | AssertionError e) {
            StringWriter trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            violation(who + ": " + trace);
            return false;
        }
    }

    /** Lists the violations, and returns whether there are none. */
    public synchronized boolean conclude() {
        say(violations.isEmpty() ? "PASSED" : "FAILED:\n" + String.join("\n", violations));
        return violations.isEmpty();
    }
}
