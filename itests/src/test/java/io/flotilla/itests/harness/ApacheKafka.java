package io.flotilla.itests.harness;

import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;

/** One real Apache Kafka broker on loopback, from the tests' class path. Clients wait for it by themselves while it starts. */
public final class ApacheKafka implements AutoCloseable {
    private final int[] ports = FreePorts.find(2);
    private final Background process;

    public ApacheKafka(Path directory) throws IOException {
        String properties = Files.writeString(directory.resolve("server.properties"), """
                process.roles=broker,controller
                node.id=1
                listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
                controller.listener.names=CONTROLLER
                controller.quorum.voters=1@127.0.0.1:%2$d
                log.dirs=%3$s
                log.cleaner.dedupe.buffer.size=2097152
                group.initial.rebalance.delay.ms=0
                offsets.topic.num.partitions=1
                offsets.topic.replication.factor=1
                transaction.state.log.num.partitions=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                """.formatted(
                                ports[0], ports[1], directory.resolve("data")))
                .toString();
        KafkaTools.tool("kafka.tools.StorageTool")
                .and("format", "--cluster-id", Uuid.randomUuid().toString(), "--config", properties)
                .run()
                .orFail();
        process = new Background(KafkaTools.tool("kafka.Kafka").and(properties), directory.resolve("kafka.log"));
    }

    public Clients clients() {
        return new Clients("127.0.0.1:" + ports[0]);
    }

    @Override
    public void close() {
        process.close();
    }
}
