package io.flotilla.console.topics;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.deletion.Trim;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings that decide what a topic keeps, and where. Immutable.
 *
 * @param settings empty if the user may not read them
 */
public record TopicRules(Map<String, String> settings) {
    static final TopicRules UNKNOWN = new TopicRules(Map.of());

    private static final String POLICY = "cleanup.policy";
    private static final String RETENTION_MS = "retention.ms";
    private static final String RETENTION_BYTES = "retention.bytes";
    private static final String TIERED = "remote.storage.enable";
    private static final String PROTECTED = "deletion.protection";
    private static final List<String> NAMES =
            List.of(POLICY, RETENTION_MS, RETENTION_BYTES, TIERED, PROTECTED, IcebergTable.MODE);

    static TopicRules of(Visit visit, String topic) {
        return visit.may().onTopic(Operation.DESCRIBE_CONFIGS, topic)
                ? read(visit, List.of(topic)).getOrDefault(topic, UNKNOWN)
                : UNKNOWN;
    }

    /** Asks once for all topics whose settings the user may read. */
    static Map<String, TopicRules> of(Visit visit, List<String> topics) {
        return read(
                visit,
                topics.stream()
                        .filter(topic -> visit.may().onListedTopic(Operation.DESCRIBE_CONFIGS, topic))
                        .toList());
    }

    private static Map<String, TopicRules> read(Visit visit, List<String> topics) {
        Map<String, TopicRules> rules = new HashMap<>();
        Part.load(() -> new Configs(visit.client()).ofTopics(topics, NAMES))
                .orElse(Map.of())
                .forEach((topic, settings) -> rules.put(topic, new TopicRules(settings)));
        return rules;
    }

    /** Returns a text such as {@code 7 days} or {@code 3 h}. */
    static String duration(long millis) {
        Duration duration = Duration.ofMillis(millis);
        boolean wholeDays = millis > 0 && duration.equals(Duration.ofDays(duration.toDays()));
        return wholeDays ? Formats.count(duration.toDays(), "day") : Amounts.duration(duration);
    }

    public String policy() {
        String policy = settings.getOrDefault(POLICY, "–");
        return policy.isEmpty() ? "none" : policy.replaceAll(", *", ", ");
    }

    /** Returns a text such as {@code 7 days or 1.0 GiB}. The size limits each partition. Only the policy {@code delete} applies either. */
    public String retention() {
        if (settings.isEmpty()) {
            return "–";
        }
        if (!policy().contains("delete")) {
            return policy().contains("compact") ? "latest per key" : "forever";
        }
        List<String> limits = new ArrayList<>();
        if (number(RETENTION_MS) >= 0) {
            limits.add(duration(number(RETENTION_MS)));
        }
        if (number(RETENTION_BYTES) >= 0) {
            limits.add(Amounts.bytes(number(RETENTION_BYTES)) + " per partition");
        }
        return limits.isEmpty() ? "forever" : String.join(" or ", limits);
    }

    boolean hasTable() {
        return IcebergTable.isOn(settings.get(IcebergTable.MODE));
    }

    public boolean isTiered() {
        return Boolean.parseBoolean(settings.get(TIERED));
    }

    /** Whether the brokers refuse to delete or trim the topic. */
    public boolean isProtected() {
        return Boolean.parseBoolean(settings.get(PROTECTED));
    }

    /** Whether the brokers refuse to trim the topic because of its policy. */
    public boolean isOnlyCompacted() {
        return Trim.isOnlyCompacted(policy());
    }

    private long number(String name) {
        return Long.parseLong(settings.getOrDefault(name, "-1").strip());
    }
}
