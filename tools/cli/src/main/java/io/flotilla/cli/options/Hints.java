package io.flotilla.cli.options;

import io.flotilla.wire.text.ShellWords;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Adds the options that chose a command's cluster to the commands that it suggests, so that those reach the same cluster. Brokers and
 * libraries write most hints and cannot know the options, so this finds {@code flotilla COMMAND} in the text, by the tree of commands.
 * A name or key may look the same, so a command counts only where the text introduces it as one, and never within what the user typed.
 */
@NullMarked
public final class Hints {
    private static final String PROFILE = "--profile";
    private static final List<String> OPTIONS =
            List.of("--bootstrap", "--command-config", Target.DIR, PROFILE, "--registry");

    /** What stands before a suggested command. */
    private static final String LEAD = "(?<=^| {2}|`|bin/|[:;] |\\b(?:see|[Uu]se) )";

    /** The words after the program's name, unless that command names a cluster already. */
    private static final Pattern COMMAND = Pattern.compile(
            LEAD + "flotilla((?: [a-z][a-z-]*+){1,3}+)(?![^`;\\n]* (?:" + String.join("|", OPTIONS) + ") )",
            Pattern.MULTILINE);

    private final CommandSpec command;
    private final Supplier<CommandLine> wholeTree;
    private final Map<String, String> given = new TreeMap<>();
    private @Nullable CommandLine tree;

    /**
     * @param command the parsed command that runs
     * @param wholeTree is slow, so it is called only once there is a hint
     */
    public Hints(CommandSpec command, Supplier<CommandLine> wholeTree) {
        this.command = command;
        this.wholeTree = wholeTree;
        for (String name : OPTIONS) {
            OptionSpec option = command.findOption(name);
            for (CommandSpec level = command; option != null && level != null; level = level.parent()) {
                OptionSpec matched = level.commandLine().getParseResult().matchedOption(name);
                if (matched != null && !matched.stringValues().isEmpty() && reachesCluster(command)) {
                    // A registry's URL may have a password, and hints end up in logs.
                    given.putIfAbsent(name, matched.stringValues().get(0).replaceAll("(?<=://)[^/]*@", ""));
                }
            }
        }
    }

    /** Whether a profile or a variable decides where a command without options goes. */
    public static boolean isClusterPreselected(CommandSpec command) {
        Environment environment = Environment.of(command);
        return ConnectionOptions.VARIABLES.stream()
                        .anyMatch(name -> !environment.variable(name).isEmpty())
                || new Profiles(environment).isAnyCurrent();
    }

    /**
     * Returns text whose commands have the options. A script that gives only addresses, and has no cluster preselected, gets the text
     * unchanged, because it may compare it.
     */
    public synchronized String complete(String text, boolean isTerminal) {
        if (given.isEmpty() || !text.contains("flotilla ")) {
            return text;
        }
        boolean isNeeded = isTerminal
                || given.containsKey(PROFILE)
                || given.containsKey(Target.DIR)
                || isClusterPreselected(command);
        return isNeeded
                ? COMMAND.matcher(text)
                        .replaceAll(match ->
                                Matcher.quoteReplacement(isTyped(text, match) ? match.group() : withOptions(match)))
                : text;
    }

    /** Whether a match begins within a repetition of one of the command's arguments. */
    private boolean isTyped(String text, MatchResult match) {
        return command.commandLine().getParseResult().matchedArgs().stream()
                .flatMap(argument -> argument.stringValues().stream())
                .filter(value -> value.contains("flotilla "))
                .anyMatch(value -> {
                    int start = text.lastIndexOf(value, match.start());
                    return start >= 0 && start + value.length() > match.start();
                });
    }

    private String withOptions(MatchResult match) {
        if (tree == null) {
            tree = wholeTree.get();
        }
        CommandLine hinted = tree;
        for (String word : match.group(1).strip().split(" ", -1)) {
            if (!hinted.getSubcommands().containsKey(word)) {
                break;
            }
            hinted = Objects.requireNonNull(hinted.getSubcommands().get(word));
        }
        CommandSpec spec = hinted.getCommandSpec();
        String name = spec.qualifiedName();
        if (!reachesCluster(spec) || !match.group().startsWith(name)) {
            return match.group();
        }
        StringBuilder completed = new StringBuilder(name);
        given.forEach((option, value) -> {
            // An administrator runs a suggested grant, and the refused user's file would not do.
            boolean isWrongUser = option.equals("--command-config") && name.equals("flotilla acl create");
            if (spec.findOption(option) != null && !isWrongUser) {
                completed.append(' ').append(option).append(' ').append(ShellWords.word(value));
            }
        });
        return completed + match.group().substring(name.length());
    }

    /** Other commands, such as {@code profile create}, have options of the same names with another meaning. */
    private static boolean reachesCluster(CommandSpec command) {
        OptionSpec dir = command.findOption(Target.DIR);
        return command.findOption(PROFILE) != null || (dir != null && dir.inherited());
    }
}
