package io.flotilla.itests.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.security.auth.module.Krb5LoginModule;
import io.flotilla.broker.Broker;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.BrokerProcess;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.sasl.KerberosClient;
import io.flotilla.wire.sasl.KerberosLogin;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients log in through a real KDC. The broker is a process with a JAAS file: its first listener is kafka/localhost, and its second,
 * whose keys one test changes, is changing/localhost.
 */
@Tag("full")
final class KerberosTest {
    private static final String CONF = "java.security.krb5.conf";

    private static Path dir;
    private static Kdc kdc;
    private static BrokerProcess broker;
    private static int port;
    private static int changingPort;
    private static Cli admin;

    @BeforeAll
    static void start() throws Exception {
        InstalledClients.assumeKcat();
        dir = TestDirectory.empty("kerberos").toAbsolutePath();
        kdc = new Kdc(dir);
        List.of("admin", "alice", "bob").forEach(kdc::add);
        kdc.add("kafka/localhost", "kafka");
        kdc.add("changing/localhost", "changing");
        System.setProperty(CONF, kdc.conf().toString());
        subject("alice");

        Path jaas = Files.writeString(dir.resolve("jaas.conf"), """
                KafkaServer { no.such.LoginModule required; %s };
                changing.KafkaServer { %s };
                KafkaClient { %s };
                """.formatted(
                        kdc.entry("kafka/localhost", "kafka"),
                        kdc.entry("changing/localhost", "changing"),
                        kdc.entry("admin", "admin")));
        int[] ports = FreePorts.find(3);
        port = ports[0];
        changingPort = ports[1];
        broker = new BrokerProcess(dir.resolve("broker"), new Site("127.0.0.1", port, ports[2], kdc.java(jaas)));
        Map<String, String> properties =
                new HashMap<>(Map.of("node.id", "1", "log.dirs", broker.data().toString()));
        properties.put("listeners", "MAIN://localhost:" + port + ",CHANGING://localhost:" + changingPort);
        properties.put("listener.security.protocol.map", "MAIN:SASL_PLAINTEXT,CHANGING:SASL_PLAINTEXT");
        properties.put("inter.broker.listener.name", "MAIN");
        properties.put("metrics.listener", broker.site().metricsAddress());
        properties.put("sasl.enabled.mechanisms", "GSSAPI");
        properties.put("sasl.kerberos.service.name", "kafka");
        properties.put("sasl.kerberos.principal.to.local.rules", "RULE:[2:$2](App)/L,RULE:[2:$1/$2](.*/none),DEFAULT");
        properties.put("listener.name.main.gssapi.connections.max.reauth.ms", "3000");
        properties.put("connection.failed.authentication.delay.ms", "0");
        properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "User:admin");
        broker.writeProperties(properties);
        broker.start();
        Await.until("the broker is ready", () -> {
            assertThat(broker.isRunning()).as(broker.log()).isTrue();
            return broker.isReady();
        });
        admin = cli(port, "sasl.jaas.config=" + kdc.entry("admin", "admin"));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        System.clearProperty(CONF);
        if (broker != null) {
            broker.kill();
        }
        if (kdc != null) {
            kdc.close();
        }
    }

    @Test
    void javaAndKcatLogInAndAclsApplyToTheShortName() throws Exception {
        kdc.add("team/App", "app");
        admin.out("topic create orders --partitions 1");
        admin.out("acl create --user app --operation write --topic orders");
        admin.out("acl create --user alice --operation read --operation write --topic orders");
        kdc.kinit("alice", "alice").run().orFail();
        kdc.kinit("bob", "bob").run().orFail();
        TopicPartition orders = new TopicPartition("orders", 0);

        java("team/App", "app").produce(orders, "java");
        kcat("alice").and("-P", "-t", "orders").reading(List.of("kcat")).run().orFail();

        assertThat(kcat("alice")
                        .and("-C", "-t", "orders", "-c", "2", "-q")
                        .run()
                        .orFail()
                        .lines())
                .containsExactly("java", "kcat");
        assertThat(kcat("bob").and("-C", "-t", "orders", "-e").run().errors()).contains("Topic authorization failed");
        assertThatThrownBy(() -> java("bob", "bob").produce(orders, "no"))
                .hasStackTraceContaining("AuthorizationException");
        awaitAudit("User:bob");
    }

    @Test
    void aClientReauthenticatesWhileItProduces() throws Exception {
        admin.out("topic create reauth --partitions 1");
        try (KafkaProducer<String, String> producer = java("admin", "admin").producer(Map.of("linger.ms", 100))) {
            Await.until("a re-authentication", () -> {
                producer.send(new ProducerRecord<>("reauth", "value")).get();
                return producer.metrics().entrySet().stream()
                        .anyMatch(metric -> metric.getKey().name().equals("successful-reauthentication-total")
                                && (double) metric.getValue().metricValue() >= 1);
            });
        }
    }

    @Test
    void aPrincipalWithoutARuleIsRefusedAndAudited() throws IOException {
        kdc.add("carol/none", "carol");

        assertThat(cli(port, "sasl.jaas.config=" + kdc.entry("carol/none", "carol"))
                        .failure("topic list"))
                .contains("no rule of sasl.kerberos.principal.to.local.rules");
        awaitAudit("carol/none@" + Kdc.REALM);
        assertThat(broker.log()).contains("Failed authentication").doesNotContain("carol");
    }

    @Test
    void theCommandUsesATicketCacheOrAJaasFile() throws IOException {
        kdc.kinit("admin", "admin").run().orFail();
        admin.out("topic create listed --partitions 1");
        Path file = Files.writeString(
                dir.resolve("bare.properties"), "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=GSSAPI");
        Command list = KafkaTools.tool("io.flotilla.broker.cli.Flotilla")
                .and("topic", "list", "-b", "localhost:" + port, "--command-config", file.toString());
        String[] words = list.words().toArray(String[]::new);
        Path withoutSection = Files.writeString(dir.resolve("other.conf"), "Other { no.such.LoginModule required; };");

        assertThat(kdc.withCache("admin")
                        .and(kdc.java(withoutSection).toArray(String[]::new))
                        .and(words)
                        .run()
                        .orFail()
                        .output())
                .contains("listed");
        assertThat(kdc.withCache("none")
                        .and(kdc.java(dir.resolve("jaas.conf")).toArray(String[]::new))
                        .and(words)
                        .run()
                        .orFail()
                        .output())
                .contains("listed");
    }

    @Test
    void theCommandNamesWhatIsWrongWithItsCredentials() throws IOException {
        kdc.add("old");
        kdc.newKey("old", "newer");
        kdc.add("gone");
        kdc.admin("delprinc", "gone");
        kdc.add("other/localhost", "other");
        String alice = "sasl.jaas.config=" + kdc.entry("alice", "alice");

        assertThat(failure(kdc.entry("alice", "missing"))).contains("missing.keytab does not exist");
        assertThat(failure(kdc.entry("alcie", "alice"))).contains("no key for the principal alcie@", "keys for alice@");
        assertThat(failure(kdc.entry("old", "old"))).contains("key version 2 of old@", "the KDC has another key");
        assertThat(failure(kdc.entry("gone", "gone"))).contains("the KDC does not know the principal gone@");
        assertThat(failure(Krb5LoginModule.class.getName() + " required useTicketCache=true ticketCache=\""
                        + kdc.cache("none") + "\";"))
                .contains("none.cache has no valid ticket; run kinit");
        assertThat(cli(port, alice, "sasl.kerberos.service.name=kafak").failure("topic list"))
                .contains("the KDC does not know the principal kafak/localhost");
        assertThat(cli(port, alice, "sasl.kerberos.service.name=other").failure("topic list"))
                .contains("the ticket is for other/localhost@", "the broker's principal is kafka/localhost@");
    }

    @Test
    void aNewKeyNeedsNoRestartAndAMissingOneIsNamed() throws IOException {
        String principal = "changing/localhost";
        String keytab = kdc.keytab("changing").toString();
        Cli cli = cli(
                changingPort, "sasl.jaas.config=" + kdc.entry("admin", "admin"), "sasl.kerberos.service.name=changing");
        cli.out("topic list");
        byte[] ofOldKey = client("alice", "alice", "changing").first();

        kdc.newKey(principal, "elsewhere");
        assertThat(cli.failure("topic list"))
                .contains("needs key version 3", "keytab has 2")
                .doesNotContain(keytab);
        awaitAudit(keytab);

        kdc.admin("ktadd", "-norandkey", "-k", keytab, principal);
        cli.out("topic list");
        try (RawConnection connection = handshake(changingPort, 1)) {
            assertThat(send(connection, ofOldKey).error()).isEqualTo(Errors.NONE);
        }

        kdc.admin("ktadd", "-e", "aes128-cts-hmac-sha1-96:normal", "-k", keytab, principal);
        kdc.admin("cpw", "-randkey", "-e", "aes256-cts-hmac-sha1-96:normal", principal);
        kdc.admin("modprinc", "-kvno", "4", principal);
        assertThat(cli.failure("topic list")).contains("encryption type aes256-cts-hmac-sha1-96", "only aes128-");

        kdc.admin("cpw", "-randkey", principal);
        kdc.admin("modprinc", "-kvno", "3", principal);
        assertThat(cli.failure("topic list"))
                .contains("key version 3 of changing/localhost@", "differs from the KDC's");
    }

    @Test
    void aWrongClockIsNamed() throws IOException {
        kdc.kinit("alice", "late").run().orFail();
        kdc.withCache("late").and("kvno", "kafka/localhost").run().orFail();
        // The header of a ticket cache says how many seconds MIT's library adds to this machine's clock.
        ByteBuffer cache = ByteBuffer.wrap(Files.readAllBytes(kdc.cache("late")));
        Files.write(kdc.cache("late"), cache.putInt(8, 3600).array());

        assertThat(kcat("late").and("-L", "-m", "2").run().errors()).contains("the clocks of client and broker differ");
        awaitAudit("the clocks of client and broker differ");
    }

    @Test
    void aReplayClosesTheConnectionWithoutAnError() throws IOException {
        byte[] token = client("alice", "alice", "kafka").first();
        try (RawConnection first = handshake(port, 1);
                RawConnection second = handshake(port, 1)) {
            assertThat(send(first, token).error()).isEqualTo(Errors.NONE);
            assertThatThrownBy(() -> send(second, token)).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void aLargeTicketWorksInBareTokensOfWhichOneIsEmptyAndTheLastHasNoAnswer() throws IOException {
        // Addresses make the ticket as large as the groups of a user of Active Directory would.
        Path addresses = Files.writeString(
                dir.resolve("addresses.conf"),
                IntStream.range(1, 3_300)
                        .mapToObj(i -> "extra_addresses = 127.0." + i / 256 + "." + i % 256 + "\n")
                        .collect(Collectors.joining("", "[libdefaults]\n", "")));
        kdc.withCache("large")
                .and("KRB5_CONFIG=" + addresses + ":" + kdc.conf())
                .and("kinit", "-a", "-k", "-t", kdc.keytab("alice").toString(), "alice")
                .run()
                .orFail();
        KerberosClient client = new KerberosClient(
                new KerberosLogin("kafka", null, null, true, kdc.cache("large").toString()), "localhost");
        byte[] ticket = client.first();
        assertThat(ticket).hasSizeGreaterThan(48_000);

        try (RawConnection connection = handshake(port, 0)) {
            connection.sendFrame(ticket);
            byte[] empty = client.answer(connection.receiveFrame().orElseThrow().array());
            assertThat(empty).isEmpty();
            connection.sendFrame(empty);
            connection.sendFrame(
                    client.answer(connection.receiveFrame().orElseThrow().array()));

            assertThat(connection
                            .call(MetadataRequest.Builder.allTopics().build(), MetadataResponse.class)
                            .brokers())
                    .hasSize(1);
        }
    }

    @Test
    void malformedAndOversizedTokensAreRefused() throws IOException {
        byte[] good = client("alice", "alice", "kafka").first();
        assertThat(refusal(new byte[0])).contains("holds no Kerberos ticket");
        assertThat(refusal(Arrays.copyOf(good, 65_537))).contains("may have 65536 bytes");
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            byte[] token = good.clone();
            token[random.nextInt(150)] = (byte) random.nextInt();
            token[token.length - 1] ^= 1;
            assertThat(refusal(token)).startsWith("Authentication failed").doesNotContainPattern("\\p{Cntrl}");
        }
        assertThat(broker.log()).doesNotContain("failed unexpectedly");
    }

    @Test
    void theTicketNamesTheUserWhateverTheAuthorizationIdHolds() throws Exception {
        // librdkafka on Windows adds a zero byte, and kafka-python names the broker.
        for (String id : List.of(
                "alice@" + Kdc.REALM + "\0", "CORP\\Alice\0", "kafka@localhost", "admin", "admin@" + Kdc.REALM)) {
            assertThat(listAclsAsking("alice", id)).as(id).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
        assertThat(listAclsAsking("admin", "alice")).isEqualTo(Errors.NONE);
    }

    @Test
    void aBrokerDoesNotStartWithoutItsKey() throws IOException {
        Files.writeString(kdc.keytab("text"), "no keytab");
        kdc.admin("addprinc", "-randkey", "weak/localhost");
        kdc.admin(
                "ktadd",
                "-e",
                "camellia128-cts-cmac:normal",
                "-k",
                kdc.keytab("weak").toString(),
                "weak/localhost");
        Map.of(
                        "",
                        "there is no Krb5LoginModule entry",
                        kdc.entry("kafka/localhost", "missing"),
                        "missing.keytab does not exist",
                        kdc.entry("kafka/localhost", "text"),
                        "is corrupt or no keytab",
                        kdc.entry("kafka/elsewhere", "kafka"),
                        "it has keys for kafka/localhost@",
                        kdc.entry("weak/localhost", "weak"),
                        "encryption type camellia128-cts-cmac")
                .forEach((entry, message) -> assertThatThrownBy(() -> startBroker(Map.of(
                                        "listeners",
                                        "SASL_PLAINTEXT://127.0.0.1:" + FreePorts.one(),
                                        "sasl.enabled.mechanisms",
                                        "GSSAPI",
                                        "listener.name.sasl_plaintext.gssapi.sasl.jaas.config",
                                        entry))
                                .shutdown())
                        .isInstanceOf(StartException.class)
                        .hasMessageContainingAll("SASL_PLAINTEXT cannot offer GSSAPI", message));
    }

    @Test
    void aLinkCopiesFromASourceWithKerberos() throws Exception {
        admin.out("topic create mirrored --partitions 1");
        Clients source = java("admin", "admin");
        source.produce(new TopicPartition("mirrored", 0), "first");
        String address = FreePorts.address();
        Map<String, String> properties = new HashMap<>(Map.of("listeners", "PLAINTEXT://" + address));
        Map.of("old", "admin", "wrong", "bob").forEach((link, keytab) -> {
            properties.put("mirror.link." + link + ".bootstrap.servers", "localhost:" + port);
            properties.put("mirror.link." + link + ".security.protocol", "SASL_PLAINTEXT");
            properties.put("mirror.link." + link + ".sasl.mechanism", "GSSAPI");
            properties.put("mirror.link." + link + ".sasl.jaas.config", kdc.entry("admin", keytab));
        });
        Broker target = startBroker(properties);
        try {
            target.ready().get(60, TimeUnit.SECONDS);
            Cli cli = new Cli(address, "");
            assertThat(cli.failure("mirror create wrong --topics none"))
                    .contains("has no key for the principal admin@");
            cli.out("mirror create old --topics mirrored");
            Await.until("the mirror exists", () -> cli.out("topic list").contains("mirrored"));

            assertThat(Clients.values(new Clients(address).consume("mirrored", 1)))
                    .containsExactly("first");
        } finally {
            target.shutdown();
        }
    }

    private static Broker startBroker(Map<String, String> more) throws Exception {
        Map<String, String> properties = new HashMap<>(more);
        properties.put("node.id", "1");
        properties.put("metrics.listener", "127.0.0.1:0");
        properties.put("log.dirs", Files.createTempDirectory(dir, "data").toString());
        return Broker.start(BrokerConfig.of(properties));
    }

    private static void awaitAudit(String text) {
        Await.untilAsserted(() ->
                assertThat(broker.data().resolve("audit.jsonl")).content(UTF_8).contains(text));
    }

    private static Cli cli(int brokerPort, String... lines) throws IOException {
        Path file = Files.createTempFile(dir, "client", ".properties");
        Files.writeString(file, "security.protocol=SASL_PLAINTEXT\n" + String.join("\n", lines));
        return new Cli("localhost:" + brokerPort, "", List.of("--command-config", file.toString()));
    }

    private static String failure(String entry) throws IOException {
        return cli(port, "sasl.jaas.config=" + entry).failure("topic list");
    }

    private static Clients java(String principal, String keytab) {
        return new Clients("localhost:" + port)
                .plus("security.protocol", "SASL_PLAINTEXT")
                .plus("sasl.kerberos.service.name", "kafka")
                .plus("sasl.jaas.config", kdc.entry(principal, keytab));
    }

    private static Command kcat(String cache) {
        return kdc.withCache(cache)
                .and("kcat", "-b", "localhost:" + port, "-X", "security.protocol=SASL_PLAINTEXT")
                .and("-X", "sasl.kerberos.min.time.before.relogin=0", "-X", "broker.address.family=v4");
    }

    private static KerberosClient client(String principal, String keytab, String service) {
        return new KerberosClient(
                new KerberosLogin(service, principal, kdc.keytab(keytab).toString(), false, null), "localhost");
    }

    /** Logs in at the KDC, after making this JVM read the test's krb5.conf in case it has read another. */
    private static Subject subject(String user) throws Exception {
        Subject subject = new Subject();
        Krb5LoginModule module = new Krb5LoginModule();
        module.initialize(
                subject,
                null,
                new HashMap<>(),
                Map.of(
                        "refreshKrb5Config",
                        "true",
                        "useKeyTab",
                        "true",
                        "keyTab",
                        kdc.keytab(user).toString(),
                        "principal",
                        user));
        module.login();
        module.commit();
        return subject;
    }

    /** Logs in, which must succeed, and returns the result of a request that only admin may send. */
    private static Errors listAclsAsking(String user, String authorizationId) throws Exception {
        return Subject.callAs(subject(user), () -> {
            SaslClient client = Sasl.createSaslClient(
                    new String[] {"GSSAPI"}, authorizationId, "kafka", "localhost", Map.of(), null);
            try (RawConnection connection = handshake(port, 1)) {
                byte[] offer =
                        send(connection, client.evaluateChallenge(new byte[0])).saslAuthBytes();
                assertThat(send(connection, client.evaluateChallenge(offer)).error())
                        .isEqualTo(Errors.NONE);
                return connection
                        .call(new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build(), DescribeAclsResponse.class)
                        .error()
                        .error();
            }
        });
    }

    private static String refusal(byte[] token) throws IOException {
        try (RawConnection connection = handshake(port, 1)) {
            return send(connection, token).errorMessage();
        }
    }

    private static RawConnection handshake(int brokerPort, int version) throws IOException {
        RawConnection connection = new RawConnection(brokerPort);
        connection.call(
                new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("GSSAPI"), (short) version),
                SaslHandshakeResponse.class);
        return connection;
    }

    private static SaslAuthenticateResponse send(RawConnection connection, byte[] token) throws IOException {
        return connection.call(
                new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(token), (short) 2),
                SaslAuthenticateResponse.class);
    }
}
