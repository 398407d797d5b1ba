package io.flotilla.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.api.internal.ProducerIdBlockHandler;
import io.flotilla.broker.api.internal.RegisterBrokerHandler;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.Controllers;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.controller.budget.MetadataBudget;
import io.flotilla.broker.coordinator.LedPartition;
import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.ControllerChannel;
import io.flotilla.broker.metadata.MetadataFollower;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TestLiveness;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.quota.TestQuotas;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import io.flotilla.wire.message.RegisterBrokerResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Broker 0 of a cluster of three, as its handlers see it: a real metadata state machine on a log in memory, the image that
 * follows it, announced leaders, and brokers that live and die as the test says. Broker 0 leads the metadata.
 */
public final class AdminFixture {
    final BrokerConfig config;
    public final TestLoop loop = new TestLoop();
    final TestLiveness liveness = new TestLiveness(0, 100);
    final Leaders leaders = new Leaders();
    final MetadataFollower metadata = new MetadataFollower(loop);
    final MachineHost<ClusterController> host;
    public final TestPartition log;
    final SourceTopics sources = new SourceTopics(group -> CompletableFuture.completedFuture(List.of()));
    final CordonTargets cordons = new CordonTargets(() -> CompletableFuture.completedFuture(new TreeMap<>()));
    final PauseGuard pauses = new PauseGuard(
            group -> CompletableFuture.completedFuture(
                    DescribeGroupPauseResponse.builder().build()),
            new TestMetadata(),
            new TestLoop());
    final BrokerLoggers loggers = new BrokerLoggers(0, Optional.empty());
    final MetadataLeader leader;
    final ClusterView view;
    /** Requests that this broker made of the metadata leader. */
    public final List<ApiMessage> asked = new ArrayList<>();

    public AdminFixture() {
        this(Map.of());
    }

    AdminFixture(Map<String, String> properties) {
        Map<String, String> all = new TreeMap<>(properties);
        all.put("node.id", "0");
        all.put("controller.quorum.voters", "0@127.0.0.1:9092,1@b:1,2@c:1");
        config = BrokerConfig.of(all);
        host = new MachineHost<>(
                "metadata",
                (term, timers, maxBatchBytes) -> new ClusterController(
                        term,
                        timers,
                        config,
                        List.of(GroupCoordinators.topic(config)),
                        liveness,
                        new SplittableRandom(1),
                        null,
                        List::of,
                        false,
                        1,
                        metadata.loader(),
                        new MetadataBudget(MemoryPlan.fixed(() -> 0), config)),
                loop);
        log = new TestPartition(loop, both(metadata, host));
        leader = new MetadataLeader(host);
        Leaders prompt = new Leaders();
        metadata.subscribe(image -> image.topics().forEach(topic -> {
            for (int i = 0; i < topic.partitions(); i++) {
                prompt.set(new PartitionId(topic.id(), i), 0, 1);
            }
        }));
        elected = new NewLeaders(
                new ClusterView(new BrokerInfo(0, "self", 9092, null), metadata, prompt, liveness), loop);
        view = new ClusterView(new BrokerInfo(0, "self", 9092, null), metadata, leaders, liveness);
        log.lead();
        leaders.set(PartitionId.METADATA, 0, 1);
        for (int id = 0; id < 3; id++) {
            liveness.connected(id, 100);
            register(id);
        }
    }

    private void register(int id) {
        RegisterBrokerResponse response = ask(
                new RegisterBrokerHandler(leader),
                ApiKey.REGISTER_BROKER.highestVersion(),
                Controllers.heldAtFloor()
                        .brokerId(id)
                        .incarnation(100)
                        .host("host-" + id)
                        .port(9092)
                        .rack("rack-" + id)
                        .build());
        assertThat(response.errorMessage()).isNull();
    }

    private static ReplicaListener both(ReplicaListener one, ReplicaListener other) {
        return new ReplicaListener() {
            @Override
            public void leading(LedPartition partition) {
                one.leading(partition);
                other.leading(partition);
            }

            @Override
            public void notLeading() {
                one.notLeading();
                other.notLeading();
            }

            @Override
            public void committed(LedPartition partition, long highWatermark) {
                one.committed(partition, highWatermark);
                other.committed(partition, highWatermark);
            }
        };
    }

    /** New partitions have leaders at once. */
    final NewLeaders elected;

    MetadataImage image() {
        return metadata.image();
    }

    /** Creates a topic and announces the preferred leader of each partition, in term 5. */
    TopicInfo create(String name, int partitions, int factor) {
        TopicInfo topic = createWithoutLeaders(name, partitions, factor);
        for (int i = 0; i < topic.partitions(); i++) {
            leaders.set(new PartitionId(topic.id(), i), topic.replicas().get(i).get(0), 5);
        }
        return topic;
    }

    TopicInfo createWithoutLeaders(String name, int partitions, int factor) {
        CreateTopicsResponse response = ask(
                new CreateTopicsHandler(leader, elected, TestQuotas.NONE),
                7,
                CreateTopicsRequest.builder()
                        .topics(List.of(CreateTopicsRequest.Topic.builder()
                                .name(name)
                                .numPartitions(partitions)
                                .replicationFactor((short) factor)
                                .build()))
                        .build());
        assertThat(response.topics().get(0).errorMessage()).isNull();
        return image().topic(name);
    }

    public RequestContext context(int version) {
        return new RequestContext(loop, (short) version, "test", "127.0.0.1", 1, 0, false);
    }

    /** Answers as the dispatcher would, and checks that both messages can be written in this version. */
    public <Q extends ApiMessage, R extends ApiMessage> R ask(Handler<Q, R> handler, int version, Q request) {
        assertWritable(request, (short) version);
        CompletableFuture<R> answer = handler.handle(context(version), request);
        loop.advance(10);
        assertThat(answer).as("the answer of %s", handler.api()).isDone();
        R response;
        try {
            response = answer.join();
        } catch (CompletionException e) {
            ApiException expected = (ApiException) e.getCause();
            response = handler.error(context(version), request, expected.error(), expected.getMessage());
        }
        assertWritable(response, (short) version);
        return response;
    }

    static void assertWritable(ApiMessage message, short version) {
        ByteBuf out = Unpooled.buffer();
        message.write(out, version);
        assertThat(out.readableBytes()).isEqualTo(message.size(version));
    }

    /** The way to the metadata leader, which is here. */
    public ControllerChannel channel() {
        Map<ApiKey, Handler<?, ?>> handlers = new LinkedHashMap<>();
        for (Handler<?, ?> handler : List.of(
                new CreateTopicsHandler(leader, elected, TestQuotas.NONE),
                new RegisterBrokerHandler(leader),
                new ProducerIdBlockHandler(leader, loop))) {
            handlers.put(handler.api(), handler);
        }
        return new ControllerChannel() {
            @Override
            @SuppressWarnings("unchecked")
            public <R extends ApiMessage> CompletableFuture<R> ask(ApiKey api, ApiMessage request) {
                asked.add(request);
                return ((Handler<ApiMessage, R>) handlers.get(api)).handle(context(api.highestVersion()), request);
            }
        };
    }

    /** Nobody leads the metadata. */
    public static ControllerChannel noController() {
        return new ControllerChannel() {
            @Override
            public <R extends ApiMessage> CompletableFuture<R> ask(ApiKey api, ApiMessage request) {
                return CompletableFuture.failedFuture(new ApiException(ErrorCode.NOT_CONTROLLER, "nobody leads"));
            }
        };
    }
}
