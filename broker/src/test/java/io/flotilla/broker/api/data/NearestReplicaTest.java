package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.listeners.Endpoint;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Consumers in a rack, fetching from brokers that stand in one each: where they are sent, and when they are sent back. */
class NearestReplicaTest {
    private static final short LATEST = 18;
    private static final short BEFORE_RACKS = 10;
    private static final int MAX_BYTES = TestClient.MAX_FETCH_BYTES;
    private static final int NOBODY = -1;

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final TestClient client = new TestClient(cluster);
    private int leader;
    private int follower;

    @BeforeEach
    void findLeader() {
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
        cluster.produce(leader, Batches.of("a"));
        cluster.awaitEqualReplicas();
    }

    private FetchHandler handler(int broker, boolean rackAware) {
        return TestClient.fetches(cluster, broker, rackAware);
    }

    private static FetchRequest.Topic from(long offset, int leaderEpoch) {
        return FetchRequest.Topic.builder()
                .topic(TOPIC)
                .topicId(TestCluster.topicId(TOPIC))
                .partitions(List.of(FetchRequest.Partition.builder()
                        .fetchOffset(offset)
                        .currentLeaderEpoch(leaderEpoch)
                        .partitionMaxBytes(MAX_BYTES)
                        .build()))
                .build();
    }

    private static FetchRequest.Builder request(int rackOf, long offset) {
        return FetchRequest.builder()
                .minBytes(1)
                .maxWaitMs(500)
                .rackId("rack-" + rackOf)
                .topics(List.of(from(offset, -1)));
    }

    private CompletableFuture<FetchResponse> fetch(int broker, FetchRequest.Builder request) {
        return client.ask(handler(broker, true), LATEST, request.build());
    }

    private static FetchResponse.Partition only(CompletableFuture<FetchResponse> answer) {
        assertThat(answer).isDone();
        return answer.join().responses().get(0).partitions().get(0);
    }

    private static void assertError(FetchResponse.Partition answer, ErrorCode error) {
        assertThat(ErrorCode.of(answer.errorCode())).isEqualTo(error);
    }

    private static void assertServed(FetchResponse.Partition answer, String... records) {
        assertError(answer, ErrorCode.NONE);
        assertThat(answer.preferredReadReplica()).isEqualTo(NOBODY);
        assertThat(Batches.records(answer.records())).containsExactly(records);
    }

    private static void assertSentTo(int replica, FetchResponse.Partition answer) {
        assertError(answer, ErrorCode.NONE);
        assertThat(answer.preferredReadReplica()).isEqualTo(replica);
        assertThat(answer.records().isReadable()).isFalse();
    }

    // ---- where to

    @Test
    void theLeaderSendsAConsumerToTheReplicaInItsRack() {
        FetchResponse.Partition answer = only(fetch(leader, request(follower, 0)));
        assertSentTo(follower, answer);
        assertThat(answer.highWatermark()).isEqualTo(1);
        assertThat(answer.logStartOffset()).isZero();
        assertServed(only(fetch(follower, request(follower, 0))), "0:a");
    }

    @Test
    void aConsumerAtTheEndOfTheLogIsSentWithoutWaiting() {
        assertSentTo(follower, only(fetch(leader, request(follower, 1))));
    }

    @Test
    void theLeaderServesConsumersInItsOwnRackInUnknownOnesAndInNone() {
        assertServed(only(fetch(leader, request(leader, 0))), "0:a");
        assertServed(only(fetch(leader, request(99, 0))), "0:a");
        assertServed(only(fetch(leader, request(99, 0).rackId(""))), "0:a");
    }

    @Test
    void theLeaderServesAllWhenItIsToldTo() {
        FetchRequest request = request(follower, 0).build();
        assertServed(only(client.ask(handler(leader, false), LATEST, request)), "0:a");
    }

    @Test
    void clientsThatDoNotKnowOfRacksAreServed() {
        FetchRequest request = request(follower, 0).rackId("").build();
        assertServed(only(client.ask(handler(leader, true), BEFORE_RACKS, request)), "0:a");
    }

    @Test
    void aFollowerServesWhoeverAsks() {
        assertServed(only(fetch(follower, request(leader, 0))), "0:a");
        assertServed(only(fetch(follower, request(follower % 3 + 1, 0))), "0:a");
    }

