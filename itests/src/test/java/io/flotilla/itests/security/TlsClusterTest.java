package io.flotilla.itests.security;

import static io.flotilla.itests.harness.TestCertificates.BROKER;
import static io.flotilla.itests.harness.TestCertificates.BROKER_FILE;
import static io.flotilla.itests.harness.TestCertificates.CA_FILE;
import static io.flotilla.itests.harness.TestCertificates.CLIENT;
import static io.flotilla.itests.harness.TestCertificates.CLIENT_FILE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.client.tls.CertificateAuthority.Identity;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.PeerHelloResponse;
import io.flotilla.wire.message.ResponseHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three brokers that know each other by certificate on INTERNAL, and serve clients on EXTERNAL. Only the client certificate maps to a super user. */
@Tag("ci")
final class TlsClusterTest {
    private static final int[] PORTS = FreePorts.find(6);
    private static final List<Broker> BROKERS = new ArrayList<>();
    private static final String EXTERNAL = "127.0.0.1:" + PORTS[3];
    private static Clients clients;

    @BeforeAll
    static void start() throws Exception {
        Path directory = TestDirectory.empty("tls-cluster");
        for (int id = 1; id <= 3; id++) {
            Map<String, String> all = new HashMap<>();
            all.put("node.id", Integer.toString(id));
            all.put("log.dirs", directory.resolve("data" + id).toString());
            all.put(
                    "listeners",
                    "INTERNAL://127.0.0.1:%d,EXTERNAL://127.0.0.1:%d".formatted(PORTS[id - 1], PORTS[id + 2]));
            all.put("listener.security.protocol.map", "INTERNAL:SSL,EXTERNAL:SSL");
            all.put("controller.quorum.voters", "1@127.0.0.1:%d,2@127.0.0.1:%d".formatted(PORTS[0], PORTS[1]));
            all.put("metrics.listener", "127.0.0.1:0");
            all.put("offsets.topic.num.partitions", "1");
            all.put("group.initial.rebalance.delay.ms", "0");
            all.put("ssl.keystore.location", BROKER_FILE.toString());
            all.put("listener.name.external.ssl.keystore.key", BROKER.keyPem());
            all.put("ssl.truststore.location", CA_FILE.toString());
            all.put("ssl.client.auth", "required");
            all.put("ssl.principal.mapping.rules", "RULE:^CN=(.*),OU=Apps$/$1/L,DEFAULT");
            all.put("authorizer.class.name", AuthorizerProperties.STANDARD);
            all.put("super.users", "User:alice");
            all.put("inter.broker.subjects", TestCertificates.BROKER_SUBJECT);
            BROKERS.add(Broker.start(BrokerConfig.of(all)));
        }
        for (Broker broker : BROKERS) {
            broker.ready().get(60, SECONDS);
        }
        clients = new Clients(EXTERNAL, TestCertificates.as(CLIENT));
    }

    @AfterAll
    static void stop() {
        BROKERS.parallelStream().forEach(Broker::shutdown);
    }

    @Test
    void theJavaClientProducesAndConsumesLargeRecords() throws Exception {
        clients.createTopic("java", 1);
        String[] values = Clients.numbered("x".repeat(100_000), 40);
        clients.produce(new TopicPartition("java", 0), values);

        assertThat(Clients.values(clients.consume("java", values.length)).equals(List.of(values)))
                .isTrue();
    }

    @Test
    void aClientWithoutACertificateLearnsWhyItFails() {
        try (Admin admin = new Clients(EXTERNAL, TestCertificates.anonymous()).admin()) {
            assertThatThrownBy(() -> Clients.get(admin.listTopics().names()))
                    .isInstanceOf(SslAuthenticationException.class);
        }
    }

