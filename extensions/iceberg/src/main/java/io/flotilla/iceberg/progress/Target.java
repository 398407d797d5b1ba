package io.flotilla.iceberg.progress;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import java.util.UUID;

/**
 * A topic and the table that it is exported to.
 *
 * @param table {@code namespace.name}
 */
public record Target(UUID topicId, String topic, String table, IcebergTopic settings) {
    /** Whether values become columns, rather than stay bytes. */
    public boolean decode() {
        return settings.mode() == IcebergTopic.Mode.SCHEMA;
    }
}
