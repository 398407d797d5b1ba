package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.output.Output;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Every command has help and an example, and {@code docs/reference/commands.md} shows them. {@code -Dflotilla.docs.write=true} rewrites it. */
class CommandReferenceTest extends CommandFixture {
    private static final Path PAGE = Path.of("..", "docs", "reference", "commands.md");
    private static final List<String> CLUSTER_OPTIONS = List.of("--bootstrap-server", "--command-config");
    private static final Pattern INVOCATION = Pattern.compile("flotilla ([^|)>]+)");
    private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");
    private static final String INTRODUCTION = """
            # Commands

            This page is generated from the commands; `flotilla help COMMAND` prints the same. A command exits with 0 when it is done, 1 when
            it failed and 2 for wrong usage, unless it lists other codes. In JSON, a figure that is unknown is `null`; a table shows a dash.

            Commands marked *remote* talk to a cluster and take these options:

            """;

    private final CommandLine root = newRoot();

    @Test
    void everyCommandHasHelpAndAnExample() {
        assertThat(commands()).isNotEmpty().allSatisfy(command -> {
            String name = command.qualifiedName();
            String help = command.commandLine().getUsageMessage();
            assertThat(command.usageMessage().description())
                    .as("description of %s", name)
                    .isNotEmpty();
            assertThat(command.args()).allSatisfy(argument -> assertThat(argument.description())
                    .as("description of %s in %s", argument, name)
                    .isNotEmpty());
            assertThat(help.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(100));
            if (command.subcommands().isEmpty()) {
                assertThat(help).as("add a line for %s to examples.txt", name).contains("Examples:");
            }
        });
    }

    @Test
    void everyExampleParses() {
        assertThat(Examples.all()).allSatisfy(example -> {
            List<MatchResult> invocations =
                    INVOCATION.matcher(example).results().toList();
            assertThat(invocations).as(example).isNotEmpty();
            for (MatchResult invocation : invocations) {
                String[] words = WORD.matcher(invocation.group(1))
                        .results()
                        .map(word -> word.group().replace("'", ""))
                        .toArray(String[]::new);
                assertThat(root.parseArgs(words).hasSubcommand()).as(example).isTrue();
            }
        });
    }

    @Test
    void everyCommandThatListsOrDescribesPrintsJson() {
        assertThat(commands())
                .filteredOn(command -> List.of("list", "describe").contains(command.name()))
                .isNotEmpty()
                .allSatisfy(command -> assertThat(command.optionsMap())
                        .as(command.qualifiedName())
                        .containsKey("--json"));
    }

    @Test
    void bashCompletesCommandsAndOptions() throws IOException, InterruptedException {
        assertThat(flotilla("completion")).isZero();
        String script = out() + """
                COMP_WORDS=(flotilla topic alter --repl); COMP_CWORD=3; COMP_LINE="${COMP_WORDS[*]}"
                _complete_flotilla 2>/dev/null; echo "${COMPREPLY[@]}"
                """;
        Process bash = new ProcessBuilder("bash").redirectErrorStream(true).start();
        try (var input = bash.outputWriter()) {
            input.write(script);
        }
        assertThat(bash.inputReader().lines()).containsExactly("--replication-factor");
        assertThat(bash.waitFor()).isZero();
    }

    @Test
    void thePageIsCurrent() throws IOException {
        CommandSpec remote = root.getSubcommands().get("produce").getCommandSpec();
        String page = INTRODUCTION
                + table(CLUSTER_OPTIONS.stream()
                        .<ArgSpec>map(remote::findOption)
                        .toList())
                + commands().stream().map(CommandReferenceTest::section).collect(Collectors.joining());
        if (Boolean.getBoolean("flotilla.docs.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(Files.readString(PAGE).equals(page))
                .as("%s is current; if not, run this test with -Dflotilla.docs.write=true", PAGE)
                .isTrue();
    }

    private static CommandLine newRoot() {
        OutputStream nowhere = OutputStream.nullOutputStream();
        return Flotilla.commandLine(InputStream.nullInputStream(), new Output(nowhere), nowhere);
    }

    private List<CommandSpec> commands() {
        return below(root.getCommandSpec()).toList();
    }

    private static Stream<CommandSpec> below(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .distinct()
                .filter(command -> !command.usageMessage().hidden())
                .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
    }

    private static String section(CommandSpec command) {
        String name = command.qualifiedName();
        StringBuilder text = new StringBuilder("\n" + "#".repeat(name.split(" ", -1).length) + " " + name + "\n\n");
        text.append(command.findOption("--bootstrap") == null ? "" : "*Remote.* ")
                .append(prose(command.usageMessage().description()))
                .append('\n');
        if (!command.subcommands().isEmpty()) {
            return text.toString();
        }
        Stream<OptionSpec> options = command.options().stream()
                .filter(option -> !option.usageHelp() && !CLUSTER_OPTIONS.contains(option.longestName()));
        List<ArgSpec> arguments = Stream.<ArgSpec>concat(command.positionalParameters().stream(), options)
                .filter(argument -> !argument.hidden())
                .toList();
        text.append(arguments.isEmpty() ? "" : "\n" + table(arguments));
        if (!command.usageMessage().exitCodeList().isEmpty()) {
            text.append(command.usageMessage().exitCodeList().entrySet().stream()
                    .map(code -> "- " + code.getKey() + ": " + code.getValue() + "\n")
                    .collect(Collectors.joining("", "\nExit codes:\n\n", "")));
        }
        return text.append(Stream.of(command.usageMessage().footer())
                        .map(example -> example.strip().replace("%%", "%") + "\n")
                        .collect(Collectors.joining("", "\n```\n", "```\n")))
                .toString();
    }

    private static String table(List<ArgSpec> arguments) {
        return arguments.stream()
                .map(argument -> "| `" + synopsis(argument) + "` | " + prose(argument.description()) + " |\n")
                .collect(Collectors.joining("", "| Argument | Meaning |\n|---|---|\n", ""));
    }

    private static String synopsis(ArgSpec argument) {
        String label = argument.paramLabel().replace("|", "\\|")
                + (argument.splitRegex().isEmpty() ? "" : ",...");
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + label);
        }
        return label + (argument.isMultiValue() ? "..." : "");
    }

    private static String prose(String[] description) {
        return String.join(" ", description)
                .replace("%%", "\0")
                .replace("%n", " ")
                .replace("\0", "%")
                .replace("|", "\\|")
                .replace("<", "&lt;")
                .strip();
    }
}
