package io.flotilla.broker.group.membership;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the heartbeats of all group types say.
 *
 * @param epoch the member's epoch; 0 to join, or to rejoin after giving up everything
 * @param owned what the member uses; null if it did not say. Types without revocation pass an empty set.
 */
public record Heartbeat<T>(
        String memberId, int epoch, @Nullable Set<T> owned) {
    public boolean joins() {
        return epoch == 0;
    }
}
