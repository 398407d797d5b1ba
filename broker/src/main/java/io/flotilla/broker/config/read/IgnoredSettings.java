package io.flotilla.broker.config.read;

import io.flotilla.wire.text.ControlCharacters;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Collects settings that were accepted without effect, to name them all in one warning. Not thread-safe. */
@NullMarked
public final class IgnoredSettings {
    private final Map<String, SortedSet<String>> namesByReason = new LinkedHashMap<>();

    /** Adds a property if its definition says that it has no effect. */
    public void addIfWithoutEffect(Property<?> property) {
        property.whyIgnored().ifPresent(reason -> add(property.name(), reason));
    }

    /** Adds a setting with the reason why it has no effect. */
    public void add(String name, String reason) {
        // A name that matched a pattern is user input: it must not break the log line.
        namesByReason.computeIfAbsent(reason, first -> new TreeSet<>()).add(ControlCharacters.hide(name));
    }

    /** Returns one line that names every setting and its reason, or nothing if none was added. */
    public Optional<String> warning() {
        if (namesByReason.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(namesByReason.entrySet().stream()
                .map(group -> String.join(", ", group.getValue()) + " (" + group.getKey() + ")")
                .collect(Collectors.joining("; ", "These settings have no effect: ", "")));
    }
}
