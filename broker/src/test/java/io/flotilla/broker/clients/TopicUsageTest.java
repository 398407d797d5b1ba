package io.flotilla.broker.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.ToolClientIds;
import io.flotilla.wire.message.DescribeClientsResponse.Rack;
import io.flotilla.wire.message.DescribeTopicUsageResponse.Client;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicUsageTest implements Clock {
    private static final UUID ORDERS = new UUID(1, 1);
    private static final UUID PAYROLL = new UUID(1, 2);
    private static final int MAX_USERS = 3;

    private final Set<UUID> deleted = new HashSet<>();
    private final Random random = new Random(7);
    /** Negative, as the monotonic clock may be. */
    private long now = -Duration.ofSeconds(100).toNanos();

    private final Metrics metrics = new Metrics();
    private final TopicUsage usage = new TopicUsage(
            this, id -> !deleted.contains(id), new UserTraffic(MAX_USERS), new RackTraffic("here", metrics));

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public long millis() {
        return now / 1_000_000;
    }

    @Test
    void sumsAClientsOpenAndClosedConnections() {
        writeOnce("alice", "app", ORDERS);
        ConnectionUsage open = start("alice", "app");
        open.wrote(ORDERS, 300, 5, now);
        open.refused(ORDERS, ErrorCode.INVALID_RECORD, now);
        open.refused(ORDERS, ErrorCode.NOT_LEADER_OR_FOLLOWER, now);
        open.read(ORDERS, 40, now);
        open.finished();
        pass(Duration.ofSeconds(2));

        List<Client> clients = clients(ORDERS);
        assertThat(clients).extracting(Client::writes).containsExactly(true, false);
        assertThat(clients).extracting(Client::bytes).containsExactly(400L, 40L);
        Client writer = clients.get(0);
        assertThat(List.of(writer.user(), writer.clientId(), writer.address())).containsExactly("alice", "app", "::1");
        assertThat(List.of(writer.batches(), writer.records(), writer.refusals(), writer.idleMs()))
                .containsExactly(2L, 6L, 1L, 2_000L);
        assertThat(writer.refusalCode()).isEqualTo(ErrorCode.INVALID_RECORD.code());
        assertThat(writer.connected()).isTrue();

        open.retire();
        assertThat(clients(ORDERS)).extracting(Client::connected).containsExactly(false, false);
        assertThat(clients(ORDERS)).extracting(Client::bytes).containsExactly(400L, 40L);
    }

    @Test
    void countsAWriteThatCommitsAfterItsConnectionClosed() {
        ConnectionUsage connection = start("alice", "app");
        connection.retire();
        connection.wrote(ORDERS, 100, 1, now);
        connection.finished();

        assertThat(clients(ORDERS)).extracting(Client::bytes).containsExactly(100L);
        usage.forget(ORDERS);
        assertThat(usage.size()).isZero();
    }

    @Test
    void keepsTheClientIdsOfOneConnectionApart() {
        ConnectionUsage first = start("alice", "one");
        ConnectionUsage second = first.started(usage, Principal.user("alice"), "two", "[::1]");
        first.wrote(ORDERS, 2, 1, now);
        second.wrote(ORDERS, 1, 1, now);
        first.finished();
        second.finished();

        assertThat(clients(ORDERS)).extracting(Client::clientId).containsExactly("one", "two");
    }

    @Test
    void measuresRatesOverReconnectionsAndForgetsThemAfterAMinute() {
        for (int second = 0; second < 200; second++) {
            pass(Duration.ofSeconds(1));
            writeOnce("alice", "app", ORDERS);
        }
        assertThat(clients(ORDERS).get(0).bytesPerSecond()).isBetween(97L, 104L);

        pass(Duration.ofSeconds(61));
        assertThat(clients(ORDERS).get(0).bytesPerSecond()).isZero();
    }

    @Test
    void losesNoCountWhileLoopsCloseConnectionsAndAnswerAtOnce() throws InterruptedException {
        List<Thread> loops = IntStream.range(0, 4)
                .mapToObj(loop -> new Thread(() -> {
                    for (int i = 0; i < 5_000; i++) {
                        writeOnce("alice", "app", ORDERS);
                    }
                }))
                .toList();
        loops.forEach(Thread::start);
        for (Thread loop : loops) {
            assertThat(clients(ORDERS)).hasSizeLessThan(2);
            loop.join();
        }

        assertThat(clients(ORDERS)).extracting(Client::batches).containsExactly(20_000L);
    }

    @Test
    void leavesOutBrokersAndToolsThatOnlyInspect() {
        writeOnce("admin", ToolClientIds.CONSOLE, ORDERS);
        writeOnce("admin", ToolClientIds.SAMPLER, ORDERS);
        writeOnce("admin", ToolClientIds.COMMANDS, ORDERS);
        ConnectionUsage.NONE.started(usage, Principal.BROKER, "broker-2", "::1").read(ORDERS, 1, now);

        assertThat(clients(ORDERS)).extracting(Client::clientId).containsExactly(ToolClientIds.COMMANDS);
    }

    @Test
    void randomClientIdsDisplaceOnlyEachOther() {
        writeOnce("alice", "another-topic", PAYROLL);
        ConnectionUsage nightly = start("alice", "nightly");
        nightly.wrote(ORDERS, 100, 1, now);
        pass(Duration.ofMinutes(1));
        nightly.wrote(ORDERS, 100, 1, now);
        nightly.finished();
        nightly.retire();
        pass(Duration.ofHours(20));

        for (int i = 1; i <= 100_000; i++) {
            pass(Duration.ofMillis(1));
            writeOnce("alice", Long.toHexString(random.nextLong()), ORDERS);
            if (i % 20_000 == 5_000) {
                writeOnce("alice", "reconnects", ORDERS);
            }
        }

        assertThat(usage.size()).isLessThanOrEqualTo(PastClients.MAX_PER_TOPIC + 1);
        assertThat(clients(ORDERS)).extracting(Client::clientId).contains("nightly", "reconnects");
        assertThat(clients(ORDERS).stream().mapToLong(Client::batches).sum()).isEqualTo(100_007);
        assertThat(clients(ORDERS)).filteredOn(Client::others).hasSize(1);
        assertThat(clients(PAYROLL)).extracting(Client::clientId).containsExactly("another-topic");
    }

    @Test
    void floodsOnManyTopicsSpareAQuietTopic() {
        writeOnce("alice", "once", PAYROLL);
        for (int i = 0; i < 2 * PastClients.MAX_CLIENTS; i++) {
            writeOnce("alice", "client-" + i, new UUID(2, i % 100));
        }

        assertThat(usage.size()).isLessThanOrEqualTo(PastClients.MAX_CLIENTS);
        assertThat(clients(PAYROLL)).extracting(Client::clientId).containsExactly("once");
    }

    @Test
    void connectionsWithThousandsOfTopicsStayBounded() {
        int connections = 30;
        for (int c = 0; c < connections; c++) {
            ConnectionUsage connection = start("alice", "mirror");
            for (int topic = 0; topic < 5_000; topic++) {
                connection.wrote(new UUID(topic, 0), 1, 1, now);
            }
        }

        assertThat(usage.size())
                .isLessThanOrEqualTo(
                        TopicUsage.MAX_OPEN_COUNTERS + connections * ConnectionUsage.GUARANTEED_COUNTERS + 5_000);
        assertThat(clients(new UUID(17, 0))).extracting(Client::bytes).containsExactly((long) connections);
    }

    @Test
    void deletedTopicsLeaveNothingBehind() {
        ConnectionUsage connection = start("alice", "app");
        for (int i = 0; i < 1_000; i++) {
            UUID topic = new UUID(3, i);
            connection.wrote(topic, 1, 1, now);
            writeOnce("bob", "app", topic);
            deleted.add(topic);
            usage.forget(topic);
        }
        assertThat(usage.size()).isLessThan(5);

        connection.finished();
        connection.retire();
        assertThat(usage.size()).isZero();
    }

    @Test
    void usersBeyondTheLimitShareOneSeries() throws IOException {
        for (int i = 0; i < 100; i++) {
            writeOnce("user-" + i, "app", ORDERS);
        }
        writeOnce("user-0", "other-app", ORDERS);

        assertThat(series(usage.users()))
                .hasSize(2 * (MAX_USERS + 1))
                .contains(
                        "flotilla_user_produced_bytes_total{user=\"user-0\"} 200.0",
                        "flotilla_user_produced_bytes_total{user=\"\"} 9700.0");
    }

    @Test
    void usersHaveNoSeriesByDefault() throws IOException {
        UserTraffic off = new UserTraffic(0);

        assertThat(off.of("alice")).isNull();
        assertThat(series(off)).isEmpty();
    }

    @Test
    void countsFetchedBytesByTheConsumersRack() throws IOException {
        fetchOnce("here", 1);
        fetchOnce("there", 20);
        fetchOnce("", 300);
        ConnectionUsage shareConsumer = start("alice", "worker");
        shareConsumer.read(ORDERS, 4_000, now);

        var text = new ByteArrayOutputStream();
        metrics.write(text);
        assertThat(text.toString(UTF_8).lines())
                .contains(
                        "flotilla_rack_fetched_bytes_total{locality=\"same_rack\"} 1.0",
                        "flotilla_rack_fetched_bytes_total{locality=\"cross_rack\"} 20.0",
                        "flotilla_rack_fetched_bytes_total{locality=\"no_rack\"} 300.0");
    }

    @Test
    void keepsTheRacksOfOneClientApartAndClipsThem() {
        fetchOnce("x".repeat(30_000), 300);
        ConnectionUsage connection = start("alice", "app");
        connection.fetchesFrom("there");
        connection.read(ORDERS, 20, now);
        connection.fetchesFrom("here");
        connection.read(ORDERS, 2, now);
        connection.wrote(ORDERS, 1, 1, now);

        assertThat(clients(ORDERS))
                .extracting(Client::rack, Client::crossRack, Client::bytes)
                .containsExactly(
                        tuple("x".repeat(ClientNames.MAX_LENGTH), true, 300L),
                        tuple("there", true, 20L),
                        tuple("here", false, 2L),
                        tuple("", false, 1L));
    }

    @Test
    void aConnectionsReadsAcrossRacksFadeWithinAMinute() {
        ConnectionUsage connection = start("alice", "app");
        connection.fetchesFrom("there");
        connection.read(ORDERS, 100, now);
        connection.read(PAYROLL, 20, now);
        connection.wrote(ORDERS, 3, 1, now);
        assertThat(connection.describeRack(now)).isEqualTo(new Rack("there", true, 120));

        pass(Duration.ofSeconds(60));
        assertThat(connection.describeRack(now)).isEqualTo(new Rack("there", true, 0));
    }

    private void fetchOnce(String rack, int bytes) {
        ConnectionUsage connection = start("alice", "app");
        connection.fetchesFrom(rack);
        connection.read(ORDERS, bytes, now);
        connection.finished();
        connection.retire();
    }

    private static List<String> series(UserTraffic users) throws IOException {
        Metrics metrics = new Metrics();
        metrics.series(List.of(users), 10_000);
        var text = new ByteArrayOutputStream();
        metrics.write(text);
        return text.toString(UTF_8)
                .lines()
                .filter(line -> line.startsWith("flotilla_user_"))
                .toList();
    }

    private ConnectionUsage start(String user, String clientId) {
        return ConnectionUsage.NONE.started(usage, Principal.user(user), clientId, "[::1]");
    }

    private void writeOnce(String user, String clientId, UUID topic) {
        ConnectionUsage connection = start(user, clientId);
        connection.wrote(topic, 100, 1, now);
        connection.finished();
        connection.retire();
    }

    private void pass(Duration time) {
        now += time.toNanos();
    }

    private List<Client> clients(UUID topic) {
        return usage.describe(topic, List.of()).clients();
    }
}
