package io.flotilla.broker.config.iceberg;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A topic's Iceberg settings. They have no cluster-wide defaults, because only a user who may read a topic may export it.
 *
 * @param table as the user set it; empty for the default
 */
public record IcebergTopic(Mode mode, String table, long holdMs, long holdBytes) {
    private static final int MAX_NAME_CHARS = 255;

    public static final Property<String> MODE = Property.oneOf("iceberg.mode", "off", "raw", "schema")
            .byDefault("off")
            .doc(
                    "Keeps the records in an Iceberg table too. raw: values as bytes. schema: columns from each value's schema."
                            + " Turning it on needs the right to read the topic.");

    public static final Property<String> TABLE = dottedName("iceberg.table", true)
            .byDefault("")
            .doc("The table, as NAME or NAMESPACE.NAME. Empty: the topic's name in lower case, with _ for . and -."
                    + " Changing it needs the right to read the topic.");

    public static final Property<Long> HOLD_MS = Property.longInteger("iceberg.hold.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("86400000")
            .doc(
                    "How long retention and compaction wait for records that the table lacks, in milliseconds. A broker's restart restarts its wait.");

    public static final Property<Long> HOLD_BYTES = Property.longInteger("iceberg.hold.bytes")
            .range(0, Long.MAX_VALUE)
            .byDefault("10737418240")
            .doc(
                    "How many bytes of a partition may wait for the table, rounded up to segments. Beyond that, the oldest stop waiting.");

    public static final List<String> NAMES = List.of(MODE.name(), TABLE.name(), HOLD_MS.name(), HOLD_BYTES.name());

    public enum Mode {
        OFF,
        RAW,
        SCHEMA
    }

    /** Takes what is set on a topic, which the metadata leader has checked. */
    public static IcebergTopic of(Map<String, String> topic) {
        return new IcebergTopic(
                Mode.valueOf(value(MODE, topic).toUpperCase(Locale.ROOT)),
                value(TABLE, topic),
                value(HOLD_MS, topic),
                value(HOLD_BYTES, topic));
    }

    /** Whether a new topic with this unchecked setting would have a table, or name one. */
    public static boolean exports(String name, @Nullable String value) {
        return value != null
                && Stream.of(MODE, TABLE)
                        .anyMatch(property -> property.name().equals(name)
                                && !property.defaultText().equals(value.trim()));
    }

    public boolean isOn() {
        return mode != Mode.OFF;
    }

    /** Returns {@code NAMESPACE.NAME}. The namespace may have dots, and the name has none. */
    public String tableName(String topic, String defaultNamespace) {
        String name = table.isEmpty() ? topic.toLowerCase(Locale.ROOT).replaceAll("[.-]", "_") : table;
        return name.contains(".") ? name : defaultNamespace + "." + name;
    }

    private static <T> T value(Property<T> property, Map<String, String> topic) {
        String text = topic.get(property.name());
        return text == null ? property.defaultValue() : property.parse(text);
    }

    static Property.Draft<String> dottedName(String name, boolean mayBeEmpty) {
        String allowed = "names of letters, digits, _ and -, joined by dots; at most " + MAX_NAME_CHARS + " characters";
        return Property.parsed(name, ValueType.STRING, allowed, text -> {
            if (text.isEmpty()
                    ? !mayBeEmpty
                    : text.length() > MAX_NAME_CHARS || !text.matches("[\\w-]+(\\.[\\w-]+)*")) {
                throw new IllegalArgumentException("'" + text + "' is not allowed; must be " + allowed);
            }
            return text;
        });
    }
}
