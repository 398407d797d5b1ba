package io.flotilla.broker.net;

import io.flotilla.broker.env.ConnectionUsage;
import io.flotilla.broker.env.Network;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which accepted connections a broker serves. Thread-safe.
 *
 * <p>One host may take all of {@code max.connections}, since it may be a NAT with many clients behind it. So the headroom for other
 * hosts comes on top of that limit.
 */
@NullMarked
final class ConnectionSlots {
    private static final int MIN_HEADROOM = 64;
    private static final int MAX_HEADROOM = 1000;
    private static final int SLOTS_PER_HEADROOM_SLOT = 10;

    private static final int SLOTS_PER_LANE = 10;
    private static final int MAX_LANES = 4096;

    /** The slots for brokers besides their lanes. More than a cluster has brokers, because a client also counts until its first frame identifies it. */
    private static final int LINKS_PER_HOST = 128;

    private static final int LINKS_TOTAL = 3 * LINKS_PER_HOST;

    /** How the broker treats a connection. */
    enum Admission {
        /** Served within {@code max.connections}. */
        SERVED,
        /** Served beyond it. */
        HEADROOM,
        /** Served once a slot is free. */
        WAITING,
        /** Closed unless another broker opened it. */
        BROKERS_ONLY,
        /** Closed at once. */
        REFUSED
    }

    /** One listener's limit, which has no headroom. The lock of the slots guards it. */
    static final class ListenerSlots {
        private int max = Integer.MAX_VALUE;
        private boolean servesBrokers = true;

        /** Its connections that count as SERVED or HEADROOM. */
        private int served;

        private boolean hasFreeSlot() {
            return served < max;
        }
    }

    /** Tells a host's own limit, or else returns the given one. Must not block. */
    interface HostLimits {
        int limitOf(InetAddress host, int otherwise);
    }

    /** One connection's claim, which must be {@linkplain #release released} once. */
    static final class Slot {
        /** The decision when the connection arrived. */
        final Admission admission;

        /** Completes, on any thread, when a waiting connection gets its turn. Its dependents must not block. */
        final CompletableFuture<Void> turn = new CompletableFuture<>();

        private final InetAddress host;
        private final ListenerSlots listener;
        private Admission countedAs;

        private Slot(InetAddress host, ListenerSlots listener, Admission admission) {
            this.listener = listener;
            this.host = host;
            this.admission = admission;
            this.countedAs = admission;
        }
    }

    private static final class Counts {
        private final Map<Admission, Integer> byAdmission = new EnumMap<>(Admission.class);
        private int open;

        int of(Admission admission) {
            return byAdmission.getOrDefault(admission, 0);
        }

        void add(Admission admission, int change) {
            byAdmission.merge(admission, change, Integer::sum);
            open += change;
        }
    }

    private final int maxWaiting;
    private final HostLimits hostLimits;
    private final Counts total = new Counts();

    /** Only hosts with an open connection. */
    private final Map<InetAddress, Counts> byHost = new HashMap<>();

    /** Oldest first. For each of them, the broker or its listener has no free slot. */
    private final Set<Slot> waiting = new LinkedHashSet<>();

    private int max;
    private int maxPerHost;

    /** Never shrinks, so that a lower limit leaves the operator a way in to undo it. */
    private int headroom = MIN_HEADROOM;

    /** Never shrinks, because open lanes keep their slots. */
    private int maxLanes = Network.MIN_LANES;

    ConnectionSlots(int max, int maxPerHost, int maxWaiting, HostLimits hostLimits) {
        this.hostLimits = hostLimits;
        this.maxWaiting = maxWaiting;
        limit(max, maxPerHost);
    }

    synchronized void limit(int max, int maxPerHost) {
        this.max = max;
        this.maxPerHost = maxPerHost;
        headroom = Math.max(headroom, Math.min(MAX_HEADROOM, max / SLOTS_PER_HEADROOM_SLOT));
        maxLanes = Math.max(maxLanes, Math.min(MAX_LANES, max / SLOTS_PER_LANE));
        serveWaiting();
    }

