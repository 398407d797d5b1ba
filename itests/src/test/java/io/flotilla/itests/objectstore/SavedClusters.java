package io.flotilla.itests.objectstore;

import io.flotilla.itests.harness.Cli;
import io.flotilla.testkit.Disks;
import io.flotilla.testkit.FlotillaCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Starts clusters in the test's JVM that save all topics to one directory. */
final class SavedClusters implements AutoCloseable {
    final Path store;
    private final Map<Cli, FlotillaCluster> running = new HashMap<>();

    SavedClusters(Path store) {
        this.store = store;
    }

    Cli start(int brokers, Map<String, String> more) {
        FlotillaCluster.Builder builder =
                FlotillaCluster.builder().brokers(brokers).disks(Disks.TEMPORARY);
        TieredTopic.brokerProperties(Map.of(
                        "remote.log.storage.system.enable",
                        "true",
                        "remote.storage.url",
                        "file://" + store,
                        "log.backup.enable",
                        "true"))
                .forEach(builder::property);
        more.forEach(builder::property);
        FlotillaCluster cluster = builder.start();
        Cli cli = new Cli(cluster.bootstrapServers(), "a\nb\nc\n");
        running.put(cli, cluster);
        return cli;
    }

    /** Kills the brokers and deletes their disks. */
    void destroy(Cli cluster) {
        running.remove(cluster).close();
    }

    void saveAndDestroy(Cli cluster) {
        Backup.await(cluster);
        destroy(cluster);
    }

    /** The objects whose keys contain a text. No running cluster may write to the store. */
    List<Path> objects(String part) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(
                            file -> Files.isRegularFile(file) && file.toString().contains(part))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void close() {
        running.values().forEach(FlotillaCluster::close);
    }
}
