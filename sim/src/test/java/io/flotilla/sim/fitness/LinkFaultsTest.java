package io.flotilla.sim.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.fitness.LinkState;
import io.flotilla.broker.fitness.Reason;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.ScriptedProducer;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetBrokerStateResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients go on through a broken or lossy link, and only a fault of its own makes a broker unfit. */
@Tag("ci")
class LinkFaultsTest {
    private static final String METADATA = "__cluster_metadata-0";

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster(Map.of("leader.imbalance.check.interval.seconds", "1"));
    private final ScriptedProducer producer = new ScriptedProducer(cluster);
    private List<Integer> brokers = List.of();

    @AfterEach
    void close() {
        cluster.world.close();
    }

    /** The coordinator's only replica is on broker 1, and those of the topic and the group on broker 2, so no hand-over helps. */
    @ParameterizedTest
    @CsvSource({"3, true", "3, false", "5, true"})
    void aTransactionCrossesABrokenLink(int size, boolean bothWays) {
        start(size);
        producer.createTopics(2);
        block(1, 2);
        if (bothWays) {
            block(2, 1);
        }
        cluster.run(8_000);

        assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
        assertThat(producer.addPartitions(3, ScriptedProducer.TOPIC)).containsExactly(ErrorCode.NONE);
        assertThat(cluster.await(producer.produce(2, 9, 0))).isEqualTo(ErrorCode.NONE);
        commitOffsetInTransaction(7);
        assertThat(producer.end(3, true)).isEqualTo(ErrorCode.NONE);
        cluster.run(200);
        assertThat(producer.describe().transactionState()).isEqualTo("CompleteCommit");
        assertThat(producer.fetchOffset(true).committedOffset()).isEqualTo(7);
    }

