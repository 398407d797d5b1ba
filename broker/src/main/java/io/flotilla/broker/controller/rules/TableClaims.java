package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.wire.frame.ErrorCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two topics from claiming one Iceberg table. A topic claims its table while it exports, and while it names the table, because
 * the export can resume. Methods take settings that {@link ConfigRules} accepted. Made for one request.
 */
@NullMarked
public final class TableClaims {
    private final MetadataState state;
    private final ConfigLayers layers;

    /** The topics that claim each table, by its name in lower case, since many catalogs ignore case. Null until a request needs it. */
    private @Nullable Map<String, Set<String>> claimants;

    public TableClaims(MetadataState state, ConfigLayers layers) {
        this.state = state;
        this.layers = layers;
    }

    /** Returns the table, as {@code NAMESPACE.NAME}, that a topic claims after a change and did not claim before. */
    static Optional<String> newClaim(
            String topic, Map<String, String> before, Map<String, String> after, ConfigLayers layers) {
        return claim(topic, after, layers)
                .filter(table -> !claim(topic, before, layers).equals(Optional.of(table)));
    }

    private static Optional<String> claim(String topic, Map<String, String> settings, ConfigLayers layers) {
        if (!settings.containsKey(IcebergTopic.MODE.name()) && !settings.containsKey(IcebergTopic.TABLE.name())) {
            return Optional.empty();
        }
        IcebergTopic iceberg = IcebergTopic.of(settings);
        return iceberg.isOn() || !iceberg.table().isEmpty()
                ? Optional.of(iceberg.tableName(topic, layers.value(IcebergProperties.NAMESPACE)))
                : Optional.empty();
    }

    /**
     * Throws {@link Refusal} if a change claims another topic's table, and otherwise reserves the table for the rest of the request.
     * Only a new claim counts, so that a stored duplicate blocks no other setting.
     */
    public void take(String topic, Map<String, String> before, Map<String, String> after) {
        newClaim(topic, before, after, layers).ifPresent(table -> {
            Set<String> topics = claimantsOf(table);
            if (!Set.of(topic).containsAll(topics)) {
                // The sender may have no right to learn that topic's name.
                throw new Refusal(
                        ErrorCode.INVALID_CONFIG,
                        ("Another topic has the Iceberg table %s. Set iceberg.table to another name, or first turn that"
                                        + " topic's iceberg.mode off and reset its iceberg.table")
                                .formatted(table));
            }
            topics.add(topic);
        });
    }

    private Set<String> claimantsOf(String table) {
        if (claimants == null) {
            claimants = new HashMap<>();
            state.topicsByName.forEach((name, topic) -> claim(name, topic.configs(), layers)
                    .ifPresent(claimed -> claimantsOf(claimed).add(name)));
        }
        return claimants.computeIfAbsent(table.toLowerCase(Locale.ROOT), first -> new HashSet<>());
    }
}
