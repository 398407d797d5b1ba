package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.testing.Await;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log directory records the cluster's format version, so that a release that is too old stops before it touches a log. */
class DirectoryFormatTest {
    @TempDir
    Path data;

    @Test
    void aBrokerRecordsTheFormatVersionAndKafkasToolsStillSeeVersionOne() throws Exception {
        Broker broker = Broker.start(config());
        try {
            Await.until("the format version is recorded", () -> stored().formatVersion() == Feature.FORMAT.highest());
        } finally {
            broker.shutdown();
        }
        Properties asKafkaReadsIt = new Properties();
        asKafkaReadsIt.load(new StringReader(Files.readString(data.resolve(MetaProperties.FILE))));
        assertThat(asKafkaReadsIt)
                .containsEntry("version", "1")
                .containsEntry("cluster.id", broker.image().clusterId())
                .containsOnlyKeys("version", "node.id", "directory.id", "cluster.id");
    }

    @Test
    void aDirectoryOfANewerFormatIsRefusedUntouched() throws IOException {
        int newer = Feature.FORMAT.highest() + 1;
        new MetaProperties("cluster", 1, new UUID(1, 1), newer).write(new JdkFileSystem(), data);
        assertThatThrownBy(() -> Broker.start(config()))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("too old", "flotilla.version=" + newer, "install a newer release");
        assertThat(data.toFile().list()).containsExactly(MetaProperties.FILE);
    }

    @Test
    void aConfiguredClusterIdWithoutAFoundingIdGetsAWarning() throws Exception {
        assertThat(logOfOneStart(config())).noneMatch(line -> line.contains("Remove cluster.id"));

        assertThat(logOfOneStart(config(Map.of("cluster.id", stored().clusterId()))))
                .anyMatch(line -> line.contains("Remove cluster.id"));
    }

    private List<String> logOfOneStart(BrokerConfig config) throws Exception {
        try (LoggedLines log = new LoggedLines(Broker.class)) {
            Broker broker = Broker.start(config);
            try {
                broker.ready().get(60, TimeUnit.SECONDS);
                Await.until("the cluster id is recorded", () -> stored().clusterId() != null);
            } finally {
                broker.shutdown();
            }
            return log.lines();
        }
    }

    private MetaProperties stored() {
        try {
            return MetaProperties.read(new JdkFileSystem(), data).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private BrokerConfig config() {
        return config(Map.of());
    }

    private BrokerConfig config(Map<String, String> more) {
        Map<String, String> properties = new HashMap<>(more);
        properties.putAll(Map.of(
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "advertised.listeners", "PLAINTEXT://127.0.0.1:9092",
                "metrics.listener", "127.0.0.1:0",
                "log.dirs", data.toString()));
        return BrokerConfig.of(properties);
    }
}
