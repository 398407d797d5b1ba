package io.flotilla.sim.workloads;

import io.flotilla.sim.workloads.RackConsumer.Rule;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchResponse;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Where a consumer with {@code client.rack} fetches (KIP-392). It follows the preferred read replica until its {@link Rule} says
 * otherwise, a fetch gets no answer, or its metadata shows a new leader epoch. That choice never expires here, so nothing hides a
 * follower that keeps its consumers while it lags.
 */
@NullMarked
final class RackRoute {
    private static final int NONE = -1;

    private final String rack;
    private final Rule rule;
    private final IntConsumer sentBack;
    private int preferred = NONE;

    /** The leader and its epoch, as the metadata showed them at the last fetch. */
    private int leader = NONE;

    private int leaderEpoch = NONE;

    /** See {@link #source()}. */
    private int source = NONE;

    /** Whether the preferred replica is a follower, and has sent records since the leader named it. */
    private boolean served;

    /** @param sentBack gets the id of a follower that refuses the consumer after it has served it */
    RackRoute(String rack, Rule rule, IntConsumer sentBack) {
        this.rack = rack;
        this.rule = rule;
        this.sentBack = sentBack;
    }

    String rack() {
        return rack;
    }

    /** Returns the broker to fetch from next, given what the metadata shows now. */
    int next(int knownLeader, int knownEpoch) {
        if (knownEpoch != leaderEpoch) {
            prefer(NONE);
        }
        leader = knownLeader;
        leaderEpoch = knownEpoch;
        return broker();
    }

    /** The broker that the consumer asks. */
    int broker() {
        return preferred == NONE ? leader : preferred;
    }

    boolean prefersFollower() {
        return preferred != NONE && preferred != leader;
    }

    /** The broker that sent the latest records, or -1. */
    int source() {
        return source;
    }

    /** @param answer null after a timeout or a lost connection */
    void answered(int broker, FetchResponse.@Nullable Partition answer) {
        if (answer == null) {
            prefer(NONE);
            return;
        }
        boolean namesReplica = answer.preferredReadReplica() != NONE;
        if (served && (namesReplica || answer.errorCode() == ErrorCode.NOT_LEADER_OR_FOLLOWER.code())) {
            served = false;
            sentBack.accept(broker);
        }
        if (rule == Rule.JAVA && answer.errorCode() != ErrorCode.NONE.code()) {
            prefer(NONE);
        } else if (namesReplica) {
            prefer(answer.preferredReadReplica());
        } else if (answer.records() != null && answer.records().isReadable()) {
            source = broker;
            served = prefersFollower();
        }
    }

    private void prefer(int broker) {
        preferred = broker;
        served = false;
    }
}
