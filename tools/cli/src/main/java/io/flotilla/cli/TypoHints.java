package io.flotilla.cli;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggests what a mistyped command or option may have meant, but never one that destroys data: people paste hints unread. */
@NullMarked
final class TypoHints {
    private static final Set<String> DESTRUCTIVE =
            Set.of("delete", "recover", "trim", "--all", "--clean", "--force", "--unsafe", "--yes");
    private static final int MAX_HINTS = 3;

    private TypoHints() {}

    static void print(UnmatchedArgumentException typo) {
        List<String> hints = typo.getSuggestions().stream()
                .filter(name -> !DESTRUCTIVE.contains(name))
                .limit(MAX_HINTS)
                .toList();
        if (hints.isEmpty()) {
            return;
        }
        String parent = typo.isUnknownOption()
                ? ""
                : typo.getCommandLine().getCommandSpec().qualifiedName() + " ";
        String choices = hints.stream().map(name -> parent + name).collect(Collectors.joining(" or "));
        typo.getCommandLine().getErr().println("Did you mean: " + choices + "?");
    }
}
