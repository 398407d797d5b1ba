package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ControlFile;
import io.flotilla.bench.load.clients.Payloads;
import io.flotilla.bench.load.clients.PerfTools.Consumed;
import io.flotilla.bench.load.clients.PerfTools.Produced;
import io.flotilla.bench.load.clients.PerfTools.Sending;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** How much goes through, and what a gigabyte costs. */
final class Throughput {
    static final String TOPIC_1K = "bench-1k";

    /** The raw figures also have {@code p99_ms}, which covers too short a time for a table. */
    static final List<Metric> METRICS = List.of(
            new Metric("mb_s", "MB/s"),
            new Metric("first_run_mb_s", "MB/s"),
            new Metric("cpu_s_per_gb", "s/GB"),
            new Metric("client_cpu_s_per_gb", "s/GB"),
            new Metric("disk_bytes_per_byte", "per replica"),
            new Metric("wakeups_per_mb", "all brokers"),
            Metric.COMPILING);

    /** The raw figures have all of {@link #METRICS}. */
    static final List<Metric> BRIEF_METRICS = List.of(new Metric("mb_s", "MB/s"), new Metric("cpu_s_per_gb", "s/GB"));

    /** Bytes count before compression. */
    static final List<Metric> COMPRESSED_METRICS = List.of(
            new Metric("mb_s", "MB/s"),
            new Metric("cpu_s_per_gb", "s/GB"),
            new Metric("disk_bytes_per_byte", "per replica"));

    static final List<Metric> CONSUME_METRICS = List.of(
            new Metric("mb_s", "MB/s"),
            new Metric("cpu_s_per_gb", "s/GB"),
            new Metric("from_disk_pct", "%"),
            new Metric("control_from_disk_pct", "%"));

    static final List<Metric> TLS_METRICS = List.of(
            new Metric("mb_s", "MB/s"),
            new Metric("cpu_s_per_gb", "s/GB"),
            new Metric("consume_mb_s", "MB/s"),
            new Metric("consume_cpu_s_per_gb", "s/GB"));

    private static final int PARTITIONS = 6;
    private static final int RECORD_BYTES = 1024;
    private static final long RECORDS = 1_200_000;
    private static final long LEAST_RECORDS = 10_000;
    private static final int PRODUCE_ATTEMPTS = 4;
    private static final int WARM_UP_READS = 4;
    private static final Duration CONTROL_PAUSE = Duration.ofMillis(200);
    private static final double BYTES_PER_GB = 1e9;
    private static final double BYTES_PER_MB = 1e6;

    private Throughput() {}

    private static Sending asFastAsItGoes(int recordBytes) {
        return new Sending(recordBytes, -1, 5, 65_536);
    }

    static Map<String, Double> produce(Target target, String topic, int recordBytes, long fullRecords)
            throws IOException {
        long records = target.scaled(fullRecords, LEAST_RECORDS);
        return untilSettled(
                target,
                topic,
                (double) records * recordBytes,
                () -> target.tools().produce(topic, records, asFastAsItGoes(recordBytes)));
    }

    static Map<String, Double> produceCompressed(Target target, String codec) throws IOException {
        String topic = "bench-" + codec;
        long records = target.scaled(RECORDS, LEAST_RECORDS);
        return untilSettled(
                target,
                topic,
                (double) records * Payloads.BYTES,
                () -> target.tools().produceCompressed(topic, records, asFastAsItGoes(Payloads.BYTES), codec));
    }

    /** Produces half as many records in each run as {@link Consuming} then reads. */
    static Map<String, Double> produceAndConsume(Target target) throws IOException {
        Map<String, Double> figures = produce(target, TOPIC_1K, RECORD_BYTES, RECORDS / 2);
        Consuming consuming = new Consuming();
        consuming.warmUp(target);
        consuming.measure(target.unprofiled()).forEach((key, value) -> figures.put("consume_" + key, value));
        return figures;
    }

    private interface ProducerRun {
        Produced run() throws IOException;
    }

