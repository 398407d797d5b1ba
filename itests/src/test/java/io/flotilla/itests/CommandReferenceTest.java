package io.flotilla.itests;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.Flotilla;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Every command has help and an example, and {@code docs/reference/commands.md} shows them. {@code -Dflotilla.docs.write=true} rewrites it.
 * Only this module sees all commands, including {@code sim} and {@code bench}.
 */
class CommandReferenceTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "commands.md");
    private static final Path EXAMPLES = Path.of("../tools/cli/src/main/resources/io/flotilla/cli/examples.txt");
    private static final List<String> CLUSTER_OPTIONS =
            List.of("--bootstrap-server", "--command-config", "--profile", "--dir");
    private static final Pattern INVOCATION = Pattern.compile("flotilla ([^|)<>]+)");
    private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");
    private static final String INTRODUCTION = """
            # Commands

            This page is generated from the commands; `flotilla help COMMAND` prints the same. A command exits with 0 on success, 1 on
            failure and 2 for wrong usage, unless it lists other codes. An unknown figure is `null` in JSON and a dash in a table.

            Commands marked *remote* talk to a cluster and take these options:

            """;

    /** A command that shares so many options with an earlier one links to it instead of repeating them. */
    private static final int MIN_SHARED_OPTIONS = 3;

    private final CommandLine root = Flotilla.commandTree();

    /** The options that the page has explained so far, as table rows, by command. */
    private final Map<String, Set<String>> explained = new LinkedHashMap<>();

    @Test
    void everyCommandHasHelpAndAnExample() {
        assertThat(commands()).isNotEmpty().allSatisfy(command -> {
            String name = command.qualifiedName();
            String help = command.commandLine().getUsageMessage();
            assertThat(command.usageMessage().description())
                    .as("description of %s", name)
                    .isNotEmpty();
            assertThat(command.args())
                    .allSatisfy(argument -> assertThat(argument.description())
                            .as("description of %s in %s", argument, name)
                            .isNotEmpty());
            assertThat(help.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(100));
            if (!isGroup(command)) {
                assertThat(help).as("add a line for %s to examples.txt", name).contains("Examples:");
            }
        });
    }

    @Test
    void everyExampleParses() {
        assertThat(commands().stream().flatMap(CommandReferenceTest::examples))
                .isNotEmpty()
                .allSatisfy(example -> {
                    List<MatchResult> invocations =
                            INVOCATION.matcher(example).results().toList();
                    assertThat(invocations).as(example).isNotEmpty();
                    for (MatchResult invocation : invocations) {
                        String[] words = WORD.matcher(invocation.group(1))
                                .results()
                                .map(word -> word.group().replace("'", ""))
                                .toArray(String[]::new);
                        assertThat(root.parseArgs(words).hasSubcommand())
                                .as(example)
                                .isTrue();
                    }
                });
    }

    @Test
    void everyExampleBelongsToACommand() throws IOException {
        List<String> lines = Files.readAllLines(EXAMPLES);
        assertThat(commands().stream().flatMap(CommandReferenceTest::examples))
                .containsExactlyInAnyOrderElementsOf(lines.stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .toList());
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
    void thePageIsCurrent() throws IOException {
        CommandSpec remote = root.getSubcommands().get("produce").getCommandSpec();
        String page = INTRODUCTION
                + table(CLUSTER_OPTIONS.stream()
                        .<ArgSpec>map(remote::findOption)
                        .toList())
                + commands().stream().map(this::section).collect(Collectors.joining());
        if (Boolean.getBoolean("flotilla.docs.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(Files.readString(PAGE).equals(page))
                .as("%s is current; if not, run this test with -Dflotilla.docs.write=true", PAGE)
                .isTrue();
    }

    private List<CommandSpec> commands() {
        return below(root.getCommandSpec()).toList();
    }

    private static Stream<CommandSpec> below(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .distinct()
                .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
    }

    /** Whether the command only holds subcommands; {@code bench} has some and also runs by itself. */
    private static boolean isGroup(CommandSpec command) {
        return !command.subcommands().isEmpty() && !(command.userObject() instanceof Callable);
    }

    /** One option is not enough to tell, because {@code bench} has a {@code --profile} of its own. */
    private static boolean isRemote(CommandSpec command) {
        return command.findOption("--bootstrap-server") != null && command.findOption("--profile") != null;
    }

    private static Stream<String> examples(CommandSpec command) {
        return Stream.of(command.usageMessage().footer())
                .map(example -> example.strip().replace("%%", "%"));
    }

    private String section(CommandSpec command) {
        String name = command.qualifiedName();
        boolean isRemote = isRemote(command);
        StringBuilder text = new StringBuilder("\n" + "#".repeat(name.split(" ", -1).length) + " " + name + "\n\n");
        text.append(isRemote ? "*Remote.* " : "")
                .append(prose(command.usageMessage().description()))
                .append('\n');
        if (isGroup(command)) {
            return text.toString();
        }
        Stream<OptionSpec> options = command.options().stream()
                .filter(option -> !option.usageHelp() && !(isRemote && CLUSTER_OPTIONS.contains(option.longestName())));
        List<ArgSpec> arguments = Stream.<ArgSpec>concat(command.positionalParameters().stream(), options)
                .filter(argument -> !argument.hidden())
                .toList();
        text.append(explain(name, arguments));
        if (!command.usageMessage().exitCodeList().isEmpty()) {
            text.append(command.usageMessage().exitCodeList().entrySet().stream()
                    .map(code -> "- " + code.getKey() + ": " + code.getValue() + "\n")
                    .collect(Collectors.joining("", "\nExit codes:\n\n", "")));
        }
        return text.append(examples(command)
                        .map(example -> example + "\n")
                        .collect(Collectors.joining("", "\n```\n", "```\n")))
                .toString();
    }

    private String explain(String command, List<ArgSpec> arguments) {
        String nearest = "";
        List<ArgSpec> shared = List.of();
        for (var earlier : explained.entrySet()) {
            List<ArgSpec> same = arguments.stream()
                    .filter(argument ->
                            argument.isOption() && earlier.getValue().contains(row(argument)))
                    .toList();
            if (same.size() >= MIN_SHARED_OPTIONS && same.size() > shared.size()) {
                nearest = earlier.getKey();
                shared = same;
            }
        }
        List<ArgSpec> own = new ArrayList<>(arguments);
        own.removeAll(shared);
        explained.put(command, own.stream().map(CommandReferenceTest::row).collect(Collectors.toSet()));
        return (own.isEmpty() ? "" : "\n" + table(own)) + (shared.isEmpty() ? "" : link(nearest, shared));
    }

    private static String link(String command, List<ArgSpec> options) {
        String names = options.stream()
                .map(option -> "`" + ((OptionSpec) option).longestName() + "`")
                .collect(Collectors.joining(", "));
        return "\nAs in [`" + command + "`](#" + command.replace(' ', '-') + "): " + names + ".\n";
    }

    private static String table(List<ArgSpec> arguments) {
        return arguments.stream()
                .map(CommandReferenceTest::row)
                .collect(Collectors.joining("", "| Argument | Meaning |\n|---|---|\n", ""));
    }

    private static String row(ArgSpec argument) {
        return "| `" + synopsis(argument) + "` | " + prose(argument.description()) + " |\n";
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
        return Stream.of(description)
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining(" "))
                .replace("%%", "\0")
                .replace("%n", " ")
                .replace("\0", "%")
                .replace("|", "\\|")
                .replace("<", "&lt;")
                .strip();
    }
}
