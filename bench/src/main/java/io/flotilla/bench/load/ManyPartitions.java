package io.flotilla.bench.load;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.ProcessFigures;
import io.flotilla.bench.load.clients.Stopwatch;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** What tens of thousands of idle partitions cost, and how soon they have leaders after creation, a restart and a kill. */
@NullMarked
final class ManyPartitions {
    static final List<Metric> RESTART_METRICS = List.of(
            new Metric("serving_s", "s"),
            new Metric("restart_serving_s", "s"),
            new Metric("killed_at_stop", "brokers"),
            new Metric("heap_kb_per_replica", "KiB"));

    static final List<Metric> IN_USE_METRICS = List.of(
            new Metric("led_s", "s"),
            new Metric("cpu_pct_per_broker", "% of a core"),
            Metric.COMPILING,
            new Metric("in_use_failover_s", "s"),
            new Metric("lost", Metric.RECORDS),
            new Metric("open_files", "per broker"),
            new Metric("heap_kb_per_replica", "KiB"));

    static final List<Metric> FAILOVER_METRICS = List.of(
            new Metric("led_s", "s"),
            new Metric("cpu_pct_per_broker", "% of a core"),
            new Metric("failover_s", "s"),
            new Metric("open_files", "per broker"),
            new Metric("heap_kb_per_replica", "KiB"));

    private static final int PARTITIONS_PER_TOPIC = 1_000;
    private static final int IDLE_SECONDS = 60;

    /** Topics that are requested before the oldest of them must have leaders. */
    private static final int TOPICS_IN_FLIGHT = 10;

    /** For the last replicas to open. */
    private static final int PAUSE_BEFORE_RESTART_SECONDS = 10;

    /** Also for brokers to close the files that they no longer write. */
    private static final int PAUSE_BEFORE_IDLE_SECONDS = 60;

    private final Target target;
    private final BenchCluster cluster;
    private final Step step;
    private final List<String> topics;
    private final int partitionsPerTopic;
    private final long heapBefore;

    private ManyPartitions(Target target, int partitions) throws IOException {
        this.target = target;
        this.cluster = target.cluster();
        this.step = target.step();
        this.topics = IntStream.range(0, partitions / PARTITIONS_PER_TOPIC / target.count(1, 5))
                .mapToObj(number -> "bench-many-" + number)
                .toList();
        this.partitionsPerTopic = target.count(PARTITIONS_PER_TOPIC, 3);
        this.heapBefore = target.programs().liveHeapBytes(cluster.pids().get(0));
    }

    /** Creates the partitions, then stops all brokers cleanly and starts them. */
    static Map<String, Double> restart(Target target, int partitions) throws IOException {
        ManyPartitions many = new ManyPartitions(target, partitions);
        many.awaitServing("serving_s", many.create());
        many.weighAfter(PAUSE_BEFORE_RESTART_SECONDS);
        many.step.progress("restarting");
        Stopwatch restart = new Stopwatch();
        many.step.save("killed_at_stop", many.cluster.stopBrokers());
        many.step.save("stop_s", restart.seconds());
        many.cluster.startBrokers();
        many.topics.forEach(many.cluster.leaders()::await);
        many.step.save("restart_s", restart.seconds());
        many.awaitServing("restart_serving_s", restart);
        return many.step.figures();
    }

    /** Creates the partitions, leaves them idle, then kills a broker. */
    static Map<String, Double> failover(Target target, int partitions) throws IOException {
        ManyPartitions many = idle(target, partitions);
        Stopwatch failover = new Stopwatch();
        int killed = many.cluster.killLastBroker();
        many.topics.forEach(topic -> many.cluster.leaders().awaitOtherThan(killed, topic));
        many.step.save("failover_s", failover.seconds());
        return many.step.figures();
    }

    /** Creates the partitions, leaves them idle, then runs {@link Failover} beside them. */
    static Map<String, Double> failoverInUse(Target target, int partitions) throws IOException {
        Step step = idle(target, partitions).step;
        step.progress("killing a broker under load");
        Map<String, Double> failover = new Failover().measure(target.unprofiled());
        step.save(failover);
        step.save("in_use_failover_s", Objects.requireNonNull(failover.get("gap_ms_max")) / 1_000);
        return step.figures();
    }

    private static ManyPartitions idle(Target target, int partitions) throws IOException {
        ManyPartitions many = new ManyPartitions(target, partitions);
        many.create();
        many.weighAfter(PAUSE_BEFORE_IDLE_SECONDS);
        many.step.save(Idle.settledCpu(target, target.seconds(IDLE_SECONDS, 2)));
        return many;
    }

    /** Returns the time since the first request. */
    private Stopwatch create() throws IOException {
        target.onMeasured().begin();
        Stopwatch creation = new Stopwatch();
        for (int i = 0; i < topics.size(); i++) {
            if (i % TOPICS_IN_FLIGHT == 0) {
                step.progress("creating topic %d of %d".formatted(i + 1, topics.size()));
            }
            if (i >= TOPICS_IN_FLIGHT) {
                cluster.leaders().await(topics.get(i - TOPICS_IN_FLIGHT));
            }
            cluster.requestTopic(topics.get(i), partitionsPerTopic);
        }
        topics.forEach(cluster.leaders()::await);
        step.save("led_s", creation.seconds());
        return creation;
    }

    private void awaitServing(String figure, Stopwatch since) {
        topics.forEach(topic -> cluster.leaders().awaitServing(topic, partitionsPerTopic));
        step.save(figure, since.seconds());
    }

    /** Weighs halfway through a pause, because the full collection that it takes may cause elections. */
    private void weighAfter(int pauseSeconds) throws IOException {
        int half = target.seconds(pauseSeconds / 2, 1);
        step.progress("pausing for " + 2 * half + " s");
        Idle.sleep(half);
        long pid = cluster.pids().get(0);
        double replicas = (double) topics.size() * partitionsPerTopic;
        step.save("heap_kb_per_replica", (target.programs().liveHeapBytes(pid) - heapBefore) / replicas / 1024);
        Idle.sleep(half);
        step.save("open_files", (double) ProcessFigures.openFiles(pid));
    }
}
