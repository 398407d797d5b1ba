package io.flotilla.itests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.log.counter.DirectoryCounter;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.meta.MetaProperties;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A broker comes back on a snapshot of its volume: consistent, but without what it has acknowledged since. Its peers must run. */
record VolumeRollback(ProcessCluster cluster, int broker) implements Fault {
    private static final String REPORT = "has been rolled back";
    private static final JdkFileSystem FILES = new JdkFileSystem();

    @Override
    public String begin() throws Exception {
        Path snapshot = cluster.data(broker).resolveSibling("snapshot");
        cluster.pause(broker);
        Await.until("broker " + broker + " has halted", this::hasHalted);
        copy(cluster.data(broker), snapshot);
        cluster.resume(broker);
        awaitNewerStamps(counter(snapshot));
        cluster.kill(broker);
        DiskFaults.deleteEntries(cluster.data(broker), "*");
        copy(snapshot, cluster.data(broker));
        TestDirectory.delete(snapshot);
        return "roll the volume of broker " + broker + " back";
    }

    /** The copy is atomic only once the signal has reached every thread. */
    private boolean hasHalted() throws IOException {
        try (DirectoryStream<Path> threads =
                Files.newDirectoryStream(Path.of("/proc/" + cluster.pid(broker) + "/task"))) {
            for (Path thread : threads) {
                if (!Files.readString(thread.resolve("status")).contains("(stopped)")) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Only a peer with a stamp from after the snapshot can detect the rollback. */
    private void awaitNewerStamps(DirectoryCounter snapshot) {
        for (int peer : cluster.running()) {
            if (peer != broker) {
                Await.until(
                        "broker " + peer + " has a newer stamp of broker " + broker,
                        () -> counter(cluster.data(peer)).stampsOf(broker).stream()
                                .anyMatch(snapshot::lacks));
            }
        }
    }

    private static DirectoryCounter counter(Path data) throws IOException {
        return new DirectoryCounter(
                FILES, data, MetaProperties.read(FILES, data).orElseThrow()::directoryId);
    }

    private static void copy(Path from, Path to) {
        Command.of("cp", "-aT", from.toString(), to.toString()).run().orFail();
    }

    @Override
    public void end() throws IOException {
        int reports = cluster.logLines(broker, REPORT).size();
        cluster.startBroker(broker);
        cluster.awaitReady();
        assertThat(cluster.logLines(broker, REPORT))
                .as("rollbacks that broker %d noticed", broker)
                .hasSizeGreaterThan(reports);
        // Older releases copy compacted logs again, and keep the old ones.
        DiskFaults.deleteEntries(cluster.data(broker), "*-stray");
    }
}
