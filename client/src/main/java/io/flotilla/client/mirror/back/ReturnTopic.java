package io.flotilla.client.mirror.back;

import io.flotilla.wire.names.StateTopics;
import java.util.UUID;

/**
 * A topic that returns.
 *
 * @param id in this cluster
 * @param compacted in either cluster
 * @param keepsTimestamps false if Kafka replaces them
 * @param maxBatchBytes the largest batch that Kafka accepts
 */
record ReturnTopic(String name, UUID id, boolean compacted, boolean keepsTimestamps, int maxBatchBytes) {
    /** Kafka Streams deletes the records of such a topic once it has processed them, so Kafka does not need the deleted ones. */
    boolean isRepartition() {
        return StateTopics.isPurgedByStreams(name);
    }
}
