package io.flotilla.wire.message;

import io.flotilla.wire.text.ControlCharacters;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that a broker belongs to. Either part is null if the broker does not know it.
 *
 * @param id null until the cluster has registered the broker
 * @param foundingId random, and drawn before the cluster's first metadata entry. It becomes the id, and is null from then on, unless
 *     {@code cluster.id} gives the id. Then it tells apart clusters with the same id
 */
@NullMarked
public record ClusterIdentity(@Nullable String id, @Nullable String foundingId) {
    /** Whether these are known to be different clusters. */
    public boolean conflictsWith(ClusterIdentity other) {
        if ((id == null) != (other.id == null)) {
            return id == null ? other.excludes(foundingId) : excludes(other.foundingId);
        }
        return differ(id, other.id) || differ(foundingId, other.foundingId);
    }

    private boolean excludes(@Nullable String founding) {
        return founding != null && !founding.equals(id) && !founding.equals(foundingId);
    }

    /** The id, or the founding id until there is one; null if the broker has no cluster. */
    public @Nullable String name() {
        return id != null ? id : foundingId;
    }

    private static boolean differ(@Nullable String one, @Nullable String other) {
        return one != null && other != null && !one.equals(other);
    }

    /** The name for messages, on one line. */
    @Override
    public String toString() {
        return ControlCharacters.hide(
                name() + (id == null || foundingId == null ? "" : " (founding " + foundingId + ")"));
    }
}
