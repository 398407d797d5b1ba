package io.flotilla.sim.world;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Network;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The network between hosts. Connections are streams; they are delayed, held up where the way between two hosts is blocked in
 * one direction or both, and broken, with any part of what was on its way lost.
 */
public final class SimNetwork {
    private static final long USUAL_DELAY = 200_000;
    private static final long CONNECT_TIMEOUT = 5 * SimWorld.SECOND;
    private static final long UNCONGESTED_BYTES_PER_SECOND = 1_000_000_000;

    /** Ends the name of a way that is blocked for responses only. */
    private static final String RESPONSES = " responses";

    private final SimWorld world;
    private final RandomGenerator random;
    /** Who accepts connections at an address, {@code host:port}. */
    private final Map<String, Acceptor> acceptors = new TreeMap<>();
    /** Hosts without power, which answer nothing. */
    private final Set<String> dark = new TreeSet<>();
    /** Blocked ways, {@code from>to}. */
    private final Set<String> blocked = new TreeSet<>();

    /** By way: until when an end may wait on a connection or a dial that has failed. */
    private final Map<String, Long> disturbedUntil = new HashMap<>();

    /** By way: how often a fault has blocked it, or broken one of its connections. */
    private final Map<String, Integer> cuts = new HashMap<>();

    private final Set<SimConnection> connections = new LinkedHashSet<>();
    private long baseDelay = USUAL_DELAY;
    /** One frame in so many is late by up to {@link #lateness}. */
    private int lateOneIn = Integer.MAX_VALUE;

    private long lateness;

    /** By way, {@code from>to}. Other ways have no distance and no limit. */
    private final Map<String, Link> links = new HashMap<>();

    /** By address, the host that has it now. Faults and links name a host by its first address, which needs no entry. */
    private final Map<String, String> hosts = new HashMap<>();

    /** The reverse of {@link #hosts}. */
    private final Map<String, String> addresses = new HashMap<>();

    private record Link(long oneWayNanos, Bandwidth bandwidth) {}

    private record Acceptor(SimProcess process, Supplier<ConnectionHandler> handlers) {}

    private boolean hasHadFaults;

    public SimNetwork(SimWorld world) {
        this.world = world;
        this.random = world.newRandom();
    }

    public SimWorld world() {
        return world;
    }

    /** The network as a process on a host sees it. */
    Network port(SimProcess process, String host) {
        return new Port(process, host);
    }

    /** Puts distance between two hosts. In each direction, their connections share the bandwidth. */
    public void setLink(String one, String other, long roundTripNanos, long bytesPerSecond) {
        for (String way : List.of(one + ">" + other, other + ">" + one)) {
            links.put(way, new Link(roundTripNanos / 2, new Bandwidth(world, bytesPerSecond)));
        }
    }

    // ---- what faults do

    /** Limits the bandwidth between two hosts in each direction, and returns what ends that. */
    public Runnable congest(String one, String other, long bytesPerSecond) {
        hasHadFaults = true;
        if (link(one, other) == null) {
            setLink(one, other, 0, UNCONGESTED_BYTES_PER_SECOND);
        }
        List<Bandwidth> ways =
                List.of(link(one, other).bandwidth(), link(other, one).bandwidth());
        ways.forEach(way -> way.limit(bytesPerSecond));
        return () -> ways.forEach(way -> way.limit(Long.MAX_VALUE));
    }

    /** Gives a host an unused address, and returns its old one. Dials to that time out if {@code dark}, and are refused otherwise. */
    public String readdress(String host, String address, boolean dark) {
        String old = addressOf(host);
        String nobody = "nobody at " + old;
        hosts.put(old, nobody);
        if (dark) {
            this.dark.add(nobody);
        }
        hosts.put(address, host);
        addresses.put(host, address);
        return old;
    }

    String addressOf(String host) {
        return addresses.getOrDefault(host, host);
    }

    public void setDelays(long base, int oneIn, long late) {
        hasHadFaults = true;
        baseDelay = base;
        lateOneIn = oneIn;
        lateness = late;
    }

    public void resetDelays() {
        setDelays(USUAL_DELAY, Integer.MAX_VALUE, 0);
    }

    public boolean hasHadFaults() {
        return hasHadFaults;
    }

