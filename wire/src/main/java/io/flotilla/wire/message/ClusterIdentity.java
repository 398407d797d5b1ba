package io.flotilla.wire.message;

import io.flotilla.wire.text.ControlCharacters;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that a broker belongs to. Either part is null if the broker does not know it.
 *
 * @param foundingId tells apart clusters that got the same id from {@code cluster.id}
 */
@NullMarked
public record ClusterIdentity(@Nullable String id, @Nullable String foundingId) {
    /** Whether these are known to be different clusters. */
    public boolean conflictsWith(ClusterIdentity other) {
        return differ(id, other.id) || differ(foundingId, other.foundingId);
    }

    private static boolean differ(@Nullable String one, @Nullable String other) {
        return one != null && other != null && !one.equals(other);
    }

    /** The name for messages, on one line. */
    @Override
    public String toString() {
        return ControlCharacters.hide(id + (foundingId == null ? "" : " (founding " + foundingId + ")"));
    }
}
