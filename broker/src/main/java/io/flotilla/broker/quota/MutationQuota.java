package io.flotilla.broker.quota;

import org.jspecify.annotations.Nullable;

/** Charges the partitions that one request creates or deletes to its sender (KIP-599). Used by one thread at a time. */
public final class MutationQuota {
    private final @Nullable ClientQuota client;
    private final boolean strict;
    private long pauseMs;

    MutationQuota(@Nullable ClientQuota client, boolean strict) {
        this.client = client;
        this.strict = strict;
    }

    /** Returns a quota that allows everything. */
    public static MutationQuota unlimited() {
        return new MutationQuota(null, false);
    }

    /**
     * Charges one topic's partitions. A strict quota refuses while the sender is in debt, and otherwise allows any number. For old
     * clients it never refuses, and only the throttle time slows them down.
     *
     * @return whether the change may be made
     */
    public boolean tryCharge(int partitions) {
        if (client == null) {
            return true;
        }
        if (!strict) {
            pauseMs = client.record(QuotaKey.MUTATION, partitions);
            return true;
        }
        pauseMs = client.record(QuotaKey.MUTATION, 0);
        if (pauseMs > 0) {
            return false;
        }
        client.record(QuotaKey.MUTATION, partitions);
        return true;
    }

    /** Returns the throttle time for the response, in milliseconds. */
    public int throttleTimeMs() {
        return (int) Math.min(pauseMs, Integer.MAX_VALUE);
    }
}
