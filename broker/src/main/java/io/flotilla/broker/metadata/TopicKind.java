package io.flotilla.broker.metadata;

import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import org.jspecify.annotations.NullMarked;

/** What a topic is for. It follows from the name, so it is the same in every backup, mirror and release. */
@NullMarked
public enum TopicKind {
    /** It belongs to users. */
    ORDINARY,
    /** A coordinator keeps its state in it. */
    COORDINATOR,
    /** A built-in dead-letter topic with copies of the jobs that ran out of deliveries. */
    DEAD_LETTERS,
    /** A built-in dead-letter topic that points to rejected jobs. */
    REJECTIONS;

    public static TopicKind of(String name) {
        return BuiltInDeadLetterTopic.parse(name)
                .map(builtIn -> builtIn.rejected() ? REJECTIONS : DEAD_LETTERS)
                .orElse(TopicNames.isInternal(name) ? COORDINATOR : ORDINARY);
    }

    /**
     * Whether such a topic is part of another one, its source. It has no settings, rights or topic rule of its own, and goes with its
     * source into a backup, over a mirror link and at a deletion.
     */
    public boolean followsSource() {
        return switch (this) {
            case ORDINARY, COORDINATOR -> false;
            case DEAD_LETTERS, REJECTIONS -> true;
        };
    }

    /** Returns the name of the topic whose settings, rights and rule apply to a topic: its source's, or its own. */
    public static String ownerOf(String name) {
        return BuiltInDeadLetterTopic.sourceOrSelf(name);
    }
}
