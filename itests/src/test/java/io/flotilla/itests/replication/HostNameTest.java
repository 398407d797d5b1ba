package io.flotilla.itests.replication;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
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

    private final Path directory = TestDirectory.empty("host-name");

    @Test
    void aBrokerComesBackAtAnotherAddress() throws Exception {
        try (ProcessCluster cluster = start()) {
            cluster.kill(2);
            Path properties = directory.resolve("broker-2/server.properties");
            Files.writeString(properties, Files.readString(properties).replace("//127.0.0.2", "//127.0.0.3"));
            writeHosts("127.0.0.3");
            startSecondBroker(cluster);
        }
    }

    @Test
    void aBrokerReconnectsWhileItsLookupsHang() throws Exception {
        try (ProcessCluster cluster = start()) {
            // Opening a pipe blocks until it has a writer.
            Files.delete(hostsFile(1));
            Command.of("mkfifo", hostsFile(1).toString()).run().orFail();
            cluster.kill(2);
            Await.until("a lookup hangs", () -> cluster.log(1).contains("The DNS lookup of broker-2 is slow"));
            startSecondBroker(cluster);
        }
    }

    private ProcessCluster start() throws IOException {
        writeHosts("127.0.0.2");
        int[] ports = FreePorts.find(2);
        List<Site> sites = Stream.of(1, 2)
                .map(id -> new Site(
                        "127.0.0." + id,
                        ports[0],
                        ports[1],
                        List.of("env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + hostsFile(id))))
                .toList();
        Map<String, String> names = Map.of(
                "advertised.listeners",
                "PLAINTEXT://broker-" + ProcessCluster.ID + ":" + ports[0],
                "controller.quorum.voters",
                "1@broker-1:%d,2@broker-2:%d".formatted(ports[0], ports[0]));
        return ProcessCluster.start(sites, directory, names);
    }

    private static void startSecondBroker(ProcessCluster cluster) throws IOException {
        cluster.startBroker(2);
        Await.until(
                PROMPTLY,
                () -> "broker 2 is ready again",
                () -> cluster.logLines(2, "Broker 2 is ready").size() == 2);
    }

    private Path hostsFile(int broker) {
        return directory.resolve("hosts-" + broker);
    }

    private void writeHosts(String addressOfTwo) throws IOException {
        for (int broker = 1; broker <= 2; broker++) {
            Files.writeString(hostsFile(broker), "127.0.0.1 localhost broker-1\n" + addressOfTwo + " broker-2\n");
        }
    }
}
