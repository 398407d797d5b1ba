package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaDirectoryTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bootstrap.checkpoint",
                "recovery-point-offset-checkpoint",
                "orders-0/leader-epoch-checkpoint",
                "__cluster_metadata-0/quorum-state"
            })
    void aDirectoryOfKafkaIsRefusedBeforeAnyDirectoryIsTouched(String kafkaFile) throws IOException {
        Path kafka = dir.resolve("kafka");
        Files.createDirectories(kafka.resolve(kafkaFile).getParent());
        Files.createFile(kafka.resolve(kafkaFile));
        Files.writeString(
                kafka.resolve("meta.properties"),
                "version=1\nnode.id=1\ncluster.id=4L6g3nShT-eMCtK--X86sw\ndirectory.id=J8aAPcfLQt2bqs1JT_rMgQ\n");
        List<Path> before = tree();
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "metrics.listener", "127.0.0.1:0",
                "log.dirs", dir.resolve("new") + "," + kafka));

        assertThatThrownBy(() -> Broker.start(config))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("data of Apache Kafka", kafkaFile);
        assertThat(tree()).isEqualTo(before);
    }

    private List<Path> tree() throws IOException {
        try (Stream<Path> paths = Files.walk(dir)) {
            return paths.sorted().toList();
        }
    }
}
