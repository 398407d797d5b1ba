package io.flotilla.client.mirror.back;

import io.flotilla.wire.names.StateTopics;
import java.util.UUID;

/**
 * A topic that returns.
 *
 * @param id in this cluster
 * @param wasMirror false if it was created here
 * @param compacted in either cluster
 * @param keepsTimestamps false if Kafka replaces them
 * @param maxBatchBytes the largest batch that Kafka accepts
 */
record ReturnTopic(
        String name, UUID id, boolean wasMirror, boolean compacted, boolean keepsTimestamps, int maxBatchBytes) {
    /** Kafka Streams deletes the records of such a topic once it has processed them, so Kafka needs neither the deleted ones nor equal offsets. */
    boolean isPurged() {
        return StateTopics.isPurgedByStreams(name);
    }
}