    @Test
    void anOffsetOutOfRangeIsToldByTheLeaderItself() {
        assertError(only(fetch(leader, request(follower, 2))), ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void nobodyIsSentToABrokerWithoutTheirListener() {
        MetadataState state = new MetadataState();
        Endpoint internal = new Endpoint("INTERNAL", new HostPort("host", 9092));
        state.brokers = state.brokers.plus(follower, new BrokerInfo(follower, "host", 9092, "rack", List.of(internal)));
        NearestReplica nearest = new NearestReplica(leader, true);
        assertThat(nearest.nearer(state.image(), "rack", "EXTERNAL")).isEqualTo(NodeSet.EMPTY);
        assertThat(nearest.nearer(state.image(), "rack", "INTERNAL")).isEqualTo(NodeSet.EMPTY.with(follower));
    }

    @Test
    void theLeaderServesAConsumerThatKeepsReturningAtTheSameOffsetForAWhile() {
        FetchHandler handler = handler(leader, true);
        FetchRequest first = request(follower, 0).build();
        assertSentTo(follower, only(client.ask(handler, LATEST, first)));
        assertSentTo(follower, only(client.ask(handler, LATEST, first)));
        assertServed(only(client.ask(handler, LATEST, first)), "0:a");
        assertSentTo(follower, only(new TestClient(cluster).ask(handler, LATEST, first)));

        cluster.produce(leader, Batches.of("b"));
        FetchRequest second = request(follower, 1).build();
        assertServed(only(client.ask(handler, LATEST, second)), "1:b");
        cluster.loop.advance(Referrals.SERVE_TIME.toMillis());
        assertSentTo(follower, only(client.ask(handler, LATEST, second)));
    }

    @Test
    void anIdleConsumerIsKeptOnlyIfItBouncesStraightBack() {
        FetchHandler handler = handler(leader, true);
        FetchRequest atTheEnd = request(follower, 1).maxWaitMs(0).build();
        for (int check = 0; check < 5; check++) {
            cluster.loop.advance(2_000);
            assertSentTo(follower, only(client.ask(handler, LATEST, atTheEnd)));
        }
        assertSentTo(follower, only(client.ask(handler, LATEST, atTheEnd)));
        assertServed(only(client.ask(handler, LATEST, atTheEnd)));
    }

    @Test
    void aConsumerThatReturnsWithProgressIsSentToItsFollowerAgain() {
        FetchHandler handler = handler(leader, true);
        for (int offset = 0; offset < 5; offset++) {
            assertSentTo(
                    follower,
                    only(client.ask(handler, LATEST, request(follower, offset).build())));
            cluster.produce(leader, Batches.of("b"));
        }
    }

    @Test
    void nobodyIsSentToABrokerThatIsDown() {
        cluster.kill(follower);
        cluster.loop.advance(1000);
        assertServed(only(fetch(leader, request(follower, 0))), "0:a");
        cluster.start(follower);
        cluster.awaitEqualReplicas();
        assertSentTo(follower, only(fetch(leader, request(follower, 0))));
    }

    @Test
    void aConsumerAtTheEndOfABusyLogIsSentToAFollowerThatKeepsUp() {
        cluster.broker(follower).holdDisk();
        cluster.produce(leader, Batches.of("b"));
        assertSentTo(follower, only(fetch(leader, request(follower, 2))));
        cluster.broker(follower).releaseDisk();
    }

    @Test
    void nobodyIsSentToAReplicaThatHasTheOffsetButLags() {
        cluster.loseMessages(follower, true);
        cluster.produce(leader, Batches.of("b"));
        cluster.loop.advance(1500);
        assertServed(only(fetch(leader, request(follower, 0))), "0:a", "1:b");
        cluster.loseMessages(follower, false);
        cluster.awaitEqualReplicas();
        cluster.loop.advance(500);
        assertSentTo(follower, only(fetch(leader, request(follower, 0))));
    }

    @Test
    void aWaitingConsumerGetsARecordFromAnyFollowerAsSoonAsItIsCommitted() {
        for (int node : List.of(follower, 6 - leader - follower)) {
            for (byte isolation : new byte[] {0, 1}) {
                long end = cluster.replica(leader).highWatermark();
                CompletableFuture<FetchResponse> waiting =
                        fetch(node, request(node, end).isolationLevel(isolation));
                cluster.send(leader, Batches.of("b"));
                assertServed(only(waiting), end + ":b");
                cluster.awaitEqualReplicas();
            }
        }
    }

    @Test
    void aFollowerThatFallsBehindSendsItsConsumersBackUntilItKeepsUp() {
        CompletableFuture<FetchResponse> waiting =
                fetch(follower, request(follower, 1).minBytes(10_000).maxWaitMs(60_000));
        fallBehind();
        assertSentTo(leader, only(waiting));
        assertSentTo(leader, only(fetch(follower, request(follower, 0))));
        assertServed(only(fetch(leader, request(follower, 1))), "1:b");

        cluster.broker(follower).releaseDisk();
        cluster.loop.advance(5000);
        assertServed(only(fetch(leader, request(follower, 1))), "1:b");
        cluster.loop.advance(6000);
        assertSentTo(follower, only(fetch(leader, request(follower, 1))));
        assertServed(only(fetch(follower, request(follower, 1))), "1:b");
    }

    @Test
    void aFollowerNamesTheLeaderWithoutAnErrorAndWithoutItsOldOffsets() {
        assertServed(only(fetch(follower, request(follower, 0))), "0:a");
        fallBehind();
        for (int epoch : List.of(-1, cluster.replica(leader).term())) {
            FetchResponse.Partition answer =
                    only(fetch(follower, request(follower, 0).topics(List.of(from(0, epoch)))));
            assertSentTo(leader, answer);
            assertThat(answer.highWatermark()).isEqualTo(-1);
            assertThat(answer.lastStableOffset()).isEqualTo(-1);
        }
        cluster.broker(follower).releaseDisk();
    }

    @Test
    void aBrokerThatLostTheReplicaNamesTheLeaderUnlessTheConsumersMetadataIsOld() {
        cluster.reassign(leader, 6 - leader - follower);
        cluster.await(() -> cluster.replica(follower) == null);
        int term = cluster.replica(leader).term();
        assertSentTo(leader, only(fetch(follower, request(follower, 0).topics(List.of(from(0, term))))));
        assertError(
                only(fetch(follower, request(follower, 0).topics(List.of(from(0, term - 1))))),
                ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertError(only(fetch(follower, request(follower, 0).rackId(""))), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aConsumerThatTookTheBrokerForTheLeaderGetsTheErrorThatRefreshesItsMetadata() {
        assertServed(only(fetch(follower, request(leader, 0))), "0:a");
        fallBehind();
        assertThat(only(fetch(follower, request(leader, 0))).errorCode())
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
        cluster.broker(follower).releaseDisk();
    }

    @Test
    void aClientWithoutARackGetsWhatALaggingFollowerHasBeforeItIsSentBack() {
        assertServed(only(fetch(follower, request(follower, 0).rackId(""))), "0:a");
        fallBehind();
        assertServed(only(fetch(follower, request(follower, 0).rackId(""))), "0:a", "1:b");
        assertError(only(fetch(follower, request(follower, 2).rackId(""))), ErrorCode.NOT_LEADER_OR_FOLLOWER);
        cluster.broker(follower).releaseDisk();
    }

    /** The follower gets the record "b", but cannot sync it. */
    private void fallBehind() {
        cluster.broker(follower).holdDisk();
        cluster.produce(leader, Batches.of("b"));
        cluster.loop.advance(2500);
    }

    @Test
    void aSessionIsToldTooAndGoesOn() {
        FetchHandler handler = handler(leader, true);
        FetchRequest first = request(leader, 1).sessionEpoch(0).maxWaitMs(0).build();
        FetchResponse opened = client.ask(handler, LATEST, first).join();
        FetchRequest.Builder next = FetchRequest.builder()
                .sessionId(opened.sessionId())
                .sessionEpoch(1)
                .minBytes(1)
                .maxWaitMs(500)
                .rackId("rack-" + follower);
        assertSentTo(follower, only(client.ask(handler, LATEST, next.build())));
        assertSentTo(
                follower, only(client.ask(handler, LATEST, next.sessionEpoch(2).build())));
    }

    // ---- followers that know less than the consumer

    @Test
    void aFollowerWaitsForItsCommitPointToReachTheOffset() {
        cluster.cutOff(follower);
        int serving = leader;
        cluster.produce(serving, Batches.of("b"));
        CompletableFuture<FetchResponse> answer =
                fetch(follower, request(follower, 2).maxWaitMs(60_000));
        assertThat(answer).isNotDone();
        cluster.reconnect(follower);
        cluster.awaitLeader();
        cluster.produce(cluster.leader(), Batches.of("c"));
        cluster.await(answer::isDone);
        assertServed(only(answer), "2:c");
    }

    @Test
    void aFollowerNeverServesPastItsCommitPoint() {
        cluster.broker(leader).holdDisk();
        cluster.broker(leader % 3 + 1).holdDisk();
        cluster.broker((leader + 1) % 3 + 1).holdDisk();
        cluster.send(leader, Batches.of("not committed"));
        assertThat(cluster.replica(follower).logEndOffset()).isEqualTo(2);
        assertServed(only(fetch(follower, request(follower, 0))), "0:a");
        CompletableFuture<FetchResponse> waiting = fetch(follower, request(follower, 1));
        assertThat(waiting).isNotDone();
        cluster.letCommit();
        cluster.await(waiting::isDone);
        assertServed(only(waiting), "1:not committed");
    }

    @Test
    void aFollowerThatDoesNotCatchUpSendsTheConsumerBack() {
        CompletableFuture<FetchResponse> ahead = fetch(follower, request(follower, 2));
        assertThat(ahead).isNotDone();
        cluster.loop.advance(500);
        assertSentTo(leader, only(ahead));
        assertError(
                only(fetch(follower, request(follower, 2).rackId("").maxWaitMs(0))), ErrorCode.OFFSET_NOT_AVAILABLE);
    }

    @Test
    void clientsTooOldForThatErrorAreSentBackByAnotherOne() {
        FetchRequest request = request(follower, 2).rackId("").build();
        CompletableFuture<FetchResponse> ahead = client.ask(handler(follower, true), BEFORE_RACKS, request);
        cluster.loop.advance(500);
        assertError(only(ahead), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aFollowerWithoutALeaderSendsAConsumerAtItsEndBack() {
        cluster.cutOff(follower);
        cluster.await(() -> cluster.replica(follower).leaderId() < 0);
        CompletableFuture<FetchResponse> atTheEnd = fetch(follower, request(follower, 1));
        cluster.loop.advance(500);
        assertError(only(atTheEnd), ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(only(atTheEnd).preferredReadReplica()).isEqualTo(leader);
        assertServed(only(fetch(follower, request(follower, 0))), "0:a");

        cluster.loop.advance(5_000); // An election would be over, so the leader is probably alive.
        assertSentTo(leader, only(fetch(follower, request(follower, 1).maxWaitMs(0))));
    }

    @Test
    void aQuietFollowerKeepsItsConsumers() {
        CompletableFuture<FetchResponse> atTheEnd = fetch(follower, request(follower, 1));
        cluster.loop.advance(500);
        assertServed(only(atTheEnd));
    }

    @Test
    void aFollowerWaitsForALeaderEpochThatItHasNotHeardOf() {
        int term = cluster.replica(leader).term();
        cluster.cutOff(follower);
        int other = 6 - leader - follower;
        cluster.transfer(leader, other);
        FetchRequest.Builder request = request(follower, 0)
                .maxWaitMs(60_000)
                .topics(List.of(from(0, cluster.replica(other).term())));
        CompletableFuture<FetchResponse> answer = fetch(follower, request);
        assertThat(cluster.replica(follower).term()).isEqualTo(term);
        assertThat(answer).isNotDone();
        CompletableFuture<FetchResponse> impatient = fetch(follower, request.maxWaitMs(500));
        cluster.loop.advance(500);
        assertError(only(impatient), ErrorCode.NOT_LEADER_OR_FOLLOWER);
        cluster.reconnect(follower);
        cluster.await(answer::isDone);
        assertServed(only(answer), "0:a");
    }

    @Test
    void onlyTheLeaderTellsAConsumerWithARackThatItsOffsetIsGone() {
        cluster.deleteRecords(leader, 1);
        cluster.awaitEqualReplicas();
        assertSentTo(leader, only(fetch(follower, request(follower, 0))));
        assertError(only(fetch(follower, request(follower, 0).rackId(""))), ErrorCode.OFFSET_OUT_OF_RANGE);
        assertError(only(fetch(leader, request(follower, 0))), ErrorCode.OFFSET_OUT_OF_RANGE);
    }
}
