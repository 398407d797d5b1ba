package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBalanceResponse;
import io.flotilla.wire.message.RebalanceRequest;
import io.flotilla.wire.message.RebalanceResponse;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetBrokerStateResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lists brokers with their load, changes their states and starts rebalances. The metadata leader answers all of it. Every method throws
 * {@link ClientException} when it fails. For one thread.
 */
@NullMarked
public final class Balancing {
    private static final byte ANY_STATE = -1;

    private final KafkaClient client;

    public Balancing(KafkaClient client) {
        this.client = client;
    }

    /**
     * A registered broker. Sizes are in bytes, and -1 if unknown.
     *
     * @param bytesToMove what its decommission still has to copy
     * @param blocker what its decommission or maintenance waits for, if that needs an operator
     * @param missingSpace a clause on the space that the other brokers lack to take over its replicas; null if they fit
     */
    public record Broker(
            int id,
            HostPort address,
            @Nullable String rack,
            BrokerState state,
            boolean alive,
            boolean metadataVoter,
            int replicas,
            int leaders,
            long bytes,
            long freeBytes,
            long totalBytes,
            long bytesToMove,
            @Nullable String blocker,
            @Nullable String missingSpace) {}

    /**
     * The brokers, by id, and the replica moves in progress.
     *
     * @param automatic whether the balancer moves replicas without being asked
     * @param rebalancing whether a requested rebalance is still running
     * @param moves the first thousand of {@code moveCount}
     * @param unmetPreferences the partitions that are not led where their topic asks, by cause
     */
    public record Status(
            int metadataLeader,
            boolean automatic,
            boolean rebalancing,
            List<Broker> brokers,
            int moveCount,
            long moveBytesDone,
            long moveBytesTotal,
            List<DescribeBalanceResponse.Move> moves,
            List<DescribeBalanceResponse.Unmet> unmetPreferences) {
        /** The broker with this id, unless it never registered or its decommission has ended. */
        public Optional<Broker> broker(int id) {
            return brokers.stream().filter(broker -> broker.id() == id).findFirst();
        }
    }

    public Status status() {
        return client.retrying(
                () -> status(client.call(DescribeBalanceRequest.builder().build())));
    }

    Status status(DescribeBalanceResponse response) {
        client.check(
                response.errorCode(),
                "describing the brokers",
                response.errorMessage(),
                Operation.DESCRIBE.onCluster());
        return new Status(
                response.metadataLeaderId(),
                response.automatic(),
                response.rebalancing(),
                response.brokers().stream()
                        .map(Balancing::broker)
                        .sorted(Comparator.comparingInt(Broker::id))
                        .toList(),
                response.moveCount(),
                response.moveBytesDone(),
                response.moveBytesTotal(),
                response.moves(),
                response.unmetPreferences());
    }

    private static Broker broker(DescribeBalanceResponse.Broker broker) {
        return new Broker(
                broker.brokerId(),
                new HostPort(broker.host(), broker.port()),
                broker.rack(),
                state(broker.state()),
                broker.alive(),
                broker.metadataVoter(),
                broker.replicas(),
                broker.leaders(),
                broker.bytes(),
                broker.freeBytes(),
                broker.totalBytes(),
                broker.bytesToMove(),
                broker.blocker(),
                broker.missingSpace());
    }

    /** Starts a decommission, or with {@code validateOnly} checks that it could start. Returns the broker's previous state. */
    public BrokerState decommission(int id, boolean validateOnly) {
        // The client may be connected to the broker that leaves, and must know the others by then.
        client.retry(() -> client.metadata(List.of(), false));
        return setState(id, BrokerState.DECOMMISSIONING, ANY_STATE, validateOnly, "decommissioning broker " + id);
    }

    /** Cancels a decommission, and refuses a broker in maintenance. Returns the previous state. */
    public BrokerState cancelDecommission(int id) {
        return setState(
                id,
                BrokerState.ACTIVE,
                BrokerState.DECOMMISSIONING.code(),
                false,
                "cancelling the decommission of broker " + id);
    }

    /** Starts or ends maintenance, and refuses a broker that is being decommissioned. Returns the previous state. */
    public BrokerState maintenance(int id, boolean on) {
        BrokerState from = on ? BrokerState.ACTIVE : BrokerState.MAINTENANCE;
        BrokerState to = on ? BrokerState.MAINTENANCE : BrokerState.ACTIVE;
        return setState(id, to, from.code(), false, (on ? "starting" : "ending") + " maintenance of broker " + id);
    }

    private BrokerState setState(int id, BrokerState state, byte expected, boolean validateOnly, String doing) {
        SetBrokerStateRequest request = new SetBrokerStateRequest(id, state.code(), expected, validateOnly);
        return client.retrying(() -> {
            SetBrokerStateResponse response = client.call(request);
            if (response.errorCode() == ErrorCode.BROKER_ID_NOT_REGISTERED.code()) {
                List<Integer> ids = status().brokers().stream().map(Broker::id).toList();
                ClientException.check(response.errorCode(), doing, "there is no such broker; the brokers are " + ids);
            }
            client.check(response.errorCode(), doing, response.errorMessage(), Operation.ALTER.onCluster());
            return state(response.previousState());
        });
    }

    /**
     * Plans the moves that even out the cluster, and starts them unless this is a dry run. Lists the first thousand.
     *
     * @param unpin whether to move partitions that users placed too, now and later
     */
    public RebalanceResponse rebalance(boolean dryRun, boolean unpin) {
        RebalanceRequest request =
                RebalanceRequest.builder().dryRun(dryRun).unpin(unpin).build();
        return client.retrying(() -> {
            RebalanceResponse response = client.call(request);
            client.check(
                    response.errorCode(), "planning a rebalance", response.errorMessage(), Operation.ALTER.onCluster());
            return response;
        });
    }

    private static BrokerState state(byte code) {
        return BrokerState.of(code)
                .orElseThrow(() -> ClientException.fatal("the cluster reports the unknown broker state " + code
                        + "; use a newer release of this program"));
    }
}
