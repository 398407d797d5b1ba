package io.flotilla.itests.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The tables of the manual's page of differences, whose introduction explains the cells. Thread-safe. */
final class AllowedDifferences {
    static final Path PAGE = Path.of("..", "docs", "develop", "protocol-differences.md");

    private static final String HEADER = "| API | Field | When | Kafka | Flotilla | Why |";

    private final List<Row> rows = new ArrayList<>();
    private final Set<Row> used = ConcurrentHashMap.newKeySet();

    AllowedDifferences(List<String> lines) {
        boolean inTable = false;
        for (String line : lines) {
            if (inTable && line.startsWith("| ")) {
                rows.add(Row.parse(line));
            }
            inTable = line.equals(HEADER) || (inTable && line.startsWith("|"));
        }
    }

    static AllowedDifferences read() {
        try {
            return new AllowedDifferences(Files.readAllLines(PAGE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean allow(Difference difference) {
        for (Row row : rows) {
            if (row.covers(difference)) {
                used.add(row);
                return true;
            }
        }
        return false;
    }

    /** The rows that no difference has needed so far. */
    List<String> unused() {
        return rows.stream().filter(row -> !used.contains(row)).map(Row::line).toList();
    }

    private record Row(
            String line,
            Predicate<String> api,
            Predicate<String> path,
            List<String> conditions,
            Predicate<String> kafka,
            Predicate<String> flotilla) {
        static Row parse(String line) {
            List<String> cells = Arrays.stream(line.substring(1).split("\\|"))
                    .map(String::strip)
                    .toList();
            if (cells.size() != 6 || cells.get(5).isEmpty()) {
                throw new IllegalArgumentException("a row needs six cells, the last with a reason: " + line);
            }
            List<String> conditions =
                    cells.get(2).isEmpty() ? List.of() : List.of(cells.get(2).split("; "));
            return new Row(
                    line,
                    anyOf(cells.get(0)),
                    anyOf(cells.get(1)),
                    conditions,
                    anyOf(cells.get(3)),
                    anyOf(cells.get(4)));
        }

        /** Alternatives, separated by commas, in which {@code *} stands for any text. */
        private static Predicate<String> anyOf(String cell) {
            List<String> patterns = new ArrayList<>();
            for (String choice : cell.split(", ", -1)) {
                patterns.add(
                        switch (choice) {
                            case "any" -> ".*";
                            case "text" -> "\".+\"";
                            case "an error" -> "(?!NONE)[A-Z_]+";
                            default -> Pattern.quote(choice.replace("`", "")).replace("*", "\\E.*\\Q");
                        });
            }
            return Pattern.compile(String.join("|", patterns), Pattern.DOTALL).asMatchPredicate();
        }

        boolean covers(Difference difference) {
            return api.test(difference.exchange().api().name)
                    && (path.test(difference.field()) || path.test(difference.path()))
                    && kafka.test(difference.kafka())
                    && flotilla.test(difference.flotilla())
                    && conditions.stream().allMatch(condition -> holds(condition, difference));
        }

        private static boolean holds(String condition, Difference difference) {
            return Arrays.stream(condition.split(" or ", -1))
                            .anyMatch(choice -> choice.equals(difference.error())
                                    || difference.exchange().conditions().contains(choice))
                    || (condition.equals("an error") && !difference.error().equals("NONE"))
                    || difference.exchange().conditions().contains(condition);
        }
    }
}
