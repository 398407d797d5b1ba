package io.flotilla.broker.features.cluster;

import io.flotilla.broker.api.internal.RelayHandler;
import io.flotilla.broker.balance.Candidates;
import io.flotilla.broker.balance.LeaderRelief;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.properties.StorageProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.fitness.DiskCheck;
import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.fitness.FitnessCheck;
import io.flotilla.broker.fitness.FitnessMonitor;
import io.flotilla.broker.fitness.PeerDisks;
import io.flotilla.broker.fitness.Reason;
import io.flotilla.broker.fitness.StatusExchange;
import io.flotilla.broker.request.Handler;
import io.flotilla.raft.quorum.NodeSet;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Keeps the verdict on this broker's fitness to lead, exchanges it with the peers, and hands over what the broker should not lead. */
@NullMarked
public final class FitnessComponent implements Component {
    private static final long INTERVAL_MS = 1_000;

    private final BrokerParts parts;
    private final StatusExchange exchange;
    private final Candidates candidates;
    private final PeriodicTask polls;
    private final PeriodicTask checks;
    private NodeSet unfit = NodeSet.EMPTY;

    public FitnessComponent(BrokerParts parts) {
        this.parts = parts;
        int nodeId = parts.config().nodeId();
        Fitness fitness = parts.fitness();
        EventLoop loop = parts.metadataLoop();
        PeerDisks disks = new PeerDisks(parts.peers());
        FitnessCheck links = FitnessMonitor.linkCheck(
                fitness, () -> parts.metadata().image().isRegistered(nodeId, parts.incarnation()));
        FitnessCheck clock = FitnessMonitor.clockCheck(parts.clusterClock());
        FitnessMonitor monitor = new FitnessMonitor(
                fitness, List.of(new DiskCheck(parts.directories()::working, fitness, disks), links, clock), loop);
        this.exchange = new StatusExchange(
                fitness,
                parts.peerLinks(),
                parts.shards().announcements(),
                loop,
                parts.incarnation(),
                parts.environment().clock().millis());
        this.candidates = new Candidates(
                nodeId,
                parts.replicas(),
                parts.metadata(),
                fitness,
                disks,
                parts.config().get(StorageProperties.MIN_FREE_BYTES));
        LeaderRelief relief = new LeaderRelief(nodeId, loop, parts.replicas(), parts.metadata(), fitness, candidates);
        this.checks = PeriodicTask.everyAsync(
                loop, INTERVAL_MS, () -> monitor.update().thenCompose(updated -> relief.run()));
        this.polls = PeriodicTask.everyAsync(
                loop, INTERVAL_MS, () -> parts.shards().interruptions().thenAcceptAsync(this::poll, loop));
        parts.metrics()
                .gauge("flotilla_clock_skew_seconds", "How far an ignored system clock is ahead of the cluster's time")
                .follow(() -> parts.clusterClock().skewMs() / 1_000);
        parts.metrics()
                .gauge("flotilla_clock_disagrees", "1 while the system clock disagrees with the other brokers'")
                .follow(() -> parts.clusterClock().problem().isPresent() ? 1 : 0);
        parts.metrics()
                .labelledGauge(
                        "flotilla_broker_unfit",
                        "1 while this broker is unfit to lead for this reason",
                        "reason",
                        () -> Arrays.stream(Reason.values())
                                .collect(Collectors.toMap(
                                        Reason::label,
                                        reason -> fitness.verdict().has(reason) ? 1.0 : 0.0)));
    }

    private void poll(Map<Integer, Integer> interruptions) {
        exchange.poll(interruptions);
        NodeSet now = parts.fitness().unfitBrokers();
        if (!now.equals(unfit)) {
            unfit = now;
            parts.shards().setUnfit(now);
        }
    }

    public Candidates candidates() {
        return candidates;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                exchange,
                new RelayHandler(parts.config().nodeId(), parts.peerLinks().relays(), parts::handlers));
    }

    @Override
    public void start() {
        polls.start();
        checks.start();
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(polls, checks);
    }
}
