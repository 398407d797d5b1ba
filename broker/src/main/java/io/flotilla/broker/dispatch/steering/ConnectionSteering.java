package io.flotilla.broker.dispatch.steering;

import io.flotilla.broker.dispatch.steering.Steering.Standing;
import io.flotilla.broker.request.Route;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.ToolClientIds;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Steers one client connection away from a broker that cannot help it. Used on the connection's loop only.
 *
 * <p>Clients replace their list of brokers with each Metadata response, and ask a broker that they are connected to. So the client first
 * gets the true response, with all registered brokers in it. If that is a <i>dead end</i>, and the client keeps asking, the broker closes
 * the connection. The broker cannot tell whether the others are cut off or down, so the client may always come back.
 */
public final class ConnectionSteering {
    /** Lets a client learn the other brokers first, and a tool such as kcat finish its few requests. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** For a broker that can name no other yet. kcat exits if its only broker disconnects, and most starts are quicker than this. */
    private static final long STARTING_GRACE_NANOS = TimeUnit.SECONDS.toNanos(4);
    /** A client that asks less often is a monitor rather than stuck, and must not see a guessed leader. */
    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(4);
    /** These show an operator what this very broker sees, and change brokers by themselves. */
    private static final Set<String> OPERATOR_TOOLS =
            Set.of(ToolClientIds.COMMANDS, ToolClientIds.CONSOLE, ToolClientIds.SAMPLER);
    /** kafkajs discards a Metadata response with any error, brokers included, and reconnects to the same broker. */
    private static final short KAFKAJS_METADATA_VERSION = 6;

    private final Steering steering;
    private final String listener;

    /** When the first request arrived that met a dead end. */
    private OptionalLong stuckSinceNanos = OptionalLong.empty();
    /** The client uses a partition that works on this side of the cut, so it would only reconnect. */
    private boolean isServed;

    ConnectionSteering(Steering steering, String listener) {
        this.steering = steering;
        this.listener = listener;
    }

    /** Whether a request is about the cluster as a whole, and from a client that needs steering. */
    public static boolean applies(Route route, @Nullable String clientId) {
        boolean isAboutCluster = switch (route.api()) {
            case METADATA, FIND_COORDINATOR, DESCRIBE_CLUSTER, DESCRIBE_TOPIC_PARTITIONS -> true;
            default -> route.onController();
        };
        return isAboutCluster && (clientId == null || !OPERATOR_TOOLS.contains(clientId));
    }

    /** Returns what to send in place of this broker's own response, or empty to close the connection. Only where it {@link #applies}. */
    public Optional<ApiMessage> steer(ApiMessage response, short version, long arrivedNanos) {
        Standing standing = steering.standing();
        if (standing == Standing.CONNECTED) {
            stuckSinceNanos = OptionalLong.empty();
            isServed = false;
            return Optional.of(response);
        }
        if (response instanceof MetadataResponse metadata) {
            return steerMetadata(new MetadataDraft(metadata), standing, version, arrivedNanos)
                    .map(MetadataDraft::response);
        }
        boolean isDeadEnd = response instanceof FindCoordinatorResponse found
                ? lacksCoordinator(found)
                : standing == Standing.DETACHED;
        return isDeadEnd && meetDeadEnd(standing, arrivedNanos) ? Optional.empty() : Optional.of(response);
    }

    private Optional<MetadataDraft> steerMetadata(
            MetadataDraft own, Standing standing, short version, long arrivedNanos) {
        if (!steering.knowsOtherBrokers()) {
            return meetDeadEnd(standing, arrivedNanos) ? Optional.empty() : Optional.of(own.unavailable());
        }
        isServed |= own.hasWorkingPartition();
        boolean mayBeStale = standing != Standing.OUTNUMBERED;
        boolean isDeadEnd = own.lacksLeader() || (mayBeStale && own.lacksTopic());
        if (!isDeadEnd && !mayBeStale && !own.lacksMajority()) {
            return Optional.of(own);
        }
        MetadataDraft draft = own.withBrokers(steering.registeredBrokers(listener));
        // Varies between retries, because the guessed broker may be down.
        int choice = Long.hashCode(TimeUnit.NANOSECONDS.toMicros(arrivedNanos));
        if (isDeadEnd && version == KAFKAJS_METADATA_VERSION) {
            MetadataDraft guessed = draft.withoutErrors(steering.nodeId(), choice);
            return Optional.of(own.namesLeader(steering.nodeId()) ? guessed : guessed.withoutBroker(steering.nodeId()));
        }
        // An admin client asks for no topics: it looks for the controller.
        if (!(isDeadEnd || own.response().topics().isEmpty()) || !meetDeadEnd(standing, arrivedNanos)) {
            return Optional.of(draft);
        }
        if (!isServed || standing == Standing.STOPPING) {
            return Optional.empty();
        }
        boolean isRetry = arrivedNanos - stuckSinceNanos.orElseThrow() <= MAX_RETRY_NANOS;
        stuckSinceNanos = OptionalLong.of(arrivedNanos);
        return Optional.of(isRetry ? draft.withGuessesForLeaderlessTopics(steering.nodeId(), choice) : draft);
    }

    /** Records a dead end, and returns whether the client has had its time to leave. */
    private boolean meetDeadEnd(Standing standing, long arrivedNanos) {
        long sinceNanos = stuckSinceNanos.orElse(arrivedNanos);
        stuckSinceNanos = OptionalLong.of(sinceNanos);
        return standing == Standing.STOPPING
                || arrivedNanos - sinceNanos >= (steering.knowsOtherBrokers() ? GRACE_NANOS : STARTING_GRACE_NANOS);
    }

    private static boolean lacksCoordinator(FindCoordinatorResponse response) {
        short unavailable = ErrorCode.COORDINATOR_NOT_AVAILABLE.code();
        return response.errorCode() == unavailable
                || response.coordinators().stream().anyMatch(found -> found.errorCode() == unavailable);
    }
}
