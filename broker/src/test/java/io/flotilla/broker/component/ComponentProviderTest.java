package io.flotilla.broker.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.Broker;
import io.flotilla.broker.BrokerTestHooks;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.RealEnvironment;
import io.flotilla.broker.replica.Rules;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real brokers with {@link StartCounterModule} on their class path. */
class ComponentProviderTest {
    private static final Map<String, String> ON = Map.of("start.counter.enable", "true", "start.counter.step", "3");

    private final MemoryFileSystem disk = new MemoryFileSystem();

    @Test
    void aModulesComponentKeepsItsStateAcrossRestarts() throws StartException {
        assertThat(topicsWhenReady(Broker.start(config(ON), disk))).containsOnly(StartCounter.TOPIC, "start-3");
        assertThat(topicsWhenReady(Broker.start(config(ON), disk)))
                .containsOnly(StartCounter.TOPIC, "start-3", "start-6");
    }

    @Test
    void theTestKitsBrokerBuildsTheComponentOnlyWhileItIsOn() throws IOException, StartException {
        Start asTheTestKit =
                (config, real, metrics) -> BrokerTestHooks.startWithModules(config, real.environment(), metrics, false);

        assertThat(metricsOf(asTheTestKit, Map.of())).doesNotContain(StartCounter.METRIC);
        assertThat(metricsOf(asTheTestKit, ON)).contains(StartCounter.METRIC);
    }

    @Test
    void theSimulatorsBrokerLoadsNoProvider() throws IOException, StartException {
        Start asTheSimulator =
                (config, real, metrics) -> BrokerTestHooks.start(config, real.environment(), metrics, Rules.ALL);

        assertThat(metricsOf(asTheSimulator, ON)).doesNotContain(StartCounter.METRIC);
    }

    @Test
    void aModulesPropertiesAreTreatedLikeTheBrokersOwn(@TempDir Path directory) throws IOException {
        assertThatThrownBy(() -> config(Map.of("start.counter.step", "11"))).hasMessageContaining("must be 1 to 10");
        assertThatThrownBy(() -> config(Map.of("start.counter.stepp", "1")))
                .hasMessageContaining("unknown property start.counter.stepp; did you mean start.counter.step?");
        assertThat(BrokerSettings.described()).containsKey("start.counter.step");

        Path file = Files.writeString(directory.resolve("server.properties"), "node.id=1");
        BrokerConfig config =
                BrokerConfig.loadInContainer(file, Map.of("FLOTILLA_START_COUNTER_STEP", "7"), Map.of(), "/data");
        assertThat(config.get(StartCounterModule.STEP)).isEqualTo(7);
    }

    private interface Start {
        Broker start(BrokerConfig config, RealEnvironment real, Metrics metrics) throws StartException;
    }

    private static String metricsOf(Start start, Map<String, String> settings) throws IOException, StartException {
        BrokerConfig config = config(settings);
        Metrics metrics = new Metrics();
        RealEnvironment real = RealEnvironment.open(config, new MemoryFileSystem(), metrics);
        try {
            start.start(config, real, metrics).shutdown();
        } finally {
            real.close();
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        metrics.write(text);
        return text.toString(StandardCharsets.UTF_8);
    }

    private static List<String> topicsWhenReady(Broker broker) {
        try {
            assertThat(broker.ready()).succeedsWithin(Duration.ofSeconds(60));
            return broker.image().topics().stream().map(TopicInfo::name).toList();
        } finally {
            broker.shutdown();
        }
    }

    private static BrokerConfig config(Map<String, String> settings) {
        Map<String, String> properties = new HashMap<>(Map.of(
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "advertised.listeners", "PLAINTEXT://127.0.0.1:9092", // Nobody calls it.
                "metrics.listener", "127.0.0.1:0",
                "log.dirs", "/data"));
        properties.putAll(settings);
        return BrokerConfig.of(properties);
    }
}
