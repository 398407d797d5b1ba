package io.flotilla.sim;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The steps that an operator takes in scripted simulations. Each lets time pass until it is done. */
@NullMarked
public class ScriptedCluster {
    static final int TIMEOUT_MS = 15_000;

    final SimWorld world;
    final SimCluster cluster;
    final SimClient client;

    ScriptedCluster(SimNetwork network, SimCluster cluster) {
        this(network, cluster, Subnet.PRIMARY);
    }

    ScriptedCluster(SimNetwork network, SimCluster cluster, Subnet subnet) {
        this.world = network.world();
        this.cluster = cluster;
        this.client = new SimClient("operator", "10.0.1.1", subnet, world, network);
    }

    /** Starts all brokers, and restarts those that ask for it, until every replica votes. */
    void heal() {
        heal(() -> {});
    }

    /** @param operator acts once a second until then, and may let time pass */
    void heal(Runnable operator) {
        for (int second = 0; cluster.ailing() != null; second++) {
            if (second == Simulation.PATIENCE_SECONDS) {
                throw new SimulationFailure("the cluster does not heal: " + cluster.ailing(), null);
            }
            stopBrokersThatAsk();
            operator.run();
            cluster.all().forEach(SimBroker::start);
            pass(1_000);
        }
    }

    void stopBrokersThatAsk() {
        cluster.running().stream().filter(ScriptedCluster::asksForRestart).forEach(SimBroker::stop);
    }

    /** Whether a running broker must restart to replace its superseded metadata. */
    public static boolean asksForRestart(SimBroker broker) {
        Replica metadata = broker.broker().replicas().metadata();
        return metadata != null && metadata.isFailed() && metadata.failure().contains("Restart this broker");
    }

    /** Forces a group to continue from one broker's replica, and returns the new term. */
    int force(SimBroker broker, Replica replica) {
        PartitionId id = replica.id();
        cluster.oracle().rebase(id, replica.log().committedIndex());
        var request = new ForceReplicaRequest(
                id.topicId(), id.partition(), replica.term(), replica.log().lastIndex(), 0);
        ForceReplicaResponse response = call(broker, request, ForceReplicaResponse.class);
        if (response == null || response.errorCode() != ErrorCode.NONE.code()) {
            throw new SimulationFailure("the recovery of " + replica.name() + " failed: " + response, null);
        }
        return response.term();
    }

    <R extends ApiMessage> @Nullable R call(SimBroker broker, ApiMessage request, Class<R> type) {
        return call(broker, request, type, response -> response);
    }

    /** Returns null without a response. A response's records are valid only within {@code reader}. */
    <R extends ApiMessage, T> @Nullable T call(
            SimBroker broker, ApiMessage request, Class<R> type, Function<R, @Nullable T> reader) {
        short version = request instanceof OffsetCommitRequest
                ? PlainRequests.COMMIT_VERSION
                : request instanceof OffsetFetchRequest
                        ? PlainRequests.OFFSET_FETCH_VERSION
                        : ApiKey.of(request.apiKey()).orElseThrow().highestVersion();
        CompletableFuture<@Nullable T> answer = new CompletableFuture<>();
        client.after(0, () -> {
            client.disconnect(broker.id());
            client.call(
                    broker.id(),
                    request,
                    version,
                    type,
                    TIMEOUT_MS,
                    response -> answer.complete(response == null ? null : reader.apply(response)));
        });
        await(answer::isDone, "a request does not end");
        return answer.join();
    }

    void configure(IncrementalAlterConfigsRequest request) {
        insist(
                request,
                IncrementalAlterConfigsResponse.class,
                response -> response.responses().get(0).errorCode());
    }

    /** Asks the brokers in turn, until one succeeds. */
    <R extends ApiMessage> R insist(ApiMessage request, Class<R> type, ToIntFunction<R> errorOf) {
        R response = null;
        for (int attempt = 0; attempt < 10 * Simulation.PATIENCE_SECONDS; attempt++) {
            response = call(cluster.broker(1 + attempt % cluster.size()), request, type);
            if (response != null && errorOf.applyAsInt(response) == ErrorCode.NONE.code()) {
                return response;
            }
            pass(100);
        }
        throw new SimulationFailure("the operator's request keeps failing: " + response, null);
    }

    /** Returns the time on the operator's clock, in milliseconds since 1970. */
    long millis() {
        return client.process().millis();
    }

    void pass(long ms) {
        long end = world.now() + ms * SimWorld.MILLIS;
        await(() -> world.now() >= end, "time stands still");
    }

    void await(BooleanSupplier goal, String otherwise) {
        world.runUntil(goal, Simulation.PATIENCE_SECONDS, () -> otherwise);
    }
}
