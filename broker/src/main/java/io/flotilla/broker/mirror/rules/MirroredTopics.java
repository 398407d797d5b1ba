package io.flotilla.broker.mirror.rules;

import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.TopicNames;
import java.util.Set;

/** Which of a source's topics a link may copy. */
public final class MirroredTopics {
    /** Kafka does not flag all of these as internal. They describe the source's own brokers, groups and transactions. */
    private static final Set<String> OF_BROKERS = Set.of("__cluster_metadata", "__remote_log_metadata");

    private MirroredTopics() {}

    /** Whether the topic holds the state of the source's brokers. Topics such as {@code _schemas} and built-in dead-letter topics are ordinary. */
    public static boolean isInternal(String name, boolean flaggedInternal) {
        return (flaggedInternal && !TopicKind.of(name).followsSource())
                || TopicNames.isInternal(name)
                || OF_BROKERS.contains(name);
    }
}
