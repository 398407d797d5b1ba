package io.flotilla.client.records;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.frame.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The followers to which leaders have sent a consumer with a rack (KIP-392). Times are by a monotonic clock. For one thread. */
@NullMarked
final class ReadReplicas {
    /** A Kafka follower that falls out of sync keeps its consumers, so they ask the leader again, as Java's consumer does. */
    static final long LEASE_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A leader keeps naming a follower that fails only for this consumer. It serves a fetch without a rack itself. */
    static final long WITHOUT_RACK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String rack;
    private final Map<TopicPartition, Lease> leases = new HashMap<>();
    private @Nullable Long failedNanos;

    private record Lease(int broker, long sinceNanos) {}

    /** @param rack empty to read from the leaders */
    ReadReplicas(String rack) {
        this.rack = rack;
    }

    /** Returns the rack to name in a fetch, or an empty text. */
    String rack(long nowNanos) {
        return failedNanos != null && nowNanos - failedNanos < WITHOUT_RACK_NANOS ? "" : rack;
    }

    /** Returns the broker to fetch a partition from. */
    int broker(TopicPartition partition, int leader, long nowNanos) {
        Lease lease = leases.get(partition);
        return lease == null || nowNanos - lease.sinceNanos >= LEASE_NANOS ? leader : lease.broker;
    }

    /** @param preferred the {@code preferredReadReplica} of a partition's response, which is negative to stay */
    void redirect(TopicPartition partition, int preferred, long nowNanos) {
        if (preferred >= 0) {
            leases.put(partition, new Lease(preferred, nowNanos));
        }
    }

    /**
     * Returns the partitions that a broker served as a follower to their leaders, after a fetch from it has failed.
     *
     * @return whether there were any; only a leader's error is then final
     */
    boolean abandon(int broker, @Nullable ErrorCode error, long nowNanos) {
        boolean followed = leases.values().removeIf(lease -> lease.broker == broker);
        if (followed && error != ErrorCode.NOT_LEADER_OR_FOLLOWER) {
            failedNanos = nowNanos;
        }
        return followed;
    }
}
