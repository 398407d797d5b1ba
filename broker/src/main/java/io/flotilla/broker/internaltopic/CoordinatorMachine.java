package io.flotilla.broker.internaltopic;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMachine;
import java.util.Map;
import java.util.UUID;

/** The state machine of one partition of an internal topic. */
public interface CoordinatorMachine extends StateMachine {
    /** Takes the names and ids of the topics that the previous metadata image had and the new one lacks; at least one. */
    default Outcome<?> topicsDeleted(Map<String, UUID> topics) {
        return Outcome.read(null);
    }

    /** Learns that the metadata has recorded a forced recovery. */
    default void partitionsRecovered() {}

    /** Starts to remove expired state without waiting for the next regular check. */
    default void expireNow() {}
}
