package io.flotilla.broker.peer;

import io.flotilla.broker.env.Clock;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.PeerHelloRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets running brokers find a voter that has moved. A voter's handshakes carry its {@code controller.quorum.voters}, which names its own
 * address. That takes no metadata leader, so it also works when the majority depends on the moved voter.
 *
 * <p>A copy of a broker, as for staging, must not attract its original's links. So a process announces nothing while a peer may know a
 * running original, and a peer ignores a list that shares no other voter with its own. Thread-safe.
 */
@NullMarked
final class VoterAnnouncement {
    private static final Logger LOG = LoggerFactory.getLogger(VoterAnnouncement.class);

    /** A dead predecessor causes about half as many: peers keep its node id for {@link PeerReception#SILENCE_MS}. */
    private static final int MAX_REFUSALS = 20;

    /** Every reachable peer refuses a duplicate several times within this time. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PeerIdentity identity;
    private final Clock clock;

    /** By peer: how often in a row it has refused this process as a duplicate. */
    private final Map<Integer, Integer> refusals = new ConcurrentHashMap<>();

    /** The time of the first handshake, or of the last such refusal. */
    private volatile long quietSinceNanos;

    /** Set after {@link #quietSinceNanos}, so a reader that sees it has a valid time. */
    private volatile boolean started;

    private volatile boolean isCopy;

    VoterAnnouncement(PeerIdentity identity, Clock clock) {
        this.identity = identity;
        this.clock = clock;
    }

    /** Records whether a peer's answer to a handshake says that another process has this node id. */
    void answered(int peer, boolean duplicate) {
        if (duplicate || !started) {
            quietSinceNanos = clock.nanoTime();
            started = true;
        }
        if (!duplicate) {
            refusals.remove(peer);
        } else if (!isCopy && refusals.merge(peer, 1, Integer::sum) >= MAX_REFUSALS) {
            isCopy = true;
            LOG.warn(
                    "Another broker with node.id {} is running. To replace it, stop it and then restart this broker",
                    identity.nodeId());
        }
    }

    /** Returns the voters for the next handshake, or none while this process may be a copy. */
    List<PeerHelloRequest.Voter> voters() {
        if (!started || isCopy || clock.nanoTime() - quietSinceNanos < QUIET_NANOS) {
            return List.of();
        }
        return identity.voters().entrySet().stream()
                .map(voter -> new PeerHelloRequest.Voter(
                        voter.getKey(), voter.getValue().toString()))
                .toList();
    }

    /**
     * Returns the address that a caller announces, unless its other voters all belong to another cluster.
     *
     * @param dialed where this broker dials a node id
     */
    Optional<HostPort> addressOf(PeerHelloRequest hello, IntFunction<Optional<HostPort>> dialed) {
        Map<Integer, HostPort> others = new HashMap<>();
        try {
            hello.voters().forEach(voter -> others.put(voter.nodeId(), HostPort.parse(voter.address())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        HostPort own = others.remove(hello.nodeId());
        boolean sharesVoter = others.entrySet().stream()
                .anyMatch(voter -> voter.getValue().equals(identity.voters().get(voter.getKey()))
                        || dialed.apply(voter.getKey()).equals(Optional.of(voter.getValue())));
        return sharesVoter ? Optional.ofNullable(own) : Optional.empty();
    }
}
