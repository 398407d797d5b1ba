package io.flotilla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.consumer.Caller;
import io.flotilla.broker.group.consumer.ConsumerGroups;
import io.flotilla.broker.group.consumer.ConsumerSettings;
import io.flotilla.broker.group.share.ShareGroups;
import io.flotilla.broker.group.share.ShareRules;
import io.flotilla.broker.group.streams.StreamsGroups;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.regex.RegexWorkers;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest.OwnedTopic;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.TaskIds;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Bounds what a coordinator allocates for each member of an application that starts and stops, with its assignments. A member of a large
 * group may cost only a little more than one of a small group. Lower a bound when you make something cheaper.
 */
@Tag("ci")
class DeploymentRatchetTest {
    private static final String GROUP = "g";
    private static final int WAVES = 4;
    private static final List<String> TOPICS =
            IntStream.range(0, 40).mapToObj(n -> "orders.region-" + n).toList();

    enum Application {
        CONSUMERS(200),
        STATIC_CONSUMERS_WITH_UNLIKE_TOPICS(190),
        CONSUMERS_WITH_EXPRESSIONS(150),
        CONSUMERS_BEFORE_THEIR_TOPICS_EXIST(160),
        SHARE_CONSUMERS(200),
        STREAMS(520);

        final long maxKibPerMember;

