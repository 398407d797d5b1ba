package io.flotilla.cli;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.read.UnreadableFileException;
import io.flotilla.broker.oauth.OAuthException;
import io.flotilla.cli.access.AclCommand;
import io.flotilla.cli.access.QuotaCommand;
import io.flotilla.cli.access.UserCommand;
import io.flotilla.cli.apply.ApplyCommand;
import io.flotilla.cli.apply.ExportCommand;
import io.flotilla.cli.backup.BackupCommand;
import io.flotilla.cli.clients.ClientCommand;
import io.flotilla.cli.cluster.BrokerCommand;
import io.flotilla.cli.cluster.ClusterCommand;
import io.flotilla.cli.cluster.DebugCommand;
import io.flotilla.cli.group.GroupCommand;
import io.flotilla.cli.local.LocalClusterException;
import io.flotilla.cli.mirror.MirrorCommand;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Environment;
import io.flotilla.cli.options.Hints;
import io.flotilla.cli.output.HumanWriter;
import io.flotilla.cli.output.Output;
import io.flotilla.cli.output.Terminal;
import io.flotilla.cli.output.TerminalWriter;
import io.flotilla.cli.output.Version;
import io.flotilla.cli.partition.LogCommand;
import io.flotilla.cli.partition.PartitionCommand;
import io.flotilla.cli.profile.ProfileCommand;
import io.flotilla.cli.records.ConsumeCommand;
import io.flotilla.cli.records.ProduceCommand;
import io.flotilla.cli.schema.SchemaCommand;
import io.flotilla.cli.server.StartCommand;
import io.flotilla.cli.topic.TopicCommand;
import io.flotilla.cli.transaction.TransactionCommand;
import io.flotilla.client.ClientException;
import io.flotilla.schemas.client.RegistryException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code flotilla} command: finds the subcommand, and turns what comes of it into an exit code. */
@Command(
        name = "flotilla",
        description = "A message log broker that speaks the Kafka protocol and replicates every partition with Raft.",
        synopsisSubcommandLabel = "COMMAND",
        commandListHeading = "%nCommands:%n",
        footer = {"", "Help for one: flotilla help COMMAND"},
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:failed; the message says why", "2:wrong usage or configuration"},
        versionProvider = Version.class)
public final class Flotilla implements Runnable, Environment {
    private static final List<Class<?>> SUBCOMMANDS = List.of(
            StartCommand.class,
            ClusterCommand.class,
            BrokerCommand.class,
            TopicCommand.class,
            ProduceCommand.class,
            ConsumeCommand.class,
            SchemaCommand.class,
            GroupCommand.class,
            TransactionCommand.class,
            ClientCommand.class,
            PartitionCommand.class,
            MirrorCommand.class,
            BackupCommand.class,
            UserCommand.class,
            AclCommand.class,
            QuotaCommand.class,
            ApplyCommand.class,
            ExportCommand.class,
            LogCommand.class,
            ProfileCommand.class,
            CompletionCommand.class,
            DebugCommand.class,
            VersionCommand.class,
            WarmUpCommand.class,
            CommandLine.HelpCommand.class);

    /** The subcommands that describe the others. */
    private static final List<Class<?>> NEED_WHOLE_TREE =
            List.of(CompletionCommand.class, CommandLine.HelpCommand.class);

    private final Map<String, String> variables;
    private final @Nullable Predicate<String> user;

    @Spec
    private CommandSpec spec;

    Flotilla(Map<String, String> variables, @Nullable Predicate<String> user) {
        this.variables = variables;
        this.user = user;
    }

    @Override
    public @Nullable Predicate<String> user() {
        return user;
    }

    @Override
    public String variable(String name) {
        return variables.getOrDefault(name, "");
    }

    public static void main(String[] args) {
        // System.out encodes by the locale and swallows errors; bytes and UTF-8 do neither.
        OutputStream out = new FileOutputStream(FileDescriptor.out);
        OutputStream err = new FileOutputStream(FileDescriptor.err);
        Flotilla root = new Flotilla(System.getenv(), Terminal.isPresent() ? Terminal::confirm : null);
        System.exit(root.execute(System.in, out, err, Terminal.shows("stdout"), Terminal.shows("stderr"), args));
    }

