package io.flotilla.bench.load;

import io.flotilla.bench.cluster.Programs;
import io.flotilla.bench.cluster.SystemUnderTest;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The workloads, in the order in which they run on a cluster. Topics have three replicas, producers have acks=all unless
 * a workload names another, and GB are 10^9 bytes of records.
 */
public enum Workload {
    STEADY_6K(
            "steady_6k",
            "6,000 records/s of 1 KB, default settings, 6 partitions",
            SteadyRate.METRICS,
            SteadyRate::new),
    LATENCY_FRACTIONS(
            "latency_fractions",
            "the same at a quarter, half and all of the highest rate that Kafka sustains from that producer",
            FractionsLoad.METRICS,
            FractionsLoad::measure),
    PRODUCE_1K(
            "produce_1k",
            "records of 1 KB as fast as it goes, linger.ms=5, batch.size=65536, 6 partitions, repeated until the JVMs are settled",
            Throughput.METRICS,
            target -> Throughput.produce(target, Throughput.TOPIC_1K, 1024, 1_200_000)),
    PRODUCE_100B(
            "produce_100b",
            "the same with records of 100 bytes",
            Throughput.BRIEF_METRICS,
            target -> Throughput.produce(target, "bench-100b", 100, 5_000_000)),
    PRODUCE_LZ4(
            "produce_lz4",
            "the same with JSON records of 1 KB in lz4 batches",
            Throughput.COMPRESSED_METRICS,
            target -> Throughput.produceCompressed(target, "lz4")),
    PRODUCE_ZSTD(
            "produce_zstd",
            "the same in zstd batches",
            Throughput.COMPRESSED_METRICS,
            target -> Throughput.produceCompressed(target, "zstd")),
    LATENCY_1K(
            "latency_1k",
            "4,000 records/s of 1 KB, linger.ms=0, 6 partitions; from when a record is due to its acknowledgement",
            List.of(
                    new Metric("p50_ms", "ms"),
                    new Metric("p99_ms", "ms"),
                    new Metric("p99.9_ms", "ms"),
                    new Metric("settled_max_ms", "ms")),
            Latency::produce),
    CONSUME_1K(
            "consume_1k",
            "one consumer reads fresh records of 1 KB",
            Throughput.CONSUME_METRICS,
            Throughput.Consuming::new),
    LATENCY_CURVE(
            "latency_curve",
            "rising fixed rates of 1 KB records until saturation, default settings, 6 partitions",
            LatencyCurve.METRICS,
            LatencyCurve::measure),
    END_TO_END(
            "end_to_end",
            "one record of 1 KB at a time, from send until a consumer has it",
            List.of(
                    new Metric("avg_ms", "ms"),
                    new Metric("p50_ms", "ms"),
                    new Metric("p99_ms", "ms"),
                    new Metric("p99.9_ms", "ms")),
            Latency::endToEnd),
    SPREAD_300(
            "spread_300",
            "4,000 records/s of 1 KB over 300 partitions, linger.ms=5",
            List.of(
                    new Metric("p50_ms", "ms"),
                    new Metric("p99_ms", "ms"),
                    new Metric("cpu_s_per_gb", "s/GB"),
                    Metric.COMPILING),
            Latency::spread),
    HIGHEST_RATE(
            "highest_rate",
            "kcat sends records of 1 KB as fast as it goes, without idempotence",
            HighestRate.METRICS,
            HighestRate::new),
    SERVICES_50(
            "services_50",
            "50 producers send " + Services.RECORDS_PER_SECOND
                    + " keyed records/s of 1 KB to 50 consumers in 5 groups, which commit offsets",
            Services.METRICS,
            Services::smallClients),
    SYNC_PRODUCER(
            "sync_producer",
            "one producer without linger waits for each record of 1 KB, with acks=all and with acks=1",
            SyncProducer.METRICS,
            SyncProducer::new),
    FOLLOWER_READS(
            "follower_reads",
            "a consumer in each rack reads 500 and then 50 keyed records/s of 1 KB from 12 partitions",
            Services.FOLLOWER_METRICS,
            Services::followerReads),
    KEYED_50(
            "keyed_50",
            "50 producers send 500 keyed records/s of 1 KB over 288 partitions to a group of 6",
            Services.KEYED_METRICS,
            Services::keyed),
    FAN_OUT_100(
            "fan_out_100",
            "100 groups with fetch.min.bytes=100000 read 1,000 keyed records/s of 1 KB from 6 partitions",
            Services.PIPELINE_METRICS,
            Services::fanOut),
    PIPELINE_TLS(
            "pipeline_tls",
            "one producer sends " + Services.PIPELINE_RECORDS_PER_SECOND
                    + " keyed records/s of 1 KB over 96 partitions to 3 groups, with SASL_SSL, also between brokers, and ACLs",
            Services.PIPELINE_METRICS,
            Services::pipeline),
    REPLAY(
            "replay",
            "one consumer rereads batches of 16 KB from the page cache",
            Replay.METRICS,
            Replay::defaultBatches),
    REPLAY_KEYED(
            "replay_keyed",
            "replay of batches of one record from 288 partitions",
            Replay.METRICS,
            Replay::smallBatches),
    REPLAY_TLS("replay_tls", "replay with SASL_SSL and ACLs", Replay.METRICS, Replay::defaultBatches),
    LAGGING_READERS(
            "lagging_readers",
            "records of 1 KB at half of the rate that goes, alone and while 20 consumers read from the start, 40 MB/s in all",
            List.of(
                    new Metric("rate_mb_s", "MB/s"),
                    new Metric("p99_alone_ms", "ms"),
                    new Metric("p99_ms", "ms"),
                    new Metric("p99_ratio", "with to without"),
                    new Metric("read_mb_s", "MB/s")),
            LaggingReaders::measure),
    TRANSACTIONS_1(
            "transactions_1",
            "one producer commits transactions of 10 records of 1 KB over 4 partitions, one after another",
            Transactions.METRICS,
            () -> new Transactions(1)),
    TRANSACTIONS_16(
            "transactions_16",
            "16 producers commit transactions of 10 records of 1 KB over 4 partitions",
            Transactions.METRICS,
            () -> new Transactions(16)),
    SHARE_8(
            "share_8",
            "8 share consumers drain records of 1 KB from 2 partitions",
            QueueDrain.METRICS,
            QueueDrain::new),
    QUIET_WAIT(
            "quiet_wait",
            "a quiet application's waits beside the uneven load of one seed",
            QuietWait.METRICS,
            QuietWait::new),
    QUOTA(
            "quota",
            "a producer sends as fast as its quota of 5 MB/s allows, beside one with 500 records/s",
            Throttled.METRICS,
            Throttled::measure),
    EVENT_LOOPS(
            "event_loops",
            "one broker with two event loops against one, on memory disks, fed from inside its process",
            EventLoopsLoad.METRICS,
            target -> target.runAlone(EventLoopsLoad.class, 300, target.seconds(8, 1), target.seconds(60, 1))),
    IDLE_1000(
            "idle_1000",
            "1,000 partitions created and left alone",
            List.of(
                    new Metric("create_s", "s"),
                    new Metric("led_s", "s"),
                    new Metric("serving_s", "s"),
                    new Metric("cpu_pct_per_broker", "% of a core"),
                    new Metric("rss_mb_per_broker", "MiB")),
            Idle::measure),
    REBALANCE_200(
            "rebalance_200",
            "the 200th member joins a consumer group over 2,000 partitions",
            Groups.REBALANCE_METRICS,
            Groups::rebalance),
    CRASH_START(
            "crash_start",
            "kill -9 of a broker with 4 GB and more in 12 partitions, and its start",
            CrashStart.METRICS,
            CrashStart::new),
    FAILOVER(
            "failover",
            "kill -9 of a broker under 1,000 records/s over 50 partitions, idempotent producer; then everything is read back",
            List.of(
                    new Metric("gap_ms_max", "ms"),
                    new Metric("failed", Metric.RECORDS),
                    new Metric("lost", Metric.RECORDS),
                    new Metric("duplicated", Metric.RECORDS)),
            Failover::new),
    STALLING_DISK(
            "stalling_disk",
            "steady_6k on volumes of 125 MB/s, of which one holds writes and syncs for 100 ms of each second",
            StallingDisk.METRICS,
            StallingDisk::new),
    VOLUME_16K(
            "volume_16k",
            "batches of 16 KB to 30 partitions on volumes of 10 MB/s and 1,000 IOPS",
            BandwidthShare.METRICS,
            BandwidthShare.VOLUME),
    VOLUME_2K(
            "volume_2k",
            "batches of 2 KB to 600 partitions on volumes of 12.5 MB/s and 300 IOPS",
            BandwidthShare.METRICS,
            BandwidthShare.FEW_IOPS),
    LONG_LINE(
            "long_line", "one partition over lines of 25 MB/s and 400 ms", BandwidthShare.METRICS, BandwidthShare.LINE),
    ROUND_TRIPS(
            "round_trips",
            "produces and transactions with 100 ms between brokers",
            RoundTrips.METRICS,
            RoundTrips::new),
    TLS_1K(
            "tls_1k",
            "half of produce_1k, then consume_1k, with SASL_SSL, also between brokers, and ACLs",
            Throughput.TLS_METRICS,
            Throughput::produceAndConsume),
    PARTITIONS_10K(
            "partitions_10k",
            "10,000 partitions created, then all brokers restarted",
            ManyPartitions.RESTART_METRICS,
            target -> ManyPartitions.restart(target, 10_000)),
    TOPICS_3K(
            "topics_3k",
            "3,000 topics of one partition, one request at a time",
            ManyTopics.METRICS,
            target -> ManyTopics.create(target, 3_000, Integer.MAX_VALUE)),
    TOPICS_SERIES(
            "topics_series",
            "the same up to 30,000 topics or for two minutes",
            ManyTopics.SERIES_METRICS,
            target -> ManyTopics.create(target, 30_000, 120)),
    TOPICS_30K(
            "topics_30k",
            "the same up to 30,000 topics",
            ManyTopics.SERIES_METRICS,
            target -> ManyTopics.create(target, 30_000, Integer.MAX_VALUE)),
    PARTITIONS_50K(
            "partitions_50k",
            "50,000 partitions created and left alone, then kill -9 of a broker",
            ManyPartitions.FAILOVER_METRICS,
            target -> ManyPartitions.failover(target, 50_000)),
    PARTITIONS_100K(
            "partitions_100k",
            "100,000 partitions on 2 GB of heap left alone, then failover's load and kill",
            ManyPartitions.IN_USE_METRICS,
            target -> ManyPartitions.failoverInUse(target, 100_000));

