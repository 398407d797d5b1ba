package io.flotilla.itests.production;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A numbered step of a page.
 *
 * @param instruction the text before the code block
 * @param code the block, without the list's indentation
 * @param outcome the text after the block
 */
record Step(String instruction, String code, String outcome) {
    private static final Pattern STEP = Pattern.compile("(?ms)^\\d+\\. (.*?)^ +```\\w+\n(.*?)^ +```(.*?)(?=^\\S|\\z)");
    private static final Pattern OPENING_FENCE = Pattern.compile("```\\w");
    private static final Pattern FILE = Pattern.compile("^Save this as `([^`]+)`");
    private static final Pattern EXPECTED = Pattern.compile("(?:You should see|until you see) `([^`]+)`");

    /** Fails if the page has a code block outside its steps, which no test would run. */
    static List<Step> allOf(Path page) throws IOException {
        String text = Files.readString(page);
        List<Step> steps = STEP.matcher(text)
                .results()
                .map(step ->
                        new Step(step.group(1), step.group(2).stripTrailing().stripIndent(), step.group(3)))
                .toList();
        assertThat(steps).hasSameSizeAs(OPENING_FENCE.matcher(text).results().toList());
        return steps;
    }

    /** The step's commands, or one that saves its block if that is a file. */
    String script() {
        return find(FILE, instruction)
                .map(file -> "cat > " + file + " <<'END'\n" + code + "\nEND")
                .orElse(code);
    }

    /** What the output must contain; empty if the step promises nothing. */
    String expected() {
        return find(EXPECTED, outcome).orElse("");
    }

    boolean repeats() {
        return outcome.contains("Repeat this until");
    }

    private static Optional<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().findFirst().map(match -> match.group(1));
    }
}