    /** Runs one command and returns its exit code; the way in for tests too. It sees no profiles, and no variables that choose a cluster. */
    public static int run(InputStream in, OutputStream out, OutputStream err, String... args) {
        return run(in, out, err, false, false, args);
    }

    /** Like the shorter form, and escapes control characters on the streams that a terminal shows. */
    public static int run(
            InputStream in,
            OutputStream out,
            OutputStream err,
            boolean outIsTerminal,
            boolean errIsTerminal,
            String... args) {
        return run(Map.of(), in, out, err, outIsTerminal, errIsTerminal, args);
    }

    static int run(
            Map<String, String> variables,
            InputStream in,
            OutputStream out,
            OutputStream err,
            boolean outIsTerminal,
            boolean errIsTerminal,
            String... args) {
        return new Flotilla(variables, null).execute(in, out, err, outIsTerminal, errIsTerminal, args);
    }

    int execute(
            InputStream in,
            OutputStream out,
            OutputStream err,
            boolean outIsTerminal,
            boolean errIsTerminal,
            String... args) {
        Output output = new Output(out);
        CommandLine command = commandLine(subcommandsFor(args), in, output, err);
        command.setExecutionStrategy(parsed -> {
            // Help has colours, and no text of users.
            Integer helped = CommandLine.executeHelpRequest(parsed);
            if (helped != null) {
                return helped;
            }
            escapeOutput(parsed, outIsTerminal, errIsTerminal);
            return new CommandLine.RunLast().execute(parsed);
        });
        int exitCode = command.execute(withoutNestedHelp(args));
        if (output.problem() != null) {
            command.getErr().println("flotilla: cannot write the output: " + output.problem());
            return CommandLine.ExitCode.SOFTWARE;
        }
        return exitCode;
    }

    /** Keeps users' text from steering a terminal, and from forging lines in output for people. */
    private static void escapeOutput(CommandLine.ParseResult parsed, boolean outIsTerminal, boolean errIsTerminal) {
        CommandLine command = parsed.commandSpec().commandLine();
        PrintWriter out = outIsTerminal ? new TerminalWriter(command.getOut()) : command.getOut();
        PrintWriter err = errIsTerminal ? new TerminalWriter(command.getErr()) : command.getErr();
        List<CommandLine> path = parsed.asCommandLineList();
        // Benchmarks and the simulator print whole reports, about their own clusters.
        boolean isExtra = path.stream().anyMatch(each -> each.getCommand() instanceof ExtraCommand);
        boolean isJson = path.stream().anyMatch(each -> each.getParseResult().matchedOptionValue("--json", false));
        Hints hints = new Hints(path.get(path.size() - 1).getCommandSpec(), Flotilla::commandTree);
        command.setOut(isExtra || isJson ? out : new HumanWriter(out, text -> hints.complete(text, outIsTerminal)));
        command.setErr(isExtra ? err : new HumanWriter(err, text -> hints.complete(text, errIsTerminal)));
    }

    /** Returns the tree of all commands on the class path, for documenting them. It has no input and discards its output. */
    public static CommandLine commandTree() {
        OutputStream nowhere = OutputStream.nullOutputStream();
        return new Flotilla(Map.of(), null)
                .commandLine(SUBCOMMANDS, InputStream.nullInputStream(), new Output(nowhere), nowhere);
    }

    /** Only the subcommand that the arguments name, if they do: building all takes longer than a broker needs to start. */
    private static List<Class<?>> subcommandsFor(String... args) {
        for (Class<?> type : SUBCOMMANDS) {
            if (args.length > 0 && type.getAnnotation(Command.class).name().equals(args[0])) {
                return NEED_WHOLE_TREE.contains(type) ? SUBCOMMANDS : List.of(type);
            }
        }
        return SUBCOMMANDS;
    }

