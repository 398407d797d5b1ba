package io.flotilla.bench.report;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;

/** Scales Flotilla's figures to larger brokers and clusters. */
@NullMarked
final class SizingModel {
    private static final double USED = 0.6;
    private static final int CORES = 8;
    private static final int DISK_MB_S = 500;
    private static final int NETWORK_MB_S = 1_250;
    private static final int REPLICAS = 3;
    private static final int CONSUMER_GROUPS = 2;

    /** The benchmark's brokers have one event loop. */
    private static final Cluster MEASURED = new Cluster(3, 2.1, 4.1);

    /** With the four event loops of {@link #CORES} cores. */
    private static final List<Cluster> MODELLED = List.of(new Cluster(3, 4.0, 9.2), new Cluster(9, 5.4, 10.7));

    private final Comparison comparison;
    private final List<String> missing = new ArrayList<>();

    private SizingModel(Comparison comparison) {
        this.comparison = comparison;
    }

    static String markdown(Comparison comparison) {
        return new SizingModel(comparison).markdown();
    }

    /** The peer frames and wake-ups of a produce to two partitions, as {@code CommitRatchetTest} counts them. */
    private record Cluster(int brokers, double frames, double wakeUps) {
        /** Assumes the worst for small batches: that all their CPU follows these counts. */
        double cpuFactor() {
            return (frames + wakeUps) / (MEASURED.frames + MEASURED.wakeUps);
        }
    }

    /** What one kind of batch costs, and so the MB/s from producers that each of a broker's resources allows. */
    private record Costs(double cpuSecondsPerGb, double diskBytesPerByte) {
        static final double NETWORK = USED * NETWORK_MB_S / (REPLICAS - 1 + CONSUMER_GROUPS);

        double disk() {
            return USED * DISK_MB_S / (REPLICAS * diskBytesPerByte);
        }

        double cpu() {
            return 1_000 * USED * CORES / cpuSecondsPerGb;
        }

        double limit(double cpuFactor) {
            return Math.min(cpu() / cpuFactor, Math.min(disk(), NETWORK));
        }

        List<String> row(String label) {
            return List.of(label, Numbers.text(diskBytesPerByte), rate(disk()), rate(NETWORK), rate(cpu()));
        }
    }

    private String markdown() {
        // Figures that older releases saved have no replay.
        double read = comparison
                .median(SystemUnderTest.FLOTILLA, Workload.CONSUME_1K, "cpu_s_per_gb")
                .orElseGet(() -> input(Workload.REPLAY, "cpu_s_per_gb"));
        Costs small = costs(Workload.STEADY_6K, read);
        Costs large = costs(Workload.HIGHEST_RATE, read);
        if (!missing.isEmpty()) {
            return "The last run lacks " + String.join(", ", missing) + ", so it gives no model.";
        }
        Rows broker = new Rows(
                List.of("", "Disk bytes per byte", "Disk", "Network", "CPU, batching like one loop"),
                List.of(small.row("Default batches"), large.row("Large batches")));
        List<List<String>> clusters = MODELLED.stream()
                .map(cluster -> List.of(
                        Integer.toString(cluster.brokers()),
                        String.format(Locale.ROOT, "%.1f", cluster.cpuFactor()),
                        rate(cluster.brokers() * small.limit(cluster.cpuFactor())),
                        rate(cluster.brokers() * large.limit(1))))
                .toList();
        List<String> headings = List.of("Brokers", "Factor", "Default batches", "Large batches");
        return """
                Take two consumer groups, and brokers with 8 cores, 8 GB of heap, a 500 MB/s disk and 10 Gbit/s, each used to 60 %%. \
                Each resource then allows producers this much per broker:

                %s
                The scarcest one limits the cluster. Four event loops multiply a produce's frames and wake-ups by a factor. \
                To be safe, the model applies it to all CPU of default batches:

                %s
                """.formatted(broker.markdown(), new Rows(headings, clusters).markdown());
    }

    private Costs costs(Workload workload, double readSecondsPerGb) {
        return new Costs(
                input(workload, "cpu_s_per_gb") + CONSUMER_GROUPS * readSecondsPerGb,
                input(workload, "disk_bytes_per_byte"));
    }

    private double input(Workload workload, String key) {
        OptionalDouble figure = comparison.median(SystemUnderTest.FLOTILLA, workload, key);
        if (figure.isEmpty()) {
            missing.add("`" + key + "` of `" + workload.option() + "`");
        }
        return figure.orElse(Double.NaN);
    }

    private static String rate(double mbPerSecond) {
        return mbPerSecond < 1_000
                ? String.format(Locale.ROOT, "%.0f MB/s", mbPerSecond)
                : String.format(Locale.ROOT, "%.1f GB/s", mbPerSecond / 1_000);
    }
}
