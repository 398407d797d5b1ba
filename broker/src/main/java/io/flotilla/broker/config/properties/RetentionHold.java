package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The groups for which a topic's retention waits, and the bounds of that wait. There are no cluster-wide defaults.
 *
 * @param groups the holders' ids, without repetitions
 */
@NullMarked
public record RetentionHold(List<String> groups, long maxMs, long maxBytes) {
    private static final int MAX_GROUPS = 100;
    private static final String ALLOWED = "up to " + MAX_GROUPS + " group ids, separated by commas, without wildcards";

    static final Section SECTION = new Section();

    public static final Property<List<String>> GROUPS = SECTION.parsed(
                    "retention.hold.groups", ValueType.LIST, ALLOWED, RetentionHold::parseGroups)
            .byDefault("")
            .guardsData()
            .doc(
                    "Retention waits until these groups have finished a record; see [holds](../develop/groups.md#keep-unread-records).");
    public static final Property<Long> MS = SECTION.longInteger("retention.hold.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("604800000")
            .guardsData()
            .doc(
                    "How long expired records wait for those groups, in milliseconds. A broker's restart restarts its wait.");
    public static final Property<Long> BYTES = SECTION.longInteger("retention.hold.bytes")
            .range(0, Long.MAX_VALUE)
            .byDefault("10737418240")
            .guardsData()
            .doc("How many expired bytes of a partition wait for those groups, rounded up to segments.");

    /** Takes what is set on a topic, which the metadata leader has checked. */
    public static RetentionHold of(Map<String, String> topic) {
        return new RetentionHold(GROUPS.valueIn(topic), MS.valueIn(topic), BYTES.valueIn(topic));
    }

    public boolean isOn() {
        return !groups.isEmpty();
    }

    private static List<String> parseGroups(String text) {
        List<String> groups = Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList();
        if (groups.size() > MAX_GROUPS || text.contains("*")) {
            throw new IllegalArgumentException("must be " + ALLOWED);
        }
        return groups;
    }
}
