package io.flotilla.broker.fitness;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.peer.PeerLinks;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.BrokerStatusRequest;
import io.flotilla.wire.message.BrokerStatusResponse;
import io.flotilla.wire.message.BrokerStatusResponse.Link;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls each peer for its status, and answers the peers' polls (BrokerStatus, 32004). If a link is down and a third broker reaches the
 * peer, the poll opens a relay, which all other calls then use too. Only an answer shows that the peer is alive, never the third
 * broker's word.
 */
public final class StatusExchange implements Handler<BrokerStatusRequest, BrokerStatusResponse> {
    private static final Logger LOG = LoggerFactory.getLogger(StatusExchange.class);

    private static final long TIMEOUT_MS = 2_000;

    private final Fitness fitness;
    private final PeerLinks links;
    private final Announcements announcements;
    private final EventLoop loop;
    private final long incarnation;
    private final long startedMs;
    private final Map<Integer, Poller> pollers = new TreeMap<>();
    private volatile Map<Integer, Integer> interruptions = Map.of();

    /** @param startedMs when this process started, by the wall clock */
    public StatusExchange(
            Fitness fitness,
            PeerLinks links,
            Announcements announcements,
            EventLoop loop,
            long incarnation,
            long startedMs) {
        this.fitness = fitness;
        this.links = links;
        this.announcements = announcements;
        this.loop = loop;
        this.incarnation = incarnation;
        this.startedMs = startedMs;
    }

    /**
     * Polls the peers whose last poll has ended. Call about once a second, on the loop.
     *
     * @param interruptions by peer, how often its heartbeats stalled in the last minute
     */
    public void poll(Map<Integer, Integer> interruptions) {
        this.interruptions = interruptions;
        fitness.setStatus(fitness.nodeId(), ownStatus());
        fitness.peers().forEach(peer -> pollers.computeIfAbsent(peer, Poller::new));
        pollers.values().forEach(Poller::poll);
    }

    private BrokerStatus ownStatus() {
        List<Link> own = fitness.peers().stream()
                .map(peer -> new Link(
                        peer, fitness.isLinked(peer), links.isRelayed(peer), interruptions.getOrDefault(peer, 0)))
                .toList();
        return new BrokerStatus(incarnation, startedMs, fitness.verdict(), own);
    }

    private final class Poller {
        private final int peer;
        private boolean waiting;
        private int relayAttempts;

        /** Valid while no frame has come after the first {@link #frames}. A restart of the peer fails a poll, which resets it. */
        private long reportsVersion = Announcements.NO_VERSION;

        private long frames;

        Poller(int peer) {
            this.peer = peer;
        }

        @SuppressWarnings("FutureReturnValueIgnored") // The last stage takes every failure.
        void poll() {
            if (waiting) {
                return;
            }
            waiting = true;
            long framesNow = announcements.framesFrom(peer);
            BrokerStatusRequest request = new BrokerStatusRequest(
                    !fitness.isLinked(peer), framesNow == frames ? reportsVersion : Announcements.NO_VERSION);
            frames = framesNow;
            findPath()
                    .thenCompose(found -> links.<BrokerStatusResponse>call(peer, api(), (short) 0, request, TIMEOUT_MS))
                    .whenCompleteAsync(
                            (response, failure) -> {
                                waiting = false;
                                if (failure == null && response.errorCode() == 0) {
                                    answered(response);
                                } else {
                                    reportsVersion = Announcements.NO_VERSION;
                                    links.relays().close(peer);
                                    fitness.clearRelayed(peer);
                                }
                            },
                            loop);
        }

        private CompletableFuture<Void> findPath() {
            if (!links.isConnected(peer) && !links.isRelayed(peer)) {
                List<Integer> relays =
                        fitness.linkedPeers().stream().filter(this::reachesPeer).toList();
                if (!relays.isEmpty()) {
                    return links.relays()
                            .open(peer, relays.get(Math.floorMod(relayAttempts++, relays.size())), TIMEOUT_MS);
                }
            }
            return CompletableFuture.allOf();
        }

        private boolean reachesPeer(int broker) {
            BrokerStatus status = fitness.statusOf(broker);
            return status != null && status.linkTo(peer).up();
        }

        private void answered(BrokerStatusResponse response) {
            BrokerStatus status = BrokerStatus.of(response);
            fitness.setStatus(peer, status);
            reportsVersion = response.reportsVersion();
            if (response.reports() != null) {
                announcements.replace(peer, status.incarnation(), frames, response.reports());
            }
            if (!links.isRelayed(peer) && !status.linkTo(fitness.nodeId()).relayed()) {
                fitness.clearRelayed(peer);
            } else if (fitness.setRelayed(peer, status.incarnation())) {
                LOG.info("Broker {} is alive, but the link with it is broken: another broker relays the calls", peer);
            }
        }
    }

    @Override
    public Access<BrokerStatusRequest, BrokerStatusResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public CompletableFuture<BrokerStatusResponse> handle(RequestContext context, BrokerStatusRequest request) {
        CompletableFuture<Announcements.Snapshot> announced = request.wantsReports()
                ? announcements.snapshot(request.reportsVersion())
                : CompletableFuture.completedFuture(new Announcements.Snapshot(Announcements.NO_VERSION, null));
        return announced.thenApply(snapshot -> ownStatus()
                .toResponse()
                .reportsVersion(snapshot.version())
                .reports(snapshot.reports())
                .build());
    }
}
