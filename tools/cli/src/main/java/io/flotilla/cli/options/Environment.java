package io.flotilla.cli.options;

import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** The environment variables that choose a cluster, and the terminal. The root command has them, so that a test sees none of its user's. */
@NullMarked
public interface Environment {
    /** Returns a variable's value; empty if it is unset. */
    String variable(String name);

    /** Returns the user at the terminal, who answers a question with yes or no; null without a terminal. */
    default @Nullable Predicate<String> user() {
        return null;
    }

    /** Whether a script runs the command, even if it has a terminal. {@code bin/flotilla} sets the property. */
    default boolean isScript() {
        return !variable("CI").isEmpty() || Boolean.getBoolean("flotilla.terminal.script");
    }

    static Environment of(CommandSpec command) {
        return command.root().userObject() instanceof Environment environment ? environment : name -> "";
    }
}
