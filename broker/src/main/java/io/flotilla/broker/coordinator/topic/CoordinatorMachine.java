package io.flotilla.broker.coordinator.topic;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMachine;
import io.flotilla.broker.metadata.MetadataImage;
import java.util.Map;
import java.util.UUID;

/** The state machine of one partition of an internal topic. */
public interface CoordinatorMachine extends StateMachine {
    /**
     * Reacts to a new metadata image. Only a loaded machine gets this call.
     *
     * @param deletedTopics the names and ids of the topics that the previous image had and this one lacks
     */
    default Outcome<?> metadataChanged(MetadataImage image, Map<String, UUID> deletedTopics) {
        return Outcome.read(null);
    }
}
