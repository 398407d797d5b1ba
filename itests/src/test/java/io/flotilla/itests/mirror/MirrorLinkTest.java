package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.controller.MirrorAction;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.net.tls.KeySource;
import io.flotilla.broker.net.tls.KeyStores;
import io.flotilla.broker.net.tls.StorePassword;
import io.flotilla.client.connection.ClientProfile;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.handshake.ClientTls;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Links from a plaintext broker to a secured one, and back. Both run in this process. */
@Tag("full")
class MirrorLinkTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String TARGET = FreePorts.address();

    private static SaslBroker source;
    private static Broker target;

    @BeforeAll
    static void start() throws Exception {
        Map<String, String> common = Map.of(
                "mirror.sync.interval.ms",
                "100",
                "mirror.promotion.quiet.ms",
                "200",
                "offsets.topic.num.partitions",
                "1");
        Map<String, String> ofSource = new HashMap<>(common);
        ofSource.put("mirror.link.back.bootstrap.servers", TARGET);
        ofSource.put("connections.max.reauth.ms", "1500");
        ofSource.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        source = new SaslBroker("mirror-link-source", ofSource);
        Map<String, String> properties = new HashMap<>(common);
        properties.putAll(
                Map.of("node.id", "1", "listeners", "PLAINTEXT://" + TARGET, "metrics.listener", "127.0.0.1:0"));
        properties.put("log.dirs", TestDirectory.empty("mirror-link-target").toString());
        link(properties, "old", "SCRAM-SHA-512", SaslBroker.PASSWORD);
        link(properties, "plain", "PLAIN", SaslBroker.PASSWORD);
        link(properties, "password", "SCRAM-SHA-256", "wrong");
        link(properties, "untrusted", "PLAIN", SaslBroker.PASSWORD);
        properties.remove("mirror.link.untrusted.ssl.truststore.location");
        link(properties, "file", "PLAIN", SaslBroker.PASSWORD);
        properties.put("mirror.link.file.ssl.truststore.location", "missing.pem");
        link(properties, "anonymous", "PLAIN", SaslBroker.PASSWORD);
        properties.put("mirror.link.anonymous.security.protocol", "SSL");
        properties.put("mirror.link.plaintext.bootstrap.servers", source.bootstrap);
        properties.put("mirror.link.closed.bootstrap.servers", FreePorts.address());
        properties.put("mirror.link.self.bootstrap.servers", TARGET);
        target = Broker.start(BrokerConfig.of(properties));
        target.ready().get(60, TimeUnit.SECONDS);
    }

    @AfterAll
    static void stop() {
        target.shutdown();
        source.close();
    }

    @ParameterizedTest
    @CsvSource({
        "password, the user name or the password is wrong",
        "untrusted, set mirror.link.untrusted.ssl.truststore.location",
        "file, missing.pem (mirror.link.file.ssl.truststore.location) does not exist",
        "anonymous, set mirror.link.anonymous.security.protocol to SASL_SSL",
        "plaintext, set mirror.link.plaintext.security.protocol to SSL",
        "closed, Nothing listens at",
        "self, leads to this cluster",
        "unknown, lacks the property mirror.link.unknown.bootstrap.servers"
    })
    void createNamesWhatIsWrong(String link, String message) {
        assertThat(alter(request(link, MirrorAction.CREATE)).errorMessage()).contains(message);
    }

    @Test
    void aDryRunLogsInAndCreatesNothing() {
        AlterMirrorResponse response =
                alter(request("plain", MirrorAction.CREATE).dryRun(true));

        assertThat(response.errorMessage()).isNull();
        assertThat(response.sourceClusterId()).isNotEmpty();
        assertThat(alter(request("plain", MirrorAction.PAUSE)).errorMessage()).contains("no link plain");
        assertThat(alter(request("plain", MirrorAction.CREATE).topics("(")).errorMessage())
                .contains("The pattern");
    }

    @Test
    void aLinkFollowsItsSourceUntilThePromotionAndTheSourceThenMirrorsBack() throws Exception {
        Map<String, Object> secured = SaslBroker.login("PLAIN", "admin", SaslBroker.PASSWORD);
        try (Admin there = source.admin();
                Admin here = new Clients(TARGET, Map.of()).admin()) {
            Clients.get(there.createTopics(List.of(
                            new NewTopic("orders", 1, (short) 1).configs(Map.of("retention.ms", "86400123")),
                            new NewTopic("taken", 1, (short) 1)))
                    .all());
            Clients.get(here.createTopics(List.of(new NewTopic("taken", 1, (short) 1)))
                    .all());
            produce(source.bootstrap, secured);
            Clients.get(there.alterConsumerGroupOffsets(
                            "billing", Map.of(ORDERS, new OffsetAndMetadata(2, Optional.of(0), "note")))
                    .all());

            AlterMirrorResponse created =
                    alter(request("old", MirrorAction.CREATE).topics(".*").groups(".*"));
            assertThat(created.topics()).containsExactly("orders", "taken");
            assertThat(created.warnings()).singleElement().asString().contains("Topic taken is not copied");
            await(
                    "the offset, limited to the mirror's end and so without its note",
                    () -> new OffsetAndMetadata(1).equals(committed(here)));
            ConfigResource settings = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
            assertThat(Clients.get(here.describeConfigs(List.of(settings)).all())
                            .get(settings)
                            .get("retention.ms")
                            .value())
                    .isEqualTo("86400123");

            Clients.get(there.createPartitions(Map.of("orders", NewPartitions.increaseTo(2)))
                    .all());
            produce(source.bootstrap, secured);
            assertThat(alter(request("old", MirrorAction.PROMOTE)).topics()).containsExactly("orders");
            await("the promotion", () -> status().topics().get(0).stage() == MirrorStage.PROMOTED.code());
            assertThat(status().topics().get(0).partitionCount()).isEqualTo(2);
            assertThat(committed(here)).isEqualTo(new OffsetAndMetadata(2, "note"));
            assertThat(produce(TARGET, Map.of())).isEqualTo(2);

            try (KafkaClient client = KafkaClient.connect(HostPort.parse(source.bootstrap), adminOfSource(), 30_000)) {
                AlterMirrorResponse back = client.call(
                        request("back", MirrorAction.CREATE).topics("orders").build(), AlterMirrorResponse.class);
                assertThat(back.warnings())
                        .satisfiesExactly(
                                warning -> assertThat(warning).contains("becomes a read-only mirror"),
                                warning -> assertThat(warning).contains("keep their old offsets", "billing"));
            }
            await(
                    "the copy back",
                    () -> Clients.get(there.listOffsets(Map.of(ORDERS, OffsetSpec.latest()))
                                            .partitionResult(ORDERS))
                                    .offset()
                            == 3);
        }
    }

    private static ClientProfile adminOfSource() throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        KeySource authority = new KeySource("authority", Files.readString(TestCertificates.CA_FILE));
        context.init(
                null,
                KeyStores.trusting(KeyStores.authorities(authority, new StorePassword("", null)))
                        .getTrustManagers(),
                null);
        return new ClientProfile(
                "test",
                1 << 20,
                new ClientSecurity(
                        new ClientTls(context, true), new ClientSecurity.Login("PLAIN", "admin", SaslBroker.PASSWORD)),
                null);
    }

    private static OffsetAndMetadata committed(Admin admin) throws Exception {
        return Clients.get(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata())
                .get(ORDERS);
    }

    private static long produce(String bootstrap, Map<String, Object> security) throws Exception {
        Map<String, Object> settings = new HashMap<>(security);
        settings.put("bootstrap.servers", bootstrap);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("orders", 0, "key", "value"))
                    .get(30, TimeUnit.SECONDS)
                    .offset();
        }
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Await.until(Duration.ofSeconds(20), () -> what + ": " + status(), condition);
    }

    private static void link(Map<String, String> properties, String name, String mechanism, String password) {
        String prefix = "mirror.link." + name + ".";
        SaslBroker.login(mechanism, "admin", password).forEach((key, value) -> {
            if (!key.startsWith("ssl.")) {
                properties.put(prefix + key, value.toString());
            }
        });
        properties.put(prefix + "bootstrap.servers", source.bootstrap);
        properties.put(prefix + "ssl.truststore.location", TestCertificates.CA_FILE.toString());
    }

    private static AlterMirrorRequest.Builder request(String link, MirrorAction action) {
        return AlterMirrorRequest.builder().link(link).action(action.code());
    }

    private static AlterMirrorResponse alter(AlterMirrorRequest.Builder request) {
        try (KafkaClient client = KafkaClient.connect(TARGET, 30_000)) {
            return client.call(request.build(), AlterMirrorResponse.class);
        }
    }

    private static DescribeMirrorsResponse.Link status() {
        try (KafkaClient client = KafkaClient.connect(TARGET, 30_000)) {
            return client.call(new DescribeMirrorsRequest("old", false), DescribeMirrorsResponse.class)
                    .links()
                    .get(0);
        }
    }
}
