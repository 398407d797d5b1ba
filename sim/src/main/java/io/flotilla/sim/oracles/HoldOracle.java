package io.flotilla.sim.oracles;

import io.flotilla.sim.world.SimWorld;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Checks that a partition's log start passes no holder's position. The topic's bounds must be out of reach, and no client may trim it. */
@NullMarked
public final class HoldOracle {
    private final SimWorld world;
    private final String partition;

    /** The furthest position that each holder has asked for. An unanswered request may have taken effect. */
    private final Map<String, Long> furthest = new TreeMap<>();

    public HoldOracle(SimWorld world, String partition, List<String> holders) {
        this.world = world;
        this.partition = partition;
        holders.forEach(holder -> furthest.put(holder, 0L));
    }

    /** Call it before a holder sends a position. */
    public void moving(String holder, long position) {
        furthest.merge(holder, position, Math::max);
    }

    public void check(long logStart) {
        furthest.forEach((holder, position) -> {
            if (logStart > position) {
                world.fail(
                        "the log start %d of %s has passed the holder %s at %d"
                                .formatted(logStart, partition, holder, position),
                        null);
            }
        });
    }
}
