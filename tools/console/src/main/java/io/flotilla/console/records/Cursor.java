package io.flotilla.console.records;

import io.flotilla.console.web.Refusal;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes an offset for each partition into a URL, as {@code 0-17_1-20}, and reads it back. */
final class Cursor {
    private static final Pattern ENTRY = Pattern.compile("(\\d{1,9})-(\\d{1,18})");

    private Cursor() {}

    static String format(Map<Integer, Long> offsets) {
        return offsets.entrySet().stream()
                .map(entry -> entry.getKey() + "-" + entry.getValue())
                .collect(Collectors.joining("_"));
    }

    static SortedMap<Integer, Long> parse(String text) {
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        for (String entry : text.isEmpty() ? new String[0] : text.split("_", -1)) {
            Matcher parts = ENTRY.matcher(entry);
            if (!parts.matches()) {
                throw Refusal.badInput("This link is damaged. Press Show to start again.");
            }
            offsets.put(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)));
        }
        return offsets;
    }
}
