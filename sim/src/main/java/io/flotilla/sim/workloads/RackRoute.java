package io.flotilla.sim.workloads;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchResponse;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Where a consumer with {@code client.rack} fetches (KIP-392). Like Java's, it follows the preferred read replica until a fetch fails.
 * That choice never expires here, so nothing hides a follower that keeps its consumers while it lags.
 */
@NullMarked
final class RackRoute {
    private static final int NONE = -1;

    private final String rack;
    private final IntConsumer sentBack;
    private int preferred = NONE;

    /** See {@link #source()}. */
    private int source = NONE;

    /** Whether the preferred replica has sent records since the leader named it. */
    private boolean served;

    /** @param sentBack gets the id of a follower that refuses the consumer after it has served it */
    RackRoute(String rack, IntConsumer sentBack) {
        this.rack = rack;
        this.sentBack = sentBack;
    }

    String rack() {
        return rack;
    }

    /** The broker to fetch from next. */
    int broker(int leader) {
        return preferred == NONE ? leader : preferred;
    }

    boolean prefersFollower() {
        return preferred != NONE;
    }

    /** The broker that sent the latest records, or -1. */
    int source() {
        return source;
    }

    /** @param answer null after a timeout or a lost connection */
    void answered(int broker, FetchResponse.@Nullable Partition answer) {
        if (answer == null || answer.errorCode() != ErrorCode.NONE.code()) {
            if (served && answer != null && answer.errorCode() == ErrorCode.NOT_LEADER_OR_FOLLOWER.code()) {
                sentBack.accept(broker);
            }
            prefer(NONE);
        } else if (answer.preferredReadReplica() != NONE) {
            prefer(answer.preferredReadReplica());
        } else if (answer.records() != null && answer.records().isReadable()) {
            source = broker;
            served = broker == preferred;
        }
    }

    private void prefer(int broker) {
        preferred = broker;
        served = false;
    }
}
