package io.flotilla.broker.metadata;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of topics that one {@link MetadataState} has replayed, as a chain that its images share. It tells what changed
 * between two images without a look at the other topics. Immutable.
 */
@NullMarked
final class TopicHistory {
    /** Bounds the memory: a chain this long starts over, which costs its readers one comparison of all topics. */
    static final int MAX_CHANGES = 10_000;

    /** Both are null exactly at the start of a chain. */
    private final @Nullable TopicHistory before;

    private final @Nullable UUID topicId;
    private final int changes;

    /** Starts a chain. */
    TopicHistory() {
        this(null, null, 0);
    }

    private TopicHistory(@Nullable TopicHistory before, @Nullable UUID topicId, int changes) {
        this.before = before;
        this.topicId = topicId;
        this.changes = changes;
    }

    TopicHistory with(UUID changed) {
        return changes == MAX_CHANGES ? new TopicHistory() : new TopicHistory(this, changed, changes + 1);
    }

    /** Returns the ids of the topics that changed after an earlier link, oldest first; null if that is not in this chain. */
    @Nullable
    Set<UUID> since(TopicHistory earlier) {
        Deque<UUID> changed = new ArrayDeque<>();
        for (TopicHistory link = this; link != earlier; link = link.before) {
            if (link.before == null || link.topicId == null) {
                return null;
            }
            changed.addFirst(link.topicId);
        }
        return new LinkedHashSet<>(changed);
    }
}
