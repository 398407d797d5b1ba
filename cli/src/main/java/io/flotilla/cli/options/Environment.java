package io.flotilla.cli.options;

import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/** The environment variables that choose a cluster. The root command has them, so that a test sees none of its user's. */
@NullMarked
public interface Environment {
    /** Returns a variable's value; empty if it is unset. */
    String variable(String name);

    static Environment of(CommandSpec command) {
        return command.root().userObject() instanceof Environment environment ? environment : name -> "";
    }
}
