package io.flotilla.broker.metadata.mirror;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The topic settings of Redpanda, Amazon MSK and Confluent that Kafka lacks or writes differently. */
@NullMarked
final class VendorSettings {
    private static final Pattern STORAGE = Pattern.compile(
            "redpanda\\.remote\\..+|(initial\\.)?retention\\.local\\.target\\..+|redpanda\\.leaders\\.preference|flush\\.bytes"
                    + "|remote\\.log\\.msk\\..+|confluent\\.tier\\..+|confluent\\.placement\\.constraints");

    private VendorSettings() {}

    /** Whether a setting only says where or when the source stores its records, which no application notices. */
    static boolean concernsStorage(String name) {
        return STORAGE.matcher(name).matches();
    }

    /** Returns Kafka's way to write one of Redpanda's values. Kafka refuses those, so no value of its own changes. */
    static String toKafka(String name, String value) {
        return switch (name + "=" + value) {
            case "delete.retention.ms=-1", "segment.ms=-1" -> Long.toString(Long.MAX_VALUE);
            case "compression.type=none" -> "producer";
            default -> value;
        };
    }
}
