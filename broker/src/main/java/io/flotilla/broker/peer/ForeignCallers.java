package io.flotilla.broker.peer;

import io.flotilla.broker.env.Clock;
import io.flotilla.wire.message.ClusterIdentity;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The brokers of other clusters that have called this one in the last few seconds. Thread-safe. */
@NullMarked
final class ForeignCallers {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignCallers.class);
    private static final int MAX_CALLERS = 32;

    private final Clock clock;
    private final Map<Integer, Call> calls = new ConcurrentHashMap<>();

    private record Call(ClusterIdentity cluster, long nanos) {}

    ForeignCallers(Clock clock) {
        this.clock = clock;
    }

    /** Notes a refused handshake, and logs the first of a series. */
    void refused(int nodeId, ClusterIdentity cluster, ClusterIdentity own) {
        expire();
        if (calls.size() >= MAX_CALLERS && !calls.containsKey(nodeId)) {
            return;
        }
        if (calls.put(nodeId, new Call(cluster, clock.nanoTime())) == null) {
            LOG.error(
                    "The brokers belong to different clusters: this one to cluster {}, and broker {} to cluster {}."
                            + " Wipe no disk; see docs/operate/recovery.md#the-cluster-has-split",
                    own,
                    nodeId,
                    cluster);
        }
    }

    /** Returns their clusters by node id. */
    Map<Integer, ClusterIdentity> clusters() {
        expire();
        Map<Integer, ClusterIdentity> clusters = new TreeMap<>();
        calls.forEach((nodeId, call) -> clusters.put(nodeId, call.cluster()));
        return clusters;
    }

    private void expire() {
        long now = clock.nanoTime();
        calls.values().removeIf(call -> TimeUnit.NANOSECONDS.toMillis(now - call.nanos()) > PeerReception.SILENCE_MS);
    }
}
