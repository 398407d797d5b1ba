package io.flotilla.itests.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.File;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.OAuth2Config;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/**
 * Real clients of the schema registry write to topics with validation, and read what {@code flotilla produce} encoded. Broker 1 serves
 * the registry without TLS and logins, and broker 2 with them.
 *
 * <p>A client's program takes {@code write} or {@code read}, the registry's URL, topics named {@code OWNER-FORMAT-MODE}, and the
 * {@linkplain Account#arguments login}. It writes one order to each topic, or prints the first two of each.
 */
@Tag("full")
public final class SchemaClientsTest {
    public static final Path SCRIPTS = Path.of("src/test/resources/clients").toAbsolutePath();
    private static final Path HOME = Path.of("target", "clients", "schemas").toAbsolutePath();
    public static final String PYTHON = System.getenv()
            .getOrDefault(
                    "FLOTILLA_SCHEMAS_PYTHON",
                    HOME.resolveSibling("confluent-schemas/bin/python").toString());
    private static final String WRITTEN = "{\"item\": \"anchor\", \"quantity\": 2, \"price\": {\"cents\": 250}}";
    private static final String ENCODED = "{\"item\": \"tauwerk\", \"quantity\": 7, \"price\": {\"cents\": 99}}";

    private static final Path DIRECTORY = TestDirectory.empty("schema-clients");
    private static MockOAuth2Server issuer;
    private static ProcessCluster cluster;
    private static Account admin;
    private static String plainBootstrap;
    private static String plainUrl;
    private static String securedUrl;

    @BeforeAll
    static void start() throws Exception {
        issuer = new MockOAuth2Server(new OAuth2Config());
        issuer.start(InetAddress.getLoopbackAddress(), 0);
        cluster = ProcessCluster.stopped(2, DIRECTORY);
        admin = Account.create("admin", cluster.bootstrap(), DIRECTORY);
        int[] ports = FreePorts.find(4);
        cluster.startBroker(1, Release.PRESENT, properties(1, ports[0], ports[1], "PLAINTEXT"));
        cluster.startBroker(2, Release.PRESENT, properties(2, ports[2], ports[3], "SASL_SSL"));
        plainBootstrap = "127.0.0.1:" + ports[0];
        plainUrl = "http://127.0.0.1:" + ports[1];
        securedUrl = "https://127.0.0.1:" + ports[3];
        cluster.awaitReady();
        Await.untilAsserted(() -> grant("ANONYMOUS", "plain"));
    }

    private static Map<String, String> properties(int id, int plainPort, int registryPort, String registryListener) {
        Map<String, String> all = new HashMap<>();
        all.put("listeners", "SASL_SSL://127.0.0.1:" + cluster.port(id) + ",PLAINTEXT://127.0.0.1:" + plainPort);
        all.put("inter.broker.listener.name", "SASL_SSL");
        all.put("inter.broker.secret", "the secret of the test cluster");
        all.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
        all.put("ssl.truststore.location", TestCertificates.CA_FILE.toString());
        all.put("sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER");
        all.put("sasl.scram.initial.users", admin.name() + "=" + admin.password());
        all.put("sasl.oauthbearer.jwks.endpoint.url", issuer.jwksUrl("default").toString());
        all.put("sasl.oauthbearer.expected.issuer", issuer.issuerUrl("default").toString());
        all.put("sasl.oauthbearer.expected.audience", "flotilla");
        // One client has a password for the brokers and a token for the registry.
        all.put("sasl.oauthbearer.sub.claim.prefix", "");
        all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        all.put("super.users", "User:" + admin.name());
        all.put("schema.registry.listener", "127.0.0.1:" + registryPort);
        all.put("schema.registry.client.listener.name", registryListener);
        return all;
    }

    @AfterAll
    static void stop() throws Exception {
        try (ProcessCluster brokers = cluster) {
            brokers.assertNoLeaksAndNoErrors();
        } finally {
            issuer.shutdown();
        }
    }

    @Test
    void confluentsPythonClient() throws Exception {
        assumeTrue(Files.exists(Path.of(PYTHON)), PYTHON + " is missing; .ci/run --part schemas installs it");
        Command python =
                Command.of(PYTHON, SCRIPTS.resolve("schemas_confluent.py").toString());
        verify(
                "python",
                python,
                inBothModes("avro", "json", "protobuf", "avro-header", "json-header", "protobuf-header"));

        String token = issuer.issueToken("default", "bearer", "flotilla").serialize();
        verifySecured("bearer", python, inBothModes("avro"), token);
    }

