package io.flotilla.itests.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sales writes with Confluent's serializers and billing reads with its deserializers, in each format and subject strategy. Every schema
 * refers to a shared one, which refers to another.
 *
 * <p>The program takes {@code share}, {@code write} or {@code read}, the registry's URL, topics named {@code sales.FORMAT-STRATEGY-PLACE},
 * and the {@linkplain Account#arguments login}. The place of the schema's id is {@code prefix} or {@code header}.
 */
@Tag("full")
final class TeamSchemasTest {
    private final RegistryAt registry = new RegistryAt(FreePorts.one());
    private final String url = "https://" + registry.address();
    private final List<String> topics = new ArrayList<>();

    @Test
    void aTeamDecodesTheTopicsThatItMayReadAndNothingElse() throws Exception {
        assumeTrue(
                Files.exists(Path.of(SchemaClientsTest.PYTHON)), ".ci/run --part schemas installs Confluent's client");
        try (SecuredCluster cluster =
                new SecuredCluster("team-schemas", 1, Map.of("schema.registry.listener", registry.address()))) {
            Account admin = withRegistry(cluster.admin());
            Account sales = withRegistry(cluster.createUser("sales"));
            Account billing = withRegistry(cluster.createUser("billing"));
            createTopics(admin);
            python(admin, "share");
            assertThat(admin.cli()
                            .run("acl create --user sales --operation describe --prefixed --topic common/")
                            .orFail()
                            .errors())
                    .isEmpty();
            admin.cli().out("acl create --user sales --operation write --prefixed --topic com.sales.");
            Await.untilAsserted(
                    () -> sales.cli().reading("\"int\"").out("schema register com.sales.Plan - --type avro"));
            python(sales, "write");

            assertThat(python(billing, "read"))
                    .containsExactlyInAnyOrderElementsOf(topics.stream()
                            .map(topic -> topic + (topic.contains("-record-") ? " 403" : " decoded"))
                            .toList());
            admin.cli().out("acl create --user billing --operation describe --prefixed --topic com.sales.record.");
            Await.untilAsserted(() -> billing.cli().out("schema get com.sales.record.avro.prefix.Order"));
            assertThat(python(billing, "read")).hasSameSizeAs(topics).allMatch(line -> line.endsWith(" decoded"));
            for (String topic : topics) {
                assertThat(decode(billing, topic).output()).as(topic).contains("\"code\":\"EUR\"");
            }

            checkClosed(sales, billing);
            cluster.brokers().assertNoLeaksAndNoErrors();
        }
    }

    private void createTopics(Account admin) {
        for (String format : List.of("avro", "json", "protobuf")) {
            for (String strategy : List.of("topic", "record", "topicrecord")) {
                for (String place : List.of("prefix", "header")) {
                    String topic = "sales." + String.join("-", format, strategy, place);
                    admin.cli().out("topic create " + topic + " --partitions 1");
                    admin.cli().out("acl create --user billing --operation read --topic " + topic);
                    topics.add(topic);
                }
            }
        }
    }

    private void checkClosed(Account sales, Account billing) throws Exception {
        String secret = RegistryAt.schema("Secret");
        String shared = topics.get(0);
        for (String subject : List.of("sales.private-value", shared + "-x", shared + "-x-Secret", "com.sales.Secret")) {
            sales.cli().reading(secret).out("schema register " + subject + " - --type avro");
            assertThat(billing.cli().failure("schema get " + subject + " --version 1"))
                    .contains("lacks the right DESCRIBE");
            assertThat(billing.cli()
                            .reading("\"Secret\"")
                            .failure("schema register billing.own-value - --type avro --reference Secret=" + subject
                                    + ":1"))
                    .contains("lacks the right DESCRIBE");
        }
        assertThat(billing.cli().out("schema list"))
                .contains(shared + "-value")
                .doesNotContain("Secret", "private", "-x", "common/");
        assertThat(sales.cli().reading(secret).failure("schema register common/money.avsc - --type avro"))
                .contains("lacks the right WRITE");

        byte id = (byte)
                sales.cli().json("schema get com.sales.Secret").path("id").asInt();
        billing.cli().out("topic create billing.own --partitions 1");
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(billing.settings(), new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("billing.own", new byte[] {0, 0, 0, 0, id}))
                    .get();
        }
        assertThat(decode(billing, "billing.own").errors())
                .contains("lacks the right DESCRIBE")
                .doesNotContain("Secret");
    }

    private static Command.Result decode(Account user, String topic) {
        return user.cli().run("consume " + topic + " --from-beginning --until-end --decode");
    }

    private List<String> python(Account user, String action) {
        String script = SchemaClientsTest.SCRIPTS.resolve("schemas_teams.py").toString();
        return Command.of(SchemaClientsTest.PYTHON, script, action, url, String.join(",", topics))
                .and(user.arguments())
                .run()
                .orFail()
                .lines();
    }

    private Account withRegistry(Account user) throws IOException {
        Files.writeString(user.file(), """
                schema.registry.url=%s
                basic.auth.credentials.source=SASL_INHERIT
                schema.registry.ssl.truststore.type=PEM
                schema.registry.ssl.truststore.location=%s
                """.formatted(url, TestCertificates.CA_FILE), StandardOpenOption.APPEND);
        return user;
    }
}
