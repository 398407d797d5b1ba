package io.flotilla.broker.group;

import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.Subscription;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the topics of which a group reads every partition, for {@link GroupMachine#subscribedSince}. */
@NullMarked
final class Subscribed {
    private Subscribed() {}

    /** @param type null for a classic group */
    static Map<String, Long> since(Group group, @Nullable GroupType type) {
        Map<String, Long> since = new TreeMap<>();
        if (type == null && !Subscription.PROTOCOL_TYPE.equals(group.protocolType)) {
            // Its consumers choose their own partitions, or it has none.
            return since;
        }
        if (type == null ? group.members().isEmpty() : !type.hasMembers(group.id)) {
            group.offsets
                    .topics()
                    .keySet()
                    .forEach(topic -> since.put(topic, group.offsets.readSince(topic, Long.MAX_VALUE)));
            return since;
        }
        long assignedMs = type == null ? group.stateTimestamp() : type.assignedAt(group.id);
        Set<String> topics = type == null ? Subscription.topics(group) : type.subscribedTopics(group.id);
        Objects.requireNonNullElse(topics, Set.<String>of())
                .forEach(topic ->
                        since.put(topic, group.offsets.readSince(topic, assignedMs > 0 ? assignedMs : Long.MAX_VALUE)));
        return since;
    }
}
