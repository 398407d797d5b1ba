package io.flotilla.broker.metadata.leaders;

/** Which brokers this one hears from. Thread-safe. */
public interface Liveness {
    /** True for this broker itself and for every broker whose heartbeats arrive. */
    boolean isAlive(int brokerId);

    /** True when the process that is heard from under this node id has this incarnation. */
    boolean isAlive(int brokerId, long incarnation);

    /** True when a broker's heartbeats have stopped. A broker that has only just joined is neither alive nor failed. */
    default boolean hasFailed(int brokerId) {
        return !isAlive(brokerId);
    }
}
