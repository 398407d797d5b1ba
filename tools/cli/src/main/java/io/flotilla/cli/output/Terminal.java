package io.flotilla.cli.output;

import java.io.Console;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The user at the keyboard, if there is one. */
@NullMarked
public final class Terminal {
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(3);

    private Terminal() {}

    /** Whether standard input and output are both a terminal. */
    public static boolean isPresent() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /**
     * Whether a terminal shows a stream, {@code stdout} or {@code stderr}. Java cannot tell that of one stream alone, so {@code
     * bin/flotilla} passes it on.
     */
    public static boolean shows(String stream) {
        String told = System.getProperty("flotilla.terminal." + stream);
        return told == null ? isPresent() : Boolean.parseBoolean(told);
    }

    /** Asks a question and returns whether the answer is yes. No answer in time counts as no; the command must then end. */
    public static boolean confirm(String question) {
        return confirm(question, System.in, System.out, ANSWER_TIMEOUT);
    }

    static boolean confirm(String question, InputStream in, PrintStream out, Duration timeout) {
        out.append(Escapes.text(question)).append(" [y/N] ").flush();
        Scanner lines = new Scanner(in, StandardCharsets.UTF_8);
        String answer = CompletableFuture.supplyAsync(
                        () -> lines.hasNextLine() ? lines.nextLine() : "", Thread::startVirtualThread)
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (answer == null) {
            out.println("\nNobody answered. In a script, add --yes.");
        }
        return answer != null && answer.strip().matches("(?i)y|yes");
    }
}
