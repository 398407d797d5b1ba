package io.flotilla.broker.share;

/** A member's verdict on consecutive offsets that it has acquired, both ends included. */
public record Acknowledgement(long firstOffset, long lastOffset, Type type) {
    /** In the order of Kafka's numbers. */
    public enum Type {
        /** The offset has no record. */
        GAP,
        ACCEPT,
        /** Deliver the record again. */
        RELEASE,
        /** Never deliver the record again. */
        REJECT,
        /** Restart the lock's timer (KIP-1222). */
        RENEW
    }
}