    @Test
    void aClientIsTheUserThatItsCertificateMapsTo() {
        try (Admin admin = new Clients(EXTERNAL, TestCertificates.as(BROKER)).admin()) {
            assertThatThrownBy(() ->
                            Clients.get(admin.describeAcls(AclBindingFilter.ANY).values()))
                    .isInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void secretsAreNotDescribed() throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        try (Admin admin = clients.admin()) {
            Config config = Clients.get(
                    admin.describeConfigs(List.of(broker), new DescribeConfigsOptions().includeSynonyms(true))
                            .values()
                            .get(broker));

            assertThat(config.get("listener.name.external.ssl.keystore.key")).satisfies(key -> {
                assertThat(key.isSensitive()).isTrue();
                assertThat(key.value()).isNull();
                assertThat(key.synonyms()).isNotEmpty().allMatch(synonym -> synonym.value() == null);
            });
        }
    }

    @Test
    void onlyABrokersCertificateOnTheInterBrokerListenerPassesAsABroker() throws IOException {
        assertThat(hello(BROKER, PORTS[0]).errorCode()).isEqualTo(ErrorCode.NONE.code());

        PeerHelloResponse refused = hello(CLIENT, PORTS[0]);
        assertThat(refused.errorCode()).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
        assertThat(refused.errorMessage()).contains("CN=Alice", "inter.broker.subjects");
        assertThatThrownBy(() -> hello(BROKER, PORTS[3])).isInstanceOf(IOException.class);
    }

    private static PeerHelloResponse hello(Identity identity, int port) throws IOException {
        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(identity.key(), identity.chain())
                .trustManager(CA_FILE.toFile())
                .build();
        PeerHelloRequest hello =
                PeerHelloRequest.builder().clusterId(null).nodeId(9).calledId(1).build();
        ByteBuf frame = FrameEncoder.request(UnpooledByteBufAllocator.DEFAULT, hello, (short) 0, 1, null);
        try (Socket socket = tls.context().getSocketFactory().createSocket("127.0.0.1", port)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(frame.readableBytes());
            out.write(ByteBufUtil.getBytes(frame));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteBuf response = Unpooled.wrappedBuffer(in.readNBytes(in.readInt()));
            ResponseHeader.read(response, ApiKey.PEER_HELLO.responseHeaderVersion((short) 0));
            return PeerHelloResponse.read(response, (short) 0);
        } finally {
            frame.release();
        }
    }

    @Test
    void kcatProducesAndConsumes() throws Exception {
        assumeTrue(Command.of("kcat", "-V").works(), "kcat is not installed; on Debian: apt-get install kcat");
        clients.createTopic("kcat", 1);
        Command kcat = Command.of("kcat", "-b", EXTERNAL, "-t", "kcat", "-X", "security.protocol=SSL")
                .and("-X", "ssl.ca.location=" + CA_FILE)
                .and("-X", "ssl.certificate.location=" + CLIENT_FILE, "-X", "ssl.key.location=" + CLIENT_FILE);
        kcat.and("-P").reading(List.of("one", "two")).run().orFail();

        assertThat(kcat.and("-C", "-q", "-c", "2", "-o", "beginning")
                        .run()
                        .orFail()
                        .lines())
                .containsExactly("one", "two");
    }

    @Test
    void kafkaPythonProducesAndConsumes() throws Exception {
        String python = "/usr/bin/python3";
        assumeTrue(
                Command.of(python, "-c", "import kafka").works(),
                "kafka-python is not installed; on Debian: apt-get install python3-kafka");
        clients.createTopic("python", 1);
        String program = """
                import sys
                from kafka import KafkaConsumer, KafkaProducer
                tls = dict(bootstrap_servers=sys.argv[1], security_protocol='SSL', ssl_cafile=sys.argv[2],
                           ssl_certfile=sys.argv[3], ssl_keyfile=sys.argv[3])
                KafkaProducer(acks='all', **tls).send('python', b'secret').get(60)
                print(next(KafkaConsumer('python', auto_offset_reset='earliest', **tls)).value.decode())
                """;

        assertThat(run(Command.of(python, "-c", program))).containsExactly("secret");
    }

    @Test
    void kafkaJsProducesAndConsumes() throws Exception {
        InstalledClients.assumeKafkaJs();
        clients.createTopic("kafkajs", 1);
        String program = """
                const { Kafka, logLevel } = require('kafkajs')
                const [broker, ...files] = process.argv.slice(1)
                const [ca, cert] = files.map(file => require('fs').readFileSync(file))
                const kafka = new Kafka({ brokers: [broker], ssl: { ca, cert, key: cert }, logLevel: logLevel.NOTHING })
                async function main() {
                  const producer = kafka.producer(), consumer = kafka.consumer({ groupId: 'kafkajs' })
                  await producer.connect()
                  await producer.send({ topic: 'kafkajs', messages: [{ value: 'secret' }] })
                  await consumer.subscribe({ topic: 'kafkajs', fromBeginning: true })
                  await consumer.run({ eachMessage: ({ message }) => { console.log(`${message.value}`); process.exit(0) } })
                }
                main()
                """;

        assertThat(run(Command.of("node", "-e", program).in(Path.of("target", "clients"))))
                .containsExactly("secret");
    }

    private static List<String> run(Command program) {
        return program.and(EXTERNAL, CA_FILE.toString(), CLIENT_FILE.toString())
                .run()
                .orFail()
                .lines();
    }
}
