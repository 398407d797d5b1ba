package io.flotilla.cli;

import io.flotilla.cli.output.HumanWriter;
import org.jspecify.annotations.NullMarked;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code flotilla completion}. */
@NullMarked
@Command(
        name = "completion",
        description = {
            "Print a script with which bash and zsh complete commands and options.",
            "Load it from ~/.bashrc or ~/.zshrc."
        })
final class CompletionCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        HumanWriter.forDocument(spec.commandLine().getOut())
                .println(AutoComplete.bash(spec.root().name(), spec.root().commandLine()));
    }
}
