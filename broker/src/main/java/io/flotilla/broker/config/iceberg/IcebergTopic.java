package io.flotilla.broker.config.iceberg;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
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
public record IcebergTopic(
        Mode mode,
        String table,
        long holdMs,
        long holdBytes,
        Partitioning partitioning,
        Upkeep upkeep,
        String defaultSchema,
        String continueCode) {
    private static final int MAX_NAME_CHARS = 255;

    public static final Section SECTION = new Section();

    public static final Property<String> MODE = SECTION.oneOf("iceberg.mode", "off", "raw", "schema")
            .byDefault("off")
            .guardsData()
            .doc(
                    "Keeps the records in an Iceberg table too. raw: values as bytes. schema: columns from each value's schema."
                            + " Turning it on needs the right to read the topic.");

    public static final Property<String> TABLE = dottedName("iceberg.table", true)
            .byDefault("")
            .guardsData()
            .in(SECTION)
            .doc("The table, as NAME or NAMESPACE.NAME. Empty: the topic's name in lower case, with _ for . and -."
                    + " Changing it needs the right to read the topic.");

    public static final Property<Long> HOLD_MS = SECTION.longInteger("iceberg.hold.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("86400000")
            .guardsData()
            .doc(
                    "How long retention and compaction wait for records that the table lacks, in milliseconds. A broker's restart restarts its wait.");

    public static final Property<Long> HOLD_BYTES = SECTION.longInteger("iceberg.hold.bytes")
            .range(0, Long.MAX_VALUE)
            .byDefault("10737418240")
            .guardsData()
            .doc(
                    "How many bytes of a partition may wait for the table, rounded up to segments. Beyond that, the oldest stop waiting.");

    public static final Property<String> PARTITIONING = SECTION.oneOf(
                    "iceberg.partitioning", "auto", "none", "day", "month", "year")
            .byDefault("auto")
            .guardsData()
            .doc(
                    "Partitions a new table. day, month, year: by the added column `_day`. auto: by the day of `_kafka.timestamp`, or like day in AWS's catalogs.");

    public static final Property<String> UPKEEP = SECTION.oneOf("iceberg.upkeep", "auto", "on", "off")
            .byDefault("auto")
            .guardsData()
            .doc(
                    "Whether brokers expire the table's snapshots and merge its files. auto: if the table has the property `flotilla.upkeep=true`.");

    public static final Property<String> DEFAULT_SCHEMA = matching(
                    "iceberg.default.schema", "[\\w.]{0,255}", "latest, or the full name of a Protobuf message")
            .guardsData()
            .doc(
                    "Decodes JSON and Protobuf values without a schema id by the latest schema of the subject TOPIC-value. Empty: they become error rows.");

    public static final Property<String> CONTINUE = matching(
                    "iceberg.continue", "([0-9a-f]{8})?", "the code that flotilla topic describe shows")
            .guardsData()
            .doc("Continues a table that stopped after a restore or a forced recovery.");

    public static final List<String> NAMES = SECTION.names();

    public enum Partitioning {
        AUTO,
        NONE,
        DAY,
        MONTH,
        YEAR
    }

    public enum Upkeep {
        AUTO,
        ON,
        OFF
    }

    public enum Mode {
        OFF,
        RAW,
        SCHEMA
    }

    /** Takes what is set on a topic, which the metadata leader has checked. */
    public static IcebergTopic of(Map<String, String> topic) {
        return new IcebergTopic(
                Mode.valueOf(MODE.valueIn(topic).toUpperCase(Locale.ROOT)),
                TABLE.valueIn(topic),
                HOLD_MS.valueIn(topic),
                HOLD_BYTES.valueIn(topic),
                Partitioning.valueOf(PARTITIONING.valueIn(topic).toUpperCase(Locale.ROOT)),
                Upkeep.valueOf(UPKEEP.valueIn(topic).toUpperCase(Locale.ROOT)),
                DEFAULT_SCHEMA.valueIn(topic),
                CONTINUE.valueIn(topic));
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

    private static Property.Draft<String> matching(String name, String pattern, String allowed) {
        return SECTION.parsed(name, ValueType.STRING, allowed, text -> {
                    if (!text.matches(pattern)) {
                        throw new IllegalArgumentException("'" + text + "' is not allowed; must be " + allowed);
                    }
                    return text;
                })
                .byDefault("");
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
