package io.flotilla.broker.mirror.link;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names that a link's pattern spells out, as in {@code orders|payments}. Only these can show that the source hides something. */
final class LiteralNames {
    private LiteralNames() {}

    /** Returns those that match none of the source's names. A pattern with groups, classes or other escapes than a dot's has none. */
    static List<String> missing(String pattern, Set<String> shown) {
        String plain = pattern.replace("[.]", ".").replace("\\.", ".");
        if (!plain.matches("[\\w.*+?|-]*")) {
            return List.of();
        }
        return Stream.of(plain.split("\\|"))
                .filter(name -> name.matches("[\\w.-]+") && !shown.contains(name))
                .filter(name -> !name.contains(".")
                        || shown.stream().noneMatch(Pattern.compile(name).asMatchPredicate()))
                .toList();
    }
}