    /** @param bytes of the records of one run */
    private static Map<String, Double> untilSettled(Target target, String topic, double bytes, ProducerRun producer)
            throws IOException {
        target.cluster().createTopic(topic, PARTITIONS);
        target.step().progress("first run");
        Produced first = producer.run();
        target.onMeasured().begin();
        Map<String, Double> figures = target.settled(PRODUCE_ATTEMPTS, () -> measure(target, bytes, producer));
        figures.put("first_run_mb_s", first.mbPerSecond());
        return figures;
    }

    private static Map<String, Double> measure(Target target, double bytes, ProducerRun producer) throws IOException {
        target.step().progress("measuring");
        double cpuBefore = target.cluster().cpuSeconds();
        double clientBefore = target.programs().cpuSeconds();
        long writtenBefore = target.cluster().writtenBytes();
        long wakeUpsBefore = target.cluster().wakeUps();
        Produced produced = producer.run();
        double cpu = target.cluster().cpuSeconds() - cpuBefore;
        double client = target.programs().cpuSeconds() - clientBefore;
        double written = target.cluster().writtenBytes() - writtenBefore;
        double wakeUps = target.cluster().wakeUps() - wakeUpsBefore;
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("mb_s", produced.mbPerSecond());
        figures.put("cpu_s_per_gb", cpu * BYTES_PER_GB / bytes);
        figures.put("client_cpu_s_per_gb", client * BYTES_PER_GB / bytes);
        figures.put("p99_ms", (double) produced.p99Ms());
        figures.put("disk_bytes_per_byte", written / bytes / target.cluster().size());
        figures.put("wakeups_per_mb", wakeUps * BYTES_PER_MB / bytes);
        return figures;
    }

    /**
     * Warms up on produce_1k's topic, then reads fresh records once. Two control files grow beside the records. One is read just before
     * them and one just after, so that together they have the records' age and take nothing from the consumer.
     */
    static final class Consuming implements Measurement {
        private int topics;

        @Override
        public void warmUp(Target target) throws IOException {
            long records = target.scaled(RECORDS, LEAST_RECORDS) / 2;
            if (!target.cluster().hasTopic(TOPIC_1K)) {
                target.cluster().createTopic(TOPIC_1K, PARTITIONS);
                target.tools().produce(TOPIC_1K, records, asFastAsItGoes(RECORD_BYTES));
            }
            target.settled(WARM_UP_READS, () -> read(target, TOPIC_1K, records));
        }

        @Override
        public Map<String, Double> measure(Target target) throws IOException {
            long records = target.scaled(RECORDS, LEAST_RECORDS);
            String topic = "bench-fresh-" + topics++;
            target.createBalancedTopic(topic, PARTITIONS);
            Path directory = target.programs().directory();
            try (ControlFile early = new ControlFile(directory, 1, CONTROL_PAUSE, records * RECORD_BYTES);
                    ControlFile late = new ControlFile(directory, 1, CONTROL_PAUSE, records * RECORD_BYTES)) {
                target.tools().produce(topic, records, asFastAsItGoes(RECORD_BYTES));
                early.stopWriting();
                late.stopWriting();
                double evicted = early.readFromDiskPct();
                target.onMeasured().begin();
                Map<String, Double> figures = target.settled(1, () -> read(target, topic, records));
                figures.put("control_from_disk_pct", (evicted + late.readFromDiskPct()) / 2);
                return figures;
            }
        }

        @Override
        public void cleanUp(Target target) {
            target.cluster().topics().forEach(target.cluster()::deleteTopic);
        }
    }

    private static Map<String, Double> read(Target target, String topic, long records) throws IOException {
        double cpuBefore = target.cluster().cpuSeconds();
        long readBefore = target.cluster().readBytes();
        Consumed consumed = target.tools().consume(topic, records);
        double cpu = target.cluster().cpuSeconds() - cpuBefore;
        double read = target.cluster().readBytes() - readBefore;
        double bytes = consumed.mb() * BYTES_PER_MB;
        return Map.of(
                "mb_s",
                consumed.mbPerSecond(),
                "fetch_mb_s",
                consumed.fetchMbPerSecond(),
                "cpu_s_per_gb",
                cpu * BYTES_PER_GB / bytes,
                "from_disk_pct",
                100 * read / bytes);
    }
}