    @Test
    void aMarkerThatTheRelayDelayedDoesNotEndTheNextTransaction() {
        start(3);
        producer.createTopics(2);
        block(1, 2);
        cluster.run(8_000);
        assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
        commitOffsetInTransaction(7);
        cluster.broker(3).process().halt();
        assertThat(producer.end(3, true)).isEqualTo(ErrorCode.NONE);
        cluster.run(100);
        cluster.network.unblockAll();
        cluster.run(8_000);
        commitOffsetInTransaction(8);

        cluster.broker(3).process().resume();
        cluster.run(3_000);
        assertThat(producer.end(3, false)).isEqualTo(ErrorCode.NONE);
        cluster.run(200);
        assertThat(producer.fetchOffset(true).committedOffset()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void oneEndStopsLeadingAndBothKnowEveryLeader(int distance) {
        start(3);
        int one = cluster.leaderOf(METADATA);
        int other = (one + distance - 1) % 3 + 1;
        int third = 6 - one - other;
        block(one, other);
        cluster.run(12_000);
        assertThat(cluster.leaderOf(METADATA)).isEqualTo(third);
        assertThat(fitness(one).linkTo(other)).isEqualTo(LinkState.RELAYED);
        assertThat(unfit()).hasSize(1).doesNotContain(third);
        int yielding = unfit().get(0);
        int staying = one + other - yielding;
        assertThat(brokers).allMatch(id -> fitness(id).verdictOf(yielding).has(Reason.BROKEN_LINK));
        assertThat(leaders()).contains(staying).doesNotContain(yielding);

        cluster.createTopic("new", staying, third);
        cluster.run(1_500);
        for (int id : brokers) {
            ClusterView view = cluster.broker(id).broker().view();
            assertThat(view.aliveBrokers(view.image())).hasSize(3);
            assertThat(view.partition(view.image().topic("new"), 0).leader()).isEqualTo(staying);
        }

        setState(staying, BrokerState.MAINTENANCE);
        cluster.runUntil(() -> leaders().equals(List.of(third, third, third)));
        setState(staying, BrokerState.ACTIVE);
        cluster.network.unblockAll();
        cluster.run(25_000);
        assertThat(leaders()).doesNotContain(yielding);
        cluster.runUntil(() -> leaders().equals(brokers));
    }

    @Test
    void theEndWithMoreBrokenLinksYieldsAndStillFollowsTheMetadata() {
        start(5);
        int controller = cluster.leaderOf(METADATA);
        int voter = controller % 3 + 1;
        block(4, controller);
        block(voter, 4);
        cluster.run(12_000);
        assertThat(unfit()).containsExactly(4);
        assertThat(cluster.leaderOf(METADATA)).isEqualTo(6 - controller - voter);
        cluster.createTopic("new", 4);
        cluster.runUntil(() -> cluster.leaderOf("new-0") == 4);
    }

    @Test
    void aRelayedPeerThatDiesCountsAsDown() {
        start(3);
        block(1, 2);
        cluster.runUntil(() -> fitness(1).linkTo(2) == LinkState.RELAYED);
        cluster.broker(2).losePower();
        cluster.run(3_500);
        assertThat(fitness(1).linkTo(2)).isEqualTo(LinkState.DOWN);
    }

    @Test
    void aLossyBrokerGetsNoLeadershipBackAndIsTheLastChoiceInAFailover() {
        start(3);
        for (int round = 0; round < 12; round++) {
            stall(List.of(1), round % 2 == 0 ? 1_000 : 2_000);
            if (round >= 3) {
                assertThat(unfit()).containsExactly(1);
                assertThat(leaders()).doesNotContain(1);
            }
        }
        assertThat(fitness(2).linkTo(1)).isEqualTo(LinkState.LOSSY);
        cluster.broker(2).kill();
        cluster.runUntil(() -> !leaders().contains(0));
        assertThat(leaders()).containsOnly(3);
    }

    @Test
    void aNetworkThatIsLossyEverywhereMovesNothing() {
        start(3);
        for (int round = 0; round < 6; round++) {
            stall(brokers, 900);
            assertThat(leaders()).isEqualTo(brokers);
        }
        assertThat(fitness(2).linkTo(1)).isEqualTo(LinkState.LOSSY);
    }

    @Test
    void aBrokerWhosePacketsAreDroppedIsInAMinority() {
        start(3);
        int cutOff = cluster.leaderOf(METADATA);
        brokers.forEach(id -> block(cutOff, id));
        cluster.run(2_500);
        assertThat(brokers).filteredOn(id -> fitness(id).isInMinority()).containsExactly(cutOff);
        cluster.runUntil(() -> fitness(cutOff).verdict().has(Reason.MINORITY));
        cluster.network.unblockAll();
        cluster.run(8_000);
        assertThat(leaders()).isEqualTo(brokers);
    }

    /** A verdict lasts 30 s, so each assertion covers its whole round. */
    @Test
    void restartsAndPausesMakeNoBrokerUnfit() {
        start(3);
        for (int round = 0; round < 4; round++) {
            cluster.broker(1).losePower();
            cluster.run(6_000);
            cluster.broker(1).start();
            cluster.runUntil(cluster.broker(1)::isReady);
            assertThat(unfit()).isEmpty();
        }
        for (int round = 0; round < 10; round++) {
            SimProcess paused = cluster.broker(2 + round % 2).process();
            paused.halt();
            cluster.run(round < 8 ? 1_200 : 5_000);
            paused.resume();
            cluster.run(2_000);
            assertThat(unfit()).isEmpty();
        }
    }

    /** Starts the brokers. Broker N of the first three leads topic tN. */
    private void start(int size) {
        brokers = IntStream.rangeClosed(1, size).boxed().toList();
        cluster.start(size);
        cluster.runUntil(() -> cluster.image(1).features().areHighest());
        cluster.createTopic("t1", 1, 2, 3);
        cluster.createTopic("t2", 2, 3, 1);
        cluster.createTopic("t3", 3, 1, 2);
        cluster.runUntil(() -> leaders().equals(List.of(1, 2, 3)));
        cluster.watch();
    }

    private void commitOffsetInTransaction(long offset) {
        assertThat(producer.addOffsets()).isEqualTo(ErrorCode.NONE);
        assertThat(cluster.await(producer.commitOffset(3, offset))).isEqualTo(ErrorCode.NONE);
    }

    /** Holds up what these brokers send, as TCP does after losing packets, and then lets it flow for a while. */
    private void stall(List<Integer> senders, long millis) {
        senders.forEach(from -> brokers.forEach(to -> block(from, to)));
        cluster.run(millis);
        cluster.network.unblockAll();
        cluster.run(5_000);
    }

    private void block(int from, int to) {
        cluster.network.block(SimBroker.host(from), SimBroker.host(to));
    }

    private void setState(int broker, BrokerState state) {
        var request = new SetBrokerStateRequest(broker, state.code(), (byte) -1, false);
        SetBrokerStateResponse response = producer.ask(broker, request, 0, SetBrokerStateResponse.class);
        assertThat(response.errorCode()).as(response.toString()).isZero();
    }

    private List<Integer> leaders() {
        return Stream.of("t1-0", "t2-0", "t3-0").map(cluster::leaderOf).toList();
    }

    private List<Integer> unfit() {
        return brokers.stream().filter(id -> !fitness(id).verdict().isFit()).toList();
    }

    private Fitness fitness(int broker) {
        return cluster.broker(broker).broker().fitness();
    }
}
