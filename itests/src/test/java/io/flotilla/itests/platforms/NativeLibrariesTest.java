package io.flotilla.itests.platforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker whose temporary directory cannot hold native code. */
@Tag("full")
final class NativeLibrariesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void theLogHealthAndProducersNameTheLibrariesThatDoNotLoad() throws Exception {
        Path directory = Files.createDirectories(TestDirectory.empty("native-libraries"));
        try (ProcessCluster cluster = ProcessCluster.stopped(1, directory)) {
            cluster.setJvmOptions("-Djava.io.tmpdir=" + Files.createFile(directory.resolve("no-directory")));
            cluster.startBroker(1, Release.PRESENT, Map.of());
            cluster.awaitReady();
            Clients clients = new Clients(cluster.bootstrap());
            new Cli(clients).out("topic create orders -p 1");
            new Cli(clients).out("topic create recompressed -p 1 -c compression.type=zstd");

            assertThat(cluster.log(1)).contains("library of snappy", "library of zstd", "library of lz4");
            Command.Result health = new Cli(clients).run("cluster health");
            assertThat(health.exit()).isEqualTo(3);
            assertThat(health.output()).contains("library of snappy", "library of zstd");
            for (String codec : new String[] {"snappy", "zstd"}) {
                assertRefused(clients.plus("compression.type", codec), ORDERS, codec);
            }
            assertRefused(clients, new TopicPartition("recompressed", 0), "zstd");
            assertThat(clients.plus("compression.type", "lz4").produce(ORDERS, "taken"))
                    .hasSize(1);
        }
    }

    private static void assertRefused(Clients clients, TopicPartition partition, String codec) {
        assertThatThrownBy(() -> clients.produce(partition, "refused"))
                .hasCauseInstanceOf(UnsupportedCompressionTypeException.class)
                .hasMessageContaining("the native library of " + codec + " does not load");
    }
}
