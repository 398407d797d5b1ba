package io.flotilla.testkit;

import static io.flotilla.testkit.Clients.TOPIC;
import static io.flotilla.testkit.Clients.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each verb, as Kafka's Java clients see it. */
@Timeout(90)
class InjectedFaultsTest {
    private static final String QUICK_ELECTIONS = "raft.election.timeout.ms=500";

    @Test
    void aProducerSurvivesTheKillOfItsLeader(@EmbeddedFlotilla(brokers = 3, topics = TOPIC) FlotillaCluster cluster)
            throws Exception {
        int killed = cluster.leader(TOPIC, 0);
        try (var producer = Clients.of(cluster).producer()) {
            producer.send(record("before")).get();
            cluster.kill(killed);
            producer.send(record("after")).get();
        }

        assertThatThrownBy(() -> connect(cluster, killed).close()).isInstanceOf(ConnectException.class);
        assertThat(cluster.leader(TOPIC, 0)).isNotEqualTo(killed);
        assertThat(Clients.of(cluster).readAll()).containsExactly("before", "after");

        cluster.restart(killed);
        cluster.moveLeader(TOPIC, 0, killed);
        assertThat(Clients.through(cluster, killed).readAll()).containsExactly("before", "after");
    }

    @ParameterizedTest
    @EnumSource
    void aBrokerKeepsItsPortAndRecordsAcrossRestarts(Disks disks) throws Exception {
        try (FlotillaCluster cluster =
                        FlotillaCluster.builder().disks(disks).topic(TOPIC, 1).start();
                var producer = Clients.of(cluster).producer()) {
            producer.send(record("first")).get();
            cluster.restart(1);
            producer.send(record("second")).get();
            cluster.kill(1);
            cluster.restart(1);

            assertThat(producer.send(record("third")).get().offset()).isEqualTo(2);
            assertThat(Clients.of(cluster).readAll()).containsExactly("first", "second", "third");
        }
    }

    @Test
    void aStoppedLeaderIsReplaced(@EmbeddedFlotilla(brokers = 3, topics = TOPIC) FlotillaCluster cluster)
            throws Exception {
        int stopped = cluster.leader(TOPIC, 0);
        cluster.stop(stopped);

        int next = cluster.leader(TOPIC, 0);
        assertThat(next).isNotEqualTo(stopped);
        assertThat(Clients.through(cluster, next).describe().get(0).leader().id())
                .isEqualTo(next);
    }

    @Test
    void aPausedBrokerAnswersOnlyOnceItResumes(@EmbeddedFlotilla(topics = TOPIC) FlotillaCluster cluster)
            throws Exception {
        try (var producer = Clients.of(cluster)
                .with("retries", 0)
                .with("enable.idempotence", false)
                .producer()) {
            producer.send(record("before")).get();
            cluster.pause(1);
            Future<RecordMetadata> waiting = producer.send(record("during"));
            assertUnanswered(waiting);

            cluster.resume(1);
            assertThat(waiting.get().offset())
                    .as("answered on the same connection, without a retry")
                    .isEqualTo(1);
        }
    }

    @Test
    void othersTakeOverFromAPausedLeader(
            @EmbeddedFlotilla(brokers = 3, topics = TOPIC, properties = QUICK_ELECTIONS) FlotillaCluster cluster)
            throws Exception {
        int paused = cluster.leader(TOPIC, 0);
        cluster.pause(paused);

        int next = cluster.leader(TOPIC, 0);
        assertThat(next).isNotEqualTo(paused);
        Clients.through(cluster, next).with("enable.idempotence", false).send("during");
    }

