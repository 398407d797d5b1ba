package io.flotilla.bench.load;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.ClientSettings;
import io.flotilla.bench.cluster.ProcessFigures;
import io.flotilla.bench.load.clients.MirrorLagLoad;
import io.flotilla.bench.load.clients.PerfTools;
import io.flotilla.cli.options.CommandException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.Mirrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/** Copies a full topic of a source, and then a steady load. */
@NullMarked
public final class Mirroring {
    public static final List<String> FIGURES = List.of("mb_s", "cpu_s_per_gb", "lag_p50_ms", "lag_p99_ms");

    private static final String HISTORY = "history";
    private static final int PARTITIONS = 6;
    private static final int RECORD_BYTES = 1024;
    private static final int STEADY_RATE = 2_000;
    private static final int POLL_MS = 100;
    private static final int STALL_SECONDS = 180;

    private final Target source;
    private final String heap;
    private final long records;

    /** What does the copying. */
    public enum Copier {
        LINK,
        MIRROR_MAKER;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace("_", "");
        }
    }

    private record Progress(long nanos, long records, double cpuSeconds) {}

    /** @param heap of MirrorMaker, such as {@code 1g} */
    public Mirroring(Target source, String heap) {
        this.source = source;
        this.heap = heap;
        this.records = source.scaled(2_000_000, 20_000);
    }

    public void fill() throws IOException {
        source.cluster().createTopic(HISTORY, PARTITIONS);
        source.tools().produce(HISTORY, records, new PerfTools.Sending(RECORD_BYTES, -1, 5, 65_536));
    }

    /** Lines for the {@code server.properties} of a target. */
    public String targetProperties() {
        return "mirror.link.kafka.bootstrap.servers=" + source.cluster().bootstrap() + "\n";
    }

    /** Returns the {@link #FIGURES} of a copy to an empty cluster. */
    public Map<String, Double> measure(Copier copier, BenchCluster target) throws IOException {
        String steady = "steady-" + copier.label();
        source.cluster().createTopic(steady, PARTITIONS);
        String topics = HISTORY + "|" + steady;
        if (copier == Copier.LINK) {
            try (KafkaClient client = KafkaClient.connect(target.bootstrap().split(",", -1)[0], 60_000)) {
                new Mirrors(client).alter("kafka", Mirrors.Action.CREATE, Mirrors.Selection.ofTopics(topics), false);
            }
            return measure(target, steady, target::cpuSeconds);
        }
        Process mirrorMaker = source.programs().startMirrorMaker(heap, mirrorMakerProperties(target, topics));
        try {
            return measure(target, steady, () -> target.cpuSeconds() + cpuSeconds(mirrorMaker));
        } finally {
            mirrorMaker.destroyForcibly().onExit().join();
        }
    }

    private static double cpuSeconds(Process mirrorMaker) {
        if (!mirrorMaker.isAlive()) {
            throw new CommandException("MirrorMaker ended with exit code " + mirrorMaker.exitValue());
        }
        return ProcessFigures.cpuSeconds(mirrorMaker.pid());
    }

    /** Tuned for throughput, and without the work that the link is not asked for either. */
    private Path mirrorMakerProperties(BenchCluster target, String topics) throws IOException {
        return Files.writeString(source.programs().directory().resolve("mm2.properties"), """
                clusters=kafka,flotilla
                kafka.bootstrap.servers=%s
                flotilla.bootstrap.servers=%s
                kafka->flotilla.enabled=true
                kafka->flotilla.topics=%s
                replication.factor=3
                replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
                offset-syncs.topic.location=target
                emit.heartbeats.enabled=false
                emit.checkpoints.enabled=false
                sync.topic.acls.enabled=false
                tasks.max=%d
                flotilla.producer.batch.size=262144
                """.formatted(
                        source.cluster().bootstrap(),
                        target.bootstrap(),
                        topics,
                        Math.min(PARTITIONS, Runtime.getRuntime().availableProcessors())));
    }

    private Map<String, Double> measure(BenchCluster target, String steady, DoubleSupplier cpuSeconds)
            throws IOException {
        Map<String, Double> figures = new HashMap<>();
        try (Admin admin = Admin.create(ClientSettings.of(target.bootstrap(), Map.of()))) {
            Progress now = new Progress(System.nanoTime(), 0, cpuSeconds.getAsDouble());
            Progress warm = now;
            long movedNanos = now.nanos();
            while (now.records() < records) {
                // The start and the first quarter do not count.
                warm = now.records() <= records / 4 ? now : warm;
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
                long copied = Math.max(now.records(), copied(admin));
                movedNanos = copied > now.records() ? System.nanoTime() : movedNanos;
                now = new Progress(System.nanoTime(), copied, cpuSeconds.getAsDouble());
                if (now.nanos() - movedNanos > TimeUnit.SECONDS.toNanos(STALL_SECONDS)) {
                    throw new CommandException("the copy has stood at " + copied + " of " + records + " records for "
                            + STALL_SECONDS + " s");
                }
            }
            double bytes = (double) (now.records() - warm.records()) * RECORD_BYTES;
            figures.put("mb_s", bytes / 1e6 / ((now.nanos() - warm.nanos()) / 1e9));
            figures.put("cpu_s_per_gb", (now.cpuSeconds() - warm.cpuSeconds()) / (bytes / 1e9));
        }
        int seconds = (int) source.scaled(60, 3);
        figures.putAll(source.run(
                MirrorLagLoad.class, STALL_SECONDS + seconds, target.bootstrap(), steady, STEADY_RATE, seconds));
        return figures;
    }

    /** Returns how many records of the history the target has committed; 0 while it cannot tell. */
    private static long copied(Admin target) {
        try {
            if (!target.listTopics().names().get().contains(HISTORY)) {
                return 0;
            }
            return target
                    .listOffsets(IntStream.range(0, PARTITIONS)
                            .boxed()
                            .collect(Collectors.toMap(
                                    index -> new TopicPartition(HISTORY, index), index -> OffsetSpec.latest())))
                    .all()
                    .get()
                    .values()
                    .stream()
                    .mapToLong(ListOffsetsResultInfo::offset)
                    .sum();
        } catch (ExecutionException e) {
            return 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException("interrupted");
        }
    }
}
