package io.flotilla.itests.soak;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.soak.load.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Samples what brokers hold, and checks each {@link Trend}. */
final class Levels {
    static final String FILE = "levels.csv";

    private static final String HISTOGRAMS = "histograms";
    private static final String NATIVE_MEMORY = "native-memory";

    /** Keeps the largest classes of a histogram, which is enough to name a leak. */
    private static final int REPORT_LINES = 200;

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    /** A third of it must cover the retention, or disks still fill. */
    private static final Duration MIN_SPAN = Duration.ofMinutes(30);

    private static final double MIB = 1 << 20;

    /** Gains a series when an API first returns an error code. The protocol bounds both, but rare faults come late. */
    private static final String ERROR_SERIES = "flotilla_response_errors_total{";

    private enum Gauge {
        /** Without the buffer pool. The logs' caches of recent batches alone swing by over 1 MiB, as pauses in the load empty them. */
        HEAP_MIB(2),
        POOLED_HEAP_MIB(8),
        DIRECT_MIB(8),
        /** Without direct buffers, and without compiled code, which grows whenever a fault takes a new path. */
        RESIDENT_MIB(16),
        THREADS(6),
        OPEN_FILES(16),
        METRIC_SERIES(20),
        DISK_MIB(2);

        /** By how much it may rise without a leak, as when a pool takes another chunk. */
        final double step;

        Gauge(double step) {
            this.step = step;
        }
    }

    private record Series(String holder, Gauge gauge) {}

    private final Journal journal;
    private final Deployment deployment;
    private final List<Integer> witnesses;
    private final Map<Series, List<Double>> samples = new LinkedHashMap<>();
    private final List<Duration> times = new ArrayList<>();

    /** @param witnesses brokers that do not restart between the first sample and the last */
    Levels(Journal journal, Deployment deployment, List<Integer> witnesses) {
        this.journal = journal;
        this.deployment = deployment;
        this.witnesses = witnesses;
    }

    /** Does nothing if the last sample is recent. */
    void sample() throws IOException {
        if (!times.isEmpty()
                && journal.elapsed().minus(times.get(times.size() - 1)).compareTo(INTERVAL) < 0) {
            return;
        }
        times.add(journal.elapsed());
        for (int id : witnesses) {
            sampleProcess("broker " + id, deployment.primary(), id);
        }
        sampleProcess("standby", deployment.standby(), 1);
        sampleDisks("all brokers", deployment.primary());
        sampleDisks("standby", deployment.standby());
    }

    private void sampleProcess(String holder, ProcessCluster cluster, int id) throws IOException {
        long pid = cluster.pid(id);
        Path process = Path.of("/proc", Long.toString(pid));
        // The histogram follows a full collection, and counts only live objects.
        String histogram = jcmd(pid, "GC.class_histogram");
        saveReport(HISTOGRAMS, holder, histogram);
        String nativeMemory = jcmd(pid, "VM.native_memory");
        saveReport(NATIVE_MEMORY, holder, nativeMemory);
        // Each of glibc's arenas keeps the pages of its largest burst. A trim returns those, but not a leak's.
        jcmd(pid, "System.trim_native_heap");
        String status = Files.readString(process.resolve("status"));
        double pooledHeapMib = cluster.metric(id, "jvm_pooled_heap_bytes") / MIB;
        double directMib = cluster.metric(id, "jvm_pooled_direct_bytes") / MIB;
        double codeMib = number(nativeMemory, "- +Code \\(reserved=\\d+KB, committed=") / 1024;
        add(holder, Gauge.HEAP_MIB, number(histogram, "Total +\\d+ +") / MIB - pooledHeapMib);
        add(holder, Gauge.POOLED_HEAP_MIB, pooledHeapMib);
        add(holder, Gauge.DIRECT_MIB, directMib);
        add(holder, Gauge.RESIDENT_MIB, number(status, "VmRSS:\\s+") / 1024 - directMib - codeMib);
        add(holder, Gauge.THREADS, number(status, "Threads:\\s+"));
        add(holder, Gauge.OPEN_FILES, OpenFiles.uncached(process));
        add(holder, Gauge.METRIC_SERIES, (double) cluster.scrape(id)
                .lines()
                .filter(line -> !line.startsWith("#") && !line.startsWith(ERROR_SERIES))
                .count());
    }

    private static String jcmd(long pid, String command) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        return Command.of(jcmd, Long.toString(pid), command).run().orFail().output();
    }

    private void saveReport(String kind, String holder, String report) throws IOException {
        String name = holder.replace(' ', '-') + "." + journal.elapsed().toSeconds() + ".txt";
        Files.write(
                Files.createDirectories(deployment.directory().resolve(kind)).resolve(name),
                report.lines().limit(REPORT_LINES).toList());
    }

    private void sampleDisks(String holder, ProcessCluster cluster) throws IOException {
        double bytes = 0;
        for (int id : cluster.running()) {
            // Unlike Files.walk, du goes on when a file vanishes.
            bytes += number(
                    Command.of("du", "-sb", cluster.data(id).toString()).run().output(), "");
        }
        add(holder, Gauge.DISK_MIB, bytes / MIB);
    }

    private static double number(String text, String before) {
        return Pattern.compile("^" + before + "(\\d+)", Pattern.MULTILINE)
                .matcher(text)
                .results()
                .mapToDouble(match -> Double.parseDouble(match.group(1)))
                .findFirst()
                .orElseThrow();
    }

    private void add(String holder, Gauge gauge, double value) throws IOException {
        samples.computeIfAbsent(new Series(holder, gauge), series -> new ArrayList<>())
                .add(value);
        String row =
                String.format(Locale.ROOT, "%d,%s,%s,%.1f%n", journal.elapsed().toSeconds(), holder, gauge, value);
        Files.writeString(
                deployment.directory().resolve(FILE), row, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** The time from the first sample to the last. */
    Duration span() {
        return times.get(times.size() - 1).minus(times.get(0));
    }

    void check() {
        if (span().compareTo(MIN_SPAN) < 0) {
            journal.say(
                    "resources are not checked, because the rounds took under " + MIN_SPAN.toMinutes() + " minutes");
            return;
        }
        samples.forEach((series, values) -> {
            Trend trend = Trend.of(values);
            String text = series.holder() + ", " + series.gauge() + ": " + trend;
            if (trend.grows(series.gauge().step)) {
                journal.violation("still grows: " + text);
            } else {
                journal.say(text);
            }
        });
    }
}
