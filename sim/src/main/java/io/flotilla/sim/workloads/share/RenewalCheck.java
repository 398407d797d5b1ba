package io.flotilla.sim.workloads.share;

import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that no fetch gets a record of one share partition while a renewed lock on it holds. Locks end early in two legal ways: with the
 * holder's session, and when a leader loads the stored state again. After the latter a record comes with the delivery count that it had,
 * which only a lost response can hide.
 */
@NullMarked
final class RenewalCheck {
    /** The least true time that a lock lasts on a broker whose clock runs fast. */
    private static final long LOCK_NANOS = (long) (ShareWorkload.LOCK_MS * SimWorld.MILLIS * 0.9);

    /** By then every request that was under way has ended. */
    private static final long VERDICT_NANOS = (ShareSession.TIMEOUT_MS + 100) * SimWorld.MILLIS;

    private final Partition partition;
    private final SimWorld world;
    private final Oracle oracle;
    private final List<Hold> holds = new ArrayList<>();
    private long lastLostFetch = -1;

    /** The records of one fetch that a member keeps for longer. Times are virtual nanoseconds. */
    final class Hold {
        private final String member;
        private final Map<Long, Integer> deliveryCounts;
        private final long fetchSent;
        private long promisedUntil;
        private long sessionLivedAt;
        private long endedAt = Long.MAX_VALUE;
        private boolean reloaded;

        private Hold(String member, Map<Long, Integer> deliveryCounts, long fetchSent) {
            this.member = member;
            this.deliveryCounts = deliveryCounts;
            this.fetchSent = fetchSent;
        }

        Partition partition() {
            return partition;
        }

        Iterable<Long> offsets() {
            return deliveryCounts.keySet();
        }

        /** The broker confirmed a renewal that was sent at this time. */
        void renewed(long sentAt) {
            promisedUntil = sentAt + LOCK_NANOS;
        }

        /** The session that acquired the records took a request that was sent at this time. */
        void sessionLived(long sentAt) {
            sessionLivedAt = sentAt;
        }

        /** The member is about to acknowledge the records, or has lost them. */
        void end() {
            endedAt = Math.min(endedAt, world.now());
        }
    }

    RenewalCheck(Partition partition, SimWorld world, Oracle oracle) {
        this.partition = partition;
        this.world = world;
        this.oracle = oracle;
    }

    /** Starts to watch records, given as delivery counts by offset. */
    Hold hold(String member, Map<Long, Integer> deliveryCounts, long fetchSent) {
        holds.removeIf(hold -> hold.endedAt < world.now() - VERDICT_NANOS);
        Hold hold = new Hold(member, deliveryCounts, fetchSent);
        holds.add(hold);
        return hold;
    }

    void fetchLost() {
        lastLostFetch = world.now();
    }

    /** Takes a record that a member has just received. */
    void delivered(long offset, int deliveryCount) {
        long now = world.now();
        for (Hold hold : holds) {
            Integer held = hold.deliveryCounts.get(offset);
            if (held != null && deliveryCount <= held) {
                hold.reloaded = true;
            } else if (held != null
                    && now < Math.min(hold.promisedUntil, hold.endedAt)
                    && oracle.lastElection(partition) < hold.fetchSent) {
                world.after(VERDICT_NANOS, () -> judge(hold, offset, now));
            }
        }
    }

    private void judge(Hold hold, long offset, long deliveredAt) {
        if (!hold.reloaded && hold.sessionLivedAt > deliveredAt && lastLostFetch < hold.fetchSent) {
            world.fail(
                    "share group in %s: offset %d went to a member at %d ms, while the renewed lock of %s held"
                            .formatted(partition, offset, deliveredAt / SimWorld.MILLIS, hold.member),
                    null);
        }
    }
}
