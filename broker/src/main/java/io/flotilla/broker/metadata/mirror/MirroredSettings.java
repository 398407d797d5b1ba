package io.flotilla.broker.metadata.mirror;

import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.broker.config.properties.MirrorPolicy;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.wire.message.DescribeConfigsResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
    private static final String SET_IT = "set it on the mirror if you want it";

    /** A setting that is not copied. The reason and the advice are clauses without a full stop. */
    public record Skipped(String name, String value, String reason, String advice) {}

    /** Judges the entries that DescribeConfigs returned for a topic of the source. */
    public static MirroredSettings of(List<DescribeConfigsResponse.Config> entries) {
        MirroredSettings settings =
                new MirroredSettings(new TreeMap<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (DescribeConfigsResponse.Config entry : entries) {
            boolean setOnTopic = entry.configSource() == ConfigSource.DYNAMIC_TOPIC_CONFIG.code();
            if (entry.value() != null && (setOnTopic || copiesDefault(entry.name(), entry.value()))) {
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

    /** A value that guards data counts too, although the source describes it as a default. */
    private static boolean copiesDefault(String name, String value) {
        TopicProperty<?> property = TopicProperties.find(name);
        return property != null
                && (property.mirror() == MirrorPolicy.ALWAYS
                        || (property.mirror().whyNotCopied() == null
                                && property.property().guardsData(value)));
    }

    /** Returns what to set on a mirror that has these settings now: the copied values, and those that the operator owns. */
    public SortedMap<String, String> appliedTo(Map<String, String> current) {
        SortedMap<String, String> wanted = new TreeMap<>(current);
        wanted.keySet()
                .removeIf(name -> isFollowed(name)
                        && refused.stream().noneMatch(setting -> setting.name().equals(name)));
        wanted.putAll(copied);
        current.forEach((name, value) -> {
            if (policy(name) == MirrorPolicy.PROTECTION) {
                wanted.put(name, value);
            }
        });
        if (ClosedTopic.isClosed(current)) {
            // A former primary that mirrors back must open at its promotion, and leaving the setting out would keep it.
            wanted.put(ClosedTopic.NAME, "false");
        }
        return wanted;
    }

    /** Returns the source's validation and Iceberg settings that a mirror with these settings lacks, as {@code name=value}. */
    public List<String> missingFrom(Map<String, String> current) {
        return ignored.stream()
                .filter(setting -> policy(setting.name()) == MirrorPolicy.OWN_VALIDATION
                        || policy(setting.name()) == MirrorPolicy.OWN_TABLES)
                .filter(setting ->
                        !current.containsKey(setting.name()) && !setting.value().matches("(?i)false|off|"))
                .map(setting -> setting.name() + "=" + setting.value())
                .toList();
    }

    /** Whether a mirror has this setting only if its link copies it. */
    public static boolean isFollowed(String name) {
        return policy(name).followsSource();
    }

    private static MirrorPolicy policy(String name) {
        TopicProperty<?> property = TopicProperties.find(name);
        return property == null ? MirrorPolicy.NO_EFFECT : property.mirror();
    }

    private static String advice(MirrorPolicy policy) {
        return switch (policy) {
            case OWN_VALIDATION -> "bring the schemas, and set it on the mirror before you promote it";
            case NO_EFFECT, OWN_FAILOVER -> "nothing to do";
            default -> SET_IT;
        };
    }

    private void judge(String name, String value) {
        TopicProperty<?> property = TopicProperties.find(name);
        String whyNotCopied = policy(name).whyNotCopied();
        if (VendorSettings.concernsStorage(name)) {
            ignored.add(new Skipped(
                    name, value, "it concerns the source's storage", "choose the mirror's tiering and racks yourself"));
        } else if (property == null) {
            refused.add(
                    new Skipped(name, value, "Flotilla has no such setting", "check that no application relies on it"));
        } else if (whyNotCopied != null) {
            ignored.add(new Skipped(name, value, whyNotCopied, advice(property.mirror())));
        } else if (property.mirror() == MirrorPolicy.PROTECTION && !Boolean.parseBoolean(value.trim())) {
            ignored.add(new Skipped(name, value, "a link never lifts protection", SET_IT));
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
