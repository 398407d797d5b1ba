package io.flotilla.itests.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/** One broker that a launcher runs on a Java for another system. Its data is in {@code data}, below the launcher's directory. */
final class EmulatedBroker implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(10);

    private final int[] ports = FreePorts.find(2);
    private final Path log;
    private final Process process;

    EmulatedBroker(Command flotilla) throws IOException {
        Files.writeString(flotilla.directory().resolve("server.properties"), """
                node.id=1
                listeners=PLAINTEXT://%s
                metrics.listener=127.0.0.1:%d
                log.dirs=data
                log.retention.check.interval.ms=500
                log.cleaner.backoff.ms=500
                log.segment.delete.delay.ms=0
                """.formatted(address(), ports[1]));
        log = flotilla.directory().resolve("flotilla.log");
        process = flotilla.and("start", "server.properties")
                .builder()
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    String address() {
        return "127.0.0.1:" + ports[0];
    }

    Clients awaitReady() throws IOException {
        Await.until(LIMIT, () -> "a ready broker in " + log, () -> log().contains("is ready") || !process.isAlive());
        assertThat(log()).contains("is ready");
        return new Clients(address(), Map.of());
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    /** The broker decompresses each batch to check it, so every codec's native code must load. */
    static void assertEveryCodecWorks(Clients clients, String topic) throws Exception {
        List<String> codecs = List.of("none", "gzip", "snappy", "lz4", "zstd");
        new Cli(clients).out("topic create " + topic + " --partitions 1");
        for (String codec : codecs) {
            try (var producer = clients.producer(Map.of("compression.type", codec))) {
                producer.send(new ProducerRecord<>(topic, codec)).get();
            }
        }
        assertThat(Clients.values(clients.consumeAll(topic))).isEqualTo(codecs);
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
