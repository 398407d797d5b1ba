package io.flotilla.bench.load;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.Kcat;
import io.flotilla.bench.cluster.ProcessFigures;
import io.flotilla.bench.load.clients.Stopwatch;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How long a killed broker takes to serve its records again, and how much it reads first. The topic has its only replicas on that
 * broker, so that every system must have recovered them before it answers.
 */
@NullMarked
final class CrashStart implements Measurement {
    static final List<Metric> METRICS = List.of(new Metric("serving_s", "s"), new Metric("read_mb", "MB"));

    private static final String TOPIC = "bench-crash";
    private static final int PARTITIONS = 12;

    /** 500 MB. Each round sends them just before the kill, so that no system has had time to tidy up. */
    private static final int BLOCKS = 500;

    private static final int SENDS_BEFORE_THE_ROUNDS = 7;

    private @Nullable Kcat kcat;

    @Override
    public void warmUp(Target target) throws IOException {
        target.cluster().requestTopicOnLastBroker(TOPIC, PARTITIONS);
        target.cluster().leaders().awaitServing(TOPIC, PARTITIONS);
        kcat = Kcat.prepare(target.cluster(), target.count((int) target.scaled(2L * BLOCKS, 1), 5));
        for (int i = 0; i < SENDS_BEFORE_THE_ROUNDS; i++) {
            kcat.produce(TOPIC);
        }
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        BenchCluster cluster = target.cluster();
        Objects.requireNonNull(kcat).produce(TOPIC);
        target.onMeasured().begin();
        int killed = cluster.killLastBroker();
        Stopwatch stopwatch = new Stopwatch();
        cluster.launchDeadBrokers();
        cluster.leaders().awaitServing(TOPIC, PARTITIONS);
        Map<String, Double> figures = Map.of(
                "serving_s",
                stopwatch.seconds(),
                "read_mb",
                ProcessFigures.bytesFromReadCalls(cluster.pids().get(killed - 1)) / 1e6);
        cluster.awaitCaughtUp();
        return figures;
    }

    @Override
    public void close() throws IOException {
        if (kcat != null) {
            kcat.close();
        }
    }
}
