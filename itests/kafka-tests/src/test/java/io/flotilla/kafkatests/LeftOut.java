package io.flotilla.kafkatests;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The tests of Kafka that do not run against Flotilla. Immutable.
 *
 * @param reasons the reason for each entry; an entry is {@code Class}, {@code Class#method}, or {@code Class#method[1]}
 *     for the first case of a parameterized test
 */
record LeftOut(Map<String, String> reasons) {
    private static final Pattern REASON = Pattern.compile("(internals|difference|feature|version|no broker): \\S.*");

    static LeftOut load() {
        try (InputStream in = LeftOut.class.getResourceAsStream("/left-out.txt")) {
            return parse(new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads reasons, each followed by its indented entries. */
    static LeftOut parse(List<String> lines) {
        Map<String, String> reasons = new LinkedHashMap<>();
        String reason = null;
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (REASON.matcher(line).matches()) {
                reason = line;
            } else if (reason == null || !line.startsWith(" ")) {
                throw new IllegalArgumentException(
                        "left-out.txt: expected a reason like " + REASON + " or an indented test below one: " + line);
            } else if (reasons.put(line.strip(), reason) != null) {
                throw new IllegalArgumentException("left-out.txt lists " + line.strip() + " twice");
            }
        }
        return new LeftOut(Collections.unmodifiableMap(reasons));
    }

    /** Returns the entries that leave out a test or one of its cases, the narrowest first. */
    Stream<String> entries(Method test) {
        String className = test.getDeclaringClass().getSimpleName();
        String method = className + "#" + test.getName();
        return Stream.concat(
                reasons.keySet().stream().filter(entry -> entry.startsWith(method + "[")),
                Stream.of(method, className).filter(reasons::containsKey));
    }

    /** Returns why a test, or one of its cases, is left out. */
    Optional<String> reason(Method test) {
        return entries(test).findFirst().map(reasons::get);
    }

    /** Returns why the run with this display name is left out. JUnit starts the name of a case with its number: "[1] ...". */
    Optional<String> reason(Method test, String displayName) {
        return entries(test)
                .filter(entry -> !entry.endsWith("]") || displayName.startsWith(entry.substring(entry.indexOf('['))))
                .findFirst()
                .map(reasons::get);
    }
}
