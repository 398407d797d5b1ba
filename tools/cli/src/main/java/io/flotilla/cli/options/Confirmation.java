package io.flotilla.cli.options;

import io.flotilla.cli.output.Escapes;
import io.flotilla.client.preview.Preview;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Shows a {@link Preview} before a command deletes or skips records. It asks a user at a terminal. A script gets the same text as
 * warnings on standard error, so its output and exit code stay as they are.
 */
@NullMarked
public final class Confirmation {
    /** The description of {@code --yes}. */
    public static final String HELP = "Do not ask at a terminal before records are deleted or skipped.";

    private final CommandSpec command;
    private final Supplier<String> target;
    private boolean asksScripts;

    /** @param target names what the command changes, such as {@code cluster prod} */
    public Confirmation(CommandSpec command, Supplier<String> target) {
        this.command = command;
        this.target = target;
    }

    /** Sets whether a script with a terminal gets the question too. A new question must not, because existing scripts would hang. */
    public Confirmation askingScripts(boolean asksScripts) {
        this.asksScripts = asksScripts;
        return this;
    }

    /** Returns if the command may go on, and throws {@link CommandException} if the user declines. */
    public void require(Preview preview, boolean yes) {
        Environment environment = Environment.of(command);
        Predicate<String> user = environment.isScript() && !asksScripts ? null : environment.user();
        if (yes || user == null || preview.isHarmless()) {
            warn(preview);
        } else if (!user.test(String.join("\n  ", lines(preview)) + "\nContinue?")) {
            throw new CommandException("nothing was changed");
        }
    }

    /**
     * Like {@link #require}, but a script fails without {@code --yes}: for a loss that the command's words do not ask for.
     *
     * @param refusal the script's error, which says how to go on
     */
    public void requireConsent(Preview preview, boolean yes, String refusal) {
        Environment environment = Environment.of(command);
        if (!yes && !preview.isHarmless() && (environment.isScript() || environment.user() == null)) {
            warn(preview);
            throw new CommandException("nothing was changed: " + refusal);
        }
        require(preview, yes);
    }

    /** Only warns: for a dry run, and for a command that changes nothing without {@code --yes}. */
    public void warn(Preview preview) {
        if (!preview.isHarmless()) {
            PrintWriter err = command.commandLine().getErr();
            lines(preview).forEach(line -> err.println("warning: " + line));
            err.flush();
        }
    }

    private List<String> lines(Preview preview) {
        List<String> lines = new ArrayList<>(List.of("In " + target.get() + ":"));
        preview.alarms().forEach(alarm -> lines.add("CAUTION: " + alarm));
        lines.addAll(preview.details());
        return lines.stream().map(Escapes::line).toList();
    }
}
