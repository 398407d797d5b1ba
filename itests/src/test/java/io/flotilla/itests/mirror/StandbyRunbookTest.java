package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.BrokerProcess;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.itests.harness.ManualPage;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs every command of the standby runbook, in its order, on two secured brokers. An exactly-once Streams application counts the
 * orders, a queue works them off, and each cluster registers a schema.
 */
@Tag("full")
final class StandbyRunbookTest {
    private static final ManualPage RUNBOOK = new ManualPage("operate/standby.md");
    private static final Pattern COMMAND = Pattern.compile("flotilla (.*) -b (primary|standby):9092");

    private final Side primary = new Side("primary");
    private final Side standby = new Side("standby");
    private final Deque<String> commands = new ArrayDeque<>();
    private int streamsRuns;

    @AfterEach
    void stop() throws InterruptedException {
        primary.broker.kill();
        standby.broker.kill();
    }

    @Test
    void applicationsSurviveAFailoverAndTheWayBack() throws Exception {
        primary.install(standby);
        standby.install(primary);
        primary.admin.out("acl create --user shop --topic * --group * --transactional-id * --operation all");
        primary.admin.out("acl create --user leaver --topic orders --operation read");
        primary.admin.out("topic create orders --partitions 2");
        primary.admin.out("topic create counts --partitions 2");
        primary.admin.out("topic create payments --partitions 1 -c min.insync.replicas=1");
        primary.admin.out("group alter workers -c share.auto.offset.reset=earliest");
        int order = primary.register("Order");
        primary.order(0, 20);
        runApplications(primary, 0, 20);

        setUp();
        rehearse();
        // These orders wait for both applications when the primary dies.
        primary.order(20, 30);
        Await.untilAsserted(() -> assertThat(standby.read("orders")).hasSize(30));
        awaitSafeOffsets();
        int lost = loseThePrimary();

        failOver();
        standby.order(30, 40);
        runApplications(standby, 20, 40);
        int refund = standby.register("Refund");
        assertThat(refund).isGreaterThan(lost);
        standby.admin.out("acl delete --user leaver");

        restartOldPrimary();
        mirrorBack();
        standby.order(40, 50);
        switchBack();
        primary.order(50, 60);
        runApplications(primary, 40, 60);
        assertThat(List.of(primary.register("Order"), primary.register("Refund")))
                .containsExactly(order, refund);
        assertThat(primary.admin.out("acl list")).doesNotContain("leaver", "DENY");
        assertThat(primary.admin.out("topic describe payments")).contains("min.insync.replicas=1");

        next("mirror create");
        next("group delete");
        awaitStatus();
        Await.untilAsserted(() -> ExactCounter.assertExact(standby.read("counts"), 60));
        Await.untilAsserted(
                () -> assertThat(standby.admin.out("cluster health")).contains("is healthy"));
        assertThat(commands).isEmpty();
    }

    private void setUp() throws IOException {
        open("Set up");
        while (commands.getFirst().contains("acl create")) {
            next("acl create");
        }
        next("mirror create");
        awaitStatus();
    }

    private void rehearse() throws IOException {
        open("Rehearse");
        next("topic create");
        String describe = take("topic describe");
        Await.untilAsserted(() -> run(describe));
        next("mirror failover");
        standby.shop.cli().reading("test\n").out("produce drill-1");
        next("topic delete");
        next("topic delete");
    }

    /** The standby gets half a payment. Returns the id of a schema that it never gets. */
    private int loseThePrimary() throws Exception {
        try (var payer = primary.shop.clients().producer(Map.of("transactional.id", "payer"))) {
            payer.initTransactions();
            payer.beginTransaction();
            payer.send(new ProducerRecord<>("payments", "debit")).get();
            Await.untilAsserted(() -> assertThat(Mirrored.status(standby.admin, "primary", "payments")
                            .at("/partitions/0/cutEnd")
                            .asLong())
                    .isOne());
            standby.admin.out("mirror pause primary");
            Await.untilAsserted(() -> assertThat(standby.admin.out("mirror status primary --partitions"))
                    .doesNotContain("copying", "caught up"));
            payer.send(new ProducerRecord<>("payments", "credit")).get();
            payer.commitTransaction();
        }
        int lost = primary.register("Payment");
        primary.broker.kill();
        return lost;
    }

    private void failOver() throws IOException {
        open("Fail over");
        assertThat(next("mirror failover")).contains("Nothing was changed");
        assertThat(next("mirror failover")).contains("Failed over");
    }

    private void restartOldPrimary() throws IOException {
        open("Restart the old primary");
        primary.start();
        String list = take("mirror reopen");
        Await.untilAsserted(() -> assertThat(run(list)).contains("orders", "payments"));
        next("mirror delete");
        primary.shop.cli().reading("stray\n").failure("produce orders");
    }

    private void mirrorBack() throws IOException {
        open("Mirror back");
        next("mirror create");
        String preview = next("mirror recopy");
        assertThat(preview).contains("_schemas-0", "payments-0");
        assertThat(primary.admin.out(advised(preview, "(consume [^`]*) -- payments") + " payments"))
                .contains("debit", "credit");
        next("mirror recopy");
        next("group delete");
        String status = take("mirror status");
        Await.untilAsserted(() -> primary.admin.out(advised(run(status), "(acl delete --principal User:leaver[^`]*)")));
    }

