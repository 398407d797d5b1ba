package io.flotilla.sim.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Five voters in three sites. Brokers 1 and 4 are in rack1, 2 and 5 in rack2, and broker 3 is far away in rack3. */
@NullMarked
@Tag("ci")
class FarSiteTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String PREFERENCE = "default.leaders.preference";
    private static final String METADATA = "__cluster_metadata-0";
    private static final List<Integer> BROKERS = List.of(1, 2, 3, 4, 5);
    private static final int FAR = 3;
    private static final int PARTITIONS = 12;

    private CalmCluster cluster = new CalmCluster();

    @Test
    void theMetadataLeavesARackThatIsNoLongerPreferredAndThenRests() {
        start(Map.of(PREFERENCE, "racks:rack3"));
        cluster.runUntil(() -> metadataLeader() == FAR);

        prefer("racks:rack1,rack2");
        cluster.runUntil(() -> metadataLeader() != FAR && metadataLeader() != 0);

        assertThat(metadataElectionsIn(25)).isZero();
    }

    @Test
    void theMetadataStaysIfLeaderBalancingIsOff() {
        start(Map.of("auto.leader.rebalance.enable", "false"));

        prefer(metadataLeader() == FAR ? "racks:rack1" : "racks:rack3");

        assertThat(metadataElectionsIn(25)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theFarSiteWinsNoElectionWhenANearSiteGoesSilent(int site) {
        start(Map.of(PREFERENCE, "racks:rack" + site));
        cluster.runUntil(() -> rack(metadataLeader()) == site);
        prefer("racks:rack1,rack2");
        createOrders();

        silence(site);

        cluster.runUntil(() -> {
            assertThat(led(FAR)).isEmpty();
            return led(3 - site).size() + led(6 - site).size() == PARTITIONS + 1;
        });
    }

    @Test
    void aStoppingBrokerHandsTheMetadataToTheNextRack() {
        start(Map.of(PREFERENCE, "ordered_racks:rack3,rack2"));
        cluster.runUntil(() -> metadataLeader() == FAR);
        cluster.run(1_000);

        cluster.broker(FAR).stop();
        cluster.runUntil(() -> metadataLeader() != FAR && metadataLeader() != 0);

        assertThat(rack(metadataLeader())).isEqualTo(2);
    }

    @Test
    void brokersThatPreferEachOthersRacksPassTheMetadataOnLessAndLessOften() {
        start(Map.of());
        for (int id : BROKERS) {
            SimBroker broker = cluster.broker(id);
            broker.stop();
            cluster.runUntil(() -> !broker.isRunning());
            broker.setProperty(PREFERENCE, id == FAR ? "racks:rack1" : "racks:rack3");
            broker.start();
            cluster.runUntil(broker::isReady);
        }

        assertThat(metadataElectionsIn(200)).isGreaterThan(2);
        assertThat(metadataElectionsIn(100)).isLessThan(4);
    }

    @Test
    void replicasThatWereRebuiltElsewhereReturnToTheirSite() {
        start(Map.of(PREFERENCE, "racks:rack1,rack2", "replica.rebuild.delay.ms", "5000"));
        createOrders();

        silence(3);
        cluster.run(15_000);
        cluster.runUntil(() -> allPartitionsSpan(2));
        cluster.network.unblockAll();
        cluster.run(25_000);
        cluster.run(25_000);

        cluster.runUntil(() -> allPartitionsSpan(3));
    }

    private void start(Map<String, String> more) {
        Map<String, String> properties = new HashMap<>(more);
        properties.put("broker.rack", "rack");
        properties.put(
                "controller.quorum.voters",
                BROKERS.stream()
                        .map(id -> id + "@" + SimBroker.host(id) + ":9092")
                        .collect(Collectors.joining(",")));
        cluster = new CalmCluster(properties);
        for (int one : BROKERS) {
            for (int other : BROKERS) {
                if (rack(one) < rack(other)) {
                    long roundTripNanos = (other == FAR ? 80 : 10) * SimWorld.MILLIS;
                    cluster.network.setLink(SimBroker.host(one), SimBroker.host(other), roundTripNanos, 100_000_000);
                }
            }
        }
        cluster.start(BROKERS.size());
        cluster.runUntil(
                () -> metadataLeader() != 0 && cluster.image(FAR).features().areHighest());
    }

    private void createOrders() {
        var orders = CreateTopicsRequest.Topic.builder()
                .name("orders")
                .numPartitions(PARTITIONS)
                .replicationFactor((short) 3);
        var request =
                CreateTopicsRequest.builder().topics(List.of(orders.build())).timeoutMs(5_000);
        assertThat(cluster.ask(
                        request.build(),
                        CreateTopicsResponse.class,
                        r -> r.topics().getFirst().errorCode()))
                .isEqualTo(ErrorCode.NONE);
        cluster.runUntil(() -> IntStream.range(0, PARTITIONS).allMatch(i -> cluster.leaderOf("orders-" + i) != 0));
        cluster.run(10_000);
        assertThat(allPartitionsSpan(3)).isTrue();
    }

    private void prefer(String racks) {
        assertThat(cluster.ask(
                        ConfigRequests.allBrokers(Map.of(PREFERENCE, racks)),
                        IncrementalAlterConfigsResponse.class,
                        r -> r.responses().getFirst().errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private void silence(int site) {
        for (int one : BROKERS) {
            for (int other : BROKERS) {
                if ((rack(one) == site) != (rack(other) == site)) {
                    cluster.network.block(SimBroker.host(one), SimBroker.host(other));
                }
            }
        }
    }

    private boolean allPartitionsSpan(int racks) {
        return cluster.image(1).topic("orders").assignments().stream()
                .allMatch(assignment -> assignment.replicas().stream()
                                .map(FarSiteTest::rack)
                                .distinct()
                                .count()
                        == racks);
    }

    private List<String> led(int broker) {
        return cluster.broker(broker).broker().replicas().all().stream()
                .filter(Replica::isLeading)
                .map(Replica::name)
                .toList();
    }

    private int metadataLeader() {
        return cluster.leaderOf(METADATA);
    }

    /** Counts the seconds with a new term, since a restarted candidate can skip terms. */
    private int metadataElectionsIn(int seconds) {
        Replica log = cluster.broker(1).broker().replicas().metadata();
        int elections = 0;
        for (int second = 0; second < seconds; second++) {
            int term = log.term();
            cluster.run(1_000);
            elections += log.term() > term ? 1 : 0;
        }
        return elections;
    }

    private static int rack(int broker) {
        return broker == 0 ? 0 : 1 + (broker - 1) % 3;
    }
}
