package io.flotilla.testkit;

import static io.flotilla.testkit.Clients.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
@Tag("ci")
class FlotillaClusterTest {
    @Test
    void topicsAndPropertiesAreInPlaceAtTheStart() throws Exception {
        FlotillaCluster.Builder builder = FlotillaCluster.builder()
                .brokers(3)
                .property("broker.rack", "west")
                .property(2, "broker.rack", "east")
                .topic(TOPIC, 6, Map.of("retention.ms", "123456"));
        try (FlotillaCluster cluster = builder.start();
                Admin admin = Clients.of(cluster).admin()) {
            assertThat(Clients.of(cluster).describe()).hasSize(6).allSatisfy(partition -> {
                assertThat(partition.replicas()).hasSize(3);
                assertThat(partition.leader().id()).isEqualTo(cluster.leader(TOPIC, partition.partition()));
            });
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(node -> node.id() + node.rack())
                    .containsExactlyInAnyOrder("1west", "2east", "3west");
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
            assertThat(admin.describeConfigs(List.of(topic))
                            .all()
                            .get()
                            .get(topic)
                            .get("retention.ms")
                            .value())
                    .isEqualTo("123456");
        }
    }

    @Test
    void transactionsAndTheNewConsumerProtocolWorkAtOnce(@EmbeddedFlotilla(topics = TOPIC) FlotillaCluster cluster) {
        try (var producer = Clients.of(cluster).with("transactional.id", "id").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(Clients.record("committed"));
            producer.commitTransaction();
        }
        assertThat(Clients.of(cluster).with("group.protocol", "consumer").readAll())
                .containsExactly("committed");
    }

    @Test
    void aUserMayDoWhatTheAdminGrants(@EmbeddedFlotilla(topics = TOPIC, users = "alice") FlotillaCluster cluster)
            throws Exception {
        Clients alice = new Clients(cluster.clientProperties("alice")).with("enable.idempotence", false);
        assertThatThrownBy(() -> alice.send("refused")).hasCauseInstanceOf(TopicAuthorizationException.class);

        try (Admin admin = Clients.of(cluster).admin()) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
                            new AccessControlEntry("User:alice", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
        alice.send("allowed");

        assertThat(Clients.of(cluster).readAll()).containsExactly("allowed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.clientProperties("bob"))
                .withMessageContaining("[admin, alice]");
    }

    @Test
    void securedBrokersFailOver(@EmbeddedFlotilla(brokers = 3, topics = TOPIC, secure = true) FlotillaCluster cluster)
            throws Exception {
        Clients.of(cluster).send("before");
        cluster.kill(cluster.leader(TOPIC, 0));

        assertThat(cluster.clientProperties()).containsEntry("security.protocol", "SASL_SSL");
        assertThat(Clients.of(cluster).readAll()).containsExactly("before");
    }

    @Test
    void aBrokerInMemoryReadsTheRealFilesThatItsPropertiesName(@TempDir Path directory) throws Exception {
        Path users = Files.writeString(directory.resolve("users"), "carol=carols-password\n");
        FlotillaCluster.Builder builder = FlotillaCluster.builder()
                .property("listener.security.protocol.map", "CLIENTS:SASL_PLAINTEXT")
                .property("inter.broker.secret", "the brokers' own secret")
                .property("sasl.scram.initial.users.file", users.toString());
        try (FlotillaCluster cluster = builder.start();
                Admin admin = Clients.of(cluster)
                        .with("security.protocol", "SASL_PLAINTEXT")
                        .with("sasl.mechanism", "SCRAM-SHA-256")
                        .with(
                                "sasl.jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required"
                                        + " username=\"carol\" password=\"carols-password\";")
                        .admin()) {
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::id)
                    .containsExactly(1);
        }
    }

    @Test
    void closingLeavesNoThreadPortOrFileWhateverTheFaults() throws Exception {
        Set<Thread> before = threads();
        Set<String> directories = new HashSet<>();
        FlotillaCluster cluster = FlotillaCluster.builder()
                .brokers(3)
                .disks(Disks.TEMPORARY)
                .topic(TOPIC, 3)
                .start();
        try (cluster) {
            Clients.of(cluster).send("record");
            try (Admin admin = Clients.of(cluster).admin()) {
                admin.describeLogDirs(cluster.brokerIds())
                        .allDescriptions()
                        .get()
                        .values()
                        .forEach(byPath -> directories.addAll(byPath.keySet()));
            }
            cluster.pause(1);
            cluster.cutOff(2);
            cluster.fillDisk(3);
            // As after a test's timeout.
            Thread.currentThread().interrupt();
        }

        assertThat(Thread.interrupted()).isTrue();
        assertThat(directories)
                .hasSize(3)
                .allSatisfy(directory -> assertThat(Path.of(directory)).doesNotExist());
        for (InetSocketAddress address : addresses(cluster)) {
            try (ServerSocket listener = new ServerSocket();
                    DatagramSocket reservation = new DatagramSocket(address)) {
                listener.bind(reservation.getLocalSocketAddress());
            }
        }
        awaitNoThreadBut(before);
        assertThatIllegalStateException().isThrownBy(() -> cluster.restart(1)).withMessage("The cluster is closed");
    }

    @Test
    void thePortOfABrokerThatIsDownStaysReserved(@EmbeddedFlotilla FlotillaCluster cluster) {
        cluster.kill(1);

        assertThatThrownBy(() -> new DatagramSocket(addresses(cluster).get(0)).close())
                .isInstanceOf(SocketException.class);
    }

    @Test
    void aWrongDescriptionSaysWhatIsAllowedAndLeavesNothingRunning() throws Exception {
        Set<Thread> before = threads();

        assertRefused(FlotillaCluster.builder().property("num.partition", "3"), "num.partitions");
        assertRefused(FlotillaCluster.builder().property("num.partitions", "many"), "1 to 10000");
        assertRefused(FlotillaCluster.builder().property(2, "broker.rack", "a"), "the ids go from 1 to 1");
        assertRefused(FlotillaCluster.builder().topic("no spaces", 1), "Cannot create topic 'no spaces'");
        assertRefused(FlotillaCluster.builder().topic(TOPIC, 1, Map.of("cleanup.policy", "burn")), "compact");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FlotillaCluster.builder().property("listeners", "PLAINTEXT://:9092"))
                .withMessageContaining("manages listeners");

        awaitNoThreadBut(before);
    }