    /** The cluster that a workload runs on. */
    public enum Cluster {
        /** One for all such workloads and all rounds. No other system runs meanwhile. */
        WARM,
        /** The same with TLS, passwords and ACLs. */
        ENCRYPTED,
        /** Like {@link #WARM}, for transactions alone. Kafka reaches a lower rate on a cluster that other loads have used. */
        TRANSACTIONAL,
        /** The same on modelled volumes and lines, in plaintext. */
        MODELLED,
        /** One for all such workloads of a round, which warm it up for each other. */
        SHARED,
        /** Its own, with TLS, passwords and ACLs. */
        SECURED,
        /** Its own, which gets no records. */
        EMPTY,
        /** The same with 2 GB of heap. */
        LARGE;

        public boolean outlivesRounds() {
            return this == WARM || this == ENCRYPTED || this == TRANSACTIONAL || this == MODELLED;
        }
    }

    private static final Set<Workload> PRODUCING = EnumSet.of(PRODUCE_1K, PRODUCE_100B, LATENCY_1K, SPREAD_300);

    private final String option;
    private final String description;
    private final List<Metric> metrics;
    private final Supplier<Measurement> measurement;

    Workload(String option, String description, List<Metric> metrics, Measurement stateless) {
        this(option, description, metrics, () -> stateless);
    }

