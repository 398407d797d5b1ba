package io.flotilla.broker.lifecycle;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.model.Remains;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** What keeps replicas of this broker from being opened. Thread-safe. */
final class Obstacles {
    /** @param remains what the log could go on with, if damage is all that is in the way; else null */
    private record Obstacle(String what, Remains remains) {}

    private final Map<PartitionId, Obstacle> obstacles = new ConcurrentHashMap<>();

    private final BiConsumer<PartitionId, Boolean> offline;

    /** @param offline told when a replica gets an obstacle (true), and when that is gone */
    Obstacles(BiConsumer<PartitionId, Boolean> offline) {
        this.offline = offline;
    }

    void put(PartitionId id, String what, Remains remains) {
        if (obstacles.put(id, new Obstacle(what, remains)) == null) {
            offline.accept(id, true);
        }
    }

    void remove(PartitionId id) {
        if (obstacles.remove(id) != null) {
            offline.accept(id, false);
        }
    }

    void removeIf(Predicate<PartitionId> isGone) {
        obstacles.keySet().stream().filter(isGone).toList().forEach(this::remove);
    }

    Set<PartitionId> partitions() {
        return obstacles.keySet();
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
