package io.flotilla.iceberg.progress;

import java.util.UUID;

/**
 * A topic and the table that it is exported to.
 *
 * @param table {@code namespace.name}
 * @param decode whether values become columns, rather than stay bytes
 */
public record Target(UUID topicId, String topic, String table, boolean decode) {}
