package io.flotilla.itests.mirror;

import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Program;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** One real broker of the oldest Kafka that a link supports: 2.8, with ZooKeeper. Clients wait for it while it starts. */
final class OldKafka implements AutoCloseable {
    private static final String MODULE = "kafka-2.8-broker";

    private final int[] ports = FreePorts.find(2);
    private final Path directory;
    private final Background zooKeeper;
    private final Background broker;

    OldKafka(Path directory) throws IOException {
        this.directory = directory;
        this.zooKeeper = startZooKeeper();
        this.broker = startKafka();
    }

    Clients clients() {
        return new Clients("127.0.0.1:" + ports[0]);
    }

    @Override
    public void close() {
        broker.close();
        zooKeeper.close();
    }

    private Background startZooKeeper() throws IOException {
        return start("zookeeper", "org.apache.zookeeper.server.ZooKeeperServerMain", """
                clientPortAddress=127.0.0.1
                clientPort=%d
                dataDir=%s
                admin.enableServer=false
                """.formatted(
                        ports[1], directory.resolve("zookeeper")));
    }

    private Background startKafka() throws IOException {
        return start(
                "kafka", "kafka.Kafka", """
                listeners=PLAINTEXT://%s
                zookeeper.connect=127.0.0.1:%d
                zookeeper.connection.timeout.ms=60000
                log.dirs=%s
                log.cleaner.dedupe.buffer.size=2097152
                log.cleaner.backoff.ms=500
                auto.create.topics.enable=false
                offsets.topic.num.partitions=1
                offsets.topic.replication.factor=1
                transaction.state.log.num.partitions=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                """.formatted(clients().bootstrap(), ports[1], directory.resolve("kafka")));
    }

    private Background start(String name, String main, String properties) throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".properties"), properties);
        return new Background(Program.of(MODULE, main).and(file.toString()), directory.resolve(name + ".log"));
    }
}
