package io.flotilla.client.restore;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * An application to restore, and its new names.
 *
 * @param group its consumer group, which is the {@code application.id} in Kafka Streams
 * @param outputs the new name of each topic that it writes, besides the state topics of Kafka Streams
 */
@NullMarked
public record Application(String group, String newGroup, Map<String, String> outputs) {}
