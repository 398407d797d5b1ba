package io.flotilla.itests.security;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.cli.local.LocalCluster;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows {@code docs/operate/security.md} with {@code bin/flotilla} and real brokers. */
class SecureClusterTest {
    private static final String SCRIPT =
            Path.of("..", "bin", "flotilla").toAbsolutePath().normalize().toString();

    private final Path dir = TestDirectory.empty("secure-cluster");
    private final int port = FreePorts.findRun(4, LocalCluster.METRICS_OFFSET);

    @BeforeEach
    void requireDistribution() {
        assumeTrue(flotilla("version").works(), "there is no distribution in broker/target; `mvn package` makes it");
    }

    @AfterEach
    void stop() throws Exception {
        LocalCluster.open(dir).stop(Await.SOON.toMillis(), broker -> {});
    }

    @Test
    @Tag("full")
    void oneFlagSecuresACluster() throws Exception {
        assumeTrue(Command.of("kcat", "-V").works(), "kcat is not installed; on Debian: apt-get install kcat");
        assertThat(start("--secure --brokers 1 --set num.partitions=2")).contains("FLOTILLA_COMMAND_CONFIG");
        assertThat(Files.getPosixFilePermissions(dir.resolve("admin.properties")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));

        Files.writeString(dir.resolve("password"), "a \"quoted\" secret\n");
        as("admin", "user create alice --password-file password --out alice.properties");
        as("admin", "acl create --user alice --producer --consumer --topic orders --group billing");
        produce("alice", "orders", "from flotilla").orFail();
        Command.of("kcat", "-b", "localhost:" + port, "-P", "-t", "orders", "-X", "security.protocol=SASL_SSL")
                .and("-X", "ssl.ca.location=ca.pem", "-X", "sasl.mechanism=SCRAM-SHA-512")
                .and("-X", "sasl.username=alice", "-X", "sasl.password=a \"quoted\" secret")
                .in(dir)
                .reading(List.of("from kcat"))
                .run()
                .orFail();
        assertThat(as("alice", "consume orders --group billing --from-beginning --max-messages 2")
                        .lines())
                .containsExactlyInAnyOrder("from flotilla", "from kcat");

        assertThat(produce("alice", "salaries", "x").errors()).contains("TOPIC_AUTHORIZATION_FAILED", "acl create");
        Await.untilAsserted(() -> assertThat(Files.readAllLines(dir.resolve("broker-1/data/audit.jsonl")))
                .anySatisfy(line -> assertThat(line).contains("\"denied\"", "User:alice", "salaries")));

        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(dir.resolve("admin.properties"))) {
            properties.load(in);
        }
        try (Admin admin = Admin.create(properties)) {
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get(60, SECONDS))
                    .hasSize(5);
            assertThat(admin.describeTopics(List.of("orders"))
                            .allTopicNames()
                            .get(60, SECONDS)
                            .get("orders")
                            .partitions())
                    .hasSize(2);
        }
    }

    @Test
    @Tag("full")
    void aClusterStaysSecureAcrossARestartAndWhenItGrows() {
        start("--secure");
        as("admin", "topic create orders");
        as("admin", "user create alice --out alice.properties");
        as("admin", "acl create --user alice --producer --topic ord --prefixed");
        flotilla("cluster stop --dir .").run().orFail();

        assertThat(start("--set num.partitions=2")).contains("SASL_SSL");
        flotilla("cluster status --dir .").run().orFail();
        produce("alice", "orders", "after the restart").orFail();
        as("admin", "partition verify orders-0");
        as("admin", "partition explain orders-0");
        assertThat(flotilla("topic list -b 127.0.0.1:" + port).run().errors()).contains("--command-config");

        start("--brokers 4");
        assertThat(as("admin", "broker list").lines()).hasSize(1 + 4);
        assertThat(flotilla("cluster health --dir .").run().output()).contains("4 of 4 brokers up");
        assertThat(flotilla("cluster health --command-config alice.properties")
                        .run()
                        .errors())
                .contains("CLUSTER_AUTHORIZATION_FAILED");
    }

    private String start(String options) {
        Command.Result started = flotilla("cluster start --dir . --heap 256m --base-port " + port + " " + options)
                .run()
                .orFail();
        assertThat(started.errors()).doesNotContain("but");
        return started.output();
    }

    private Command.Result produce(String user, String topic, String record) {
        return flotilla("produce " + topic + " --command-config " + user + ".properties")
                .reading(List.of(record))
                .run();
    }

    private Command.Result as(String user, String arguments) {
        return flotilla(arguments + " --command-config " + user + ".properties")
                .run()
                .orFail();
    }

    private Command flotilla(String arguments) {
        return Command.of("env", "FLOTILLA_NO_BUILD=1", SCRIPT)
                .and(Command.split(arguments))
                .in(dir);
    }
}
