package io.flotilla.itests.differential;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Connection;
import io.flotilla.itests.differential.client.Endpoint;
import io.flotilla.itests.differential.client.Endpoint.Versions;
import io.flotilla.itests.differential.client.Prefixes;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kafka.tools.StorageTool;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** One Kafka broker, in a process of its own, and one Flotilla broker, in this one, with equal settings. */
final class Brokers implements AutoCloseable {
    /** Applied to both. Each line makes a test quicker, suits a single broker, or levels a default that differs on purpose. */
    private static final String SETTINGS = """
            node.id=1
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
            connection.failed.authentication.delay.ms=0
            log.cleaner.enable=false
            log.retention.check.interval.ms=86400000
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            transaction.state.log.num.partitions=1
            transaction.state.log.replication.factor=1
            share.coordinator.state.topic.num.partitions=1
            share.coordinator.state.topic.replication.factor=1
            group.initial.rebalance.delay.ms=0
            group.streams.initial.rebalance.delay.ms=0
            group.consumer.assignment.interval.ms=0
            group.share.assignment.interval.ms=0
            group.streams.assignment.interval.ms=0
            group.consumer.session.timeout.ms=3600000
            group.consumer.max.session.timeout.ms=3600000
            group.share.session.timeout.ms=3600000
            group.share.max.session.timeout.ms=3600000
            group.streams.session.timeout.ms=3600000
            group.streams.max.session.timeout.ms=3600000
            offsets.retention.check.interval.ms=86400000
            """;

    private static final String KAFKA_SETTINGS = """
            process.roles=broker,controller
            controller.listener.names=CONTROLLER
            controller.quorum.append.linger.ms=0
            group.coordinator.append.linger.ms=0
            share.coordinator.append.linger.ms=0
            transaction.state.log.min.isr=1
            share.coordinator.state.topic.min.isr=1
            num.network.threads=1
            log.initial.task.delay.ms=86400000
            listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
            listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
            """;

    private final ResourceLeakDetector.Level leakDetection = ResourceLeakDetector.getLevel();
    private Process kafkaProcess;
    private Broker broker;
    private Endpoint kafka;
    private Endpoint flotilla;
    private Map<ApiKeys, Versions> announced;

    private Brokers() {}

    /** Runs Kafka alone on the given port and the next two, for {@code -Dflotilla.differential.kafka}. */
    public static void main(String[] arguments) throws Exception {
        int port = Integer.parseInt(arguments[0]);
        Process process = startKafka(port, port + 1, port + 2);
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        process.waitFor();
    }

    static Brokers start() throws Exception {
        Brokers brokers = new Brokers();
        try {
            brokers.startBoth();
            return brokers;
        } catch (Exception | AssertionError e) {
            brokers.close();
            throw e;
        }
    }

    private void startBoth() throws Exception {
        // A stack trace for each access to a buffer would cost more than all else.
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.SIMPLE);
        int[] ports = FreePorts.find(5);
        Integer running = Integer.getInteger("flotilla.differential.kafka");
        if (running == null) {
            kafkaProcess = startKafka(ports[0], ports[1], ports[4]);
        } else {
            ports[0] = running;
            ports[1] = running + 1;
        }
        Map<String, String> settings = settings(ports[2], ports[3], TestDirectory.empty("differential-flotilla"));
        settings.put("cluster.id", Endpoint.CLUSTER_ID);
        settings.put("metrics.listener", "127.0.0.1:0");
        broker = Broker.start(BrokerConfig.of(settings));
        broker.ready().get(60, TimeUnit.SECONDS);
        Await.until(
                Duration.ofMinutes(3),
                () -> "Kafka answers",
                () -> !announcedAt(ports[0]).isEmpty());

