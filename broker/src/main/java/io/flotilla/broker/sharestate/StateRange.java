package io.flotilla.broker.sharestate;

/** Consecutive offsets, both ends included, that have the same state and were delivered equally often. */
public record StateRange(long firstOffset, long lastOffset, DeliveryState state, int deliveryCount) {
    public StateRange {
        if (firstOffset < 0 || lastOffset < firstOffset || deliveryCount < 0 || deliveryCount > Short.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "invalid range " + firstOffset + " to " + lastOffset + " with " + deliveryCount + " deliveries");
        }
    }

    /** Returns the number of offsets. */
    public long size() {
        return lastOffset - firstOffset + 1;
    }
}
