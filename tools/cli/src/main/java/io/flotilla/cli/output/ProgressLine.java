package io.flotilla.cli.output;

import java.io.PrintWriter;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Shows the progress of long work: a bar that is redrawn on a terminal, and otherwise a plain line now and then. For one thread. */
@NullMarked
public final class ProgressLine implements AutoCloseable {
    /** How often callers poll. */
    public static final Duration POLL = Duration.ofMillis(500);

    private static final Duration PLAIN_INTERVAL = Duration.ofSeconds(5);
    private static final int BAR_WIDTH = 16;
    private static final String CLEAR_LINE = "\r\033[K";

    private final PrintWriter out;
    private final boolean terminal;
    private Duration nextPlain = Duration.ZERO;

    public ProgressLine(PrintWriter out, boolean terminal) {
        this.out = TerminalWriter.unescaped(out);
        this.terminal = terminal;
    }

    /** Shows a fraction from 0 to 1 and a short text, {@code elapsed} after the work began. */
    public void show(Duration elapsed, double fraction, String text) {
        int percent = (int) (fraction * 100);
        if (terminal) {
            int filled = (int) (fraction * BAR_WIDTH);
            out.printf(
                    "%s[%s%s] %3d%%  %s",
                    CLEAR_LINE, "#".repeat(filled), "-".repeat(BAR_WIDTH - filled), percent, Escapes.line(text));
        } else if (elapsed.compareTo(nextPlain) >= 0) {
            nextPlain = elapsed.plus(PLAIN_INTERVAL);
            out.printf("%3d%%  %s%n", percent, Escapes.line(text));
        }
    }

    /** Prints a line that stays. */
    public void note(String text) {
        out.println((terminal ? CLEAR_LINE : "") + Escapes.line(text));
    }

    /** Removes the bar. */
    @Override
    public void close() {
        out.print(terminal ? CLEAR_LINE : "");
        out.flush();
    }
}