    private CommandLine commandLine(List<Class<?>> subcommands, InputStream in, Output output, OutputStream err) {
        CommandLine command = new CommandLine(this, new Commands(in, output));
        // Settings reach only the subcommands that are there already.
        subcommands.forEach(command::addSubcommand);
        command.setOut(new PrintWriter(output, true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(err, true, StandardCharsets.UTF_8))
                .setUsageHelpWidth(100)
                .setUsageHelpAutoWidth(false)
                .setParameterExceptionHandler((e, wrong) -> reportUsage(e))
                .setExitCodeExceptionMapper(Flotilla::exitCode)
                .setExecutionExceptionHandler((e, failed, parsed) -> {
                    if (e instanceof UncheckedIOException && output.failed()) {
                        // The command saw that it writes in vain; whether that is bad is told below.
                        return CommandLine.ExitCode.OK;
                    }
                    report(e, failed.getErr());
                    return exitCode(e);
                });
        // Sorted, so that the help does not depend on the order of the class path.
        ServiceLoader.load(ExtraCommand.class).stream()
                .sorted(Comparator.comparing(provider -> provider.type().getName()))
                .forEach(provider -> command.addSubcommand(provider.get()));
        command.getCommandSpec()
                .addOption(CommandLine.Model.OptionSpec.builder("-V", "--version")
                        .versionHelp(true)
                        .description("As the version command.")
                        .build());
        addHelpOption(command);
        Converters.addTo(command);
        Examples.addTo(command);
        return command;
    }

    /** Has {@code help topic create} mean {@code topic create --help}: picocli's own help goes no deeper than {@code topic}. */
    private static String[] withoutNestedHelp(String... args) {
        if (args.length < 3 || !args[0].equals("help")) {
            return args;
        }
        String[] spelledOut = Arrays.copyOfRange(args, 1, args.length + 1);
        spelledOut[args.length - 1] = "--help";
        return spelledOut;
    }

    /** Gives every command {@code -h} and {@code --help}. */
    private static void addHelpOption(CommandLine command) {
        if (command.getCommandSpec().findOption("--help") == null) {
            command.getCommandSpec().mixinStandardHelpOptions(false);
            command.getCommandSpec()
                    .addOption(CommandLine.Model.OptionSpec.builder("-h", "--help")
                            .usageHelp(true)
                            .description("Show this help.")
                            .build());
        }
        command.getSubcommands().values().forEach(Flotilla::addHelpOption);
    }

    private static int exitCode(Throwable e) {
        boolean usage = e instanceof ConfigException || e instanceof ParameterException;
        return usage ? CommandLine.ExitCode.USAGE : CommandLine.ExitCode.SOFTWARE;
    }

    private static int reportUsage(ParameterException e) {
        CommandLine command = e.getCommandLine();
        PrintWriter err = command.getErr();
        err.println("flotilla: " + e.getMessage());
        if (e instanceof CommandLine.UnmatchedArgumentException typo) {
            TypoHints.print(typo, Flotilla::commandTree);
        }
        boolean group = !command.getSubcommands().isEmpty();
        if (group) {
            command.usage(TerminalWriter.unescaped(err));
        } else {
            err.println("Help: " + command.getCommandSpec().qualifiedName() + " --help");
        }
        return CommandLine.ExitCode.USAGE;
    }

    private static void report(Exception e, PrintWriter err) {
        boolean explained = e instanceof CommandException
                || e instanceof ClientException
                || e instanceof OAuthException
                || e instanceof RegistryException
                || e instanceof LocalClusterException
                || e instanceof UnreadableFileException
                || e instanceof ConfigException;
        if (explained) {
            e.getMessage().lines().forEach(line -> err.println("flotilla: " + line));
        } else if (e instanceof FileSystemException problem && problem.getReason() != null) {
            err.println("flotilla: " + problem.getMessage());
        } else if (e instanceof IOException) {
            // Their messages are often a bare file name; the class says what about it.
            err.println("flotilla: " + e.getClass().getSimpleName() + ": " + e.getMessage());
        } else {
            err.println("flotilla: this is a fault of the program, please report it:");
            e.printStackTrace(err);
        }
    }

    /** Makes the commands that read the standard input or write bytes to the standard output. */
    private record Commands(InputStream in, OutputStream out) implements IFactory {
        @Override
        public <K> K create(Class<K> type) throws Exception {
            if (type == ProduceCommand.class) {
                return type.cast(new ProduceCommand(in));
            }
            if (type == ApplyCommand.class) {
                return type.cast(new ApplyCommand(in));
            }
            if (type == UserCommand.class) {
                return type.cast(new UserCommand(in));
            }
            if (type == SchemaCommand.class) {
                return type.cast(new SchemaCommand(in));
            }
            if (type == ConsumeCommand.class) {
                return type.cast(new ConsumeCommand(out));
            }
            return CommandLine.defaultFactory().create(type);
        }
    }

    /** Called when there is no subcommand. */
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Name a command.");
    }
}