    public boolean isSlow() {
        return lateOneIn != Integer.MAX_VALUE;
    }

    public void block(String from, String to) {
        hasHadFaults = true;
        blocked.add(from + ">" + to);
        countCut(from, to);
    }

    /** Blocks only what a host sends on the connections that another one has dialed. */
    public void blockResponses(String from, String to) {
        blocked.add(from + ">" + to + RESPONSES);
    }

    /** Frees both directions between two hosts. Other blocked connections deliver nothing. */
    public void unblock(String one, String other) {
        blocked.remove(one + ">" + other);
        blocked.remove(other + ">" + one);
        connections.stream().filter(each -> !isBlocked(each)).toList().forEach(SimConnection::unblocked);
    }

    public void unblockAll() {
        blocked.clear();
        List.copyOf(connections).forEach(SimConnection::unblocked);
    }

    public boolean isAnythingBlocked() {
        return !blocked.isEmpty();
    }

    boolean isBlocked(SimConnection from) {
        return !blocked.isEmpty()
                && (isBlocked(from.host(), from.other().host())
                        || from.isAccepted()
                                && isBlocked(from.host(), from.other().host() + RESPONSES));
    }

    private boolean isBlocked(String from, String to) {
        return blocked.contains(from + ">" + to);
    }

    /** Whether frames travel at the usual speed between two hosts, and both know of every connection between them that has failed. */
    public boolean isClear(String one, String other) {
        return !isSlow() && isOpen(one, other) && isOpen(other, one);
    }

    private boolean isOpen(String from, String to) {
        Link link = link(from, to);
        return !isBlocked(from, to)
                && (link == null || !link.bandwidth().isLimited())
                && world.now() > disturbedUntil.getOrDefault(from + ">" + to, -1L);
    }

    private void disturb(String from, String to, long nanos) {
        disturbedUntil.merge(from + ">" + to, world.now() + nanos, Math::max);
    }

    private void countCut(String from, String to) {
        cuts.merge(from + ">" + to, 1, Integer::sum);
    }

    /** How often faults have cut the way between two hosts, in either direction. */
    public int cuts(String one, String other) {
        return cuts.getOrDefault(one + ">" + other, 0) + cuts.getOrDefault(other + ">" + one, 0);
    }

    /** Breaks one connection, if there is one; both ends notice, each in its own time. */
    public void breakOne() {
        hasHadFaults = true;
        List<SimConnection> open = connections.stream()
                .filter(connection -> !connection.isClosed())
                .toList();
        if (!open.isEmpty()) {
            breakDown(open.get(random.nextInt(open.size())), "connection reset");
        }
    }

    private void breakDown(SimConnection connection, String why) {
        disturb(connection.host(), connection.other().host(), SimWorld.SECOND);
        countCut(connection.host(), connection.other().host());
        for (SimConnection end : List.of(connection, connection.other())) {
            if (random.nextBoolean()) {
                end.sever();
            }
            world.after(random.nextInt(8) == 0 ? random.nextLong(SimWorld.SECOND) : delay(), () -> {
                end.other().sever();
                end.lost(why);
                connections.remove(end);
            });
        }
    }

    /** A process has ended: its host's system, if there still is one, says so to those it was connected to. */
    void ended(SimProcess process, String host, boolean hasPower) {
        acceptors.values().removeIf(acceptor -> acceptor.process() == process);
        if (!hasPower) {
            dark.add(host);
        }
        for (SimConnection end : List.copyOf(connections)) {
            if (end.process() != process) {
                continue;
            }
            connections.remove(end);
            SimConnection other = end.other();
            if (!hasPower || random.nextBoolean()) {
                end.sever();
            }
            long notice = hasPower
                    ? delay() + distance(host, other.host())
                    : SimWorld.SECOND / 2 + random.nextLong(8 * SimWorld.SECOND);
            disturb(host, other.host(), notice);
            whenFree(host, other.host(), notice, () -> {
                end.sever();
                other.sever();
                other.lost("connection reset: the process has ended");
                connections.remove(other);
            });
        }
    }

    private void whenFree(String from, String to, long delay, Runnable action) {
        world.after(delay, () -> {
            if (isBlocked(from, to)) {
                whenFree(from, to, SimWorld.SECOND / 10, action);
            } else {
                action.run();
            }
        });
    }

