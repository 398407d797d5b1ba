package io.flotilla.cli.topic;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.client.restore.Progress;
import io.flotilla.client.restore.Restore;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/** How all restore commands show their progress, and report what went wrong. */
@NullMarked
public final class RestoreRun {
    /** A restore that ends sooner shows no progress. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    private RestoreRun() {}

    /** Shows the progress of a restore that begins now. */
    public static Progress progress(ProgressLine line) {
        long start = System.nanoTime();
        return (fraction, text) -> {
            Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
            if (elapsed.compareTo(QUIET) > 0) {
                line.show(elapsed, fraction, text);
            }
        };
    }

    /** Prints the warnings after the result. Throws {@link CommandException} if anything was not restored. */
    public static void finish(Restore restore, CommandLine command) {
        command.getOut().flush();
        restore.warnings().forEach(warning -> ("warning: " + warning).lines().forEach(command.getErr()::println));
        if (!restore.problems().isEmpty()) {
            throw new CommandException(String.join("\n", restore.problems()));
        }
    }
}
