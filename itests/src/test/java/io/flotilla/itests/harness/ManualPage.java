package io.flotilla.itests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A page under {@code docs}, for tests that run its examples. */
public record ManualPage(String name) {
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```(\\w*)\n(.*?)```");

    /** Returns the code blocks of the second-level section with this heading, in order. */
    public List<String> examples(String heading) throws IOException {
        return blocks(heading).map(block -> block.group(2)).toList();
    }

    /** Like {@link #examples(String)}, but returns only the blocks in one language, such as {@code sh}. */
    public List<String> examples(String heading, String language) throws IOException {
        return blocks(heading)
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    private Stream<MatchResult> blocks(String heading) throws IOException {
        for (String section : Files.readString(Path.of("..", "docs", name)).split("\n## ", -1)) {
            if (section.startsWith(heading + "\n")) {
                return CODE_BLOCK.matcher(section).results();
            }
        }
        throw new AssertionError(name + " has no section '" + heading + "'");
    }
}
