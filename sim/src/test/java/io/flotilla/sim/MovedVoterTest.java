package io.flotilla.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.StopReason;
import io.flotilla.sim.world.Subnet;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Running brokers follow a voter to its new address, but not to a copy of it. */
@Tag("ci")
class MovedVoterTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String METADATA = "__cluster_metadata-0";
    private static final String COPY_AS_THIRD = CalmCluster.VOTERS.replace(SimBroker.host(3), Subnet.STANDBY.host(3));

    private final CalmCluster cluster = new CalmCluster();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplacementRejoinsWithoutAnotherRestart(boolean oldAddressIsDark) {
        begin(4);
        cluster.broker(3).losePower();
        cluster.replace(3);
        move(3, oldAddressIsDark);

        cluster.runUntil(() -> cluster.broker(3).isReady() && replica(3).highWatermark() == 1);
        cluster.run(6_000);
        assertThat(List.of(links(1), links(2), links(4))).containsOnly(3L);
    }

    @Test
    void aMovedVoterRestoresTheMajority() {
        begin(3);
        List.of(2, 3).forEach(id -> cluster.broker(id).kill());
        cluster.runUntil(() -> cluster.leaderOf(METADATA) == 0);
        move(3, true);

        cluster.runUntil(cluster.broker(3)::isReady);
        write();
    }

    @Test
    void aBrokerThatNeverRestartsFollowsAllVotersInTurn() {
        begin(4);
        for (int voter = 1; voter <= 3; voter++) {
            SimBroker broker = cluster.broker(voter);
            broker.kill();
            move(voter, false);
            cluster.runUntil(broker::isReady);
            cluster.run(4_000);
            assertThat(links(4)).isEqualTo(3);
        }
        write();
    }

    @Test
    void aCopyThatHasMetItsRunningOriginalNeverTakesItsPlace() {
        begin(3);
        SimBroker copy = cluster.startCopy(3, COPY_AS_THIRD);
        cluster.run(15_000);
        write();
        assertThat(copy.isReady()).isFalse();

        cluster.broker(3).kill();
        cluster.run(15_000);
        assertThat(List.of(links(1), links(2))).containsOnly(1L);
        assertThatOriginalReturns();
    }

    @Test
    void anOriginalDisplacesTheCopyThatStartedWhileItWasDown() {
        begin(3);
        cluster.broker(3).kill();
        SimBroker copy = cluster.startCopy(3, COPY_AS_THIRD);
        copy.expectStop(StopReason.REFUSED);
        cluster.runUntil(copy::isReady);
        write();

        cluster.broker(3).start();
        cluster.runUntil(cluster.broker(3)::isReady);
        write();
        cluster.runUntil(() -> replica(3).highWatermark() == 3);
    }

    @Test
    void aReplacedMachineThatReturnsDoesNotDisplaceItsReplacement() {
        begin(3);
        cluster.broker(3).kill();
        SimBroker replacement = cluster.startEmpty(3, COPY_AS_THIRD);
        cluster.runUntil(replacement::isReady);

        cluster.broker(3).start();
        for (int tenth = 0; tenth < 150; tenth++) {
            cluster.run(100);
            assertThat(replacement.isReady()).isTrue();
        }
        assertThat(cluster.broker(3).isReady()).isFalse();
    }

    @Test
    void aBrokerThatIsCutOffFromTheOriginalDoesNotFollowItsCopy() {
        begin(3);
        cluster.network.block(SimBroker.host(1), SimBroker.host(3));
        cluster.network.block(SimBroker.host(3), SimBroker.host(1));
        cluster.run(5_000);
        // The cluster refuses the copy's registration, which stops it.
        cluster.startCopy(3, COPY_AS_THIRD).expectStop(StopReason.REFUSED);
        for (int second = 0; second < 20; second++) {
            cluster.run(1_000);
            assertThat(links(1)).isOne();
        }
        cluster.network.unblockAll();
        assertThatOriginalReturns();
    }

    @Test
    void aCopyWithOtherVotersIsNotFollowedWhileItsOriginalIsDown() {
        begin(4);
        cluster.broker(3).kill();
        cluster.startCopy(3);
        cluster.run(15_000);

        assertThat(links(4)).isEqualTo(2);
        assertThatOriginalReturns();
    }

    @Test
    void aNewBrokerWithAnOutdatedAddressOfTheMetadataLeaderJoins() {
        cluster.start(3);
        int leader = cluster.leaderOf(METADATA);
        SimBroker broker = cluster.add(CalmCluster.VOTERS.replace(SimBroker.host(leader), "10.0.0.9"));
        cluster.runUntil(broker::isReady);

        assertThat(links(broker.id())).isEqualTo(3);
    }

    /** Others reach it, and pass on what it asks of that voter, so it would look for the fault with them. */
    @Test
    void saysThatItDoesNotReachTheOneThatLeadsTheMetadata() {
        cluster.start(3);
        int leader = cluster.leaderOf(METADATA);
        cluster.network.blockResponses(SimBroker.host(leader), SimBroker.host(4));
        SimBroker broker = cluster.add(CalmCluster.VOTERS.replace(SimBroker.host(leader), "10.0.0.9"));
        cluster.runUntil(() -> cluster.image(leader).brokers().containsKey(broker.id()));
        cluster.run(1_000);
        assertThat(broker.isReady()).isFalse();
        assertThat(broker.broker().health().problems())
                .contains("cannot reach these metadata voters: broker " + leader + " at 10.0.0.9:9092")
                .anyMatch(
                        problem -> problem.contains("cannot reach each other: check controller.quorum.voters of both"));

        cluster.runUntil(broker::isReady);
        assertThat(cluster.leaderOf(METADATA))
                .as("a voter that it reaches has taken over")
                .isNotEqualTo(leader);
    }

    private void assertThatOriginalReturns() {
        cluster.broker(3).start();
        cluster.runUntil(cluster.broker(3)::isReady);
        write();
        cluster.runUntil(() -> replica(3).highWatermark() > 1);
        assertThat(cluster.broker(3).hasReportedRollback()).isFalse();
    }

    private void begin(int brokers) {
        cluster.start(brokers);
        cluster.createTopic("t", 1, 2, 3);
        write();
        cluster.run(3_000);
    }

    private void move(int id, boolean dark) {
        String address = "10.0.3." + id;
        String old = cluster.network.readdress(SimBroker.host(id), address, dark);
        IntStream.rangeClosed(1, 3).forEach(voter -> cluster.broker(voter).replaceAddress(old, address));
        cluster.broker(id).start();
    }

    private void write() {
        cluster.run(2_000);
        cluster.runUntil(() -> cluster.leaderOf("t-0") != 0);
        cluster.append(replica(cluster.leaderOf("t-0")));
    }

    /** Returns how many of a broker's links are up. */
    private long links(int broker) {
        var page = new ByteArrayOutputStream();
        assertThatNoException()
                .isThrownBy(() -> cluster.broker(broker).metrics().write(page));
        String prefix = "flotilla_peers_connected ";
        return page.toString(UTF_8)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(prefix.length())))
                .sum();
    }

    private Replica replica(int broker) {
        return cluster.broker(broker).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals("t-0"))
                .findFirst()
                .orElseThrow();
    }
}
