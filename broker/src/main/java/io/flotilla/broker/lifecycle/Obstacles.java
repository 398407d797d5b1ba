package io.flotilla.broker.lifecycle;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.model.Remains;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** What keeps replicas of this broker from being opened. Thread-safe. */
final class Obstacles {
    /** @param remains what the log could go on with, if damage is all that is in the way; else null */
    private record Obstacle(String what, Remains remains) {}

    private final Map<PartitionId, Obstacle> obstacles = new ConcurrentHashMap<>();

    void put(PartitionId id, String what, Remains remains) {
        obstacles.put(id, new Obstacle(what, remains));
    }

    void remove(PartitionId id) {
        obstacles.remove(id);
    }

    void removeIf(Predicate<PartitionId> isGone) {
        obstacles.keySet().removeIf(isGone);
    }

    boolean contains(PartitionId id) {
        return obstacles.containsKey(id);
    }

    /** In words, by partition. */
    Map<PartitionId, String> all() {
        Map<PartitionId, String> all = new LinkedHashMap<>();
        obstacles.forEach((id, obstacle) -> all.put(id, obstacle.what()));
        return all;
    }

    /** What a damaged log could go on with, or null where something else is in the way, or nothing. */
    Remains remains(PartitionId id) {
        Obstacle obstacle = obstacles.get(id);
        return obstacle == null ? null : obstacle.remains();
    }
}
