package io.flotilla.itests.upgrades;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.metadata.Feature;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Load;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers of the last release and of the present code in one cluster, under load. */
@Tag("full")
final class RollingUpgradeTest {
    /** The broker would write a metadata snapshot after every change, if the levels allowed it. */
    private static final Map<String, String> HELD =
            Map.of("feature.auto.upgrade.enable", "false", "metadata.log.max.snapshot.interval.ms", "1");

    private static final int HIGHEST = Feature.FORMAT.highest();
    private static final String TOPIC = "rolled";
    private static final int PARTITIONS = 3;
    private static final int PER_SECOND = 200;

    /** What a broker of either release logs about a record or message that it cannot read. */
    private static final List<String> UNREADABLE = List.of(
            "cannot be understood",
            "cannot be loaded",
            "Failed to apply the metadata log",
            "failed to load the coordinator",
            "makes no sense",
            "malformed",
            "which this broker does not answer",
            "which is not supported");

    private final List<String> topics = new ArrayList<>(List.of(TOPIC));
    private Release previous;
    private ProcessCluster cluster;
    private Clients clients;
    private Admin admin;
    private Load load;

    @AfterEach
    void close() {
        if (admin != null) {
            admin.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private void startPreviousRelease(String name) throws Exception {
        previous = Release.last();
        cluster = ProcessCluster.stopped(3, TestDirectory.empty(name));
        for (int id = 1; id <= 3; id++) {
            cluster.startBroker(id, previous, Map.of());
        }
        cluster.awaitReady();
        clients = new Clients(cluster.bootstrap());
        admin = clients.admin();
        // The last release must have raised its own levels before they are held.
        assertFormatVersion(Release.LAST_FORMAT);
        clients.createTopic(TOPIC, PARTITIONS, Map.of("segment.bytes", "65536"));
        load = new Load(clients, TOPIC, PARTITIONS, PER_SECOND);
        load.start();
    }

    @Test
    void rollsForwardAndBackWhileLevelsAreHeldAndRefusesTheOldReleaseAfterwards() throws Exception {
        startPreviousRelease("rolling-held");
        try (PollingMember reader = PollingMember.of(clients, "rolled-readers", TOPIC, Map.of())) {
            try {
                roll(Release.PRESENT, HELD, 1, 2, 3);
                Await.untilAsserted(() -> raiseFormatVersion(true));
                assertFormatVersion(Release.LAST_FORMAT);

                roll(previous, Map.of(), 1);

                assertThatThrownBy(() -> raiseFormatVersion(false)).isInstanceOf(InvalidUpdateVersionException.class);
                roll(previous, Map.of(), 2, 3);

                roll(Release.PRESENT, HELD, 3, 2, 1);
                assertFormatVersion(Release.LAST_FORMAT);
                assertNoBrokerMetAnythingUnreadable();
                cluster.assertLogsClean();

                raiseWhileBrokerThreeIsDownAndSeeItsOldReleaseRefused();
                roll(Release.PRESENT, HELD, 1);
            } finally {
                load.close();
            }
            assertNothingAcknowledgedIsLost();
            List<String> sent = load.acknowledged().stream()
                    .map(record -> Long.toString(record.number()))
                    .toList();
            Await.until("the group has read everything", () -> new HashSet<>(reader.values()).containsAll(sent));
            assertThat(reader.failure()).isNull();
        }
    }

    private void raiseWhileBrokerThreeIsDownAndSeeItsOldReleaseRefused() throws Exception {
        Await.untilAsserted(() -> raiseFormatVersion(true));
        assertThat(cluster.stop(3)).isZero();
        raiseFormatVersion(false);

        cluster.startBroker(3, previous, Map.of());
        assertThat(cluster.awaitExit(3)).isEqualTo(1);
        assertThat(cluster.log(3))
                .as("the old release's words around the new leader's reason")
                .contains("The cluster refused its registration: Broker 3 is too old")
                .contains("flotilla.version=" + HIGHEST);
        assertNoBrokerMetAnythingUnreadable();

        cluster.startBroker(3, Release.PRESENT, HELD);
        cluster.awaitReady();
        assertFormatVersion(HIGHEST);
    }

    @Test
    void levelsRiseOnceTheLastBrokerIsUpgraded() throws Exception {
        startPreviousRelease("rolling-automatic");
        try {
            // The metadata leader goes last, so the last release registers the new brokers.
            int leader = get(admin.describeMetadataQuorum().quorumInfo()).leaderId();
            roll(Release.PRESENT, Map.of(), leader % 3 + 1, (leader + 1) % 3 + 1);
            assertThat(clients.formatVersion(leader % 3 + 1)).isEqualTo(Release.LAST_FORMAT);
            roll(Release.PRESENT, Map.of(), leader);
            assertFormatVersion(HIGHEST);
        } finally {
            load.close();
        }
        assertNothingAcknowledgedIsLost();
        assertNoBrokerMetAnythingUnreadable();
        cluster.assertLogsClean();
    }

    @Test
    void aLoneOldBrokerStopsAtNewerDataAndLeavesItWhole() throws Exception {
        previous = Release.last();
        cluster = ProcessCluster.stopped(1, TestDirectory.empty("rolling-too-late"));
        FixtureTest.unzip(HIGHEST, cluster.data(1));
        cluster.startBroker(1, previous, Fixture.PROPERTIES);
        assertThat(cluster.awaitExit(1)).isEqualTo(1);
        assertThat(cluster.log(1)).contains("is too old for log directory");

        cluster.startBroker(1, Release.PRESENT, FeatureFixture.properties(cluster.data(1)));
        cluster.awaitReady();
        new Fixture(new Clients(cluster.bootstrap())).assertWhole();
    }

    /** Restarts brokers one by one. After each, the cluster must take records and a change of its metadata. */
    private void roll(Release release, Map<String, String> properties, int... brokers) throws Exception {
        for (int id : brokers) {
            assertThat(cluster.stop(id)).isZero();
            cluster.startBroker(id, release, properties);
            cluster.awaitReady();
            String topic = "step-" + topics.size();
            get(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 3))).all());
            topics.add(topic);
            int enough = load.acknowledged().size() + PER_SECOND;
            Await.until(
                    "more records are acknowledged", () -> load.acknowledged().size() >= enough);
        }
    }

    private void raiseFormatVersion(boolean dryRun) throws Exception {
        FeatureUpdate update = new FeatureUpdate((short) HIGHEST, FeatureUpdate.UpgradeType.UPGRADE);
        get(admin.updateFeatures(
                        Map.of(Feature.FORMAT.title(), update), new UpdateFeaturesOptions().validateOnly(dryRun))
                .all());
    }

    private void assertFormatVersion(int expected) {
        Await.untilAsserted(() -> {
            for (int id = 1; id <= 3; id++) {
                assertThat(clients.formatVersion(id)).as("broker " + id).isEqualTo(expected);
            }
        });
    }

    private void assertNoBrokerMetAnythingUnreadable() throws IOException {
        for (int id = 1; id <= 3; id++) {
            for (String complaint : UNREADABLE) {
                assertThat(cluster.logLines(id, complaint)).as("broker " + id).isEmpty();
            }
        }
    }

    private void assertNothingAcknowledgedIsLost() throws Exception {
        assertThat(get(admin.listTopics().names())).containsExactlyInAnyOrderElementsOf(topics);
        load.assertStored(clients);
    }
}
