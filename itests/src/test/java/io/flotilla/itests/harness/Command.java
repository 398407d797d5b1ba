package io.flotilla.itests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A program to run to its end, with what it is told on its standard input. Immutable. */
public record Command(List<String> words, Path directory, String input, Duration limit) {
    /** {@code FLOTILLA_OPTS} for the brokers of a test, which end before C2 has paid for its work. */
    public static final String SHORT_LIVED_JVM =
            "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.1 -XX:+UseSerialGC";

    private static final Duration LIMIT = Duration.ofSeconds(120);

    /** What a program left behind. Output and error output are kept apart, so that warnings do not spoil the first. */
    public record Result(int exit, String output, String errors) {
        public List<String> lines() {
            return output.lines().toList();
        }

        /** This result, if the program ended well. */
        public Result orFail() {
            if (exit != 0) {
                throw new AssertionError("exit " + exit + "\n" + output + errors);
            }
            return this;
        }
    }

    public static Command of(String... words) {
        return new Command(List.of(words), Path.of("").toAbsolutePath(), "", LIMIT);
    }

    /** Splits arguments at spaces, except those in the path of the checkout. */
    public static String[] split(String arguments) {
        String checkout = Path.of("").toAbsolutePath().getParent().toString();
        return Stream.of(arguments.replace(checkout, "\0").split(" ", -1))
                .map(word -> word.replace("\0", checkout))
                .toArray(String[]::new);
    }

    /** This command with more words at its end. */
    public Command and(String... more) {
        List<String> all = new ArrayList<>(words);
        all.addAll(List.of(more));
        return new Command(List.copyOf(all), directory, input, limit);
    }

    /** This command with lines to read. */
    public Command reading(List<String> lines) {
        return new Command(words, directory, String.join("\n", lines) + "\n", limit);
    }

    /** This command in another directory. */
    public Command in(Path other) {
        return new Command(words, other, input, limit);
    }

    /** This command with another limit to how long it may run. */
    public Command within(Duration other) {
        return new Command(words, directory, input, other);
    }

    /** For this program in its directory. Brokers that it starts through {@code bin/flotilla} get {@link #SHORT_LIVED_JVM}. */
    public ProcessBuilder builder() {
        ProcessBuilder builder = new ProcessBuilder(words).directory(directory.toFile());
        // The user's own profiles must not choose a test's cluster.
        builder.environment().remove("FLOTILLA_PROFILE");
        builder.environment()
                .put(
                        "XDG_CONFIG_HOME",
                        Path.of("target", "config").toAbsolutePath().toString());
        builder.environment().putIfAbsent("FLOTILLA_OPTS", SHORT_LIVED_JVM);
        return builder;
    }

    /** Whether the program is there and ends well, in time. */
    public boolean works() {
        try {
            return run().exit() == 0;
        } catch (UncheckedIOException | AssertionError e) {
            return false;
        }
    }

    /**
     * Runs it to its end.
     *
     * @throws UncheckedIOException when there is no such program
     * @throws AssertionError when it does not end in time
     */
    public Result run() {
        try {
            Path output = Files.createTempFile("command", ".out");
            Path errors = Files.createTempFile("command", ".err");
            Path stdin = Files.createTempFile("command", ".in");
            try {
                Files.writeString(stdin, input);
                Process process = builder()
                        .redirectInput(stdin.toFile())
                        .redirectOutput(output.toFile())
                        .redirectError(errors.toFile())
                        .start();
                boolean ended = process.waitFor(limit.toSeconds(), TimeUnit.SECONDS);
                if (!ended) {
                    process.destroyForcibly().waitFor();
                }
                Result result = new Result(process.exitValue(), read(output), read(errors));
                if (!ended) {
                    throw new AssertionError("not ended within " + limit.toSeconds() + " s: " + words + "\n"
                            + result.output() + result.errors());
                }
                return result;
            } finally {
                Files.deleteIfExists(output);
                Files.deleteIfExists(errors);
                Files.deleteIfExists(stdin);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
