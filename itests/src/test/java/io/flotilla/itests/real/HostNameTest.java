package io.flotilla.itests.real;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers that know each other by name. */
@Tag("full")
class HostNameTest {
    /** Less than the 30 s for which a JVM remembers an address unless told otherwise. */
    private static final Duration PROMPTLY = Duration.ofSeconds(15);

    @Test
    void aBrokerComesBackAtAnotherAddress() throws Exception {
        Path directory = TestDirectory.empty("host-name");
        Path hosts = Files.writeString(directory.resolve("hosts"), hosts("127.0.0.2"));
        List<String> prefix = List.of("env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + hosts);
        int[] ports = FreePorts.find(2);
        List<Site> sites = Stream.of("127.0.0.1", "127.0.0.2")
                .map(host -> new Site(host, ports[0], ports[1], prefix))
                .toList();
        Map<String, String> names = Map.of(
                "advertised.listeners",
                "PLAINTEXT://broker-" + ProcessCluster.ID + ":" + ports[0],
                "controller.quorum.voters",
                "1@broker-1:%d,2@broker-2:%d".formatted(ports[0], ports[0]));
        try (ProcessCluster cluster = ProcessCluster.start(sites, directory, names)) {
            cluster.kill(2);
            Path properties = directory.resolve("broker-2/server.properties");
            Files.writeString(properties, Files.readString(properties).replace("//127.0.0.2", "//127.0.0.3"));
            Files.writeString(hosts, hosts("127.0.0.3"));
            cluster.startBroker(2);
            Await.until(
                    PROMPTLY,
                    () -> "broker 2 is ready again",
                    () -> cluster.logLines(2, "Broker 2 is ready").size() == 2);
        }
    }

    private static String hosts(String addressOfTwo) {
        return "127.0.0.1 localhost broker-1\n" + addressOfTwo + " broker-2\n";
    }
}
