package io.flotilla.broker.balance;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.wire.message.BrokerState;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Tracks for how long brokers have been down, as one metadata leader sees it. A new leader starts counting again. One thread. */
@NullMarked
final class Absences {
    /** By registered broker, whether it is alive, its state, and since when both hold. */
    private final Map<Integer, Presence> brokers = new TreeMap<>();

    private record Presence(boolean alive, BrokerState state, long sinceNanos) {
        long millis(long nowNanos) {
            return TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos);
        }
    }

    void update(ClusterView view, long nowNanos) {
        MetadataImage image = view.image();
        brokers.keySet().retainAll(image.brokers().keySet());
        for (int broker : image.brokers().keySet()) {
            Presence now = new Presence(view.isAlive(broker), image.balance().stateOf(broker), nowNanos);
            brokers.merge(
                    broker,
                    now,
                    (before, after) -> before.alive == after.alive && before.state == after.state ? before : after);
        }
    }

    void clear() {
        brokers.clear();
    }

    /** The active brokers that have been down for at least this long. */
    Set<Integer> gone(long delayMs, long nowNanos) {
        Set<Integer> gone = new TreeSet<>();
        brokers.forEach((broker, presence) -> {
            if (!presence.alive && presence.state == BrokerState.ACTIVE && presence.millis(nowNanos) >= delayMs) {
                gone.add(broker);
            }
        });
        return gone;
    }

    /** Whether no broker has come, gone down or changed its state for this long. */
    boolean isSteady(long forMs, long nowNanos) {
        return brokers.values().stream().allMatch(presence -> presence.millis(nowNanos) >= forMs);
    }
}
