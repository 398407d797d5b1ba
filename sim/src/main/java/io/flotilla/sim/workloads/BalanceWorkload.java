package io.flotilla.sim.workloads;

import io.flotilla.broker.balance.plan.Plan.Reason;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBalanceResponse;
import io.flotilla.wire.message.RebalanceRequest;
import io.flotilla.wire.message.RebalanceResponse;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetBrokerStateResponse;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An operator who decommissions brokers and puts them into maintenance. A decommissioned broker joins again with an empty disk. In
 * the end every decommission must be complete, and the balancer must have no move left.
 */
@NullMarked
public final class BalanceWorkload implements Workload {
    private static final int TIMEOUT_MS = 8_000;
    private static final long POLL_MS = 300;

    private final SimClient client;
    private final SimCluster cluster;
    private final Health health;
    private final RandomGenerator random;
    private MetadataImage newest = MetadataImage.EMPTY;
    private boolean concluding;
    private @Nullable String unfinished = "the balancer has not been asked for its plan";

    public BalanceWorkload(SimClient client, SimCluster cluster, Health health) {
        this.client = client;
        this.health = health;
        this.cluster = cluster;
        this.random = client.world().newRandom();
    }

    @Override
    public void start() {
        cluster.observe(this::noteImage);
        cluster.all()
                .forEach(broker -> broker.onDecommission(() -> isDecommissioned(broker.id()), () -> rejoin(broker)));
    }

    private void rejoin(SimBroker broker) {
        client.world().note("broker " + broker.id() + " is decommissioned and gets an empty disk");
        broker.disk().erase();
        client.world().after(random.nextLong(1_000) * SimWorld.MILLIS, broker::start);
    }

    /** Runs after every event, because all who know of a decommission may be down by the time that the broker has stopped. */
    private void noteImage(SimBroker broker) {
        if (broker.isRunning() && broker.broker().image().offset() > newest.offset()) {
            newest = broker.broker().image();
        }
    }

    private boolean isDecommissioned(int broker) {
        return newest.balance().isLeaving(broker) && !newest.brokers().containsKey(broker);
    }

    /** Starts the decommission of a broker, and at times cancels it. */
    public void decommission(int broker) {
        change(broker, BrokerState.DECOMMISSIONING, random.nextInt(3) == 0);
    }

    /** Puts some broker into maintenance for a while. */
    public void maintain() {
        change(anyBroker(), BrokerState.MAINTENANCE, true);
    }

    private void change(int broker, BrokerState state, boolean revert) {
        client.after(0, () -> set(broker, BrokerState.ACTIVE, state));
        if (revert) {
            client.after(100 + random.nextLong(5_000), () -> set(broker, state, BrokerState.ACTIVE));
        }
    }

    private void set(int broker, BrokerState from, BrokerState to) {
        SetBrokerStateRequest request = new SetBrokerStateRequest(broker, to.code(), from.code(), false);
        client.call(
                anyBroker(),
                request,
                SetBrokerStateResponse.class,
                TIMEOUT_MS,
                response -> client.world().note("broker " + broker + " to " + to.label() + ": " + response));
    }

    @Override
    public void conclude() {
        if (!concluding) {
            concluding = true;
            client.after(0, this::describe);
        }
    }

    /** Goes on to the end of the run, because a request that was under way can still change a broker's state. */
    private void describe() {
        client.call(anyBroker(), new DescribeBalanceRequest(0), DescribeBalanceResponse.class, TIMEOUT_MS, response -> {
            String problem = response == null ? "DescribeBalance gets no answer" : problem(response);
            if (problem == null) {
                plan();
            } else {
                report(problem);
            }
        });
    }

    private @Nullable String problem(DescribeBalanceResponse response) {
        for (DescribeBalanceResponse.Broker broker : response.brokers()) {
            if (broker.state() == BrokerState.MAINTENANCE.code()) {
                set(broker.brokerId(), BrokerState.MAINTENANCE, BrokerState.ACTIVE);
            } else if (client.world().excuse(Excuse.LAST_OF_RACK, waitsForItsRack(broker, response))) {
                set(broker.brokerId(), BrokerState.DECOMMISSIONING, BrokerState.ACTIVE);
            }
        }
        boolean atRest = response.brokers().size() == cluster.size()
                && response.moveCount() == 0
                && response.brokers().stream()
                        .allMatch(broker -> broker.state() == BrokerState.ACTIVE.code() && broker.totalBytes() > 0);
        return atRest ? null : "the brokers are not at rest: " + response;
    }

    /** A reassignment can make a partition need a rack whose last broker is leaving. The operator then cancels that decommission. */
    private static boolean waitsForItsRack(DescribeBalanceResponse.Broker broker, DescribeBalanceResponse response) {
        return broker.state() == BrokerState.DECOMMISSIONING.code()
                && broker.blocker() != null
                && broker.blocker().contains("suitable rack")
                && broker.rack() != null
                && response.brokers().stream()
                        .noneMatch(other -> other.state() != BrokerState.DECOMMISSIONING.code()
                                && broker.rack().equals(other.rack()));
    }

    private void plan() {
        client.call(anyBroker(), new RebalanceRequest(true, false, 10), RebalanceResponse.class, TIMEOUT_MS, plan -> {
            boolean done = plan != null
                    && plan.errorCode() == 0
                    && plan.replicaMoves() == 0
                    && plan.moves().stream()
                            .allMatch(move -> health.isUnfitAfterFault(
                                    cluster.broker(move.target().get(0))));
            if (!done && plan != null && startsWithEveningLeaders(plan)) {
                client.call(
                        anyBroker(),
                        new RebalanceRequest(false, false, 0),
                        RebalanceResponse.class,
                        TIMEOUT_MS,
                        started -> {});
            }
            report(done ? null : "the balancer still has moves: " + plan);
        });
    }

    /**
     * The balancer tolerates uneven leaders for a while, so the operator asks for these moves. It must make the more urgent ones itself.
     * A move within the preferred racks can follow from such a move, and yet come first in the plan.
     */
    private static boolean startsWithEveningLeaders(RebalanceResponse plan) {
        return plan.moves().stream()
                .map(RebalanceResponse.Move::reason)
                .dropWhile(Reason.LEADER_RACK.label()::equals)
                .findFirst()
                .filter(List.of(Reason.LEADER_COUNT.label(), Reason.LEADER_TRAFFIC.label())::contains)
                .isPresent();
    }

    private void report(@Nullable String problem) {
        unfinished = problem;
        client.after(POLL_MS, this::describe);
    }

    private int anyBroker() {
        return 1 + random.nextInt(cluster.size());
    }

    @Override
    public @Nullable String unfinished() {
        return unfinished;
    }
}