    @Test
    void aBrokerThatIsCutOffIsReplacedAndCatchesUpWhenHealed(
            @EmbeddedFlotilla(brokers = 3, topics = TOPIC, properties = QUICK_ELECTIONS) FlotillaCluster cluster)
            throws Exception {
        int lonely = cluster.leader(TOPIC, 0);
        try (var producer = Clients.of(cluster).producer()) {
            producer.send(record("before")).get();
            cluster.cutOff(lonely);
            producer.send(record("during")).get();
        }
        try (Socket socket = connect(cluster, lonely)) {
            assertThat(socket.getInputStream().read())
                    .as("the end of the stream")
                    .isEqualTo(-1);
        }
        int next = cluster.leader(TOPIC, 0);
        assertThat(Clients.through(cluster, next).describe().get(0).isr())
                .extracting(Node::id)
                .doesNotContain(lonely);

        cluster.heal(lonely);
        cluster.moveLeader(TOPIC, 0, lonely);
        assertThat(Clients.through(cluster, lonely).readAll()).containsExactly("before", "during");
    }

    @Test
    void acknowledgedRecordsSurviveAPowerLoss(@EmbeddedFlotilla(brokers = 3, topics = TOPIC) FlotillaCluster cluster)
            throws Exception {
        // Otherwise the client forgets its metadata once no broker is left, and send blocks.
        try (var producer =
                Clients.of(cluster).with("metadata.recovery.strategy", "none").producer()) {
            producer.send(record("before")).get();
            cluster.losePower();
            Future<RecordMetadata> waiting = producer.send(record("during"));
            assertUnanswered(waiting);

            cluster.startAll();
            waiting.get();
        }
        assertThat(Clients.of(cluster).readAll()).containsExactly("before", "during");
    }

    @Test
    void aPowerLossTakesUnsyncedRecords(
            @EmbeddedFlotilla(topics = TOPIC, properties = "write.caching=true") FlotillaCluster cluster)
            throws Exception {
        int acknowledged = 0;
        int kept = 0;
        // By chance, a disk may keep all that it had not synced.
        for (int round = 0; round < 20 && kept == acknowledged; round++) {
            Clients.of(cluster).send("x".repeat(100_000));
            acknowledged++;
            cluster.losePower();
            cluster.startAll();
            kept = Clients.of(cluster).readAll().size();
        }
        assertThat(kept).isLessThan(acknowledged);
    }

    @ParameterizedTest
    @EnumSource
    void aFullDiskTakesNoRecordUntilItIsFreed(Disks disks) throws Exception {
        try (FlotillaCluster cluster =
                        FlotillaCluster.builder().disks(disks).topic(TOPIC, 1).start();
                var producer = Clients.of(cluster).producer()) {
            producer.send(record("before")).get();
            cluster.fillDisk(1);
            Future<RecordMetadata> waiting = producer.send(record("during"));
            assertUnanswered(waiting);

            cluster.freeDisk(1);
            waiting.get();
            assertThat(Clients.of(cluster).readAll()).containsExactly("before", "during");
        }
    }

    @Test
    void aLeaderMovesToTheBrokerThatIsNamed(@EmbeddedFlotilla(brokers = 3, topics = TOPIC) FlotillaCluster cluster)
            throws Exception {
        try (var producer = Clients.of(cluster).producer()) {
            for (int broker : List.of(2, 3, 1)) {
                cluster.moveLeader(TOPIC, 0, broker);
                assertThat(Clients.of(cluster).describe().get(0).leader().id()).isEqualTo(broker);
                producer.send(record("led by " + broker)).get();
            }
        }
        assertThat(Clients.of(cluster).readAll()).containsExactly("led by 2", "led by 3", "led by 1");
    }

    private static void assertUnanswered(Future<?> answer) {
        assertThatThrownBy(() -> answer.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
    }

    private static Socket connect(FlotillaCluster cluster, int broker) throws Exception {
        String[] address = cluster.bootstrapServers().split(",", -1)[broker - 1].split(":", -1);
        Socket socket = new Socket(address[0], Integer.parseInt(address[1]));
        socket.setSoTimeout(30_000);
        return socket;
    }
}