    @Test
    void confluentsJavaClientAsFlinkShipsIt() throws Exception {
        Path flink = HOME.resolve("flink-sql-avro-confluent-registry.jar");
        assumeTrue(Files.exists(flink), flink + " is missing; .ci/run --part schemas installs it");
        String classPath =
                String.join(File.pathSeparator, flink.toString(), jarOf(KafkaProducer.class), jarOf(Logger.class));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        verify(
                "flink",
                Command.of(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        SCRIPTS.resolve("SchemasFlink.java").toString()),
                inBothModes("avro"));
    }

    private static String jarOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    @Test
    void confluentsJavaScriptClient() throws Exception {
        verify("node", node("confluent"), inBothModes("avro", "json", "protobuf"));
    }

    @Test
    void theClientOfKafkaJs() throws Exception {
        List<String> kinds = new ArrayList<>(inBothModes("avro", "json"));
        // It leaves out Protobuf's message indexes, so those payloads are not valid.
        kinds.add("protobuf-id");
        verify("kafkajs", node("kafkajs"), kinds);
    }

    private static Command node(String library) throws Exception {
        assumeTrue(
                Files.exists(HOME.resolve("node_modules")),
                HOME + " has no clients; .ci/run --part schemas installs them");
        Path script = Files.copy(
                SCRIPTS.resolve("schemas_node.js"),
                HOME.resolve("schemas_node.js"),
                StandardCopyOption.REPLACE_EXISTING);
        return Command.of("node", script.toString(), library);
    }

    private static List<String> inBothModes(String... formats) {
        return Stream.of(formats)
                .flatMap(format -> Stream.of(format + "-id", format + "-payload"))
                .toList();
    }

    private static void verify(String name, Command client, List<String> kinds) throws Exception {
        Cli cli = new Cli(plainBootstrap, "", List.of("--registry", plainUrl));
        exchange(client, plainUrl, createTopics("plain" + name, kinds), cli, plainBootstrap);
        verifySecured(name, client, kinds);
    }

    private static void verifySecured(String name, Command client, List<String> kinds, String... token)
            throws Exception {
        Account user = Account.create(name, cluster.bootstrap(), DIRECTORY);
        grant(name, name);
        admin.cli().reading(user.password() + "\n").out("user create " + name);
        Files.writeString(user.file(), user.properties("") + """
                schema.registry.url=%s
                basic.auth.credentials.source=SASL_INHERIT
                schema.registry.ssl.truststore.type=PEM
                schema.registry.ssl.truststore.location=%s
                """.formatted(securedUrl, TestCertificates.CA_FILE));
        for (String broker : cluster.bootstrap().split(",", -1)) {
            Await.untilAsserted(() -> user.cli(broker).out("topic list"));
        }
        String[] login =
                Stream.concat(Stream.of(user.arguments()), Stream.of(token)).toArray(String[]::new);
        exchange(client, securedUrl, createTopics(name, kinds), user.cli(), login);
    }

    private static void grant(String user, String prefix) {
        admin.cli()
                .out("acl create --user %s --operation all --prefixed --topic %2$s --group %2$s"
                        .formatted(user, prefix));
    }

    private static List<String> createTopics(String owner, List<String> kinds) {
        List<String> topics = kinds.stream().map(kind -> owner + "-" + kind).toList();
        for (String topic : topics) {
            String mode = topic.substring(topic.lastIndexOf('-') + 1);
            admin.cli()
                    .out("topic create " + topic + " --partitions 1 --replication-factor 1"
                            + " --config confluent.value.schema.validation=true --config schema.validation.mode="
                            + mode);
        }
        return topics;
    }

    private static void exchange(Command client, String url, List<String> topics, Cli cli, String... login)
            throws Exception {
        String names = String.join(",", topics);
        client.and("write", url, names).and(login).run().orFail();
        List<String> expected = new ArrayList<>();
        ObjectMapper json = new ObjectMapper();
        for (String topic : topics) {
            Command.Result decoded = cli.run("consume " + topic + " --from-beginning --until-end --decode")
                    .orFail();
            assertThat(json.readTree(decoded.output())).as(topic).isEqualTo(json.readTree(WRITTEN));
            cli.reading(ENCODED + "\n").out("produce " + topic + " --encode");
            expected.addAll(List.of(topic + " anchor 2 250", topic + " tauwerk 7 99"));
        }
        assertThat(client.and("read", url, names).and(login).run().orFail().lines())
                .containsExactlyInAnyOrderElementsOf(expected);
    }
}
