package io.flotilla.broker.peer;

import io.flotilla.broker.clock.ClockReading;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Connection;
import io.flotilla.log.counter.DirectoryStamp;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.PeerHelloResponse;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides which brokers may link to this one, and knows which have. A node id belongs to the process that greeted with it
 * first, until that is silent for {@link #SILENCE_MS} or its connection ends. Thread-safe.
 */
final class PeerReception {
    /** A broker not heard from for so long is not alive; greetings come three times as often. */
    static final long SILENCE_MS = 3_000;

    /** In a handshake: this is no lane. In its answer: this broker takes no lanes. */
    static final long NO_SESSION = 0;
    /** Of all brokers together: half of the connections that a listener keeps for brokers when clients have taken all others. */
    static final int MAX_LANES = 128;

    private final PeerIdentity identity;
    private final Clock clock;
    private final Greeted greeted;
    private final ForeignCallers foreign;
    /** The last that was accepted with each node id, also when it has left. */
    private final ConcurrentMap<Integer, Guest> guests = new ConcurrentHashMap<>();

    /** By node id, the session of a broker whose calls come through a {@linkplain PeerRelays relay}. */
    private final ConcurrentMap<Integer, Long> relaySessions = new ConcurrentHashMap<>();

    private final AtomicLong sessions = new AtomicLong(NO_SESSION);
    private final Semaphore freeLanes = new Semaphore(MAX_LANES);

    private volatile String callersCluster;
    private volatile boolean closed;

    PeerReception(PeerIdentity identity, Clock clock, Greeted greeted) {
        this.identity = identity;
        this.clock = clock;
        this.greeted = greeted;
        this.foreign = new ForeignCallers(clock);
    }

    /** Told of every accepted greeting. */
    interface Greeted {
        void greeted(int nodeId, long incarnation);
    }

    /** What comes of a greeting. */
    sealed interface Verdict {}

    record Accepted(Guest guest) implements Verdict {}

    record Rejected(ErrorCode error, String message) implements Verdict {}

    /** Another broker's process, and the connection on which it was last accepted. */
    static final class Guest {
        private final int nodeId;
        private final long incarnation;
        private final long session;
        private final Connection connection;
        private final Queue<Connection> lanes = new ConcurrentLinkedQueue<>();
        private volatile long heardNanos;
        private volatile boolean gone;

        Guest(int nodeId, long incarnation, long session, Connection connection, long heardNanos) {
            this.nodeId = nodeId;
            this.incarnation = incarnation;
            this.session = session;
            this.connection = connection;
            this.heardNanos = heardNanos;
        }

        int nodeId() {
            return nodeId;
        }

        long incarnation() {
            return incarnation;
        }

        private void close() {
            connection.close();
            lanes.forEach(Connection::close);
        }
    }

    Verdict judge(PeerHelloRequest hello, Connection connection) {
        Rejected rejected = refusal(hello);
        if (rejected != null) {
            return rejected;
        }
        long now = clock.nanoTime();
        Guest before = guests.get(hello.nodeId());
        Guest guest = guests.compute(hello.nodeId(), (nodeId, known) -> {
            boolean same = known != null && known.incarnation == hello.incarnation();
            if (same && known.connection == connection || known != null && !same && alive(known, now)) {
                return known;
            }
            return new Guest(nodeId, hello.incarnation(), sessions.incrementAndGet(), connection, now);
        });
        if (guest.incarnation != hello.incarnation()) {
            return new Rejected(
                    ErrorCode.DUPLICATE_BROKER_REGISTRATION,
                    "another broker with node.id " + hello.nodeId() + " is alive at " + guest.connection.remoteAddress()
                            + "; every broker needs a node.id of its own");
        }
        if (before != null && before != guest) {
            // Gone without a word, or given up by the same process. Nobody waits for the network to give up too.
            before.close();
        }
        if (hello.clusterId() != null && identity.cluster().get().id() == null) {
            callersCluster = hello.clusterId();
        }
        List<DirectoryStamp> stamps = hello.stamps().stream()
                .map(stamp -> new DirectoryStamp(stamp.directory(), stamp.run(), stamp.count()))
                .toList();
        identity.stamps().remember(guest.nodeId, stamps);
        greeted.greeted(guest.nodeId, guest.incarnation);
        return new Accepted(guest);
    }

    /** Decides on a lane, which shares the fate of its link. An accepted one must end with {@link #laneClosed}. */
    Verdict judgeLane(PeerHelloRequest hello, Connection lane) {
        Rejected rejected = refusal(hello);
        if (rejected != null) {
            return rejected;
        }
        Guest guest = guests.get(hello.nodeId());
        if (guest == null || guest.incarnation != hello.incarnation() || guest.session != hello.session()) {
            return new Rejected(ErrorCode.INVALID_REQUEST, "its link has ended");
        }
        if (!freeLanes.tryAcquire()) {
            return new Rejected(ErrorCode.INVALID_REQUEST, "that broker has " + MAX_LANES + " such connections");
        }
        guest.lanes.add(lane);
        if (guest.gone || isOutlived(guest)) {
            lane.close();
        }
        return new Accepted(guest);
    }

    /** Returns a new session, which replaces the broker's connection and its earlier session. */
    long openRelay(int nodeId) {
        // The random incarnation keeps the sessions of an earlier process invalid.
        long session = identity.incarnation() + sessions.incrementAndGet();
        relaySessions.put(nodeId, session);
        Guest replaced = guests.remove(nodeId);
        if (replaced != null) {
            replaced.close();
        }
        return session;
    }

    boolean isCurrentRelay(int nodeId, long session) {
        return Objects.equals(relaySessions.get(nodeId), session);
    }

    void closeRelay(int nodeId) {
        relaySessions.remove(nodeId);
    }

    void laneClosed() {
        freeLanes.release();
    }

    void answer(Verdict verdict, PeerHelloResponse.Builder answer) {
        answer.nodeId(identity.nodeId()).incarnation(identity.incarnation()).highestFormat((short)
                identity.highestFormat());
        if (verdict instanceof Rejected rejected) {
            answer.errorCode(rejected.error().code()).errorMessage(rejected.message());
        } else if (verdict instanceof Accepted accepted) {
            answer.session(accepted.guest().session);
            ClockReading time = identity.clock().reading();
            answer.systemMs(time.systemMs())
                    .steadyMs(time.steadyMs())
                    .timeConfirmed(time.confirmed())
                    .storedMs(time.storedMs());
            answer.stamps(identity.stamps().stampsOf(accepted.guest().nodeId).stream()
                    .map(stamp -> new PeerHelloResponse.Stamp(stamp.directory(), stamp.run(), stamp.count()))
                    .toList());
        }
    }

    /** The cluster of a broker that was let in before this one had a cluster, or null. */
    String callersCluster() {
        return callersCluster;
    }

    ClusterIds clusterIds() {
        return new ClusterIds(identity.cluster().get(), foreign.clusters());
    }

    /** Those who were let in, and live. */
    SortedSet<Integer> callers() {
        long now = clock.nanoTime();
        SortedSet<Integer> callers = new TreeSet<>();
        guests.values().stream().filter(guest -> alive(guest, now)).forEach(guest -> callers.add(guest.nodeId));
        return callers;
    }

    void heard(Guest guest) {
        guest.heardNanos = clock.nanoTime();
    }

    void left(Guest guest) {
        guest.gone = true;
        guest.lanes.forEach(Connection::close);
    }

    /**
     * Whether its node id has been accepted on another connection since. What may still come from it, for networks deliver late, is
     * no longer true: a new process may have lost its disk, and the same one has said other things since.
     */
    boolean isOutlived(Guest guest) {
        return guests.get(guest.nodeId) != guest;
    }

    /** Sends everybody away, and lets nobody in any more. */
    void close() {
        closed = true;
        guests.values().forEach(Guest::close);
    }

    boolean isClosed() {
        return closed;
    }

    private Rejected refusal(PeerHelloRequest hello) {
        ClusterIdentity own = identity.cluster().get();
        ClusterIdentity callers = new ClusterIdentity(hello.clusterId(), hello.foundingId());
        if (own.conflictsWith(callers)) {
            foreign.refused(hello.nodeId(), callers, own);
            return new Rejected(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "this is cluster " + own + ", the caller belongs to cluster " + callers);
        }
        if (hello.nodeId() == identity.nodeId()) {
            boolean self = hello.incarnation() == identity.incarnation();
            return new Rejected(
                    ErrorCode.DUPLICATE_BROKER_REGISTRATION,
                    self
                            ? "the broker called itself: two brokers are configured with its address"
                            : "this broker has node.id " + hello.nodeId() + " too; every broker needs one of its own");
        }
        if (hello.calledId() != identity.nodeId()) {
            return new Rejected(
                    ErrorCode.INVALID_REQUEST,
                    "the broker at this address has node.id " + identity.nodeId() + ", not " + hello.calledId());
        }
        return null;
    }

    private static boolean alive(Guest guest, long now) {
        return !guest.gone && now - guest.heardNanos < TimeUnit.MILLISECONDS.toNanos(SILENCE_MS);
    }
}