    @Test
    void aWrongVerbSaysWhy(@EmbeddedFlotilla(topics = TOPIC, disks = Disks.TEMPORARY) FlotillaCluster cluster) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.kill(0))
                .withMessageContaining("the brokers are [1]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.leader(TOPIC, 1))
                .withMessageContaining("no partition 1");
        assertThatIllegalStateException().isThrownBy(cluster::losePower).withMessageContaining("Disks.MEMORY");
        cluster.kill(1);
        assertThatIllegalStateException().isThrownBy(() -> cluster.pause(1)).withMessageContaining("is down");
        assertThatIllegalStateException()
                .isThrownBy(() -> cluster.leader(TOPIC, 0))
                .withMessageContaining("Every broker is down");
    }

    private static void assertRefused(FlotillaCluster.Builder builder, String hint) {
        assertThatIllegalArgumentException().isThrownBy(builder::start).withMessageContaining(hint);
    }

    private static List<InetSocketAddress> addresses(FlotillaCluster cluster) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (String address : cluster.bootstrapServers().split(",", -1)) {
            addresses.add(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), Integer.parseInt(address.split(":", -1)[1])));
        }
        return addresses;
    }

    /** Leaves out the JVM's own threads, which are in other groups. */
    private static Set<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> Thread.currentThread().getThreadGroup().equals(thread.getThreadGroup()))
                .collect(Collectors.toSet());
    }

    /** Netty's one shared helper thread ends a second after its last task. An idle pool that was left open would take 30 seconds. */
    private static void awaitNoThreadBut(Set<Thread> before) throws InterruptedException {
        for (Thread thread : threads()) {
            if (!before.contains(thread)) {
                thread.join(10_000);
                assertThat(thread.isAlive()).as("%s runs", thread).isFalse();
            }
        }
    }
}
