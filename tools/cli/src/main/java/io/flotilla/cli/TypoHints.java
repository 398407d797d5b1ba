package io.flotilla.cli;

import io.flotilla.broker.config.read.NearestName;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggests what a mistyped command or option may have meant. For one that destroys data it offers only the help: people paste hints unread. */
@NullMarked
final class TypoHints {
    private static final Set<String> DESTRUCTIVE =
            Set.of("delete", "delete-offsets", "recover", "trim", "--all", "--clean", "--force", "--unsafe", "--yes");
    private static final int MAX_HINTS = 3;

    /** What other tools call our commands. */
    private static final Map<String, Set<String>> SYNONYMS = Map.of(
            "list", Set.of("ls"),
            "create", Set.of("add", "new", "make", "mk"),
            "describe", Set.of("show", "get", "info", "details", "inspect", "status", "lag", "offsets"),
            "alter", Set.of("edit", "update", "modify", "set", "config", "alter-config"),
            "delete", Set.of("rm", "remove", "drop", "destroy"),
            "trim", Set.of("truncate", "purge", "delete-records"),
            "seek", Set.of("reset", "reset-offsets", "rewind", "import"),
            "consume", Set.of("read", "tail", "cat"),
            "produce", Set.of("write", "send", "publish"));

    private TypoHints() {}

    /** @param tree builds all commands, of which the failed run has only some */
    static void print(UnmatchedArgumentException typo, Supplier<CommandLine> tree) {
        CommandLine parent = typo.getCommandLine();
        if (typo.isUnknownOption()) {
            printOptions(typo.getSuggestions(), parent.getErr());
        } else if (!parent.getSubcommands().isEmpty() && !typo.getUnmatched().isEmpty()) {
            String typed = typo.getUnmatched().get(0).toLowerCase(Locale.ROOT);
            printCommands(commands(typed, parent, tree.get()), parent.getErr());
        }
    }

    private static void printOptions(List<String> similar, PrintWriter err) {
        suggest(similar.stream().filter(name -> !DESTRUCTIVE.contains(name)), err);
    }

    private static void printCommands(List<CommandLine> meant, PrintWriter err) {
        if (!meant.isEmpty() && meant.stream().allMatch(TypoHints::isDestructive)) {
            err.println("The closest command deletes data. Read first: " + fullName(meant.get(0)) + " --help");
        }
        suggest(meant.stream().filter(command -> !isDestructive(command)).map(TypoHints::fullName), err);
    }

    private static void suggest(Stream<String> hints, PrintWriter err) {
        String choices = hints.limit(MAX_HINTS).collect(Collectors.joining(" or "));
        if (!choices.isEmpty()) {
            err.println("Did you mean: " + choices + "?");
        }
    }

    /** Prefers what is certain to what is similar, and the parent's own commands to others. */
    private static List<CommandLine> commands(String typed, CommandLine parent, CommandLine root) {
        Collection<CommandLine> own = parent.getSubcommands().values();
        Collection<CommandLine> top = root.getSubcommands().values();
        List<CommandLine> nested = top.stream()
                .filter(command ->
                        parent.getParent() == null || command.getCommandName().equals(parent.getCommandName()))
                .flatMap(command -> command.getSubcommands().values().stream())
                .flatMap(command -> Stream.concat(Stream.of(command), command.getSubcommands().values().stream()))
                .toList();
        return Stream.of(
                        named(typed, own),
                        named(typed, top),
                        similar(typed, own),
                        named(typed, nested),
                        similar(typed, top))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private static List<CommandLine> named(String typed, Collection<CommandLine> commands) {
        return commands.stream()
                .filter(command -> command.getCommandName().equals(typed)
                        || SYNONYMS.getOrDefault(command.getCommandName(), Set.of())
                                .contains(typed))
                .distinct()
                .toList();
    }

    /** Those that start with the word, or else the one that a slip of the fingers would explain. */
    private static List<CommandLine> similar(String typed, Collection<CommandLine> commands) {
        List<CommandLine> longer = commands.stream()
                .filter(command -> command.getCommandName().startsWith(typed))
                .distinct()
                .toList();
        String nearest = NearestName.of(
                typed, commands.stream().map(CommandLine::getCommandName).toList());
        return longer.isEmpty() && nearest != null ? named(nearest, commands) : longer;
    }

    private static boolean isDestructive(CommandLine command) {
        return DESTRUCTIVE.contains(command.getCommandName());
    }

    private static String fullName(CommandLine command) {
        return command.getCommandSpec().qualifiedName();
    }
}
