package io.flotilla.kafkatests;

import io.flotilla.broker.Broker;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** One broker with its disk and address, across restarts. Thread-safe. */
final class Node {
    private final BrokerConfig config;
    private final FileSystem disk;
    private final int clientPort;
    /** Null while the broker is stopped. */
    private volatile Broker broker;

    Node(BrokerConfig config, FileSystem disk, int clientPort) {
        this.config = config;
        this.disk = disk;
        this.clientPort = clientPort;
    }

    int id() {
        return config.nodeId();
    }

    int clientPort() {
        return clientPort;
    }

    /** The broker's data directories, for a test that looks at files. */
    List<String> logDirs() {
        if (disk instanceof MemoryFileSystem) {
            throw new UnsupportedOperationException(
                    "This disk is in memory; add the test to FlotillaExtension.READ_FILES");
        }
        return config.logDirs().stream().map(Path::toString).toList();
    }

    Optional<Broker> running() {
        return Optional.ofNullable(broker);
    }

    /** Starts the broker unless it runs; does not wait until it is ready. */
    synchronized void start() {
        try {
            if (broker == null) {
                broker = Broker.start(config, disk);
            }
        } catch (StartException e) {
            throw new AssertionError("Broker " + id() + " failed to start", e);
        }
    }

    /** Stops the broker and waits for that. */
    synchronized void stop() {
        if (broker != null) {
            broker.shutdown();
            broker = null;
        }
    }

    /** Returns the topic as this broker's metadata has it; none while the broker is stopped. */
    Optional<TopicInfo> topic(String name) {
        return running().map(running -> running.image().topic(name));
    }

    /** Returns the open replica of a partition, also of a topic that the metadata no longer has. */
    Optional<Replica> replica(TopicPartition partition) {
        return running().stream()
                .flatMap(running -> running.replicas().all().stream())
                .filter(replica -> replica.name().equals(partition.toString()))
                .findFirst();
    }

    /** Returns the producer.id.expiration.ms in force, or -1 while the broker has no replica of a topic. */
    int producerIdExpirationMs() {
        return running().stream()
                .flatMap(running -> running.replicas().all().stream())
                .filter(replica -> !replica.id().equals(PartitionId.METADATA))
                .mapToInt(replica -> Math.toIntExact(replica.config().producerIdExpirationMs()))
                .findFirst()
                .orElse(-1);
    }

    /** Whether a log directory still holds the files of a partition. */
    boolean hasFiles(TopicPartition partition) {
        try {
            for (Path directory : config.logDirs()) {
                if (disk.exists(directory.resolve(partition.toString()))) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
