package io.flotilla.sim.workloads;

import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimWorld;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of one partition with {@code client.rack}. While the partition keeps one healthy leader, two rules hold, whatever happens to
 * the followers: the consumer gets each record within {@link #MAX_TRAIL_MS} of when the leader could serve it, and no follower sends it
 * back more than {@link #MAX_RETURNS} times within {@link #FLAP_WINDOW_MS}. Each new cut between that follower and the leader
 * starts the count again.
 */
@NullMarked
public final class RackConsumer implements Workload {
    /** Covers the 2 s after which a follower counts as lagging, and then a fetch from a silent one that times out. */
    private static final long MAX_TRAIL_MS = 6_000;

    /** Once for a leader that it lost for a moment, and once for lagging. Then it must keep up for longer than the window. */
    private static final int MAX_RETURNS = 2;

    private static final long FLAP_WINDOW_MS = 9_000;
    private static final long CHECK_MS = 100;

    /** When a client leaves its follower. */
    public enum Rule {
        /** At any error, or for a replica that an answer without an error names. */
        JAVA,
        /** Only for a replica that an answer names. After an error it refreshes its metadata, and asks the same follower again. */
        FRANZ_GO
    }

    /** The leader could serve the offsets below {@code offset} at the virtual time {@code nanos}. */
    private record Servable(long offset, long nanos) {}

    /** A follower sent the consumer back at the virtual time {@code nanos}, after so many {@linkplain Health#cuts cuts}. */
    private record Return(Replica follower, int cuts, long nanos) {}

    private final SimClient client;
    private final Health health;
    private final Partition partition;
    private final PartitionReader reader;
    private final RackRoute route;

    /** What the consumer has yet to read, oldest first. Like {@link #returns}, it covers only the time under {@link #leader}. */
    private final Deque<Servable> unread = new ArrayDeque<>();

    /** Those of the last {@link #FLAP_WINDOW_MS}, oldest first. */
    private final Deque<Return> returns = new ArrayDeque<>();

    /** Null while the partition has no healthy leader. */
    private Health.@Nullable Leader leader;

    /** Takes over a reader that has not started. */
    public RackConsumer(PartitionReader reader, String rack, Rule rule, Health health) {
        this.client = reader.client();
        this.health = health;
        this.partition = reader.partition();
        this.reader = reader;
        this.route = new RackRoute(rack, rule, this::sentBack);
        reader.follow(route);
    }

    public Partition partition() {
        return partition;
    }

    public String rack() {
        return route.rack();
    }

    /** The broker that sent the latest records, or -1. */
    public int source() {
        return route.source();
    }

    @Override
    public void start() {
        client.after(0, () -> {
            reader.start(0);
            check();
        });
    }

    private void check() {
        client.after(CHECK_MS, this::check);
        Health.Leader now = healthyLeader();
        if (now == null || !now.equals(leader)) {
            unread.clear();
            returns.clear();
        }
        leader = now;
        if (now != null
                && (route.prefersFollower() || reader.knowsLeader(now.broker().id()))) {
            checkTrail(now);
        } else {
            unread.clear(); // Its search for the leader may wait for silent brokers, with or without a rack.
        }
    }

    private Health.@Nullable Leader healthyLeader() {
        Health.Leader now = health.leader(partition);
        return now != null && health.isReachable(now.broker(), client) && health.canCommit(now) ? now : null;
    }

    private void checkTrail(Health.Leader healthy) {
        long now = client.world().now();
        unread.add(new Servable(servableOffset(healthy.replica()), now));
        unread.removeIf(servable -> servable.offset() <= reader.position());
        Servable oldest = unread.peek();
        if (oldest != null && now - oldest.nanos() > MAX_TRAIL_MS * SimWorld.MILLIS) {
            fail("trails its healthy leader, broker %d, by %d ms: it is at offset %d of %d on broker %d (%s)"
                    .formatted(
                            healthy.broker().id(),
                            MAX_TRAIL_MS,
                            reader.position(),
                            unread.getLast().offset(),
                            route.broker(),
                            reader.trouble()));
        }
    }

    private long servableOffset(Replica leading) {
        return reader.readsCommitted() ? leading.lastStableOffset() : leading.highWatermark();
    }

    /** A linearizable read does not count: a follower rightly refuses each one that the leader is slow to confirm. */
    private void sentBack(int broker) {
        client.world().note("broker " + broker + " sends " + client.name() + " back to the leader");
        Replica follower = leader == null ? null : health.replicaOn(broker, leader);
        if (leader == null || follower == null || reader.readsCurrent()) {
            return;
        }
        long now = client.world().now();
        int cuts = health.cuts(broker, leader);
        returns.add(new Return(follower, cuts, now));
        returns.removeIf(earlier -> now - earlier.nanos() > FLAP_WINDOW_MS * SimWorld.MILLIS);
        long count = returns.stream()
                .filter(each -> each.follower().equals(follower) && each.cuts() == cuts)
                .count();
        if (count > MAX_RETURNS) {
            fail("flaps: broker %d sent it back %d times within %d ms".formatted(broker, count, FLAP_WINDOW_MS));
        }
    }

    private void fail(String finding) {
        client.world().fail("%s of %s in %s %s".formatted(client.name(), partition, rack(), finding), null);
    }

    @Override
    public void conclude() {}

    /** A run can end within the time limit, so it must wait for this consumer. */
    @Override
    public @Nullable String unfinished() {
        Health.Leader now = health.leader(partition);
        return now == null || reader.position() >= servableOffset(now.replica())
                ? null
                : "%s is at offset %d of %s (%s)"
                        .formatted(client.name(), reader.position(), partition, reader.trouble());
    }
}
