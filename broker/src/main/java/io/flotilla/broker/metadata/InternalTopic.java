package io.flotilla.broker.metadata;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A topic in which a component keeps its state, and the shape that the controller gives it when it is first needed.
 *
 * @param name satisfies {@link TopicNames#isInternal}
 * @param strictReplication whether creation waits for {@code replicationFactor} brokers. If not, a smaller cluster creates the topic with
 *     fewer replicas, and brokers that join later get the missing ones.
 * @param configs the topic's own settings; not empty
 */
@NullMarked
public record InternalTopic(
        String name, int partitions, int replicationFactor, boolean strictReplication, Map<String, String> configs) {
    public InternalTopic {
        if (!TopicNames.isInternal(name)) {
            throw new IllegalArgumentException(name + " is not the name of an internal topic");
        }
        configs = Map.copyOf(configs);
    }
}