    // ---- what connections ask

    private long delay() {
        long delay = baseDelay / 2 + random.nextLong(baseDelay);
        return lateOneIn != Integer.MAX_VALUE && random.nextInt(lateOneIn) == 0
                ? delay + random.nextLong(lateness)
                : delay;
    }

    private Link link(String from, String to) {
        return links.isEmpty() ? null : links.get(from + ">" + to);
    }

    private long distance(String from, String to) {
        Link link = link(from, to);
        return link == null ? 0 : link.oneWayNanos();
    }

    /** Runs {@code sent} when the bytes have left their host: at once, unless the link has a bandwidth. */
    void transmit(SimConnection from, int bytes, Runnable sent) {
        Link link = link(from.host(), from.other().host());
        if (link == null) {
            sent.run();
        } else {
            link.bandwidth().transfer(bytes, from::passed, sent);
        }
    }

    /** When what is sent now arrives: after what was sent before it. */
    long arrival(SimConnection from, long previous) {
        return Math.max(
                previous + 1,
                world.now() + delay() + distance(from.host(), from.other().host()));
    }

    /** One end has closed; the other hears of it after what was sent before. */
    void hangUp(SimConnection end) {
        connections.remove(end);
        SimConnection other = end.other();
        whenFree(end.host(), other.host(), 2 * baseDelay + lateness + distance(end.host(), other.host()), () -> {
            other.sever();
            other.lost("closed by the other side");
            connections.remove(other);
        });
    }

    private void connect(
            SimProcess process, String host, InetSocketAddress address, SimLoop loop, ConnectionHandler handler) {
        String target = hosts.getOrDefault(address.getHostString(), address.getHostString());
        world.after(delay() + 2 * distance(host, target), () -> {
            if (!process.isAlive()) {
                return;
            }
            Acceptor acceptor = acceptors.get(target + ":" + address.getPort());
            if (isBlocked(host, target) || isBlocked(target, host) || dark.contains(target)) {
                disturb(host, target, CONNECT_TIMEOUT);
                world.after(
                        CONNECT_TIMEOUT, () -> refuse(loop, handler, Closed.Cause.UNREACHABLE, "connection timed out"));
            } else if (acceptor == null) {
                refuse(loop, handler, Closed.Cause.REFUSED, "connection refused");
            } else {
                establish(process, host, loop, handler, acceptor, target);
            }
        });
    }

    private static void refuse(SimLoop loop, ConnectionHandler handler, Closed.Cause cause, String why) {
        loop.runNow(() -> handler.closed(null, new Closed(cause, why)));
    }

    private void establish(
            SimProcess process,
            String host,
            SimLoop loop,
            ConnectionHandler handler,
            Acceptor acceptor,
            String target) {
        SimConnection near = new SimConnection(this, process, loop, host, handler);
        SimConnection far = new SimConnection(
                this,
                acceptor.process(),
                acceptor.process().anyLoop(),
                target,
                acceptor.handlers().get());
        SimConnection.join(near, far);
        connections.add(near);
        connections.add(far);
        far.opened();
        near.opened();
    }

    private final class Port implements Network {
        private final SimProcess process;
        private final String host;

        Port(SimProcess process, String host) {
            this.process = process;
            this.host = host;
        }

        @Override
        public Listener listen(InetSocketAddress address, int maxFrameBytes, Supplier<ConnectionHandler> handlers)
                throws IOException {
            String name = host + ":" + address.getPort();
            Acceptor acceptor = new Acceptor(process, handlers);
            if (acceptors.putIfAbsent(name, acceptor) != null) {
                throw new IOException("cannot listen on " + name + ": in use");
            }
            dark.remove(host);
            return new Listener() {
                @Override
                public InetSocketAddress address() {
                    return address;
                }

                @Override
                public void close() {
                    acceptors.remove(name, acceptor);
                }
            };
        }

        @Override
        public void connect(InetSocketAddress address, int maxFrameBytes, EventLoop loop, ConnectionHandler handler) {
            SimNetwork.this.connect(process, host, address, (SimLoop) loop, handler);
        }
    }
}
