package io.flotilla.cli.options;

import io.flotilla.client.ClientException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/** Applies a command to several topics or groups. */
@NullMarked
public final class Bulk {
    private Bulk() {}

    /** Runs an action for each name. If the cluster refuses some, it tries the others, and fails at the end. */
    public static void forEach(CommandSpec command, String plural, List<String> names, Consumer<String> action) {
        PrintWriter err = command.commandLine().getErr();
        List<String> failed = new ArrayList<>();
        for (String name : names) {
            try {
                action.accept(name);
            } catch (ClientException e) {
                if (names.size() == 1 || e.isAuthenticationFailure()) {
                    throw e;
                }
                String.valueOf(e.getMessage()).lines().forEach(line -> err.println("flotilla: " + line));
                failed.add(name);
            }
        }
        if (!failed.isEmpty()) {
            throw new CommandException(
                    failed.size() + " of " + names.size() + " " + plural + " failed: " + String.join(", ", failed));
        }
    }
}
