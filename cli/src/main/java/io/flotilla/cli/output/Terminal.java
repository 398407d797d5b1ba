package io.flotilla.cli.output;

import java.io.Console;
import org.jspecify.annotations.NullMarked;

/** The user at the keyboard, if there is one. */
@NullMarked
@SuppressWarnings("SystemConsoleNull") // Java 17 has no other way to tell.
public final class Terminal {
    private Terminal() {}

    /** Whether standard input and output are both a terminal. */
    public static boolean isPresent() {
        Console console = System.console();
        if (console == null) {
            return false;
        }
        try {
            // Java 22 to 24 return a console also for a pipe.
            return (Boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }

    /**
     * Whether a terminal shows a stream, {@code stdout} or {@code stderr}. Java cannot tell that of one stream alone, so {@code
     * bin/flotilla} passes it on.
     */
    public static boolean shows(String stream) {
        String told = System.getProperty("flotilla.terminal." + stream);
        return told == null ? isPresent() : Boolean.parseBoolean(told);
    }

    /** Asks a question and returns whether the answer is yes. */
    public static boolean confirm(String question) {
        Console console = System.console();
        String answer = console == null ? null : console.readLine("%s [y/N] ", Escapes.text(question));
        return answer != null && answer.strip().matches("(?i)y|yes");
    }
}
