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
 * @param reasons the reason for each entry; an entry is {@code Class} or {@code Class#method}
 */
record LeftOut(Map<String, String> reasons) {
    private static final Pattern REASON = Pattern.compile("(internals|difference|feature|no broker): \\S.*");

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

    /** Returns the entry that leaves a test out; a method's entry goes before that of its class. */
    Optional<String> entry(Method test) {
        String className = test.getDeclaringClass().getSimpleName();
        return Stream.of(className + "#" + test.getName(), className)
                .filter(reasons::containsKey)
                .findFirst();
    }

    Optional<String> reason(Method test) {
        return entry(test).map(reasons::get);
    }
}
