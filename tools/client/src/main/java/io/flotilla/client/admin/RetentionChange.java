package io.flotilla.client.admin;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The settings that decide which records a topic keeps, before and after a change. It holds the rules for which changes delete records.
 * A value that does not parse counts as no limit, because brokers refuse it.
 *
 * @param before the values in effect, by name; one that is missing has its built-in default
 */
@NullMarked
public record RetentionChange(Map<String, String> before, Map<String, String> after) {
    static final String POLICY = "cleanup.policy";
    static final String MS = "retention.ms";
    static final String BYTES = "retention.bytes";
    static final String TOMBSTONES_MS = "delete.retention.ms";
    static final String COMPACTION_LAG_MS = "min.compaction.lag.ms";
    static final String BACKUP = "backup.enable";
    static final String PAUSED = "log.cleanup.paused";
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final String TIERED = "remote.storage.enable";
    private static final String HOLD_GROUPS = "retention.hold.groups";
    private static final String HOLD_MS = "retention.hold.ms";
    private static final String HOLD_BYTES = "retention.hold.bytes";

    /** The settings that matter. Brokers do not always describe the default of one that a topic overrides. */
    static final Map<String, String> DEFAULTS = Map.of(
            POLICY, "delete",
            MS, "604800000",
            BYTES, "-1",
            TOMBSTONES_MS, "86400000",
            COMPACTION_LAG_MS, "0",
            BACKUP, "false",
            TIERED, "false",
            HOLD_GROUPS, "",
            HOLD_MS, "604800000",
            HOLD_BYTES, "10737418240");

    /** The age in milliseconds, and the size of a partition, beyond which retention deletes records that it kept so far. */
    record Limits(long ms, long bytes) {
        static final Limits NONE = new Limits(UNLIMITED, UNLIMITED);
    }

    /** Says how the change endangers records, now or later, without asking what the topic holds. */
    public List<String> risks() {
        List<String> risks = new ArrayList<>();
        Stream.of(MS, BYTES, TOMBSTONES_MS, COMPACTION_LAG_MS, HOLD_MS, HOLD_BYTES)
                .filter(this::lowers)
                .forEach(name -> risks.add("a lower " + name + " deletes records"));
        if (adds("delete") || adds("compact")) {
            risks.add("the new cleanup.policy deletes records that the old one keeps");
        }
        if (dropsHolder()) {
            risks.add("retention stops waiting for a group");
        }
        if (switchesOff(TIERED)) {
            risks.add("turning tiered storage off deletes the records that only the object store has");
        }
        if (switchesOff(BACKUP)) {
            risks.add("turning the backup off deletes it");
        }
        return risks;
    }

    Limits newLimits() {
        if (!items(after, POLICY).contains("delete")) {
            return Limits.NONE;
        }
        boolean shortensHold = !items(before, HOLD_GROUPS).isEmpty() && (lowers(HOLD_MS) || lowers(HOLD_BYTES));
        boolean releases = adds("delete") || switchesOff(PAUSED) || dropsHolder() || shortensHold;
        return new Limits(
                releases || lowers(MS) ? limit(after, MS) : UNLIMITED,
                releases || lowers(BYTES) ? limit(after, BYTES) : UNLIMITED);
    }

    /** Returns a sentence for each loss that offsets cannot measure. */
    List<String> uncountedLosses(String topic) {
        List<String> losses = new ArrayList<>();
        boolean compacts = items(after, POLICY).contains("compact");
        if (compacts && (adds("compact") || lowers(COMPACTION_LAG_MS) || switchesOff(PAUSED))) {
            losses.add("Compaction deletes all but the newest record of each key in topic " + topic + ".");
        }
        if (adds("compact")) {
            losses.add("Compaction deletes every record without a key in topic " + topic
                    + ", and brokers refuse new ones.");
        }
        if (compacts && lowers(TOMBSTONES_MS)) {
            losses.add("Compaction deletes tombstones sooner in topic " + topic + ", so slow readers may miss them.");
        }
        if (switchesOff(TIERED)) {
            losses.add("The records of topic " + topic + " that only the object store has are deleted.");
        }
        if (switchesOff(BACKUP)) {
            losses.add("The backup of topic " + topic + " is deleted.");
        }
        return losses;
    }

    boolean mayDelete() {
        return !newLimits().equals(Limits.NONE) || !uncountedLosses("").isEmpty();
    }

    boolean lowers(String name) {
        return limit(after, name) < limit(before, name);
    }

    boolean switchesOff(String name) {
        return isOn(before, name) && !isOn(after, name);
    }

    private boolean adds(String policy) {
        return items(after, POLICY).contains(policy) && !items(before, POLICY).contains(policy);
    }

    private boolean dropsHolder() {
        return !items(after, HOLD_GROUPS).containsAll(items(before, HOLD_GROUPS));
    }

    private static boolean isOn(Map<String, String> settings, String name) {
        return value(settings, name).toLowerCase(Locale.ROOT).equals("true");
    }

    private static Set<String> items(Map<String, String> settings, String name) {
        return Arrays.stream(value(settings, name).split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .collect(Collectors.toSet());
    }

    static long limit(Map<String, String> settings, String name) {
        try {
            long limit = Long.parseLong(value(settings, name));
            return limit < 0 ? UNLIMITED : limit;
        } catch (NumberFormatException e) {
            return UNLIMITED;
        }
    }

    private static String value(Map<String, String> settings, String name) {
        return settings.getOrDefault(name, DEFAULTS.getOrDefault(name, "")).strip();
    }
}
