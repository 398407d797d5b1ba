package io.flotilla.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.cli.local.LocalCluster;
import io.flotilla.cli.local.LocalRacks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code flotilla cluster}, as far as it needs no broker that runs. */
class ClusterCommandTest extends CommandFixture {
    @TempDir
    Path dir;

    @Test
    void anEmptyDirectoryHasNoCluster() {
        assertThat(flotilla("cluster", "status", "--dir", dir.toString())).isEqualTo(1);
        assertThat(out()).contains("No cluster in " + dir);
        assertThat(flotilla("cluster", "pids", "--dir", dir.toString())).isEqualTo(1);
        assertThat(flotilla("cluster", "stop", "--dir", dir.toString())).isZero();
    }

    /** Whoever finds a port taken and chooses another must not be told that there is a cluster already. */
    @Test
    void aClusterThatCannotHaveItsPortsIsNotMade() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());
            assertThat(flotilla("cluster", "start", "--dir", dir.toString(), "--brokers", "1", "--base-port", port))
                    .isEqualTo(1);
            assertThat(err()).contains("port " + port + " on 127.0.0.1").contains("--base-port");
        }
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void aRefusedOptionChangesNothing() throws IOException {
        LocalCluster.create(dir, 2, 19_092);
        Path file = dir.resolve("broker-1/server.properties");
        String before = Files.readString(file);
        String place = "--dir=" + dir;

        assertThat(flotilla("cluster", "start", place, "--set", "num.partitions=0"))
                .isEqualTo(2);
        assertThat(flotilla("cluster", "start", place, "--set", "num.partitons=1", "--clean"))
                .isEqualTo(2);
        assertThat(flotilla("cluster", "start", place, "--set", "node.id=1")).isEqualTo(2);
        assertThat(flotilla("cluster", "start", place, "--secure")).isEqualTo(1);

        assertThat(err()).contains("'0' is not allowed", "num.partitons", "its own value", "without --secure");
        assertThat(file).hasContent(before);
    }

    @Test
    void theStatusShowsRacksOnceABrokerHasOne() throws IOException {
        LocalCluster cluster = LocalCluster.create(dir, 2, 19_092);
        flotilla("cluster", "status", "--dir=" + dir);
        assertThat(out()).doesNotContain("RACK");

        LocalRacks.assign(cluster);
        flotilla("cluster", "status", "--dir=" + dir);
        assertThat(out()).contains("RACK").containsPattern("19093 .* rack-b");
    }

    @Test
    void racksExcludeOneRackForAll() {
        assertThat(flotilla("cluster", "start", "--dir=" + dir, "--racks", "--set", "broker.rack=a"))
                .isEqualTo(2);
        assertThat(err()).contains("exclude each other");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void aClusterDoesNotShrinkByItsBrokerCount() throws IOException {
        LocalCluster.create(dir, 3, 19_092);

        assertThat(flotilla("cluster", "start", "--dir=" + dir, "--brokers", "2"))
                .isEqualTo(1);
        assertThat(err()).contains("flotilla broker decommission ID");
    }

    @Test
    void oneBrokerThatIsMisconfiguredDoesNotHideTheOthers() throws IOException {
        LocalCluster.create(dir, 3, 19_092);
        Path file = dir.resolve("broker-2/server.properties");
        Files.writeString(file, "node.id=2\nnum.partitions=0\n");

        assertThat(flotilla("cluster", "status", "--dir", dir.toString())).isEqualTo(1);
        assertThat(out().lines().skip(1))
                .satisfiesExactly(
                        first -> assertThat(first).contains("127.0.0.1:19092", "down"),
                        second -> assertThat(second).contains("misconfigured"),
                        third -> assertThat(third).contains("127.0.0.1:19094", "down"));
        assertThat(err()).startsWith("flotilla: " + file + ":2: num.partitions: '0' is not allowed");

        assertThat(flotilla("cluster", "start", "--dir", dir.toString())).isEqualTo(2);
    }
}
