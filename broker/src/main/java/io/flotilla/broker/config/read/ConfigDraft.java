package io.flotilla.broker.config.read;

import io.flotilla.broker.config.read.PropertyFile.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** A broker's configuration while it is being checked, with the problems found so far. Not thread-safe. */
@NullMarked
public final class ConfigDraft {
    /** What the user wrote, by name. */
    public final Map<String, Entry> entries = new LinkedHashMap<>();

    /** The parsed value of each entry, and of each derived default. */
    public final SortedMap<String, Object> values = new TreeMap<>();

    /** Defaults that follow from other properties. */
    public final SortedMap<String, String> derived = new TreeMap<>();

    public final List<String> problems = new ArrayList<>();

    private final String source;

    /** Takes the name of the file, for problems that belong to no line. */
    public ConfigDraft(String source) {
        this.source = source;
    }

    /** Returns the value of a property that is set or has a default. */
    @SuppressWarnings("unchecked") // only values parsed by the property itself are put under its name
    public <T> T get(Property<T> property) {
        Object value = values.get(property.name());
        return value == null ? property.defaultValue() : (T) value;
    }

    /** Whether the user gave the property a value. */
    public boolean isSet(Property<?> property) {
        return entries.containsKey(property.name()) && values.get(property.name()) != null;
    }

    /** Replaces the default of a property that the user did not set; the value must be one that the property allows. */
    public void derive(Property<?> property, long value) {
        String text = Long.toString(value);
        values.put(property.name(), property.parse(text));
        derived.put(property.name(), text);
    }

    public void problem(Property<?> property, String what) {
        problem(property.name(), what);
    }

    public void problem(String name, String what) {
        Entry entry = entries.get(name);
        if (entry != null) {
            problem(entry, what);
        } else {
            problem(name + " (default): " + what);
        }
    }

    public void problem(Entry entry, String what) {
        problems.add(describe(entry, what));
    }

    /** Words a problem with an entry, without recording it. */
    public static String describe(Entry entry, String what) {
        return entry.origin() + ": " + entry.name() + ": " + entry.redact(what);
    }

    public void problem(String what) {
        problems.add(source + ": " + what);
    }
}
