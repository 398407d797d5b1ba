package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/** The examples of all commands, which {@code examples.txt} holds as shell lines. */
@NullMarked
final class Examples {
    private static final String PROGRAM = "flotilla ";

    private Examples() {}

    /** Makes each example the footer of the command that it runs. */
    static void addTo(CommandLine root) {
        Map<CommandLine, List<String>> footers = new LinkedHashMap<>();
        for (String example : all()) {
            footers.computeIfAbsent(commandOf(example, root), command -> new ArrayList<>())
                    .add("  " + example.replace("%", "%%"));
        }
        // Examples of a command that this installation lacks end up here.
        footers.remove(root);
        footers.forEach((command, lines) -> command.getCommandSpec()
                .usageMessage()
                .footerHeading("%nExamples:%n")
                .footer(lines.toArray(String[]::new)));
    }

    static List<String> all() {
        try (InputStream in = Objects.requireNonNull(Examples.class.getResourceAsStream("examples.txt"))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The first command in the line. */
    private static CommandLine commandOf(String example, CommandLine root) {
        CommandLine command = root;
        for (String word :
                example.substring(example.indexOf(PROGRAM) + PROGRAM.length()).split("[ )]", -1)) {
            CommandLine subcommand = command.getSubcommands().get(word);
            if (subcommand == null) {
                break;
            }
            command = subcommand;
        }
        return command;
    }
}
