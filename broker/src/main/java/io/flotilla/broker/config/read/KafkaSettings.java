package io.flotilla.broker.config.read;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The broker settings of Kafka that Flotilla does not implement, read from {@code kafka-settings.txt}. Immutable. */
@NullMarked
public final class KafkaSettings {

    private static final SortedMap<String, Row> ROWS = load();

    /** The rows with a * in their name, longest name first. */
    private static final List<Row> PATTERNS = ROWS.values().stream()
            .filter(Row::isPattern)
            .sorted(Comparator.comparingInt(row -> -row.name().length()))
            .toList();

    private KafkaSettings() {}

    /**
     * One line of the table.
     *
     * @param dynamic Kafka lets AlterConfigs change it
     * @param internal DescribeConfigs does not list it
     * @param unsafe ignoring it would be unsafe, so only Kafka's default or an empty value is accepted
     * @param reason why it has no effect or is refused
     */
    public record Row(
            String name,
            ValueType type,
            @Nullable String defaultText,
            boolean dynamic,
            boolean internal,
            boolean unsafe,
            String reason) {

        public boolean isPattern() {
            return name.contains("*");
        }

        private boolean matches(String candidate) {
            int star = name.indexOf('*');
            return candidate.length() >= name.length()
                    && candidate.startsWith(name.substring(0, star))
                    && candidate.endsWith(name.substring(star + 1));
        }

        /** Defines this row as a property; the name differs from the row's only if that is a pattern. */
        public Property<?> toProperty(String exactName) {
            Property.Draft<?> draft = unsafe ? defaultOnly(exactName) : anyValue(exactName);
            if (defaultText != null) {
                draft.byDefault(defaultText);
            }
            if (dynamic) {
                draft.changeable();
            }
            return draft.doc(
                    unsafe ? "Only the default is accepted: " + reason + "." : Property.NO_EFFECT + reason + ".");
        }

        private Property.Draft<?> anyValue(String exactName) {
            return switch (type) {
                case BOOLEAN -> Property.bool(exactName);
                case SHORT -> Property.parsed(exactName, type, "a whole number up to 32767", Short::valueOf);
                case INT -> Property.integer(exactName);
                case LONG -> Property.longInteger(exactName);
                case DOUBLE -> Property.decimal(exactName);
                case STRING, LIST, CLASS, PASSWORD -> Property.parsed(exactName, type, "any text", Function.identity());
            };
        }

        private Property.Draft<String> defaultOnly(String exactName) {
            return Property.parsed(exactName, type, "the default", text -> {
                // The message never repeats the value, which may be a secret.
                if (!text.isEmpty() && !isDefault(text)) {
                    throw new IllegalArgumentException(reason
                            + ", and ignoring this setting would be unsafe; remove it to run without this feature");
                }
                return text;
            });
        }

        private boolean isDefault(String text) {
            if (defaultText == null) {
                return false;
            }
            return type == ValueType.LIST
                    ? Parsers.items(defaultText).containsAll(Parsers.items(text))
                    : defaultText.equalsIgnoreCase(text);
        }
    }

    /** All rows by name, patterns included. */
    public static SortedMap<String, Row> rows() {
        return ROWS;
    }

    /** Returns the row for a setting, or null if the table has none. */
    public static @Nullable Row find(String name) {
        Row exact = ROWS.get(name);
        return exact != null
                ? exact
                : PATTERNS.stream().filter(row -> row.matches(name)).findFirst().orElse(null);
    }

    private static SortedMap<String, Row> load() {
        SortedMap<String, Row> rows = new TreeMap<>();
        String section = "";
        for (String line : text().lines().toList()) {
            if (line.startsWith("[")) {
                section = line;
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                Row row = parse(line, section);
                rows.put(row.name(), row);
            }
        }
        return Collections.unmodifiableSortedMap(rows);
    }

    private static Row parse(String line, String section) {
        String[] sides = line.split("=", 2);
        List<String> words = List.of(sides[0].trim().split(" ", -1));
        return new Row(
                words.get(0),
                ValueType.valueOf(words.get(1).toUpperCase(Locale.ROOT)),
                sides.length == 2 ? sides[1].trim() : null,
                words.contains("dynamic"),
                words.contains("internal"),
                section.startsWith("[refuse]"),
                section.substring(section.indexOf(']') + 1).trim());
    }

    private static String text() {
        try (InputStream in = Objects.requireNonNull(KafkaSettings.class.getResourceAsStream("kafka-settings.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
