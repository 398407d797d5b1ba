package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.broker.Broker;
import io.flotilla.broker.BrokerTestHooks;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.RealEnvironment;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code cluster health} and {@code partition explain} while three brokers run, but a connection or a clock is faulty. */
@Tag("ci")
class NetworkHealthTest extends CommandFixture {
    private static final List<Integer> IDS = List.of(1, 2, 3);

    private final List<Integer> ports = new ArrayList<>();
    private final List<RealEnvironment> environments = new ArrayList<>();
    private final List<FirewalledNetwork> networks = new ArrayList<>();
    private final List<Broker> brokers = new ArrayList<>();
    private volatile long clockErrorMs;

    @BeforeEach
    void startCluster() throws Exception {
        ports.addAll(List.of(FreePorts.one(), FreePorts.one(), FreePorts.one()));
        for (int id : IDS) {
            start(id);
        }
        for (Broker broker : brokers) {
            broker.ready().get(60, TimeUnit.SECONDS);
        }
        Await.until("the topic is created", () -> run(1, "topic create orders -p 3 -r 3") == 0);
        Await.until("all is in sync", () -> run(1, "cluster health") == 0 && out().contains("3 partitions"));
    }

    @AfterEach
    void stopCluster() {
        brokers.stream().map(BrokerTestHooks::stopAtOnce).toList().forEach(CompletableFuture::join);
        environments.forEach(RealEnvironment::close);
    }

    @Test
    void everyBootstrapBrokerNamesTheBrokenLinkAndThenTheCutOffBroker() {
        block(1, 2);
        IDS.forEach(id -> awaitDegraded(id, "broker 1 cannot reach broker 2, but the opposite direction works"));
        assertThat(run(1, "cluster health --can-stop 3")).isEqualTo(3);

        block(2, 1);
        block(1, 3);
        block(3, 1);
        IDS.forEach(id -> awaitDegraded(
                id,
                "Broker 1 is running, but cut off from brokers 2 and 3",
                "Broker 1 is unfit to lead",
                "stopped now: 1\n"));
        assertThat(run(1, "cluster status")).isEqualTo(1);
        assertThat(run(1, "partition explain orders-0")).isZero();
        assertThat(out()).contains("Brokers 1 and 2 do not hear each other", "was elected because");
    }

    @Test
    void aLeaderThatOnlyTheClientCannotReachIsNotDown() throws IOException {
        run(1, "cluster health --json");
        int leader = new ObjectMapper().readTree(out()).get("metadataLeader").asInt();
        int other = leader % 3 + 1;
        networks.get(leader - 1).refuseNewConnections();

        awaitDegraded(other, "Could not check broker " + leader + ", which is running", "No broker can be stopped");
        assertThat(run(other, "partition explain __cluster_metadata-0")).isZero();
        assertThat(out())
                .contains("is led by broker " + leader, "It is running")
                .doesNotContain("start broker");
    }

    @Test
    void aWrongClockIsNamedUntilItIsCorrected() {
        clockErrorMs = TimeUnit.DAYS.toMillis(365);
        awaitDegraded(2, "the clock of broker 1 is 365 d 0 h ahead of the majority's", "Correct the clock");

        clockErrorMs = 0;
        Await.until("the cluster is healthy", () -> run(2, "cluster health") == 0);
    }

    private Clock withError(Clock real) {
        return new Clock() {
            @Override
            public long millis() {
                return real.millis() + clockErrorMs;
            }

            @Override
            public long nanoTime() {
                return real.nanoTime();
            }
        };
    }

    /** A finding of no leader would be critical. */
    private void awaitDegraded(int bootstrap, String... texts) {
        Await.until("broker " + bootstrap + " leads to " + List.of(texts), () -> {
            int exitCode = run(bootstrap, "cluster health");
            assertThat(out()).as(err()).contains("3 of 3 brokers up").doesNotContain("Start");
            return exitCode == 3 && Stream.of(texts).allMatch(out()::contains);
        });
    }

    private void block(int from, int to) {
        networks.get(from - 1).block(ports.get(to - 1));
    }

    private int run(int bootstrap, String arguments) {
        out.reset();
        err.reset();
        return flotilla((arguments + " -b " + address(bootstrap)).split(" ", -1));
    }

    private void start(int id) throws Exception {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id",
                Integer.toString(id),
                "controller.quorum.voters",
                "1@%s,2@%s,3@%s".formatted(address(1), address(2), address(3)),
                "listeners",
                "PLAINTEXT://" + address(id),
                "log.dirs",
                "/data"));
        Metrics metrics = new Metrics();
        environments.add(RealEnvironment.open(config, new MemoryFileSystem(), metrics));
        Environment real = environments.get(id - 1).environment();
        networks.add(new FirewalledNetwork(real.network()));
        Environment firewalled = new Environment(
                id == 1 ? withError(real.clock()) : real.clock(),
                real.scheduler(),
                networks.get(id - 1),
                real.files(),
                real.random(),
                real.allocator());
        brokers.add(BrokerTestHooks.startWithModules(config, firewalled, metrics, false));
    }

    private String address(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }
}
