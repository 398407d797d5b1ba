package io.flotilla.sim.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Partition;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.CoordinatorCalls;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.workloads.share.QueueWorker;
import io.flotilla.sim.workloads.share.QueueWorker.Delivery;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.DeleteShareGroupOffsetsRequest;
import io.flotilla.wire.message.DeleteShareGroupOffsetsResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where queues and consumer groups start, through whole brokers. */
@NullMarked
class GroupStartTest {
    private static final int BROKERS = 3;
    private static final String GROUP = "group";
    private static final String OFFSETS = "__consumer_offsets-0";

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster(
            Map.of("offsets.topic.num.partitions", "1", "share.coordinator.state.topic.num.partitions", "1"));
    private final SimClient client = new SimClient("member", "10.0.1.3", cluster.world, cluster.network);
    private final CoordinatorCalls coordinator =
            new CoordinatorCalls(client, new Directory(client, BROKERS), CoordinatorCalls.GROUP, GROUP);

    @BeforeEach
    void start() {
        cluster.start(BROKERS);
    }

    /** A first member subscribes and fetches nothing. The worker comes once all jobs are written. */
    @Nested
    class Queues {
        private static final String JOBS = "jobs";

        @Test
        void getAllJobsOfATopicThatIsCreatedAfterTheySubscribed() {
            subscribe();
            cluster.createTopic(JOBS, 1, 2, 3);
            write(JOBS, "first", "last");

            assertThat(work()).containsExactly("first", "last");
        }

        @Test
        void alsoIfTheyWereStoppedMeanwhile() {
            subscribe();
            leave();
            cluster.createTopic(JOBS, 1, 2, 3);
            write(JOBS, "first", "last");

            assertThat(work()).containsExactly("first", "last");
        }

        @Test
        void getTheJobsBetweenTheirSubscriptionAndTheirFirstFetch() {
            cluster.createTopic(JOBS, 1, 2, 3);
            write(JOBS, "older");
            subscribe();
            write(JOBS, "first", "last");

            assertThat(work()).containsExactly("first", "last");
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void getExactlyTheLaterJobsOfALeaderThatWasAwayWhenTheyBegan(boolean hasOlderJobs) {
            offset("none"); // Creates the coordinator.
            int away = 1 + cluster.leaderOf(OFFSETS) % BROKERS;
            cluster.createTopic(JOBS, away);
            if (hasOlderJobs) {
                write(JOBS, "older");
            }
            cluster.runUntil(() -> cluster.leaderOf(JOBS + "-0") == away);
            cluster.run(1_000);
            cluster.broker(away).kill();
            subscribe();
            cluster.run(10_000);
            cluster.broker(away).start();
            write(JOBS, "first", "last");

            assertThat(work()).containsExactly("first", "last");
        }

        @Test
        void getOlderJobsTooWithEarliest() {
            resetTo("earliest");
            cluster.createTopic(JOBS, 1, 2, 3);
            write(JOBS, "older");
            subscribe();
            write(JOBS, "last");

            assertThat(work()).containsExactly("older", "last");
        }

        @Test
        void getRecentJobsTooWithADuration() {
            resetTo("by_duration:PT15S");
            cluster.createTopic(JOBS, 1, 2, 3);
            write(JOBS, "old");
            cluster.run(20_000);
            write(JOBS, "recent");
            subscribe();
            write(JOBS, "last");

            assertThat(work()).containsExactly("recent", "last");
        }

        @Test
        void beginAgainAfterTheirOffsetsAreDeleted() {
            cluster.createTopic(JOBS, 1, 2, 3);
            subscribe();
            leave();
            write(JOBS, "given up");
            var topics = List.of(new DeleteShareGroupOffsetsRequest.Topic(JOBS));
            var deleted = succeed(
                    new DeleteShareGroupOffsetsRequest(GROUP, topics),
                    0,
                    DeleteShareGroupOffsetsResponse.class,
                    DeleteShareGroupOffsetsResponse::errorCode);
            assertThat(deleted.responses().getFirst().errorCode()).isZero();
            subscribe();
            write(JOBS, "last");

            assertThat(work()).containsExactly("last");
        }

        private void resetTo(String policy) {
            assertThat(cluster.ask(
                            ConfigRequests.group(GROUP, Map.of("share.auto.offset.reset", policy)),
                            IncrementalAlterConfigsResponse.class,
                            response -> response.responses().getFirst().errorCode()))
                    .isEqualTo(ErrorCode.NONE);
        }

        private void subscribe() {
            heartbeat(0);
            cluster.run(200);
        }

        private void leave() {
            heartbeat(-1);
        }

        private void heartbeat(int epoch) {
            succeed(
                    new ShareGroupHeartbeatRequest(GROUP, "first", epoch, null, List.of(JOBS)),
                    1,
                    ShareGroupHeartbeatResponse.class,
                    ShareGroupHeartbeatResponse::errorCode);
        }

        /** Returns the keys that a new worker gets, up to the last job. */
        private List<String> work() {
            List<String> keys = new ArrayList<>();
            QueueWorker.Jobs jobs = new QueueWorker.Jobs() {
                @Override
                public QueueWorker.Outcome work(Delivery job) {
                    return QueueWorker.Outcome.ACCEPT;
                }

                @Override
                public void finished(Delivery job) {
                    keys.add(job.key());
                }
            };
            SimClient worker = new SimClient("worker", "10.0.1.4", cluster.world, cluster.network);
            new QueueWorker(worker, BROKERS, GROUP, List.of(JOBS), new Partition(JOBS, 0), jobs).start();
            cluster.runUntil(() -> keys.contains("last"));
            return keys;
        }
    }

