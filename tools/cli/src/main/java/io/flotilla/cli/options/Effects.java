package io.flotilla.cli.options;

import java.util.Set;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Tells the commands that may change a cluster from those that only read. A new command counts as changing until it is listed here. */
@NullMarked
final class Effects {
    private static final Set<String> READING = Set.of(
            "bundle",
            "check",
            "describe",
            "explain",
            "export",
            "get",
            "health",
            "list",
            "status",
            "verify",
            "verify-remote",
            "verify-table");

    private Effects() {}

    /** Whether a parsed command may change something. */
    static boolean mayChange(CommandSpec command) {
        ParseResult parsed = command.commandLine().getParseResult();
        return switch (command.name()) {
            case "consume" -> parsed.hasMatchedOption("--group") || parsed.hasMatchedOption("--share");
            case "compatibility", "mode" -> parsed.hasMatchedOption("--set") || parsed.hasMatchedOption("--unset");
            default -> !READING.contains(command.name()) && !parsed.hasMatchedOption("--dry-run");
        };
    }
}
