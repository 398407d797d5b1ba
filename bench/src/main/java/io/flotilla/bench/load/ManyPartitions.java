package io.flotilla.bench.load;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.ProcessFigures;
import io.flotilla.bench.load.clients.Stopwatch;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** What tens of thousands of idle partitions cost, and how soon they have leaders after creation, a restart and a kill. */
@NullMarked
final class ManyPartitions {
    static final List<Metric> RESTART_METRICS = List.of(
            Metric.less("led_s", "s").withTarget(8),
            Metric.less("restart_s", "s").withTarget(10),
            Metric.less("stop_s", "s of restart_s"),
            Metric.less("open_files", "per broker"),
            Metric.less("heap_kb_per_replica", "KiB"));

    static final List<Metric> FAILOVER_METRICS = List.of(
            Metric.less("led_s", "s"),
            Metric.less("cpu_pct_per_broker", "% of a core").withTarget(3),
            Metric.less("failover_s", "s").withTarget(3),
            Metric.less("open_files", "per broker"),
            Metric.less("heap_kb_per_replica", "KiB"));

    private static final int PARTITIONS_PER_TOPIC = 1_000;
    private static final int IDLE_SECONDS = 20;

    /** For the last replicas to open, and for brokers to close the files that they no longer write. */
    private static final int SETTLE_SECONDS = 35;

    private static final int SETTLE_SECONDS_PER_TOPIC = 1;

    private final Target target;
    private final BenchCluster cluster;
    private final List<String> topics;
    private final Map<String, Double> figures = new LinkedHashMap<>();

    private ManyPartitions(Target target, int partitions) {
        this.target = target;
        this.cluster = target.cluster();
        this.topics = IntStream.range(0, partitions / PARTITIONS_PER_TOPIC)
                .mapToObj(number -> "bench-many-" + number)
                .toList();
    }

    /** Creates the partitions, then stops all brokers cleanly and starts them. */
    static Map<String, Double> restart(Target target, int partitions) throws IOException {
        ManyPartitions many = new ManyPartitions(target, partitions);
        many.create();
        Stopwatch restart = new Stopwatch();
        many.cluster.stopBrokers();
        many.figures.put("stop_s", restart.seconds());
        many.cluster.startBrokers();
        many.topics.forEach(many.cluster.leaders()::await);
        many.figures.put("restart_s", restart.seconds());
        return many.figures;
    }

    /** Creates the partitions, leaves them idle, then kills a broker. */
    static Map<String, Double> failover(Target target, int partitions) throws IOException {
        ManyPartitions many = new ManyPartitions(target, partitions);
        many.create();
        many.figures.put("cpu_pct_per_broker", Idle.cpuPercentPerBroker(target, target.seconds(IDLE_SECONDS, 2)));
        Stopwatch failover = new Stopwatch();
        int killed = many.cluster.killLastBroker();
        many.topics.forEach(topic -> many.cluster.leaders().awaitOtherThan(killed, topic));
        many.figures.put("failover_s", failover.seconds());
        return many.figures;
    }

    private void create() throws IOException {
        long pid = cluster.pids().get(0);
        long heapBefore = target.programs().liveHeapBytes(pid);
        target.onMeasured().begin();
        Stopwatch creation = new Stopwatch();
        topics.forEach(topic -> cluster.requestTopic(topic, PARTITIONS_PER_TOPIC));
        topics.forEach(cluster.leaders()::await);
        figures.put("led_s", creation.seconds());
        Idle.sleep(target.seconds(SETTLE_SECONDS + SETTLE_SECONDS_PER_TOPIC * topics.size(), 2));
        double replicas = topics.size() * PARTITIONS_PER_TOPIC;
        figures.put("heap_kb_per_replica", (target.programs().liveHeapBytes(pid) - heapBefore) / replicas / 1024);
        figures.put("open_files", (double) ProcessFigures.openFiles(pid));
    }
}
