package io.flotilla.bench.report;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Scales Flotilla's figures linearly to larger brokers and clusters. MB are 10^6 bytes here, as for disks and networks. */
@NullMarked
final class SizingModel {
    private static final double USED = 0.6;
    private static final int CORES = 8;
    private static final int DISK_MB_S = 500;
    private static final int NETWORK_MB_S = 1_250;
    private static final int REPLICAS = 3;
    private static final int CONSUMER_GROUPS = 2;
    private static final int REPLICAS_PER_BROKER = 100_000;
    private static final int MAX_PARTITIONS = 1_000_000;
    private static final int HEARTBEATS_PER_PEER_AND_SECOND = 5;

    private final Comparison comparison;
    private final List<String> missing = new ArrayList<>();

    private SizingModel(Comparison comparison) {
        this.comparison = comparison;
    }

    static String markdown(Comparison comparison) {
        return new SizingModel(comparison).markdown();
    }

    private String markdown() {
        double full = input(Workload.PRODUCE_1K, "cpu_s_per_gb");
        double small = input(Workload.SPREAD_300, "cpu_s_per_gb");
        double read = input(Workload.CONSUME_1K, "cpu_s_per_gb");
        double diskBytes = input(Workload.PRODUCE_1K, "disk_bytes_per_byte");
        if (!missing.isEmpty()) {
            return "The last run lacks " + String.join(", ", missing) + ", so it gives no model.";
        }
        double disk = USED * DISK_MB_S / (REPLICAS * diskBytes);
        double network = USED * NETWORK_MB_S / (REPLICAS - 1 + CONSUMER_GROUPS);
        double cpuFull = 1_000 * USED * CORES / (full + CONSUMER_GROUPS * read);
        double cpuSmall = 1_000 * USED * CORES / (small + CONSUMER_GROUPS * read);
        double limit = Math.min(disk, network);
        List<List<String>> rows = Stream.of(3, 30, 100)
                .map(brokers -> List.of(
                        brokers.toString(),
                        rate(brokers * Math.min(limit, cpuFull)),
                        rate(brokers * Math.min(limit, cpuSmall)),
                        Numbers.text(Math.min(MAX_PARTITIONS, brokers * REPLICAS_PER_BROKER / REPLICAS)),
                        Integer.toString((brokers - 1) * HEARTBEATS_PER_PEER_AND_SECOND)))
                .toList();
        List<String> headings = List.of(
                "Brokers",
                "Full batches (" + bottleneck(disk, network, cpuFull) + "-bound)",
                "Small batches (" + bottleneck(disk, network, cpuSmall) + "-bound)",
                "Partitions, at 100,000 replicas each, up to `cluster.max.partitions`",
                "Heartbeats/s per broker");
        String text = """
                CPU per GB is %s in full batches (`produce_1k`), %s in small ones (`spread_300`) and %s to read (`consume_1k`). \
                A replica writes %s bytes per byte.

                Take two consumer groups, and brokers with 8 cores, 8 GB of heap, a 500 MB/s disk and 10 Gbit/s, each used to 60 %%. \
                Per broker, the disk allows producers %s, the network %s, and the CPU %s in full batches or %s in small ones.

                """.formatted(
                        cpu(full, Workload.PRODUCE_1K),
                        cpu(small, Workload.SPREAD_300),
                        cpu(read, Workload.CONSUME_1K),
                        Numbers.text(diskBytes),
                        rate(disk),
                        rate(network),
                        rate(cpuFull),
                        rate(cpuSmall));
        return text + new Rows(headings, rows).markdown() + partitions();
    }

    private String partitions() {
        double heapKb = input(Workload.PARTITIONS_100K, "heap_kb_per_replica");
        double ledSeconds = input(Workload.PARTITIONS_100K, "led_s");
        if (!missing.isEmpty()) {
            return "\nThe last run lacks `partitions_100k`, so it does not support the column of partitions.\n";
        }
        return "\n100,000 idle replicas take %s GB of heap (%s KiB each), and took %s s to create.\n"
                .formatted(
                        Numbers.text(heapKb * 1024 * REPLICAS_PER_BROKER / 1e9),
                        Numbers.text(heapKb),
                        Numbers.text(ledSeconds));
    }

    private double input(Workload workload, String key) {
        OptionalDouble figure = comparison.median(SystemUnderTest.FLOTILLA, workload, key);
        if (figure.isEmpty()) {
            missing.add("`" + key + "` of `" + workload.option() + "`");
        }
        return figure.orElse(Double.NaN);
    }

    private String cpu(double seconds, Workload workload) {
        return Numbers.text(seconds) + " s"
                + Caveats.of(comparison, SystemUnderTest.FLOTILLA, workload.option(), "cpu_s_per_gb");
    }

    private static String bottleneck(double disk, double network, double cpu) {
        if (cpu <= Math.min(disk, network)) {
            return "CPU";
        }
        return disk <= network ? "disk" : "network";
    }

    private static String rate(double mbPerSecond) {
        return mbPerSecond < 1_000
                ? String.format(Locale.ROOT, "%.0f MB/s", mbPerSecond)
                : String.format(Locale.ROOT, "%.1f GB/s", mbPerSecond / 1_000);
    }
}
