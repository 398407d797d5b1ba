package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

/**
 * Real Apache Kafka brokers, numbered from 1, with TLS, SCRAM and ACLs. Each is also a controller. The users are {@code admin}, a super
 * user, and {@code mirror}, who has no right yet. A client certificate's user is its common name.
 */
final class SecuredKafka implements AutoCloseable {
    private static final int SCRAM = 0;
    private static final int CERTIFICATE = 1;
    private static final int INTERNAL = 2;
    private static final int CONTROLLER = 3;
    private static final int LISTENERS = 4;

    private final Path directory;
    private final int count;
    private final int[] ports;
    private final List<Background> processes = new ArrayList<>();
    private final Account admin;
    private final Account mirror;

    /** Returns while the brokers start; see {@link #awaitReady}. */
    SecuredKafka(String name, int count) throws IOException {
        this.directory = TestDirectory.empty(name);
        this.count = count;
        this.ports = FreePorts.find(count * LISTENERS);
        this.admin = Account.create("admin", addresses(SCRAM), directory);
        this.mirror = Account.create("mirror", addresses(SCRAM), directory);
        String clusterId = Uuid.randomUuid().toString();
        for (int id = 1; id <= count; id++) {
            Files.writeString(properties(id), settings(id));
            format(id, clusterId);
        }
        for (int id = 1; id <= count; id++) {
            processes.add(new Background(command(id), directory.resolve("kafka-" + id + ".log")));
        }
    }

    private String settings(int id) {
        String voters = IntStream.rangeClosed(1, count)
                .mapToObj(node -> node + "@" + address(node, CONTROLLER))
                .collect(Collectors.joining(","));
        return """
                process.roles=broker,controller
                node.id=%1$d
                listeners=SASL_SSL://%2$s,SSL://%3$s,PLAINTEXT://%4$s,CONTROLLER://%5$s
                listener.security.protocol.map=SASL_SSL:SASL_SSL,SSL:SSL,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
                controller.listener.names=CONTROLLER
                controller.quorum.voters=%6$s
                log.dirs=%7$s
                ssl.keystore.type=PEM
                ssl.keystore.location=%8$s
                ssl.truststore.type=PEM
                ssl.truststore.location=%9$s
                listener.name.ssl.ssl.client.auth=required
                ssl.principal.mapping.rules=RULE:^.*CN=([^,]*).*$/$1/
                sasl.enabled.mechanisms=SCRAM-SHA-512
                listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
                connections.max.reauth.ms=30000
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS;User:admin
                num.network.threads=1
                log.cleaner.dedupe.buffer.size=2097152
                log.cleaner.backoff.ms=500
                group.initial.rebalance.delay.ms=0
                offsets.topic.num.partitions=3
                offsets.topic.replication.factor=%10$d
                transaction.state.log.num.partitions=1
                transaction.state.log.replication.factor=%10$d
                transaction.state.log.min.isr=1
                """.formatted(
                        id,
                        address(id, SCRAM),
                        address(id, CERTIFICATE),
                        address(id, INTERNAL),
                        address(id, CONTROLLER),
                        voters,
                        data(id),
                        TestCertificates.BROKER_FILE,
                        TestCertificates.CA_FILE,
                        count);
    }

    private void format(int id, String clusterId) {
        List<String> words =
                new ArrayList<>(List.of("format", "--cluster-id=" + clusterId, "--config=" + properties(id)));
        for (Account user : List.of(admin, mirror)) {
            words.add("--add-scram=SCRAM-SHA-512=[name=%s,password=%s]".formatted(user.name(), user.password()));
        }
        assertThat(StorageTool.execute(words.toArray(String[]::new), new PrintStream(OutputStream.nullOutputStream())))
                .isZero();
    }

    Path data(int id) {
        return directory.resolve("data-" + id);
    }

    private Path properties(int id) {
        return directory.resolve("server-" + id + ".properties");
    }

    private Command command(int id) {
        return KafkaTools.tool("kafka.Kafka").and(properties(id).toString());
    }

    private int port(int id, int listener) {
        return ports[(id - 1) * LISTENERS + listener];
    }

    private String address(int id, int listener) {
        return "127.0.0.1:" + port(id, listener);
    }

    private String addresses(int listener) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> address(id, listener))
                .collect(Collectors.joining(","));
    }

    /** Waits until the cluster lists all its brokers. */
    void awaitReady() {
        try (Admin client = admin.clients().admin()) {
            Await.until(Duration.ofMinutes(3), () -> "Kafka is ready; see " + directory, () -> {
                for (Background process : processes) {
                    process.assertNotFailed();
                }
                return Clients.get(client.describeCluster().nodes()).size() == count;
            });
        }
    }

    Account admin() {
        return admin;
    }

    Account mirror() {
        return mirror;
    }

    /** The addresses at which clients log in with a certificate. */
    String certificateBootstrap() {
        return addresses(CERTIFICATE);
    }

    /** The addresses at which every client is a super user, without TLS. */
    String plaintextBootstrap() {
        return addresses(INTERNAL);
    }

    /** Connects to a broker as a super user, without TLS. */
    RawConnection connect(int id) throws IOException {
        return new RawConnection(port(id, INTERNAL));
    }

    /** Ends a broker with SIGKILL. */
    void kill(int id) {
        processes.get(id - 1).kill();
    }

    void start(int id) throws IOException {
        processes.get(id - 1).start(command(id));
    }

    @Override
    public void close() {
        processes.forEach(Background::close);
    }
}
