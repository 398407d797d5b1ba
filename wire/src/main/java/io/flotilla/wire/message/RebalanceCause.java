package io.flotilla.wire.message;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Why a group rebalanced. DescribeGroupHistory sends the names, so they must not change. */
@NullMarked
public enum RebalanceCause {
    JOINED,
    /** A member left. Most clients do not say whether they closed or missed their poll interval. */
    LEFT,
    /** A member said that it missed its poll interval, or did not do its part of a rebalance within that time. */
    POLL_INTERVAL,
    SESSION_EXPIRED,
    /** A member changed the topics that it subscribes to. */
    SUBSCRIPTION,
    /** A member asked for a rebalance, as cooperative members do after they give up partitions. */
    REJOINED,
    /** Subscribed topics appeared, disappeared or grew. */
    TOPICS,
    PAUSED,
    RESUMED,
    OTHER;

    /** Returns {@link #OTHER} for a name from a later release. */
    public static RebalanceCause of(String name) {
        return Arrays.stream(values())
                .filter(cause -> cause.name().equals(name))
                .findFirst()
                .orElse(OTHER);
    }

    /** Returns whether the member is no longer in the group. */
    public boolean isDeparture() {
        return this == LEFT || this == POLL_INTERVAL || this == SESSION_EXPIRED;
    }
}