    synchronized void limit(ListenerSlots listener, int max, boolean servesBrokers) {
        listener.max = max;
        listener.servesBrokers = servesBrokers;
        serveWaiting();
    }

    synchronized int maxLanes() {
        return maxLanes;
    }

    synchronized Slot claim(InetAddress host, ListenerSlots listener) {
        Slot slot = new Slot(host, listener, decide(countsOf(host), limitOf(host), listener));
        count(slot, 1);
        if (slot.admission == Admission.WAITING) {
            waiting.add(slot);
        }
        return slot;
    }

    synchronized void release(Slot slot) {
        waiting.remove(slot);
        count(slot, -1);
        serveWaiting();
    }

    synchronized int open() {
        return total.open;
    }

    synchronized ConnectionUsage usage() {
        boolean isFull = total.of(Admission.SERVED) >= max;
        // A blocked host is no shortage, and a gateway must not hide a host that has reached its limit.
        Optional<InetAddress> busiest = byHost.keySet().stream()
                .filter(host -> limitOf(host) > 0)
                .max(Comparator.comparing((InetAddress host) -> !isFull && countsOf(host).open >= limitOf(host))
                        .thenComparingInt(host -> countsOf(host).open));
        return new ConnectionUsage(
                total.of(Admission.SERVED),
                max,
                busiest.map(this::limitOf).orElse(maxPerHost),
                busiest.map(InetAddress::getHostAddress).orElse(""),
                busiest.map(host -> countsOf(host).open).orElse(0));
    }

    private int limitOf(InetAddress host) {
        return hostLimits.limitOf(host, maxPerHost);
    }

    private Admission decide(Counts host, int hostLimit, ListenerSlots listener) {
        if (host.open < hostLimit) {
            if (listener.hasFreeSlot() && total.of(Admission.SERVED) < max) {
                return Admission.SERVED;
            }
            if (listener.hasFreeSlot() && hasHeadroomFor(host)) {
                return Admission.HEADROOM;
            }
            if (waiting.size() < maxWaiting) {
                return Admission.WAITING;
            }
        }
        boolean hasRoom = listener.servesBrokers
                && host.of(Admission.BROKERS_ONLY) < maxLanes + LINKS_PER_HOST
                && total.of(Admission.BROKERS_ONLY) < maxLanes + LINKS_TOTAL;
        return hasRoom ? Admission.BROKERS_ONLY : Admission.REFUSED;
    }

    /** A host with half of the slots gets none. Any other leaves as much as it takes, so a second leak cannot use it up. */
    private boolean hasHeadroomFor(Counts host) {
        int free = headroom - total.of(Admission.HEADROOM);
        return 2L * host.of(Admission.SERVED) < max && host.of(Admission.HEADROOM) < free;
    }

    private void serveWaiting() {
        Iterator<Slot> oldestFirst = waiting.iterator();
        while (oldestFirst.hasNext() && total.of(Admission.SERVED) < max) {
            Slot slot = oldestFirst.next();
            if (slot.listener.hasFreeSlot()) {
                oldestFirst.remove();
                count(slot, -1);
                slot.countedAs = Admission.SERVED;
                count(slot, 1);
                slot.turn.complete(null);
            }
        }
    }

    private void count(Slot slot, int change) {
        Counts host = countsOf(slot.host);
        host.add(slot.countedAs, change);
        total.add(slot.countedAs, change);
        if (slot.countedAs == Admission.SERVED || slot.countedAs == Admission.HEADROOM) {
            slot.listener.served += change;
        }
        if (host.open == 0) {
            byHost.remove(slot.host);
        }
    }

    private Counts countsOf(InetAddress host) {
        return byHost.computeIfAbsent(host, first -> new Counts());
    }
}