        announced = announcedAt(ports[2]);
        Map<ApiKeys, Versions> common = new EnumMap<>(ApiKeys.class);
        announcedAt(ports[0]).forEach((api, theirs) -> {
            Versions ours = announced.get(api);
            if (ours != null) {
                common.put(
                        api,
                        new Versions(
                                Math.max(ours.oldest(), theirs.oldest()), Math.min(ours.newest(), theirs.newest())));
            }
        });
        kafka = new Endpoint(ports[0], ports[1], 0, common, UnaryOperator.identity());
        flotilla = new Endpoint(ports[2], ports[3], 1, common, UnaryOperator.identity());
        startCoordinators(kafka);
        startCoordinators(flotilla);
    }

    private static Map<String, String> settings(int port, int saslPort, Path directory) {
        Map<String, String> settings = parse(SETTINGS);
        settings.put("listeners", "PLAINTEXT://127.0.0.1:%d,SASL_PLAINTEXT://127.0.0.1:%d".formatted(port, saslPort));
        settings.put("log.dirs", directory.resolve("data").toString());
        settings.put(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                IntStream.range(0, Endpoint.GUESTS)
                        .mapToObj(number -> "user_%s=\"%s\"".formatted(Endpoint.guest(number), Endpoint.PASSWORD))
                        .collect(Collectors.joining(
                                " ", "org.apache.kafka.common.security.plain.PlainLoginModule required ", ";")));
        return settings;
    }

    private static Map<String, String> parse(String lines) {
        Map<String, String> settings = new HashMap<>();
        lines.lines().map(line -> line.split("=", 2)).forEach(pair -> settings.put(pair[0], pair[1]));
        return settings;
    }

    private static Process startKafka(int port, int saslPort, int controllerPort) throws IOException {
        Path directory = TestDirectory.empty("differential-kafka");
        Properties settings = new Properties();
        settings.putAll(settings(port, saslPort, directory));
        settings.putAll(parse(KAFKA_SETTINGS));
        settings.put("listeners", settings.get("listeners") + ",CONTROLLER://127.0.0.1:" + controllerPort);
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("controller.quorum.bootstrap.servers", "127.0.0.1:" + controllerPort);
        settings.put("group.streams.topology.description.plugin.class", TopologyStore.class.getName());
        settings.put("metric.reporters", TelemetrySink.class.getName());
        Path file = directory.resolve("server.properties");
        try (Writer writer = Files.newBufferedWriter(file)) {
            settings.store(writer, null);
        }
        if (StorageTool.execute(
                        new String[] {
                            "format", "--standalone", "--cluster-id=" + Endpoint.CLUSTER_ID, "--config=" + file
                        },
                        System.out)
                != 0) {
            throw new IOException("Kafka could not format " + directory);
        }
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx768m",
                        "-Dlogback.configurationFile=logback.xml",
                        "-Dflotilla.log.level=WARN",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "kafka.Kafka",
                        file.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("kafka.log").toFile())
                .start();
    }

    /** Leaves out private APIs, and versions that are announced only for old clients' sake. */
    private static Map<ApiKeys, Versions> announcedAt(int port) {
        Map<ApiKeys, Versions> versions = new EnumMap<>(ApiKeys.class);
        try (Connection connection = new Connection(port)) {
            for (var entry : ((ApiVersionsResponseData) connection.call(new ApiVersionsRequestData(), 0)).apiKeys()) {
                if (ApiKeys.hasId(entry.apiKey())) {
                    ApiKeys api = ApiKeys.forId(entry.apiKey());
                    versions.put(
                            api, new Versions(Math.max(entry.minVersion(), api.oldestVersion()), entry.maxVersion()));
                }
            }
        }
        return versions;
    }

    /** Brokers create their internal topics on first use, and refuse requests meanwhile. */
    private static void startCoordinators(Endpoint endpoint) {
        try (Client client = new Client(endpoint, Prefixes.next(), Endpoint.guest(0))) {
            for (byte type = 0; type <= 1; type++) {
                var find = new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of("any"));
                Await.until(
                        "a coordinator",
                        () -> client.quietly(find, FindCoordinatorResponseData.class)
                                        .coordinators()
                                        .get(0)
                                        .errorCode()
                                == 0);
            }
            // Producer id 0 is also the default of responses that name no producer, so no step may get it.
            var init = new InitProducerIdRequestData().setTransactionalId(null);
            Await.until(
                    "a producer id",
                    () -> client.quietly(init, InitProducerIdResponseData.class).errorCode() == 0);
            client.settle();
        }
    }

    Endpoint kafka() {
        return kafka;
    }

    Endpoint flotilla() {
        return flotilla;
    }

    /** What Flotilla announces of Kafka's protocol. */
    Map<ApiKeys, Versions> announced() {
        return announced;
    }

    @Override
    public void close() {
        if (kafkaProcess != null) {
            kafkaProcess.destroyForcibly();
        }
        if (broker != null) {
            broker.shutdown();
        }
        ResourceLeakDetector.setLevel(leakDetection);
    }
}
