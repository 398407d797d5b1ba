package io.flotilla.broker.sharestate;

/** The stored state of a record in a share group. Locks are not stored: an acquired record counts as available. */
public enum DeliveryState {
    /** May be delivered. */
    AVAILABLE(0),
    /** A consumer accepted it. */
    ACKNOWLEDGED(2),
    /** Is never delivered again, but has yet to reach the dead-letter topic. */
    ARCHIVING(3),
    /** Was rejected, ran out of deliveries, or is not for consumers. */
    ARCHIVED(4);

    private final byte code;

    DeliveryState(int code) {
        this.code = (byte) code;
    }

    /** Returns Kafka's number for this state. */
    public byte code() {
        return code;
    }

    /** Returns whether the start offset may pass a record in this state. */
    public boolean isFinished() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }

    /** Returns the state with Kafka's number. Any other number means AVAILABLE, which loses no record. */
    public static DeliveryState of(byte code) {
        for (DeliveryState state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        return AVAILABLE;
    }
}