    Workload(String option, String description, List<Metric> metrics, Supplier<Measurement> measurement) {
        this.option = option;
        this.description = description;
        this.metrics = metrics;
        this.measurement = measurement;
    }

    /** The name on the command line and in files. */
    public String option() {
        return option;
    }

    /** What it does, for readers. */
    public String description() {
        return description;
    }

    public List<Metric> metrics() {
        return metrics;
    }

    public Cluster cluster() {
        return switch (this) {
            case STEADY_6K,
                    CONSUME_1K,
                    HIGHEST_RATE,
                    SERVICES_50,
                    SYNC_PRODUCER,
                    FOLLOWER_READS,
                    KEYED_50,
                    FAN_OUT_100,
                    REPLAY,
                    REPLAY_KEYED,
                    SHARE_8,
                    QUIET_WAIT,
                    CRASH_START,
                    FAILOVER -> Cluster.WARM;
            case TRANSACTIONS_1, TRANSACTIONS_16 -> Cluster.TRANSACTIONAL;
            case STALLING_DISK, VOLUME_16K, VOLUME_2K, LONG_LINE, ROUND_TRIPS -> Cluster.MODELLED;
            case PIPELINE_TLS, REPLAY_TLS -> Cluster.ENCRYPTED;
            case TLS_1K -> Cluster.SECURED;
            case PARTITIONS_10K, TOPICS_3K, TOPICS_SERIES, TOPICS_30K, PARTITIONS_50K -> Cluster.EMPTY;
            case PARTITIONS_100K -> Cluster.LARGE;
            default -> Cluster.SHARED;
        };
    }

