package io.flotilla.kafkatests;

import io.flotilla.broker.Broker;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.replica.Replica;
import io.flotilla.testkit.internal.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** One of the test kit's brokers, and what Kafka's tests ask about it. Thread-safe. */
record Node(Machine machine, int clientPort) {
    int id() {
        return machine.id();
    }

    /** The broker's data directories, for a test that looks at files. */
    List<String> logDirs() {
        if (machine.disk().isInMemory()) {
            throw new UnsupportedOperationException(
                    "This disk is in memory; add the test to FlotillaExtension.READ_FILES");
        }
        return machine.config().logDirs().stream().map(Path::toString).toList();
    }

    Optional<Broker> running() {
        return machine.running();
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

    /** Whether a log directory still holds the files of a partition. */
    boolean hasFiles(TopicPartition partition) {
        try {
            for (Path directory : machine.config().logDirs()) {
                if (machine.disk().filesOf(directory).exists(directory.resolve(partition.toString()))) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