        Application(long maxKibPerMember) {
            this.maxKibPerMember = maxKibPerMember;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMemberCostsAboutTheSameInAGroupOfTenTimesTheSize(Application application) {
        new Deployment(application, 40).kibPerMember(); // Loads the classes.
        long small = new Deployment(application, 200).kibPerMember();
        long large = new Deployment(application, 2_000).kibPerMember();

        assertThat(large).isLessThanOrEqualTo(small * 5 / 4).isLessThanOrEqualTo(application.maxKibPerMember);
    }

    /** One coordinator in virtual time. The topics have as many partitions as the group has members. */
    private static final class Deployment {
        private final TestLoop loop = new TestLoop();
        private final TestMetadata metadata = new TestMetadata();
        private final RegexWorkers regexes = new RegexWorkers(loop);
        private final Application application;
        private final int size;
        private final MachineHost<GroupMachine> host;

        Deployment(Application application, int size) {
            this.application = application;
            this.size = size;
            if (hasTopics()) {
                TOPICS.forEach(topic -> metadata.addTopic(topic, size / TOPICS.size()));
            }
            BrokerConfig config =
                    BrokerConfig.of(Map.of("node.id", "1", "group.streams.initial.rebalance.delay.ms", "0"));
            GroupConfigs configs = new GroupConfigs(config);
            Counter rebalances = new Metrics().counter("rebalances", "Assignments");
            GroupPlugins plugins = new GroupPlugins(
                    metadata::image,
                    Futures::done,
                    loop,
                    Recoveries.NONE,
                    LogBounds.NONE,
                    List.of(
                            context -> new ConsumerGroups(context, ConsumerSettings.of(config)),
                            context -> new ShareGroups(context, new ShareRules(configs, size, rebalances), null),
                            context -> new StreamsGroups(
                                    context, configs, size, rebalances, logs -> new CompletableFuture<>())));
            GroupSettings settings = GroupSettings.of(config, () -> 3_600_000, () -> false);
            host = new MachineHost<>(
                    "offsets-0",
                    (term, timers, maxBatchBytes) -> new GroupMachine(
                            settings, loop, null, timers, maxBatchBytes, TestMemory.create(loop), plugins),
                    loop);
            new TestPartition(loop, host).lead();
        }

        private boolean hasTopics() {
            return application != Application.CONSUMERS_BEFORE_THEIR_TOPICS_EXIST;
        }

        long kibPerMember() {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            List<Member> members = new ArrayList<>();
            for (int round = 0; round < WAVES + 4; round++) {
                for (int i = 0; round < WAVES && i < size / WAVES; i++) {
                    members.add(new Member(members.size()));
                }
                members.forEach(Member::heartbeat);
                loop.advance(1_000);
            }
            assertThat(ask(GroupMachine::list)).extracting(ListedGroup::state).containsExactly("Stable");
            assertThat(members.stream().mapToInt(member -> member.held).sum()).isEqualTo(hasTopics() ? size : 0);
            for (Member member : members) {
                member.epoch = -1;
                member.heartbeat();
                loop.advance(member.number % (size / WAVES) == 0 ? 1_000 : 0);
            }
            assertThat(ask(GroupMachine::list)).extracting(ListedGroup::state).containsExactly("Empty");
            return (threads.getCurrentThreadAllocatedBytes() - before) / size / 1024;
        }

        private <R> R ask(Function<GroupMachine, Outcome<R>> command) {
            CompletableFuture<R> response = host.submit(command);
            loop.advance(0);
            return response.getNow(null);
        }

        /** Takes each assignment at once, and reports it with its next heartbeat. */
        private final class Member {
            final int number;
            final String id;
            int epoch;
            int held;
            List<OwnedTopic> partitions = List.of();
            List<TaskIds> tasks = List.of();

            Member(int number) {
                this.number = number;
                this.id = "member-" + number;
            }

            void heartbeat() {
                switch (application) {
                    case SHARE_CONSUMERS -> shareHeartbeat();
                    case STREAMS -> streamsHeartbeat();
                    default -> consumerHeartbeat();
                }
            }

            private void consumerHeartbeat() {
                var request = ConsumerGroupHeartbeatRequest.builder()
                        .groupId(GROUP)
                        .memberId(id)
                        .memberEpoch(epoch)
                        .topicPartitions(partitions);
                if (epoch == 0) {
                    subscribe(request.rebalanceTimeoutMs(60_000));
                }
                Caller caller = new Caller("client", "/host", true, topic -> true, regexes.client("User:a", "host"));
                var response =
                        ask(machine -> machine.type(ConsumerGroups.class).heartbeat(request.build(), id, caller));
                epoch = response.memberEpoch();
                if (response.assignment() != null) {
                    partitions = response.assignment().topicPartitions().stream()
                            .map(topic -> new OwnedTopic(topic.topicId(), topic.partitions()))
                            .toList();
                    held = partitions.stream()
                            .mapToInt(topic -> topic.partitions().size())
                            .sum();
                }
            }

            private void subscribe(ConsumerGroupHeartbeatRequest.Builder request) {
                Random random = new Random(number);
                switch (application) {
                    case STATIC_CONSUMERS_WITH_UNLIKE_TOPICS ->
                        request.instanceId("pod-" + number)
                                .subscribedTopicNames(TOPICS.stream()
                                        .filter(topic -> random.nextBoolean())
                                        .toList());
                    case CONSUMERS_WITH_EXPRESSIONS -> request.subscribedTopicRegex("orders.*" + number % 10);
                    default -> request.subscribedTopicNames(TOPICS);
                }
            }

            private void shareHeartbeat() {
                var request = new ShareGroupHeartbeatRequest(GROUP, id, epoch, null, epoch == 0 ? TOPICS : null);
                var response =
                        ask(machine -> machine.type(ShareGroups.class).heartbeat(request, "client", "/host", true));
                epoch = response.memberEpoch();
                if (response.assignment() != null) {
                    held = response.assignment().topicPartitions().stream()
                            .mapToInt(topic -> topic.partitions().size())
                            .sum();
                }
            }

            private void streamsHeartbeat() {
                var request = StreamsGroupHeartbeatRequest.builder()
                        .groupId(GROUP)
                        .memberId(id)
                        .memberEpoch(epoch)
                        .activeTasks(tasks)
                        .standbyTasks(List.of())
                        .warmupTasks(List.of());
                if (epoch == 0) {
                    List<Subtopology> subtopologies = TOPICS.stream()
                            .map(topic -> Subtopology.builder()
                                    .subtopologyId(topic)
                                    .sourceTopics(List.of(topic))
                                    .build())
                            .toList();
                    request.topology(new StreamsGroupHeartbeatRequest.Topology(0, subtopologies))
                            .processId("process-" + number / 4)
                            .rebalanceTimeoutMs(60_000);
                }
                var caller = new StreamsGroups.Caller("client", "/host", 0, topic -> true);
                var response = ask(machine -> machine.type(StreamsGroups.class).heartbeat(request.build(), caller))
                        .response()
                        .build();
                epoch = response.memberEpoch();
                if (response.activeTasks() != null) {
                    tasks = response.activeTasks().stream()
                            .map(ids -> new TaskIds(ids.subtopologyId(), ids.partitions()))
                            .toList();
                    held = tasks.stream()
                            .mapToInt(ids -> ids.partitions().size())
                            .sum();
                }
            }
        }
    }
}
