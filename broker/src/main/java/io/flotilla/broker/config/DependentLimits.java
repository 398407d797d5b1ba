package io.flotilla.broker.config;

import static io.flotilla.broker.config.properties.BrokerProperties.MESSAGE_MAX_BYTES;
import static io.flotilla.broker.config.properties.BrokerProperties.QUEUED_MAX_REQUEST_BYTES;
import static io.flotilla.broker.config.properties.BrokerProperties.RAFT_ELECTION_MS;
import static io.flotilla.broker.config.properties.BrokerProperties.RAFT_HEARTBEAT_MS;
import static io.flotilla.broker.config.properties.BrokerProperties.SOCKET_REQUEST_MAX_BYTES;
import static io.flotilla.broker.config.properties.GroupProperties.MAX_SESSION_TIMEOUT_MS;
import static io.flotilla.broker.config.properties.GroupProperties.MIN_SESSION_TIMEOUT_MS;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.ConnectionLimitProperties;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.read.ConfigDraft;
import io.flotilla.broker.config.read.Property;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Keeps limits that depend on each other consistent: one that the user did not set adapts, and two that were set must agree. */
@NullMarked
final class DependentLimits {
    /** What a request may need beyond its largest batch. */
    private static final int REQUEST_OVERHEAD_BYTES = 1 << 20;

    private static final int DEFAULT_REPLICAS = 3;

    private final ConfigDraft draft;

    private DependentLimits(ConfigDraft draft) {
        this.draft = draft;
    }

    static void reconcile(ConfigDraft draft) {
        DependentLimits limits = new DependentLimits(draft);
        limits.fitBatchIntoRequest();
        limits.order(SOCKET_REQUEST_MAX_BYTES, 1, QUEUED_MAX_REQUEST_BYTES);
        limits.order(MIN_SESSION_TIMEOUT_MS, 1, MAX_SESSION_TIMEOUT_MS);
        // With fewer than two heartbeats per timeout, one late packet starts an election.
        limits.order(RAFT_HEARTBEAT_MS, 2, RAFT_ELECTION_MS);
        GroupKeys.TIMINGS.forEach(limits::fitHeartbeatIntoSession);
        limits.requireMajority("transaction.state.log");
        limits.requireMajority("share.coordinator.state.topic");
        if (draft.get(BrokerProperties.MAX_CONNECTIONS_PER_IP) == 0
                && draft.get(BrokerProperties.MAX_CONNECTIONS_OVERRIDES).values().stream()
                        .allMatch(max -> max == 0)) {
            draft.problem(BrokerProperties.MAX_CONNECTIONS_PER_IP, ConnectionLimitProperties.BLOCKS_EVERY_CLIENT);
        }
    }

    /** An internal topic commits on a majority, so its {@code min.isr} may ask for no more, or else for Kafka's default. */
    private void requireMajority(String topic) {
        String factor = topic + ".replication.factor";
        int replicas = draft.values.get(factor) instanceof Number set ? set.intValue() : DEFAULT_REPLICAS;
        int majority = Math.max(DEFAULT_REPLICAS, replicas) / 2 + 1;
        if (draft.values.get(topic + ".min.isr") instanceof Number copies && copies.intValue() > majority) {
            draft.problem(
                    topic + ".min.isr",
                    "a write commits on a majority of the replicas; for %d copies, set %s=%d"
                            .formatted(copies.intValue(), factor, 2L * copies.intValue() - 1));
        }
    }

    private void fitHeartbeatIntoSession(GroupKeys.Timing timing) {
        Property<Integer> session =
                Objects.requireNonNull(timing.sessionTimeoutMs().fallback());
        Property<Integer> heartbeat =
                Objects.requireNonNull(timing.heartbeatIntervalMs().fallback());
        if (draft.get(session) <= draft.get(heartbeat)) {
            draft.problem(
                    draft.isSet(session) ? session : heartbeat,
                    "%s, %d, must be greater than %s, %d"
                            .formatted(session.name(), draft.get(session), heartbeat.name(), draft.get(heartbeat)));
        }
    }

    /** A small request limit caps batches by itself, so the default of message.max.bytes need not follow it down. */
    private void fitBatchIntoRequest() {
        if (!draft.isSet(MESSAGE_MAX_BYTES)) {
            return;
        }
        long needed = Math.min(Integer.MAX_VALUE, (long) draft.get(MESSAGE_MAX_BYTES) + REQUEST_OVERHEAD_BYTES);
        if (!draft.isSet(SOCKET_REQUEST_MAX_BYTES)) {
            long allowed = draft.isSet(QUEUED_MAX_REQUEST_BYTES) ? draft.get(QUEUED_MAX_REQUEST_BYTES) : Long.MAX_VALUE;
            long wanted = Math.min(allowed, Math.max(needed, draft.get(SOCKET_REQUEST_MAX_BYTES)));
            if (!adapt(SOCKET_REQUEST_MAX_BYTES, wanted) || draft.get(MESSAGE_MAX_BYTES) > allowed) {
                conflict(MESSAGE_MAX_BYTES, 1, QUEUED_MAX_REQUEST_BYTES);
            }
        } else if (draft.get(MESSAGE_MAX_BYTES) > draft.get(SOCKET_REQUEST_MAX_BYTES)) {
            conflict(MESSAGE_MAX_BYTES, 1, SOCKET_REQUEST_MAX_BYTES);
        }
    }

    /** Makes {@code lower * factor <= upper} hold. */
    private void order(Property<? extends Number> lower, int factor, Property<? extends Number> upper) {
        long low = draft.get(lower).longValue();
        long high = draft.get(upper).longValue();
        if (low * factor > high && !adapt(upper, low * factor) && !adapt(lower, high / factor)) {
            conflict(lower, factor, upper);
        }
    }

    /** Returns false if the user set the property, or it does not allow the value. */
    private boolean adapt(Property<?> property, long value) {
        if (draft.isSet(property)) {
            return false;
        }
        try {
            draft.derive(property, value);
            return true;
        } catch (IllegalArgumentException outOfRange) {
            return false;
        }
    }

    private void conflict(Property<? extends Number> lower, int factor, Property<? extends Number> upper) {
        draft.problem(
                lower,
                "%d is more than %s%s, %d"
                        .formatted(
                                draft.get(lower).longValue(),
                                factor == 2 ? "half of " : "",
                                upper.name(),
                                draft.get(upper).longValue() / factor));
    }
}
