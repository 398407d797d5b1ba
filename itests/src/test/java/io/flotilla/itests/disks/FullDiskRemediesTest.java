package io.flotilla.itests.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Applies the troubleshooting page's remedies to brokers whose unequal disks are full. */
@Tag("full")
@Timeout(240)
class FullDiskRemediesTest {
    private static final Path DATA = Path.of("/data").toAbsolutePath();
    private static final long RESERVE = 4 << 20;

    private final int[] ports = FreePorts.find(3);
    private final Clients clients = new Clients("127.0.0.1:" + ports[0]);
    private final List<MemoryFileSystem> disks =
            Stream.of(16, 20, 40).map(FullDiskRemediesTest::disk).toList();
    private final List<Broker> brokers = new ArrayList<>();

    @Test
    void retentionTrimsAndDeletionsFreeSpace() throws Exception {
        start();
        for (String topic : List.of("expired", "trimmed", "deleted", "small")) {
            clients.createTopic(topic, 1);
        }
        try (Admin admin = clients.admin()) {
            fillWith("expired");
            var shorter = new AlterConfigOp(new ConfigEntry("retention.ms", "1"), AlterConfigOp.OpType.SET);
            Clients.get(admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "expired"), List.of(shorter)))
                    .all());
            awaitRecovery();

            fillWith("trimmed");
            anotherProgramTakesTheRest();
            Clients.get(admin.deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(-1)))
                    .all());
            awaitRecovery();

            fillWith("deleted");
            stop();
            anotherProgramTakesTheRest();
            start();
            Clients.get(admin.deleteTopics(List.of("deleted")).all());
            awaitRecovery();
        }
    }

    private void fillWith(String topic) {
        try (var producer = clients.producer(Map.of("retries", 0, "enable.idempotence", false))) {
            String value = "x".repeat(200_000);
            Await.until("a full majority refuses records", () -> {
                while (isTaken(producer, topic, value)) {
                    assertThat(disks.get(1).freeSpace(DATA)).isGreaterThan(RESERVE / 2);
                }
                return disks.get(1).freeSpace(DATA) < RESERVE;
            });
            assertThat(disks).allMatch(disk -> disk.freeSpace(DATA) > RESERVE / 4);
        }
    }

    /** The roomy disk stays as it is, so that the next round fills the same majority. */
    private void anotherProgramTakesTheRest() {
        disks.subList(0, 2).forEach(disk -> disk.setCapacity(disk.totalSpace(DATA) - disk.freeSpace(DATA)));
    }

    private void awaitRecovery() throws Exception {
        Await.until(
                "no disk is short of space",
                () -> brokers.stream()
                        .flatMap(broker -> broker.replicas().directories().working())
                        .noneMatch(directory -> directory.isShortOfSpace()));
        clients.produce(new TopicPartition("small", 0), "after");
    }

    private static boolean isTaken(KafkaProducer<String, String> producer, String topic, String value)
            throws InterruptedException {
        try {
            producer.send(new ProducerRecord<>(topic, value)).get();
            return true;
        } catch (ExecutionException e) {
            assertThat(e.getCause()).isInstanceOf(RetriableException.class);
            return false;
        }
    }

    private void start() throws Exception {
        Map<String, String> properties = new HashMap<>(Map.of(
                "controller.quorum.voters",
                "1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d".formatted(ports[0], ports[1], ports[2]),
                "metrics.listener",
                "127.0.0.1:0",
                "log.dirs",
                DATA.toString(),
                "log.dir.min.free.bytes",
                String.valueOf(RESERVE),
                "log.retention.check.interval.ms",
                "500",
                "log.segment.delete.delay.ms",
                "0"));
        for (int i = 0; i < ports.length; i++) {
            properties.put("node.id", String.valueOf(i + 1));
            properties.put("listeners", "PLAINTEXT://127.0.0.1:" + ports[i]);
            brokers.add(Broker.start(BrokerConfig.of(Map.copyOf(properties)), disks.get(i)));
        }
        for (Broker broker : brokers) {
            broker.ready().get();
        }
    }

    @AfterEach
    void stop() {
        brokers.forEach(Broker::shutdown);
        brokers.clear();
    }

    private static MemoryFileSystem disk(int mebibytes) {
        MemoryFileSystem disk = new MemoryFileSystem();
        disk.setCapacity((long) mebibytes << 20);
        return disk;
    }
}
