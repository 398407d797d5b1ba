package io.flotilla.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code flotilla start} with a configuration that cannot be used. */
class StartCommandTest extends CommandFixture {
    @TempDir
    Path dir;

    @Test
    void aConfigurationIsRefusedWithTwo() throws IOException {
        Path file = Files.writeString(dir.resolve("server.properties"), "node.id=1\nnum.partition=3\n");

        assertThat(flotilla("start", file.toString())).isEqualTo(2);
        assertThat(err())
                .isEqualTo("flotilla: " + file + ":2: unknown property num.partition; did you mean num.partitions?\n");
        Files.write(file, new byte[] {'#', 0});
        assertThat(flotilla("start", file.toString())).isEqualTo(2);
        assertThat(err()).contains("flotilla: " + file + ":1: ").endsWith("save the file as UTF-8\n");
        assertThat(flotilla("start", dir.resolve("nothing").toString())).isEqualTo(2);
        assertThat(flotilla("start", dir.toString())).isEqualTo(2);
    }

    @Test
    void aNewBrokerOfAZooKeeperClusterIsRefusedWithTwoEveryTime() throws IOException {
        Path file = Files.writeString(dir.resolve("server.properties"), """
                broker.id=1
                default.replication.factor=2
                zookeeper.connect=127.0.0.1:2181
                log.dirs=%s
                """.formatted(
                        dir.resolve("data").toString().replace('\\', '/')));

        assertThat(flotilla("start", file.toString())).isEqualTo(2);
        assertThat(err()).contains("flotilla: " + file + ":2: default.replication.factor: needs several brokers");
        assertThat(dir.resolve("data")).doesNotExist();
    }
}
