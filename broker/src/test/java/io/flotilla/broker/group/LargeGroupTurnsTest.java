package io.flotilla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.consumer.Caller;
import io.flotilla.broker.group.consumer.ConsumerGroups;
import io.flotilla.broker.group.consumer.ConsumerSettings;
import io.flotilla.broker.group.share.ShareGroups;
import io.flotilla.broker.group.share.ShareRules;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.regex.RegexWorkers;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A deployment's joins reach the coordinator together from other loops. Each costs 2 ms of the test's time. */
class LargeGroupTurnsTest {
    private static final int MEMBERS = 200;

    /** How many of the deployment's joins others may wait for: those of a few passes. */
    private static final int FEW = 20;

    private static final int SESSION_MS = 45_000;
    private static final List<String> TOPICS = List.of("t");
    private static final BrokerConfig CONFIG = BrokerConfig.of(Map.of("node.id", "1"));

    enum Type {
        CONSUMER,
        SHARE
    }

    private final ShareRules shareRules =
            new ShareRules(new GroupConfigs(CONFIG), MEMBERS + 1, new Metrics().counter("rebalances", "Assignments"));
    private final TestCoordinators bed = new TestCoordinators(metadata -> new GroupPlugins(
            metadata::image,
            Futures::done,
            Runnable::run,
            Recoveries.NONE,
            LogBounds.NONE,
            List.of(
                    context -> new ConsumerGroups(context, ConsumerSettings.of(CONFIG)),
                    context -> new ShareGroups(context, shareRules, id -> Futures.done()))));
    private final TestLoop loop = bed.loop;
    private final Caller caller = new Caller(
            "client", "/host", true, topic -> true, new RegexWorkers(Runnable::run).client("User:a", "host"));

    /** The members whose joins have run, in order. */
    private final List<Integer> joined = new ArrayList<>();

    /** All groups share one partition. */
    @BeforeEach
    void lead() {
        bed.metadata.addTopic("t", 4);
        bed.leadTopic(1);
        loop.takeTurns();
    }

    private Outcome<?> heartbeat(GroupMachine machine, Type type, String group, String member, int epoch) {
        if (type == Type.SHARE) {
            return machine.type(ShareGroups.class)
                    .heartbeat(
                            new ShareGroupHeartbeatRequest(group, member, epoch, null, TOPICS),
                            "client",
                            "/host",
                            true);
        }
        ConsumerGroupHeartbeatRequest request = ConsumerGroupHeartbeatRequest.builder()
                .groupId(group)
                .memberId(member)
                .memberEpoch(epoch)
                .rebalanceTimeoutMs(SESSION_MS)
                .subscribedTopicNames(TOPICS)
                .topicPartitions(List.of())
                .build();
        return machine.type(ConsumerGroups.class).heartbeat(request, member, caller);
    }

    private List<CompletableFuture<?>> deploy(Type type) {
        return IntStream.range(0, MEMBERS)
                .<CompletableFuture<?>>mapToObj(number -> bed.groups.submit("large", machine -> {
                    loop.work(2);
                    joined.add(number);
                    return heartbeat(machine, type, "large", "m" + number, 0);
                }))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void raftProducesAndOtherGroupsDoNotWaitForIt(Type type) {
        List<CompletableFuture<?>> joins = deploy(type);
        List<CompletableFuture<Integer>> joinsBefore = List.of(
                CompletableFuture.supplyAsync(joined::size, loop),
                CompletableFuture.supplyAsync(joined::size, loop.forClients("produces")),
                bed.groups
                        .submit("small", machine -> heartbeat(machine, type, "small", "m", 0))
                        .thenApply(response -> joined.size()),
                bed.groups
                        .read("idle", machine -> machine.fetchAll("idle", false))
                        .thenApply(offsets -> joined.size()));
        loop.run();

        assertThat(joinsBefore)
                .allSatisfy(count -> assertThat(count.getNow(MEMBERS)).isLessThan(FEW));
        assertThat(joined).hasSize(MEMBERS).isSorted();
        assertThat(joins).allSatisfy(join -> assertThat(join).isCompleted());
    }

    @ParameterizedTest
    @EnumSource
    void aSessionDoesNotExpireWhileItsHeartbeatWaits(Type type) {
        CompletableFuture<Integer> epoch = bed.groups
                .submit("large", machine -> heartbeat(machine, type, "large", "old", 0))
                .thenApply(response -> response instanceof ShareGroupHeartbeatResponse share
                        ? share.memberEpoch()
                        : ((ConsumerGroupHeartbeatResponse) response).memberEpoch());
        loop.advance(SESSION_MS - 1);
        deploy(type);
        CompletableFuture<?> inTime =
                bed.groups.submit("large", machine -> heartbeat(machine, type, "large", "old", epoch.join()));
        loop.pass();
        loop.fireTimers(1);
        loop.run();

        assertThat(inTime).isCompleted();
    }

    @ParameterizedTest
    @EnumSource
    void joinsThatWaitWhenTheCoordinatorResignsNeverRun(Type type) {
        List<CompletableFuture<?>> joins = deploy(type);
        loop.pass();
        bed.partitions.get(0).resign();

        assertThat(joined).hasSizeBetween(1, FEW);
        assertThat(joins.subList(FEW, MEMBERS))
                .extracting(join -> join.<ErrorCode>handle((response, failure) -> CoordinatorException.errorOf(failure))
                        .getNow(null))
                .containsOnly(ErrorCode.NOT_COORDINATOR);
    }
}
