package io.flotilla.broker.metadata.mirror;

import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.SchemaValidation;
import io.flotilla.broker.config.StickySettings;
import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.config.properties.RetentionHold;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.wire.message.DescribeConfigsResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What becomes of a source topic's settings on its mirror. Immutable.
 *
 * @param copied the values to set on the mirror, by name
 * @param defaults the names of the values that are only the source's defaults
 * @param ignored settings of the source's topic that the mirror does not need, or that the operator chooses here
 * @param refused settings that Flotilla cannot honor
 */
@NullMarked
public record MirroredSettings(
        SortedMap<String, String> copied, List<String> defaults, List<Skipped> ignored, List<Skipped> refused) {
    /** Copied even where they are the source's defaults: they decide which records exist, and which a producer may write. */
    private static final Set<String> EFFECTIVE = Set.of(
            "cleanup.policy",
            "retention.ms",
            "retention.bytes",
            "delete.retention.ms",
            "min.compaction.lag.ms",
            "max.compaction.lag.ms",
            "max.message.bytes",
            "message.timestamp.type");

    private static final Set<String> TIERING = Set.of(
            "backup.enable",
            "remote.storage.enable",
            "remote.log.copy.disable",
            "remote.log.delete.on.disable",
            "remote.copy.lag.ms",
            "remote.copy.lag.bytes",
            "local.retention.ms",
            "local.retention.bytes");

    private static final Set<String> DURABILITY =
            Set.of("min.insync.replicas", "write.caching", "flush.messages", "flush.ms", "follower.read");

    private static final List<String> VALIDATION =
            SchemaValidation.PROPERTIES.stream().map(TopicProperty::name).toList();

    /** Copied if the source's topic sets them, and otherwise left to the operator, who may need small segments for tiering. */
    private static final Set<String> LAYOUT =
            Set.of("segment.bytes", "segment.ms", "segment.jitter.ms", "index.interval.bytes", "file.delete.delay.ms");

    /** A setting that is not copied. The reason and the advice are clauses without a full stop. */
    public record Skipped(String name, String value, String reason, String advice) {}

    /** Judges the entries that DescribeConfigs returned for a topic of the source. */
    public static MirroredSettings of(List<DescribeConfigsResponse.Config> entries) {
        MirroredSettings settings =
                new MirroredSettings(new TreeMap<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (DescribeConfigsResponse.Config entry : entries) {
            boolean setOnTopic = entry.configSource() == ConfigSource.DYNAMIC_TOPIC_CONFIG.code();
            if (entry.value() != null
                    && (setOnTopic
                            || EFFECTIVE.contains(entry.name())
                            || (RetentionHold.NAMES.contains(entry.name())
                                    && StickySettings.sticks(entry.name(), entry.value()))
                            || DeletionProtection.isOn(Map.of(entry.name(), entry.value())))) {
                if (!setOnTopic) {
                    settings.defaults.add(entry.name());
                }
                settings.judge(entry.name(), VendorSettings.toKafka(entry.name(), entry.value()));
            }
        }
        return new MirroredSettings(
                Collections.unmodifiableSortedMap(settings.copied),
                List.copyOf(settings.defaults),
                List.copyOf(settings.ignored),
                List.copyOf(settings.refused));
    }

    /** Returns what to set on a mirror that has these settings now: the copied values, and those that the operator owns. */
    public SortedMap<String, String> appliedTo(Map<String, String> current) {
        SortedMap<String, String> wanted = new TreeMap<>(current);
        wanted.keySet()
                .removeIf(name -> isFollowed(name)
                        && refused.stream().noneMatch(setting -> setting.name().equals(name)));
        wanted.putAll(copied);
        // The link adds protection where the operator has not decided, and never lifts it.
        String protection = current.get(DeletionProtection.NAME);
        if (protection != null) {
            wanted.put(DeletionProtection.NAME, protection);
        }
        return wanted;
    }

    /** Returns the source's validation and Iceberg settings that a mirror with these settings lacks, as {@code name=value}. */
    public List<String> missingFrom(Map<String, String> current) {
        return ignored.stream()
                .filter(setting -> VALIDATION.contains(setting.name()) || IcebergTopic.NAMES.contains(setting.name()))
                .filter(setting ->
                        !current.containsKey(setting.name()) && !setting.value().matches("(?i)false|off|"))
                .map(setting -> setting.name() + "=" + setting.value())
                .toList();
    }

    /** Whether a mirror has this setting only if its link copies it. */
    public static boolean isFollowed(String name) {
        TopicProperty<?> property = TopicProperties.find(name);
        return property != null
                && property.inEffect()
                && !name.equals(DeletionProtection.NAME)
                && !name.equals(TopicProperties.LEADERS_PREFERENCE.name())
                && !TIERING.contains(name)
                && !DURABILITY.contains(name)
                && !VALIDATION.contains(name)
                && !IcebergTopic.NAMES.contains(name)
                && !LAYOUT.contains(name);
    }

    private void judge(String name, String value) {
        TopicProperty<?> property = TopicProperties.find(name);
        if (VendorSettings.concernsStorage(name)) {
            ignored.add(new Skipped(
                    name, value, "it concerns the source's storage", "choose the mirror's tiering and racks yourself"));
        } else if (property == null) {
            refused.add(
                    new Skipped(name, value, "Flotilla has no such setting", "check that no application relies on it"));
        } else if (TIERING.contains(name)) {
            ignored.add(new Skipped(
                    name, value, "each cluster has its own tiered storage", "set it on the mirror if you want it"));
        } else if (name.equals(TopicProperties.LEADERS_PREFERENCE.name())) {
            ignored.add(
                    new Skipped(name, value, "each cluster has its own racks", "set it on the mirror if you want it"));
        } else if (IcebergTopic.NAMES.contains(name)) {
            ignored.add(new Skipped(
                    name, value, "each cluster writes its own tables", "set it on the mirror if you want it"));
        } else if (DURABILITY.contains(name)) {
            ignored.add(new Skipped(
                    name,
                    value,
                    "it concerns the source's replicas; here a majority syncs every record",
                    "set it on the mirror if you want it"));
        } else if (VALIDATION.contains(name)) {
            ignored.add(new Skipped(
                    name,
                    value,
                    "validation needs the schemas in this cluster's registry",
                    "bring the schemas, and set it on the mirror before you promote it"));
        } else if (name.equals(DeletionProtection.NAME) && !DeletionProtection.isOn(Map.of(name, value))) {
            ignored.add(
                    new Skipped(name, value, "a link never lifts protection", "set it on the mirror if you want it"));
        } else if (!property.inEffect()) {
            ignored.add(new Skipped(name, value, "it has no effect in Flotilla", "nothing to do"));
        } else {
            try {
                property.property().parse(value);
                copied.put(name, value);
            } catch (IllegalArgumentException e) {
                refused.add(new Skipped(
                        name,
                        value,
                        "Flotilla allows " + property.property().allowed(),
                        "change it at the source, or set it on the mirror"));
            }
        }
    }
}
