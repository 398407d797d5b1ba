package io.flotilla.broker.group;

import org.jspecify.annotations.NullMarked;

/**
 * When a group was last used.
 *
 * @param lastUsedMs its last commit or member, in milliseconds since the epoch; 0 if unknown, and {@link #IN_USE} while it has members or
 *     offsets in an open transaction
 * @param offsets how many committed offsets it has
 * @param isCopied whether it has only offsets that a mirror link has copied
 */
@NullMarked
public record GroupActivity(String groupId, long lastUsedMs, int offsets, boolean isCopied) {
    public static final long IN_USE = Long.MAX_VALUE;

    public boolean isInUse() {
        return lastUsedMs == IN_USE;
    }
}
