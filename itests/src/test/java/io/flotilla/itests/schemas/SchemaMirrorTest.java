package io.flotilla.itests.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.cli.Flotilla;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A link brings {@code _schemas} and a validated topic from another cluster. Both run in this process. */
@Tag("full")
final class SchemaMirrorTest {
    private static final String VALIDATE = "topic alter orders --config confluent.value.schema.validation=true";

    private final int[] ports = FreePorts.find(4);
    private final Cli there = new Cli("127.0.0.1:" + ports[0], "");
    private final Cli here = new Cli("127.0.0.1:" + ports[1], "");
    private final RegistryAt source = new RegistryAt(ports[2]);
    private final RegistryAt target = new RegistryAt(ports[3]);
    private final Map<String, Broker> brokers = new HashMap<>();

    private void start(String name, Cli cli, RegistryAt registry, Map<String, String> more) throws Exception {
        Map<String, String> properties = new HashMap<>(more);
        properties.putAll(Map.of(
                "node.id",
                "1",
                "listeners",
                "PLAINTEXT://" + cli.bootstrap(),
                "metrics.listener",
                "127.0.0.1:0",
                "log.dirs",
                TestDirectory.empty("schema-mirror-" + name).toString(),
                "schema.registry.listener",
                registry.address()));
        brokers.put(name, Broker.start(BrokerConfig.of(properties)));
        brokers.get(name).ready().get(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() {
        brokers.values().forEach(Broker::shutdown);
    }

    @Test
    void theRegistryIsReadOnlyUntilThePromotionAndReusesNoId() throws Exception {
        start("source", there, source, Map.of());
        start(
                "target",
                here,
                target,
                Map.of(
                        "mirror.link.old.bootstrap.servers", there.bootstrap(),
                        "mirror.sync.interval.ms", "100",
                        "mirror.promotion.quiet.ms", "200"));
        int order = id(source.register("orders-value", "Order"));
        there.out("topic create orders --partitions 1");
        there.reading("from before validation\n").out("produce orders");
        there.out(VALIDATE);
        ByteArrayOutputStream findings = new ByteArrayOutputStream();
        Flotilla.run(
                InputStream.nullInputStream(), findings, findings, "mirror", "check", "--source", there.bootstrap());
        assertThat(findings.toString(UTF_8)).contains("These topics have schema validation");

        here.out("mirror create old --topics _schemas|orders");
        Await.untilAsserted(() ->
                assertThat(id(target.get("/subjects/orders-value/versions/1"))).isEqualTo(order));
        assertThat(target.register("new-value", "New").body().path("error_code").asInt())
                .isEqualTo(42205);
        assertThat(target.delete("orders-value").status()).isEqualTo(422);
        assertThat(id(target.register("orders-value", "Order")))
                .as("a serializer's lookup")
                .isEqualTo(order);

        // The mirror takes what its source has, whatever its own settings say.
        Await.untilAsserted(() -> here.out(VALIDATE));
        there.out("topic alter orders --config confluent.value.schema.validation=false");
        there.reading("without a schema\n").out("produce orders");
        int highest = id(source.register("gone-value", "Gone"));
        source.delete("gone-value").orFail();

        here.out("mirror promote old --yes");
        Await.untilAsserted(
                () -> assertThat(id(target.register("new-value", "New"))).isGreaterThan(highest));
        assertThat(here.out("consume orders --from-beginning --until-end").lines())
                .containsExactly("from before validation", "without a schema");
        assertThat(here.reading("text\n").failure("produce orders")).contains("has no schema id");
        here.reading("{}\n").out("produce orders --encode");
    }

    private static int id(RegistryAt.Reply reply) {
        return reply.orFail().path("id").asInt();
    }
}