    /** The consumer protocol, in which the coordinator matches the pattern. */
    @Nested
    class Patterns {
        private boolean isStatic;

        @Test
        void startANewTopicAtItsFirstRecordAndLeaveAnOlderOneToTheResetPolicy() {
            createWithRecord("orders-old");
            int epoch = awaitAssignment("orders-old", 0);
            createWithRecord("orders-new");
            createWithRecord("other");
            awaitAssignment("orders-new", epoch);

            assertThat(List.of(offset("orders-old"), offset("orders-new"), offset("other")))
                    .containsExactly(-1L, 0L, -1L);
        }

        @Test
        void coverANewTopicIfAMemberJoinsBeforeItIsMatched() {
            createWithRecord("orders-old");
            awaitAssignment("orders-old", 0);
            createWithRecord("orders-new");
            awaitAssignment("orders-new", 0);

            assertThat(offset("orders-new")).isZero();
        }

        @Test
        void endWithTheirLastMember() {
            createWithRecord("orders-old");
            awaitAssignment("orders-old", 0);
            heartbeat(-1);
            createWithRecord("orders-new");
            awaitAssignment("orders-new", 0);

            assertThat(offset("orders-new")).isEqualTo(-1);
        }

        /** The first member commits when it gives a partition up, which is after the second has joined. */
        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void useAStartUpOnlyWhenItsMemberGivesThePartitionUp(boolean staticMembers) {
            isStatic = staticMembers;
            cluster.createTopic("orders-empty", 1, 2, 3);
            awaitAssignment("orders-empty", 0);
            assertThat(offset("orders-empty")).isZero();
            write("orders-empty", "first");

            heartbeat("second", 0);
            assertThat(offset("orders-empty")).isZero();

            heartbeat("m", staticMembers ? -2 : -1);
            assertThat(offset("orders-empty")).isEqualTo(-1);
        }

        private void createWithRecord(String topic) {
            cluster.createTopic(topic, 1, 2, 3);
            write(topic, "first");
        }

        /** Sends heartbeats from an epoch until the member gets a topic, and returns its epoch then. */
        private int awaitAssignment(String topic, int firstEpoch) {
            UUID id = cluster.image(BROKERS).topic(topic).id();
            int epoch = firstEpoch;
            for (int second = 0; second < 30; second++) {
                ConsumerGroupHeartbeatResponse response = heartbeat(epoch);
                epoch = response.memberEpoch();
                if (response.assignment() != null
                        && response.assignment().topicPartitions().stream()
                                .anyMatch(each -> each.topicId().equals(id))) {
                    return epoch;
                }
                cluster.run(1_000);
            }
            throw new AssertionError("the member does not get " + topic);
        }

        private ConsumerGroupHeartbeatResponse heartbeat(int epoch) {
            return heartbeat("m", epoch);
        }

        private ConsumerGroupHeartbeatResponse heartbeat(String member, int epoch) {
            var request = ConsumerGroupHeartbeatRequest.builder()
                    .groupId(GROUP)
                    .memberId(member)
                    .instanceId(isStatic ? member : null)
                    .memberEpoch(epoch);
            if (epoch == 0) {
                request.rebalanceTimeoutMs(10_000).topicPartitions(List.of()).subscribedTopicRegex("orders-.*");
            }
            return succeed(
                    request.build(),
                    1,
                    ConsumerGroupHeartbeatResponse.class,
                    ConsumerGroupHeartbeatResponse::errorCode);
        }
    }

    /** Returns the offset that OffsetFetch gives for a topic's first partition; -1 leaves it to its reset policy. */
    private long offset(String topic) {
        return PlainRequests.committedOffset(succeed(
                PlainRequests.fetchOffset(GROUP, new Partition(topic, 0)),
                PlainRequests.OFFSET_FETCH_VERSION,
                OffsetFetchResponse.class,
                PlainRequests::errorOf));
    }

    /** Writes as soon as the partition has a leader. */
    private void write(String topic, String... keys) {
        Partition partition = new Partition(topic, 0);
        cluster.runUntil(() -> cluster.leaderOf(partition.toString()) != 0);
        int leader = cluster.leaderOf(partition.toString());
        cluster.runUntil(cluster.broker(leader)::isReady);
        UUID id = cluster.image(leader).topic(topic).id();
        for (String key : keys) {
            var request = PlainRequests.produce(client, id, partition, key.getBytes(StandardCharsets.UTF_8), 1, 5_000);
            ProduceResponse response =
                    cluster.await(cluster.call(leader, request, 13, ProduceResponse.class, answer -> answer));
            assertThat(response.responses()
                            .getFirst()
                            .partitionResponses()
                            .getFirst()
                            .errorCode())
                    .isZero();
        }
    }

    private <R extends ApiMessage> R succeed(ApiMessage request, int version, Class<R> type, ToIntFunction<R> errorOf) {
        CompletableFuture<CoordinatorCalls.Answer<R>> answer = new CompletableFuture<>();
        client.after(0, () -> coordinator.call(request, version, type, errorOf, answer::complete));
        assertThat(cluster.await(answer).error()).isEqualTo(ErrorCode.NONE);
        return answer.join().response();
    }
}
