package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads {@code team-commands.txt}, whose first lines explain its format. */
final class TeamTable {
    private static final Pattern OUTCOME =
            Pattern.compile(" +(sales|billing) +([^\"|]+?)(?: +\"(.*)\")?(?: +\\| (.*))?");

    /** One run of a command. {@code text} may be empty. */
    record Row(String template, String owner, String result, String text, List<String> audit) {
        String line() {
            return template.replace("@", owner);
        }

        @Override
        public String toString() {
            return line();
        }
    }

    private TeamTable() {}

    static List<Row> rows() throws IOException {
        List<Row> rows = new ArrayList<>();
        String command = "";
        for (String line : lines()) {
            Matcher outcome = OUTCOME.matcher(line);
            if (outcome.matches()) {
                List<String> audit = Stream.ofNullable(outcome.group(4))
                        .flatMap(all -> Stream.of(all.split(", ", -1)))
                        .toList();
                rows.add(new Row(
                        command,
                        outcome.group(1),
                        outcome.group(2),
                        Objects.requireNonNullElse(outcome.group(3), ""),
                        audit));
            } else if (line.startsWith(" ")) {
                throw new IllegalArgumentException("malformed row: " + line);
            } else {
                command = line;
            }
        }
        return rows;
    }

    private static List<String> lines() throws IOException {
        try (InputStream in = TeamTable.class.getResourceAsStream("team-commands.txt")) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }
}
