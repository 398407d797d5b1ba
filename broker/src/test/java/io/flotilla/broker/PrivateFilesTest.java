package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.log.fs.Permissions;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class PrivateFilesTest {
    @TempDir
    Path dir;

    @Test
    void othersGetNoRightsToWhatABrokerCreatesAndItsGroupKeepsThem() throws Exception {
        int groupOfFiles = mode(Files.createFile(dir.resolve("plain"))) & 0070;
        Files.delete(dir.resolve("plain"));
        Files.createDirectory(dir.resolve("store"));

        runBroker();

        try (Stream<Path> tree = Files.walk(dir)) {
            List<Path> created = tree.skip(1).toList();
            assertThat(created).contains(dir.resolve("audit/log"), dir.resolve("data/meta.properties"));
            assertThat(created)
                    .allSatisfy(
                            path -> assertThat(mode(path) & 0007).as("%s", path).isZero());
        }
        assertThat(mode(dir.resolve("data/meta.properties")) & 0070).isEqualTo(groupOfFiles);
    }

    @Test
    void aBrokerClosesWhatExistsAndKeepsTheSetgidBit() throws Exception {
        Path data = chmod(Files.createDirectory(dir.resolve("data")), 02775);
        Path store = chmod(Files.createDirectory(dir.resolve("store")), 0755);
        Path logs = chmod(Files.createDirectory(dir.resolve("audit")), 0755);
        Path audit = chmod(Files.createFile(logs.resolve("log")), 0644);
        Path rotated = chmod(Files.createFile(logs.resolve("log.4")), 0644);

        runBroker();

        assertThat(List.of(mode(data), mode(store), mode(audit), mode(rotated)))
                .containsExactly(02770, 0750, 0640, 0640);
        assertThat(mode(logs)).as("other programs may log there too").isEqualTo(0755);
    }

    @Test
    void aStickyDirectoryStaysOpenToTheProgramsThatShareIt() throws IOException {
        Path shared = chmod(Files.createDirectory(dir.resolve("tmp")), 01777);
        Path foreign = chmod(Files.createFile(shared.resolve("foreign")), 0644);

        Permissions.closeToOthers(shared);

        assertThat(List.of(mode(shared), mode(foreign))).containsExactly(01777, 0644);
    }

    private void runBroker() throws Exception {
        Broker broker = Broker.start(BrokerConfig.of(Map.of(
                "node.id",
                "1",
                "listeners",
                "PLAINTEXT://" + FreePorts.address(),
                "metrics.listener",
                "127.0.0.1:0",
                "log.dirs",
                dir.resolve("data").toString(),
                "audit.log.file",
                dir.resolve("audit/log").toString(),
                "remote.log.storage.system.enable",
                "true",
                "remote.storage.url",
                "file://" + dir.resolve("store"))));
        try {
            broker.ready().get(60, TimeUnit.SECONDS);
        } finally {
            broker.shutdown();
        }
    }

    private static Path chmod(Path path, int mode) throws IOException {
        return Files.setAttribute(path, "unix:mode", mode);
    }

    private static int mode(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:mode") & 07777;
    }
}
