package io.flotilla.bench.load.clients;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.NullMarked;

/**
 * A program that forms a large group with the consumer protocol, lets one more member join, and times how long the group takes until
 * every partition has an owner and all members have a fair share. A producer writes to every broker meanwhile. It prints one line of JSON.
 */
@NullMarked
public final class RebalanceLoad {
    private static final long POLL_NANOS = 100_000_000;
    private static final int PROBES_PER_SECOND = 200;

    /** Members learn of an assignment with a heartbeat, by default every 5 s; the probe covers two of them. */
    private static final int PROBE_SECONDS = 10;

    private final List<KafkaConsumer<byte[], byte[]>> members = new ArrayList<>();
    private final Properties settings;
    private final String topic;

    private RebalanceLoad(String bootstrap, String topic) {
        this.settings = ClientSettings.of(
                bootstrap,
                Map.of(
                        "group.id",
                        topic,
                        "group.protocol",
                        "consumer",
                        "enable.auto.commit",
                        "false",
                        "enable.metrics.push",
                        "false"));
        this.topic = topic;
    }

    /** Runs the load. Arguments: bootstrap servers, the group's topic, members, the producer's topic. */
    public static void main(String[] arguments) throws Exception {
        RebalanceLoad load = new RebalanceLoad(arguments[0], arguments[1]);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (PacedProducer probe = new PacedProducer(arguments[0], arguments[3], 100, 0)) {
            for (int i = Integer.parseInt(arguments[2]); i > 1; i--) {
                load.join();
            }
            int partitions = load.members.get(0).partitionsFor(load.topic).size();
            load.settle(partitions);
            probe.send(PROBES_PER_SECOND, PROBE_SECONDS);

            Future<long[]> latencies = thread.submit(() -> probe.send(PROBES_PER_SECOND, PROBE_SECONDS));
            long start = System.nanoTime();
            load.join();
            load.settle(partitions);
            double seconds = (System.nanoTime() - start) / 1e9;
            System.out.println(new ObjectMapper()
                    .writeValueAsString(Map.of(
                            "settle_s", seconds, "produce_max_ms", ConnectionLoad.quantile(latencies.get(), 1))));
        } finally {
            thread.shutdownNow();
        }
    }

    private void join() {
        var member = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        member.subscribe(List.of(topic));
        members.add(member);
    }

    private void settle(int partitions) {
        IntSummaryStatistics owned;
        do {
            LockSupport.parkNanos(POLL_NANOS);
            owned = members.stream().mapToInt(RebalanceLoad::poll).summaryStatistics();
        } while (owned.getSum() != partitions || owned.getMax() - owned.getMin() > 1);
    }

    /** Returns how many partitions the member owns. It fetches from none, so that only the coordinator works. */
    private static int poll(KafkaConsumer<byte[], byte[]> member) {
        member.poll(Duration.ZERO);
        member.pause(member.assignment());
        return member.assignment().size();
    }
}
