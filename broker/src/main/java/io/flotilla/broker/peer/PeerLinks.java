package io.flotilla.broker.peer;

import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.PeerHelloRequest;
import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The links of one broker: a {@link PeerLink} out to each other broker, and the {@link PeerReception} for those that others
 * dialed. Uses the ports of {@code broker.env} only, so it runs on any network.
 */
public final class PeerLinks implements Peers {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLinks.class);

    private final PeerIdentity identity;
    private final Environment environment;
    private final Metrics metrics;
    private final LogThrottle logThrottle;
    private final PeerReception reception;
    private final PeerRelays relays;
    private final VoterAnnouncement announcement;
    /** Where links are made and dropped. */
    private final EventLoop home;

    private volatile Listener listener;
    private volatile PeerSecurity security = PeerSecurity.NONE;
    /** By node id; the map is never changed, only replaced, so senders need no lock. */
    private volatile SortedMap<Integer, PeerLink> links = Collections.emptySortedMap();

    private SortedMap<Integer, InetSocketAddress> known = Collections.emptySortedMap();
    /** Null unless this broker {@linkplain #dialUnknownCallers dials them}. Changed and used on {@link #home}. */
    private volatile UnknownCallers unknownCallers;

    private boolean closed;

    public PeerLinks(PeerIdentity identity, Environment environment, Metrics metrics) {
        this.identity = identity;
        this.environment = environment;
        this.metrics = metrics;
        this.logThrottle = new LogThrottle(environment.clock());
        this.reception = new PeerReception(
                identity,
                environment.clock(),
                this::greeted,
                this::duplicated,
                this::dialedAddress,
                environment.network()::maxLanes);
        this.relays = new PeerRelays(identity.nodeId(), this, reception);
        this.announcement = new VoterAnnouncement(identity, environment.clock());
        this.home = environment.scheduler().loop(0);
        metrics.peersConnected.follow(
                () -> links.values().stream().filter(PeerLink::isUp).count());
    }

    /** Sets how brokers authenticate. To be called before any connection is accepted, and before {@link #setPeers}. */
    public void secure(PeerSecurity security) {
        this.security = security;
    }

    /**
     * A handler for one accepted connection: another broker's if a greeting comes first, a client's otherwise.
     *
     * @param client makes the handler for a client's connection
     * @param peer makes the handler for those requests of another broker that are not for this class
     */
    public ConnectionHandler accept(Supplier<ConnectionHandler> client, Supplier<ConnectionHandler> peer) {
        return new AcceptedConnection(client, () -> caller(peer));
    }

    private PeerCaller caller(Supplier<ConnectionHandler> peer) {
        return new PeerCaller(reception, security, environment, listener, metrics, logThrottle, peer.get());
    }

    /** A handler for one connection to a controller listener: it closes a client's. See {@link #accept}. */
    public ConnectionHandler acceptBrokersOnly(String listenerName, Supplier<ConnectionHandler> peer) {
        return new BrokersOnly(
                caller(peer),
                remote -> logThrottle.log(
                        LOG.atInfo(),
                        "Closed a connection from {}: listener {} is in controller.listener.names and serves only brokers",
                        remote,
                        listenerName));
    }

    /** The cluster of a broker that called this one before this one had a cluster; null if none has. Any thread. */
    public String callersCluster() {
        return reception.callersCluster();
    }

    boolean hasCluster() {
        return identity.cluster().get().name() != null;
    }

    /** Any thread. */
    public ClusterIds clusterIds() {
        return reception.clusterIds();
    }

    /** The living brokers that hold a link to this one, whether this one has heard of them otherwise or not. Any thread. */
    public SortedSet<Integer> callers() {
        return reception.callers();
    }

    /** Call it when this broker has entered a cluster. Once it completes, frames leave only after a handshake that names it. Any thread. */
    public CompletableFuture<Void> redial() {
        return CompletableFuture.allOf(links.values().stream()
                .map(link -> link.redial("reconnecting as a member of the cluster"))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Sends {@link StampExchange#published} on every link that is up. Any thread. */
    public void publishStamps() {
        links.values().forEach(PeerLink::publishStamps);
    }

    @Override
    public void listen(Listener listener) {
        this.listener = listener;
    }

    @Override
    public void setPeers(SortedMap<Integer, InetSocketAddress> addresses) {
        SortedMap<Integer, InetSocketAddress> wanted = new TreeMap<>(addresses);
        wanted.remove(identity.nodeId());
        home.execute(() -> {
            known = wanted;
            updateLinks();
        });
    }

    /** Starts or stops dialing the callers that {@link #setPeers} does not name, at the addresses in their handshakes. Any thread. */
    public void dialUnknownCallers(boolean dials) {
        home.execute(() -> {
            unknownCallers = dials ? new UnknownCallers() : null;
            updateLinks();
        });
    }

    private void updateLinks() {
        change(unknownCallers == null ? known : unknownCallers.addTo(known));
    }

    @Override
    public boolean isConnected(int nodeId) {
        PeerLink link = links.get(nodeId);
        return link != null && link.isUp();
    }

    @Override
    public boolean send(int nodeId, ByteBuf payload) {
        return send(nodeId, MAIN, payload);
    }

    @Override
    public boolean send(int nodeId, int lane, ByteBuf payload) {
        PeerLink link = links.get(nodeId);
        int bytes = payload.readableBytes();
        if (link == null) {
            payload.release();
        } else if (link.send(lane, payload)) {
            metrics.peerBytesSent.add(bytes);
            return true;
        }
        metrics.peerFramesDropped.increment();
        return false;
    }

    @Override
    public long pendingBytes(int nodeId) {
        PeerLink link = links.get(nodeId);
        return link == null ? 0 : link.pendingBytes();
    }

    @Override
    public <R extends ApiMessage> CompletableFuture<R> call(
            int nodeId, ApiKey api, short version, ApiMessage request, long timeoutMs) {
        return isRelayed(nodeId)
                ? relays.call(nodeId, api, version, request, timeoutMs)
                : callDirectly(nodeId, api, version, request, timeoutMs);
    }

    /** Whether calls to this broker go through another one. Any thread. */
    public boolean isRelayed(int nodeId) {
        return !isConnected(nodeId) && relays.isOpen(nodeId);
    }

    public PeerRelays relays() {
        return relays;
    }

    <R extends ApiMessage> CompletableFuture<R> callDirectly(
            int nodeId, ApiKey api, short version, ApiMessage request, long timeoutMs) {
        PeerLink link = links.get(nodeId);
        if (link != null) {
            return link.call(api, version, request, timeoutMs);
        }
        FrameEncoder.release(request, version);
        return CompletableFuture.failedFuture(new PeerException("broker " + nodeId + " is not known here", false));
    }

    @Override
    public void close() {
        home.execute(() -> {
            change(Collections.emptySortedMap());
            closed = true;
        });
        reception.close();
    }

    private void change(SortedMap<Integer, InetSocketAddress> wanted) {
        if (closed) {
            return;
        }
        SortedMap<Integer, PeerLink> before = links;
        SortedMap<Integer, PeerLink> after = new TreeMap<>();
        wanted.forEach((nodeId, address) -> {
            PeerLink link = before.get(nodeId);
            boolean keep = link != null && link.route().configuredAddress().equals(address);
            after.put(
                    nodeId,
                    keep
                            ? link
                            : new PeerLink(
                                    new PeerDialer(identity, security, announcement, nodeId, address, environment),
                                    listener,
                                    () -> relays.close(nodeId),
                                    incarnation -> reception.reached(nodeId, incarnation)));
        });
        links = after;
        before.forEach((nodeId, link) -> {
            if (after.get(nodeId) != link) {
                link.stop();
            }
        });
        after.forEach((nodeId, link) -> {
            if (before.get(nodeId) != link) {
                link.start();
            }
        });
    }

    private Optional<HostPort> dialedAddress(int nodeId) {
        return Optional.ofNullable(links.get(nodeId))
                .map(link -> link.route().dialer().address())
                .map(address -> new HostPort(address.getHostString(), address.getPort()));
    }

    private void duplicated(PeerHelloRequest hello) {
        PeerLink link = links.get(hello.nodeId());
        if (link != null) {
            link.duplicated(hello);
        }
    }

    private void greeted(PeerHelloRequest hello) {
        PeerLink link = links.get(hello.nodeId());
        if (link != null) {
            announcement
                    .addressOf(hello, this::dialedAddress)
                    .ifPresent(address -> link.route().announce(address, hello.directories()));
            link.greeted(hello.incarnation());
        }
        if (unknownCallers != null && !isConnected(hello.nodeId())) {
            home.execute(() -> dialIfUnknown(hello));
        }
    }

    private void dialIfUnknown(PeerHelloRequest hello) {
        if (unknownCallers != null && !known.containsKey(hello.nodeId())) {
            unknownCallers.add(hello);
            updateLinks();
        }
    }
}