    private void switchBack() throws IOException {
        open("Switch back");
        next("mirror promote");
        next("mirror delete");
    }

    /** Checks that each order has one count, and that the queue delivers exactly the orders that it has not finished. */
    private void runApplications(Side side, int from, int to) {
        Map<String, String> login = new HashMap<>();
        side.shop.settings().forEach((name, value) -> login.put(name, value.toString()));
        Path state = TestDirectory.empty("standby-runbook-streams-" + streamsRuns++);
        try (ExactCounter counter = new ExactCounter(side.shop.bootstrap(), "orders", "counts", state, login)) {
            Await.untilAsserted(() -> {
                counter.assertNotFailed();
                ExactCounter.assertExact(side.read("counts"), to);
            });
        }
        Map<String, Object> settings = side.shop.settings();
        settings.put("group.id", "workers");
        List<String> jobs = new ArrayList<>();
        try (var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("orders"));
            Await.until("the queue's jobs", () -> {
                worker.poll(Duration.ofMillis(200)).forEach(job -> jobs.add(job.value()));
                return jobs.containsAll(orders(from, to));
            });
            worker.commitSync();
        }
        assertThat(jobs).containsExactlyInAnyOrderElementsOf(orders(from, to));
    }

    private void awaitStatus() {
        String status = take("mirror status");
        Await.untilAsserted(() -> assertThat(run(status))
                .contains("_schemas", "payments", "loses at least 0 records", "offsets of 2 groups")
                .doesNotContain("Warning", "Problem"));
    }

    private void awaitSafeOffsets() {
        Await.untilAsserted(
                () -> assertThat(standby.admin.out("mirror status primary")).doesNotContain("also repeats"));
    }

    private void open(String section) throws IOException {
        assertThat(commands).as("commands that the test has skipped").isEmpty();
        RUNBOOK.examples(section, "sh").stream()
                .flatMap(String::lines)
                .filter(line -> !line.isBlank())
                .forEach(line -> commands.add(line.strip()));
    }

    private String next(String expected) {
        return run(take(expected));
    }

    private String take(String expected) {
        assertThat(commands.getFirst()).startsWith("flotilla " + expected);
        return commands.removeFirst();
    }

    private String run(String line) {
        Matcher command = COMMAND.matcher(line);
        assertThat(command.matches()).as(line).isTrue();
        Side side = command.group(2).equals("primary") ? primary : standby;
        Command.Result result =
                side.admin.run(command.group(1).replace("'", "")).orFail();
        System.out.println("$ " + line + "\n" + result.output() + result.errors());
        return result.output();
    }

    private static String advised(String output, String pattern) {
        Matcher command = Pattern.compile("`flotilla " + pattern).matcher(output);
        assertThat(command.find()).as(output).isTrue();
        return command.group(1).replace("'", "");
    }

    private static List<String> orders(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> "order-" + number).toList();
    }

    /** One cluster of one broker, with TLS, SCRAM, ACLs and a registry. */
    private static final class Side {
        private final int[] ports = FreePorts.find(3);
        private final Site site = new Site("127.0.0.1", ports[0], ports[1], List.of());
        private final String name;
        private final Path home;
        private final BrokerProcess broker;
        private final Cli admin;
        private final Account shop;
        private final Account mirror;

        Side(String name) {
            this.name = name;
            home = TestDirectory.empty("standby-runbook-" + name);
            broker = new BrokerProcess(home, site);
            admin = Account.create("admin", site.address(), home).cli();
            shop = Account.create("shop", site.address(), home);
            mirror = Account.create("mirror", site.address(), home);
        }

        void install(Side other) throws IOException {
            Map<String, String> properties = new HashMap<>(other.mirror.linkProperties(other.name));
            properties.put("node.id", "1");
            properties.put("log.dirs", broker.data().toString());
            properties.put("listeners", "SASL_SSL://" + site.address());
            properties.put("metrics.listener", site.metricsAddress());
            properties.put("schema.registry.listener", "127.0.0.1:" + ports[2]);
            properties.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
            properties.put("sasl.scram.initial.users", "admin=admin-secret");
            properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            properties.put("super.users", "User:admin");
            properties.put("offsets.topic.num.partitions", "1");
            properties.put("transaction.state.log.num.partitions", "1");
            properties.put("group.initial.rebalance.delay.ms", "0");
            properties.put("mirror.sync.interval.ms", "200");
            properties.put("mirror.promotion.quiet.ms", "500");
            broker.writeProperties(properties);
            start();
            for (Account user : List.of(shop, mirror)) {
                admin.reading(user.password() + "\n").out("user create " + user.name());
            }
        }

        void start() throws IOException {
            broker.start();
            Await.until(name + " is ready", broker::isReady);
        }

        void order(int from, int to) {
            shop.cli().reading(String.join("\n", orders(from, to)) + "\n").out("produce orders");
        }

        /** Returns the schema's id. */
        int register(String record) {
            return admin.reading("{\"type\":\"record\",\"name\":\"" + record + "\",\"fields\":[]}")
                    .json("schema register " + record + " -")
                    .path("id")
                    .asInt();
        }

        List<ConsumerRecord<String, String>> read(String topic) {
            Clients committed = shop.clients().plus("isolation.level", "read_committed");
            return committed.consumeAll(topic);
        }
    }
}
