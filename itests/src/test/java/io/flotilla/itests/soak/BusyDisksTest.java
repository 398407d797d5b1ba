package io.flotilla.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.chaos.SlowMachines;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.soak.load.ClusterTestLoad;
import io.flotilla.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operator's routine on brokers with 8 loops, 2 ms apart, while a producer takes 70 % of their disks' bandwidth. */
@Tag("full")
final class BusyDisksTest {
    private static final int BROKERS = 4;
    private static final int REPLICAS = 3;
    private static final int PARTITIONS = 8;
    private static final long DISK_BYTES_PER_SECOND = 8_000_000;
    private static final double BUSY_SHARE = 0.7;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void clusterTestPassesThroughARollingRestartAndADecommission() throws Exception {
        SlowMachines.assumeWorks();
        Path directory = TestDirectory.empty("busy-disks");
        try (SlowMachines machines = machines(directory);
                ProcessCluster cluster = ProcessCluster.start(machines.sites(), directory, properties(machines))) {
            Cli cli = new Cli(cluster.bootstrap(), "", List.of());
            cli.out("topic create bulk -p %d -c segment.bytes=4MiB -c retention.bytes=8MiB".formatted(PARTITIONS));
            var clusterTest = new ClusterTestLoad(cluster.bootstrap(), directory, List.of("--rate=20"));
            try (BulkProducer bulk = new BulkProducer(cluster.bootstrap())) {
                long start = System.nanoTime();
                Await.until("the topic fills", () -> machines.bytesWritten() > 5 * BROKERS * DISK_BYTES_PER_SECOND);
                for (int id = 1; id <= BROKERS; id++) {
                    assertThat(cluster.stop(id)).isZero();
                    cluster.startBroker(id);
                    cluster.awaitReady(PATIENCE);
                }
                double seconds = (System.nanoTime() - start) / 1e9;
                double busyShare = machines.bytesWritten() / seconds / BROKERS / DISK_BYTES_PER_SECOND;
                System.out.printf("Restarted in %.0f s, with disks at %.0f %%%n", seconds, 100 * busyShare);

                bulk.loadDisks(BROKERS - 1);
                Future<Integer> exitCode = cluster.expectExit(BROKERS);
                cli.out("broker decommission " + BROKERS + " --yes");
                // Only a broker that a signal stops exits with 0.
                assertThat(exitCode).succeedsWithin(PATIENCE).isEqualTo(1);
                bulk.assertAllAcknowledged();
                // A broker that was down skips what retention has deleted meanwhile.
                assertThat(busyShare).isGreaterThan(0.8 * BUSY_SHARE);
            } finally {
                System.out.println(clusterTest.finish());
            }
            cluster.assertLogsClean();
        }
    }

    private static SlowMachines machines(Path directory) throws Exception {
        int[] ports = FreePorts.find(3);
        List<Site> sites = IntStream.rangeClosed(1, BROKERS)
                .mapToObj(id -> new Site("127.0.0." + id, ports[0], ports[1], List.of()))
                .toList();
        SlowMachines machines = new SlowMachines(sites, ports[2], directory);
        for (int id = 1; id <= BROKERS; id++) {
            machines.setDisk(id, DISK_BYTES_PER_SECOND, Duration.ofMillis(2));
            machines.setLink(id, 10 * DISK_BYTES_PER_SECOND, Duration.ofMillis(2));
        }
        return machines;
    }

    private static Map<String, String> properties(SlowMachines machines) {
        Map<String, String> properties = new HashMap<>(machines.listeners());
        properties.put("num.network.threads", "8");
        properties.put("log.retention.check.interval.ms", "2000");
        properties.put("transaction.state.log.num.partitions", "5");
        return properties;
    }

    /** Keeps its rate while brokers are down or catch up. */
    private static final class BulkProducer implements AutoCloseable {
        private static final int PERIOD_MS = 50;

        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        private final List<Future<?>> sends = new CopyOnWriteArrayList<>();
        private final KafkaProducer<byte[], byte[]> producer;
        private final Future<?> sending;
        private volatile int disks = BROKERS;

        BulkProducer(String bootstrap) {
            producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer());
            sending = timer.scheduleAtFixedRate(this::send, 0, PERIOD_MS, TimeUnit.MILLISECONDS);
        }

        /** Sets the rate that keeps so many disks at the busy share. */
        void loadDisks(int count) {
            disks = count;
        }

        private void send() {
            byte[] value = new byte[(int) (BUSY_SHARE * DISK_BYTES_PER_SECOND * disks / REPLICAS * PERIOD_MS / 1000)];
            sends.add(producer.send(new ProducerRecord<>("bulk", sends.size() % PARTITIONS, null, value)));
        }

        void assertAllAcknowledged() {
            assertThat(sending).isNotDone();
            sending.cancel(false);
            sends.forEach(send -> assertThat(send).succeedsWithin(PATIENCE));
        }

        @Override
        public void close() {
            timer.shutdownNow();
            producer.close(Duration.ZERO);
        }
    }
}
