package io.flotilla.sim.deposed;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.BrokerApis;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.security.AclCluster;
import io.flotilla.sim.security.RequiredRights;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.TransferLeaderRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Three brokers with all partitions. One leads them all, and can be cut off from the other two. Clients reach every broker throughout. */
final class DeposedCluster {
    static final int OLD_LEADER = 1;
    static final String METADATA = "__cluster_metadata-0";

    private static final int OTHER = 2;
    private static final int CONTROLLER = 4;
    private static final int TIMEOUT_MS = 20_000;

    /** The old leader's clock runs this much slower, which gives its successors time to commit before it notices. */
    private static final double DRIFT = -0.8;

    private static final Map<String, String> PROPERTIES = Map.of(
            "auto.leader.rebalance.enable", "false",
            "authorizer.class.name", AuthorizerProperties.STANDARD,
            "super.users", "User:ANONYMOUS",
            "inter.broker.secret", "known-to-the-brokers-only",
            "group.initial.rebalance.delay.ms", "0",
            "remote.log.storage.system.enable", "true",
            "remote.storage.url", "s3://simulated",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "share.coordinator.state.topic.num.partitions", "1");

    final CalmCluster calm;
    private final boolean hasOwnController;
    private int clients;
    private boolean isCut;

    /** @param ownController whether a fourth broker, which all others reach throughout, alone votes on the metadata */
    DeposedCluster(boolean ownController) {
        Map<String, String> properties = new HashMap<>(PROPERTIES);
        if (ownController) {
            properties.put("controller.quorum.voters", CONTROLLER + "@" + SimBroker.host(CONTROLLER) + ":9092");
        }
        hasOwnController = ownController;
        calm = new CalmCluster(properties);
        calm.addObjectStore();
        calm.start(size());
    }

    private int size() {
        return hasOwnController ? CONTROLLER : 3;
    }

    /** Creates a topic with one partition and three replicas, and returns its id. */
    UUID createTopic(String name, Map<String, String> settings) {
        UUID id = succeed(METADATA, creation(name, 3)).topics().get(0).topicId();
        if (!settings.isEmpty()) {
            succeed(METADATA, ConfigRequests.topic(name, settings));
        }
        return id;
    }

    static CreateTopicsRequest creation(String name, int replicas) {
        var topic =
                CreateTopicsRequest.Topic.builder().name(name).numPartitions(1).replicationFactor((short) replicas);
        return new CreateTopicsRequest(List.of(topic.build()), 0, false);
    }

    void produce(String topic, UUID id) {
        succeed(topic + "-0", () -> RequiredRights.produce(new RequiredRights.Target(topic, id), false));
    }

    /** Makes the old leader lead all partitions that it votes in. */
    void moveLeaders() {
        if (hasOwnController) {
            calm.image(CONTROLLER).topics().forEach(topic -> calm.reassign(topic.name(), 1, 2, 3));
            calm.runUntil(() -> replicas(CONTROLLER).size() == 1);
        }
        for (Replica replica : replicas(OLD_LEADER)) {
            if (hasOwnController && replica.name().equals(METADATA)) {
                continue;
            }
            PartitionId id = replica.id();
            for (int attempt = 0; leaderOf(replica.name()) != OLD_LEADER; attempt++) {
                assertThat(attempt).as("attempts to move %s", replica.name()).isLessThan(20);
                var transfer = new TransferLeaderRequest(id.topicId(), id.partition(), OLD_LEADER, false, "test");
                calm.await(ask(leaderOf(replica.name()), transfer, response -> response));
                calm.run(100);
            }
        }
    }

    /** Cuts the old leader's links to its peers, and waits until they lead everything. */
    void cutOff() {
        calm.broker(OLD_LEADER).process().setDrift(DRIFT);
        for (int peer : List.of(2, 3)) {
            calm.network.block(SimBroker.host(OLD_LEADER), SimBroker.host(peer));
            calm.network.block(SimBroker.host(peer), SimBroker.host(OLD_LEADER));
        }
        isCut = true;
        replicas(OTHER).forEach(replica -> leaderOf(replica.name()));
    }

    /** Returns the partitions that a broker believes it leads. */
    List<String> ledBy(int broker) {
        return replicas(broker).stream()
                .filter(Replica::isLeading)
                .map(Replica::name)
                .toList();
    }

    List<Replica> replicas(int broker) {
        return List.copyOf(calm.broker(broker).broker().replicas().all());
    }

    /** Waits for a partition's real leader. */
    int leaderOf(String partition) {
        Supplier<OptionalInt> leader = () -> IntStream.rangeClosed(isCut ? OTHER : OLD_LEADER, size())
                .filter(broker -> ledBy(broker).contains(partition))
                .findFirst();
        calm.runUntil(() -> leader.get().isPresent());
        return leader.get().orElseThrow();
    }

    /** Repeats a request at a partition's real leader until it succeeds. */
    <R extends ApiMessage> R succeed(String partition, ApiRequest<R> request) {
        return succeed(partition, () -> request);
    }

    private <R extends ApiMessage> R succeed(String partition, Supplier<ApiRequest<R>> request) {
        for (int attempt = 0; ; attempt++) {
            R response = calm.await(ask(leaderOf(partition), request.get(), answer -> answer));
            if (AclCluster.errors(response).isEmpty()) {
                return response;
            }
            assertThat(attempt).as("attempts until %s", response).isLessThan(50);
            calm.run(50);
        }
    }

    /** Sends a probe, and completes with its answer. */
    <R extends ApiMessage> CompletableFuture<Object> ask(int broker, Probe<R> probe) {
        return ask(
                broker,
                probe.request().get(),
                response -> response == null
                        ? ErrorCode.REQUEST_TIMED_OUT
                        : AclCluster.errors(response).stream()
                                .<Object>map(error -> error)
                                .findFirst()
                                .orElseGet(() -> probe.view().apply(response)));
    }

    /** Each request gets a connection of its own, so that it waits for no other. That stays open, which keeps share sessions. */
    @SuppressWarnings("unchecked") // An API answers with its own response.
    private <R extends ApiMessage, T> CompletableFuture<T> ask(int broker, ApiRequest<R> request, Function<R, T> view) {
        ApiKey api = ApiKey.of(request.apiKey()).orElseThrow();
        if (api.isPrivate() && !api.forCommands()) {
            return BrokerApis.askItself(calm.broker(broker).broker(), broker, request)
                    .thenApply(response -> view.apply((R) response));
        }
        SimClient client = new SimClient("client-" + clients++, "10.0.1.3", calm.world, calm.network);
        CompletableFuture<T> answer = new CompletableFuture<>();
        client.after(
                0,
                () -> client.call(
                        broker,
                        request,
                        version(api),
                        ApiMessage.class,
                        TIMEOUT_MS,
                        response -> answer.complete(view.apply((R) response))));
        return answer;
    }

    private static short version(ApiKey api) {
        return switch (api) {
            case OFFSET_COMMIT -> PlainRequests.COMMIT_VERSION;
            case OFFSET_FETCH -> PlainRequests.OFFSET_FETCH_VERSION;
            case ADD_PARTITIONS_TO_TXN -> 3; // The last one that producers send.
            default -> api.highestVersion();
        };
    }
}
