package io.flotilla.broker.mirror.rules;

import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A compacted topic that keeps tombstones for less than the default of a day. Its mirror stops if it falls that far behind. */
public record ShortTombstones(long retentionMs) {
    public static final String ADVICE =
            "raise it at the source, above the time that the first copy takes, before that begins";

    /** Returns nothing for any other topic. */
    public static Optional<ShortTombstones> of(MirroredSettings settings) {
        Property<Long> retention = TopicProperties.DELETE_RETENTION_MS.property();
        boolean compacted = settings.copied()
                .getOrDefault(TopicProperties.CLEANUP_POLICY.name(), "")
                .contains("compact");
        return Optional.ofNullable(settings.copied().get(retention.name()))
                .map(retention::parse)
                .filter(millis -> compacted && millis < retention.defaultValue())
                .map(ShortTombstones::new);
    }

    /** Whether even the restart of a broker may take longer. */
    public boolean isCritical() {
        return retentionMs < TimeUnit.MINUTES.toMillis(1);
    }

    /** Returns a clause without a full stop. */
    public String problem() {
        return "with delete.retention.ms=" + retentionMs
                + ", a compacted topic's mirror stops for good if its first copy or a later lag takes longer than that";
    }
}
