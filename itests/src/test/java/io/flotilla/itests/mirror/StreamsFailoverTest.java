package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.BrokerProcess;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An exactly-once Kafka Streams count loses its primary under load, behind a slow link, and follows the standby's runbook. */
@Tag("full")
final class StreamsFailoverTest {
    private static final int ORDERS_PER_SECOND = 200;

    private final Side primary = new Side("primary");
    private final Side standby = new Side("standby");
    private final AtomicInteger orders = new AtomicInteger();
    private int streamsRuns;

    @AfterEach
    void stop() throws InterruptedException {
        primary.broker.kill();
        standby.broker.kill();
    }

    @Test
    void theCountIsExactAfterAFailoverAndAfterTheSwitchBack() throws Exception {
        primary.install(standby);
        standby.install(primary);
        primary.cli.out("topic create orders --partitions 3");
        primary.cli.out("topic create counts --partitions 3");
        standby.cli.out("mirror create primary --topics .*");

        loseThePrimaryUnderLoad();
        String failover = standby.cli.out("mirror failover primary --yes");
        assertThat(failover).contains("ends at a cut", "Failed over 4 topics");
        assertThat(standby.read("counts")).as("the results before the cut").isNotEmpty();
        assertThat(standby.read("orders")).hasSizeLessThan(orders.get());
        countMoreOrders(standby);

        mirrorBack();
        countMoreOrders(standby);
        primary.cli.out("mirror promote standby --yes");
        primary.cli.out("mirror delete standby");
        assertThat(Mirrored.describe(primary.read("counts"))).isEqualTo(Mirrored.describe(standby.read("counts")));
        countMoreOrders(primary);
    }

    private void loseThePrimaryUnderLoad() throws Exception {
        var producer = primary.clients.producer(Map.of());
        // A process of its own, because an instance without brokers outlives its close, and would return with the
        // primary.
        Command instance = KafkaTools.tool(Application.class.getName())
                .and(primary.clients.bootstrap(), newState().toString());
        try (Background counter = new Background(instance, newState().resolve("application.log"));
                var load = Executors.newSingleThreadScheduledExecutor()) {
            var _ = load.scheduleAtFixedRate(
                    () -> {
                        var _ = producer.send(nextOrder());
                    },
                    0,
                    1_000 / ORDERS_PER_SECOND,
                    TimeUnit.MILLISECONDS);
            Await.untilAsserted(Duration.ofMinutes(3), () -> {
                counter.assertNotFailed();
                JsonNode counts = Mirrored.status(standby.cli, "primary", "counts");
                assertThat(counts.at("/partitions/0/heldOffset").asLong())
                        .as("results that a cut has released")
                        .isGreaterThan(ORDERS_PER_SECOND);
                assertThat(failoverCost().get("cutMs").isNumber()).isTrue();
            });
            standby.cli.out("mirror update primary --rate 8k");
            Await.untilAsserted(() -> {
                counter.assertNotFailed();
                JsonNode cost = failoverCost();
                assertThat(cost.get("lostRecords").asLong()).isGreaterThan(10 * ORDERS_PER_SECOND);
                assertThat(cost.get("recordsBeyondCut").asLong()).isPositive();
            });
            primary.broker.kill();
            counter.kill();
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private JsonNode failoverCost() {
        return standby.cli.json("mirror status primary").at("/links/0/failover");
    }

    private void mirrorBack() throws IOException {
        primary.start();
        Await.untilAsserted(() -> assertThat(primary.cli.out("mirror reopen")).contains("orders", "counts"));
        standby.cli.out("mirror delete primary");
        primary.cli.out("mirror create standby --topics .*");
        assertThat(primary.cli.out("mirror recopy standby")).contains("counts-0");
        primary.cli.out("mirror recopy standby --yes");
        Await.untilAsserted(() -> primary.cli.out("group delete --regex .* --yes"));
    }

    /** Checks that each order that the cluster has gets one count, and that no count skips or repeats a number. */
    private void countMoreOrders(Side side) {
        try (var producer = side.clients.producer(Map.of())) {
            for (int i = 0; i < ORDERS_PER_SECOND; i++) {
                var _ = producer.send(nextOrder());
            }
        }
        int inputs = side.read("orders").size();
        try (ExactCounter counter = Application.start(side.clients.bootstrap(), newState())) {
            Await.untilAsserted(() -> {
                counter.assertNotFailed();
                assertThat(side.read("counts").size()).isGreaterThanOrEqualTo(inputs);
            });
        }
        ExactCounter.assertExact(side.read("counts"), inputs);
    }

    private ProducerRecord<String, String> nextOrder() {
        String order = "order-" + orders.getAndIncrement();
        return new ProducerRecord<>("orders", order, order);
    }

    private Path newState() {
        return TestDirectory.empty("streams-failover-state-" + streamsRuns++);
    }

    /** The count, with frequent purges of its repartition topic. */
    public static final class Application {
        private Application() {}

        static ExactCounter start(String bootstrap, Path state) {
            return new ExactCounter(
                    bootstrap,
                    "orders",
                    "counts",
                    state,
                    Map.of("repartition.purge.interval.ms", "2000", "session.timeout.ms", "6000"));
        }

        /** Takes the brokers and the state directory. The application's threads run until the process is killed. */
        public static void main(String[] arguments) {
            start(arguments[0], Path.of(arguments[1]));
        }
    }

    /** One cluster of one broker. */
    private static final class Side {
        private final int[] ports = FreePorts.find(2);
        private final Site site = new Site("127.0.0.1", ports[0], ports[1], List.of());
        private final Clients clients = new Clients(site.address());
        private final Cli cli = new Cli(clients);
        private final String name;
        private final BrokerProcess broker;

        Side(String name) {
            this.name = name;
            this.broker = new BrokerProcess(TestDirectory.empty("streams-failover-" + name), site);
        }

        void install(Side other) throws IOException {
            broker.writeProperties(Map.of(
                    "node.id",
                    "1",
                    "log.dirs",
                    broker.data().toString(),
                    "listeners",
                    "PLAINTEXT://" + site.address(),
                    "metrics.listener",
                    site.metricsAddress(),
                    "offsets.topic.num.partitions",
                    "1",
                    "transaction.state.log.num.partitions",
                    "1",
                    "group.initial.rebalance.delay.ms",
                    "0",
                    "auto.create.topics.enable",
                    "false",
                    "mirror.promotion.quiet.ms",
                    "500",
                    "mirror.link." + other.name + ".bootstrap.servers",
                    other.site.address()));
            start();
        }

        void start() throws IOException {
            broker.start();
            Await.until(name + " is ready", broker::isReady);
        }

        List<ConsumerRecord<String, String>> read(String topic) {
            return Mirrored.read(clients, topic, "read_committed");
        }
    }
}
