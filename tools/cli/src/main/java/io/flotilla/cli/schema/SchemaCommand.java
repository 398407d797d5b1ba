package io.flotilla.cli.schema;

import java.io.InputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code flotilla schema}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "schema",
        description = "List, get, register, check, delete and import schemas.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ListCommand.class,
            GetCommand.class,
            FileCommand.Register.class,
            FileCommand.Check.class,
            DeleteCommand.class,
            SettingCommand.Compatibility.class,
            SettingCommand.Mode.class,
            ImportCommand.class
        })
public final class SchemaCommand implements Runnable {
    static final String SUBJECT = "Such as TOPIC-value; in a context, :.CONTEXT:NAME.";

    final InputStream in;

    @Spec
    private CommandSpec spec;

    public SchemaCommand(InputStream in) {
        this.in = in;
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Say what to do: list, get, register, check, delete, compatibility, mode or import.");
    }
}
