package io.flotilla.itests.real;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A page under {@code docs}, for tests that run its examples. */
record ManualPage(String name) {
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");

    /** Returns the code blocks of the second-level section with this heading, in order. */
    List<String> examples(String heading) throws IOException {
        for (String section : Files.readString(Path.of("..", "docs", name)).split("\n## ", -1)) {
            if (section.startsWith(heading + "\n")) {
                return CODE_BLOCK
                        .matcher(section)
                        .results()
                        .map(block -> block.group(1))
                        .toList();
            }
        }
        throw new AssertionError(name + " has no section '" + heading + "'");
    }
}
