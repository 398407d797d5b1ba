package io.flotilla.broker.config;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.PropertyFile;
import io.flotilla.broker.config.read.PropertyFile.Entry;
import io.flotilla.broker.config.read.UnreadableFileException;
import io.flotilla.wire.text.ControlCharacters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Reads {@code KAFKA_*} variables as Kafka's image does, which appends {@code name=value} to a properties file. A value that only works as
 * plain text stays plain text. The warnings name variables and never quote a value. Not thread-safe.
 */
@NullMarked
final class KafkaVariables {
    private static final String ESCAPES =
            "Kafka's image reads these variables as lines of a properties file, and so does Flotilla:"
                    + " a backslash escapes the next character or continues the line. For plain text, use the prefix FLOTILLA_";
    private static final String LINES =
            "As in Kafka's image, the value of these variables ends at the first line without a final"
                    + " backslash. Further lines are settings of their own, or are ignored. For one value, use the prefix FLOTILLA_";
    private static final String PLAIN =
            "These variables are not valid as lines of a properties file, which Kafka's image requires."
                    + " Flotilla reads them as plain text, as it does with the prefix FLOTILLA_";

    private final Map<String, List<String>> variablesByWarning = new LinkedHashMap<>();

    /** Returns the entry of the property that the variable stands for, and those that its further lines set. */
    List<Entry> read(String variable, String name, String text) {
        List<Entry> plain = List.of(Entry.literal(name, text, variable));
        List<Entry> lines;
        try {
            lines = PropertyFile.parse((name + "=" + text).lines().toList(), variable);
        } catch (UnreadableFileException malformedEscape) {
            warn(PLAIN, variable);
            return plain;
        }
        String value = lines.isEmpty() ? text : lines.get(0).value();
        if (value.trim().equals(text.trim())) {
            return plain;
        }
        boolean severalLines = lines.size() > 1;
        if ((!isValid(name, value) || (severalLines && isCutShort(value))) && isValid(name, text)) {
            warn(PLAIN, variable);
            return plain;
        }
        warn(severalLines || !text.contains("\\") ? LINES : ESCAPES, variable);
        // An unknown name in a further line may be part of a secret, so no message may print it.
        return lines.stream()
                .filter(line -> line.name().equals(name) || BrokerSettings.find(line.name()) != null)
                .map(line -> new Entry(line.name(), line.value(), line.typed(), variable, true))
                .toList();
    }

    /** Returns a sentence or two for each way in which variables differ from their plain text. */
    List<String> warnings() {
        return variablesByWarning.entrySet().stream()
                .map(group -> group.getValue().stream().collect(Collectors.joining(", ", group.getKey() + ": ", "")))
                .toList();
    }

    private void warn(String warning, String variable) {
        variablesByWarning.computeIfAbsent(warning, first -> new ArrayList<>()).add(ControlCharacters.hide(variable));
    }

    /** Whether the value only starts in the next line, or is the head of a PEM block. */
    private static boolean isCutShort(String firstLine) {
        return firstLine.isBlank() || (firstLine.contains("-----BEGIN") && !firstLine.contains("-----END"));
    }

    private static boolean isValid(String name, String value) {
        Property<?> property = BrokerSettings.find(name);
        try {
            if (property != null) {
                property.parse(value);
            }
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