    /** Whether a system can do it: what keeps nothing has nothing to read, to leave alone or to lose. */
    public boolean isFor(SystemUnderTest system) {
        if (this == EVENT_LOOPS) {
            return system == SystemUnderTest.FLOTILLA;
        }
        if (cluster() == Cluster.MODELLED && this != STALLING_DISK) {
            return system.isFlotilla();
        }
        return !system.isStandIn() || PRODUCING.contains(this);
    }

    /** Says why this machine cannot run it, if a program is missing. */
    public Optional<String> missingProgram() {
        String needed =
                this == HIGHEST_RATE || this == CRASH_START ? "kcat" : cluster() == Cluster.MODELLED ? "gcc" : null;
        return Optional.ofNullable(needed)
                .filter(program -> !Programs.isInstalled(program))
                .map(program -> "%s needs %s on the PATH; install it, such as with apt install %2$s"
                        .formatted(option, program));
    }

    /** How many GB brokers may keep of it together; most do not keep one. A fast machine sends more in the same time. */
    public double mostGb(double scale) {
        return switch (this) {
            case STEADY_6K, HIGHEST_RATE, SYNC_PRODUCER, TRANSACTIONS_16, STALLING_DISK, LONG_LINE ->
                12 * Math.min(1, 2 * scale);
            case LATENCY_FRACTIONS -> 30 * Math.min(1, 2 * scale);
            case PRODUCE_1K -> 18 * scale;
            case PRODUCE_100B, PRODUCE_LZ4, PRODUCE_ZSTD, CONSUME_1K, REPLAY, REPLAY_KEYED, REPLAY_TLS -> 6 * scale;
            case SHARE_8, CRASH_START -> 8 * scale;
            case LAGGING_READERS -> 35 * Math.min(1, 2 * scale);
            case LATENCY_CURVE -> 15 * Math.min(1, 2 * scale);
            case VOLUME_2K, FOLLOWER_READS, KEYED_50, FAN_OUT_100, PIPELINE_TLS -> 4 * Math.min(1, 2 * scale);
            default -> 0;
        };
    }

    /** Whether it deletes its records at its end. */
    public boolean discardsRecords() {
        return cluster().outlivesRounds() || this == LATENCY_FRACTIONS || this == SPREAD_300;
    }

    /** Whether it kills its cluster's last broker. */
    public boolean killsBroker() {
        return this == CRASH_START || this == FAILOVER || this == PARTITIONS_50K || this == PARTITIONS_100K;
    }

    /** When a comparison gives it up: about three times what it takes on two cores. */
    public Duration bound(double scale) {
        int minutes = switch (this) {
            case TRANSACTIONS_1, TRANSACTIONS_16, SHARE_8, VOLUME_2K -> 4;
            case SERVICES_50, IDLE_1000, FAILOVER, CONSUME_1K, SPREAD_300, TOPICS_SERIES -> 6;
            case LATENCY_FRACTIONS, PARTITIONS_50K, PARTITIONS_100K -> 20;
            case TOPICS_30K -> 60;
            default -> 10;
        };
        return Duration.ofMinutes(Math.round(minutes * Math.max(1, 2 * scale)));
    }

    /** When a comparison gives up its warm-up. */
    public Duration warmUpBound(double scale) {
        return bound(scale).plus(WarmUp.LIMIT);
    }

    /** Returns a measurement for one cluster, which the caller closes. */
    public Measurement newMeasurement() {
        return measurement.get();
    }

    public static Optional<Workload> named(String option) {
        return Arrays.stream(values())
                .filter(workload -> workload.option.equals(option))
                .findFirst();
    }

    /** All names, for messages. */
    public static String names() {
        return Arrays.stream(values()).map(Workload::option).collect(Collectors.joining(", "));
    }
}
