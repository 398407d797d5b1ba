package io.flotilla.broker.peer;

import io.flotilla.broker.clock.ClockReading;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Connection;
import io.flotilla.log.counter.DirectoryStamp;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.PeerHelloResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/**
 * Decides which brokers may link to this one, and knows which have. A node id belongs to the process that greeted with it
 * first, until that is silent for {@link #SILENCE_MS} or its connection ends.
 *
 * <p>A copy of a broker, as for staging, calls with the same node id and directory ids. Only the address tells them apart. So the process
 * that answers at a broker's address takes the node id from any other, and a copy's stamps are never stored. Thread-safe.
 */
final class PeerReception {
    /** A broker not heard from for so long is not alive; greetings come three times as often. */
    static final long SILENCE_MS = 3_000;

    /** In a handshake: this is no lane. In its answer: this broker takes no lanes. */
    static final long NO_SESSION = 0;

    private final PeerIdentity identity;
    private final Clock clock;
    private final Consumer<PeerHelloRequest> greeted;
    private final Consumer<PeerHelloRequest> duplicated;
    private final ForeignCallers foreign;
    private final IntFunction<Optional<HostPort>> dialedAddress;
    private final IntSupplier maxLanes;

    /** By node id, the incarnation that last answered at the broker's address. */
    private final ConcurrentMap<Integer, Long> reached = new ConcurrentHashMap<>();

    /** The last that was accepted with each node id, also when it has left. */
    private final ConcurrentMap<Integer, Guest> guests = new ConcurrentHashMap<>();

    /** By node id, the session of a broker whose calls come through a {@linkplain PeerRelays relay}. */
    private final ConcurrentMap<Integer, Long> relaySessions = new ConcurrentHashMap<>();

    private final AtomicLong sessions = new AtomicLong(NO_SESSION);
    private final AtomicInteger openLanes = new AtomicInteger();

    private volatile String callersCluster;
    private volatile boolean closed;

    /**
     * @param greeted gets each accepted handshake
     * @param duplicated gets each one that is refused because another process has its node id
     * @param dialedAddress where this broker dials a node id
     * @param maxLanes of all brokers together
     */
    PeerReception(
            PeerIdentity identity,
            Clock clock,
            Consumer<PeerHelloRequest> greeted,
            Consumer<PeerHelloRequest> duplicated,
            IntFunction<Optional<HostPort>> dialedAddress,
            IntSupplier maxLanes) {
        this.maxLanes = maxLanes;
        this.dialedAddress = dialedAddress;
        this.identity = identity;
        this.clock = clock;
        this.greeted = greeted;
        this.duplicated = duplicated;
        this.foreign = new ForeignCallers(clock);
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

        /** As its last handshake named it. */
        private volatile ClusterIdentity cluster = new ClusterIdentity(null, null);

        /** Its newest stamps, while it may be a copy. */
        private final AtomicReference<List<DirectoryStamp>> unconfirmed = new AtomicReference<>(List.of());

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
            boolean isTaken = known != null && !same && alive(known, now) && !isReached(nodeId, hello.incarnation());
            if (same && known.connection == connection || isTaken) {
                return known;
            }
            return new Guest(nodeId, hello.incarnation(), sessions.incrementAndGet(), connection, now);
        });
        if (guest.incarnation != hello.incarnation()) {
            duplicated.accept(hello);
            return new Rejected(
                    ErrorCode.DUPLICATE_BROKER_REGISTRATION,
                    "another broker with node.id " + hello.nodeId() + " is alive at " + guest.connection.remoteAddress()
                            + "; every broker needs a node.id of its own");
        }
        if (before != null && before != guest) {
            // Gone without a word, or given up by the same process. Nobody waits for the network to give up too.
            before.close();
        }
        guest.cluster = new ClusterIdentity(hello.clusterId(), hello.foundingId());
        if (hello.clusterId() != null && identity.cluster().get().id() == null) {
            callersCluster = hello.clusterId();
        }
        takeStamps(guest, hello);
        greeted.accept(hello);
        return new Accepted(guest);
    }

    private void takeStamps(Guest guest, PeerHelloRequest hello) {
        guest.unconfirmed.set(hello.stamps().stream()
                .map(stamp -> new DirectoryStamp(stamp.directory(), stamp.run(), stamp.count()))
                .toList());
        if (isReached(guest.nodeId, guest.incarnation) || advertisesDialedAddress(hello)) {
            confirmStamps(guest);
        }
    }

    /** Keeps rollbacks detectable while a link works in one direction only. Older releases name no address, and get the benefit of the doubt. */
    private boolean advertisesDialedAddress(PeerHelloRequest hello) {
        return hello.addresses().isEmpty()
                || dialedAddress
                        .apply(hello.nodeId())
                        .filter(address -> hello.addresses().contains(address.toString()))
                        .isPresent();
    }

    /** This broker has dialed another, and a process with this incarnation has answered. */
    void reached(int nodeId, long incarnation) {
        reached.put(nodeId, incarnation);
        Guest guest = guests.get(nodeId);
        if (guest != null && guest.incarnation == incarnation) {
            confirmStamps(guest);
        }
    }

    private boolean isReached(int nodeId, long incarnation) {
        return Objects.equals(reached.get(nodeId), incarnation);
    }

    private void confirmStamps(Guest guest) {
        identity.stamps().remember(guest.nodeId, guest.unconfirmed.getAndSet(List.of()));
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
        int max = maxLanes.getAsInt();
        if (openLanes.getAndUpdate(open -> open < max ? open + 1 : open) >= max) {
            return new Rejected(
                    ErrorCode.INVALID_REQUEST,
                    "that broker has " + max + " such connections; raise its max.connections");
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
        openLanes.decrementAndGet();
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

    /** Whether this broker has entered another cluster than the guest's since it accepted the guest. */
    boolean isForeign(Guest guest) {
        return identity.cluster().get().conflictsWith(guest.cluster);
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
