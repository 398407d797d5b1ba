package io.flotilla.itests.ecosystem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Takes files from the manual, so that a test fails when a page's example stops working. */
final class ManualExample {
    private static final String FENCE = "```yaml\n";

    private ManualExample() {}

    /** Writes the page's first YAML block with topic rules to a file in the directory. */
    static Path withTopicRules(String page, Path directory) throws IOException {
        String text = Files.readString(Path.of("..", "docs", "operate", page));
        int start = text.lastIndexOf(FENCE, text.indexOf("topic-rules:\n")) + FENCE.length();
        return Files.writeString(directory.resolve("example.yaml"), text.substring(start, text.indexOf("```", start)));
    }
}
