package io.flotilla.broker.objectstore.backup;

import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedTopic;
import java.util.Map;
import java.util.UUID;

/**
 * A cut of the {@link CutHistory}. Immutable.
 *
 * @param topics by id, the definition of each of the cut's topics at that moment, also of those that it does not cover. Their
 *     {@code savedMs} is 0
 */
public record KeptCut(SavedCut cut, Map<UUID, SavedTopic> topics) {}
