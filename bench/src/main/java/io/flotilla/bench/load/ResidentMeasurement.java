package io.flotilla.bench.load;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.ResidentLoad;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A measurement whose clients run in one {@link ResidentLoad} for all rounds. */
@NullMarked
abstract class ResidentMeasurement implements Measurement {
    static final Metric DISK_WRITES = new Metric("disk_bytes_per_byte", "per replica");

    /** Wakes the partitions, which were idle between the rounds. */
    private static final int LEAD_IN_SECONDS = 2;

    private static final int ROUND_SECONDS = 20;

    private @Nullable ResidentLoad load;

    /** Starts a program whose arguments are the bootstrap servers, the brokers' process ids, and then {@code more}. */
    final void start(Target target, Class<?> program, Object... more) throws IOException {
        Object[] arguments = Stream.concat(Stream.of(target.cluster().bootstrap(), target.jvms()), Stream.of(more))
                .toArray();
        load = new ResidentLoad(target.programs(), program, arguments);
    }

    final Map<String, Double> run(int seconds) throws IOException {
        return Objects.requireNonNull(load).measure(seconds);
    }

    final Map<String, Double> runRound(Target target) throws IOException {
        return run(roundSeconds(target));
    }

    /** Runs a round of a paced load, and adds {@link #DISK_WRITES} to its figures. */
    final Map<String, Double> runRoundCountingWrites(Target target, int recordsPerSecond) throws IOException {
        BenchCluster cluster = target.cluster();
        long writtenBefore = cluster.writtenBytes();
        Map<String, Double> figures = runRound(target);
        double bytes = (double) recordsPerSecond * roundSeconds(target) * SteadyLoad.RECORD_BYTES;
        figures.put(DISK_WRITES.key(), (cluster.writtenBytes() - writtenBefore) / bytes / cluster.size());
        return figures;
    }

    /** Warms up until no variant's figure improves. The load runs each variant in each repetition, so they share a round's time. */
    final void warmUpTogether(Target target, List<String> variants, String key, WarmUp.Better better)
            throws IOException {
        List<String> keys = variants.stream().map(variant -> key + variant).toList();
        new WarmUp(keys, better).run(target, () -> run(Math.max(1, roundSeconds(target) / variants.size())));
    }

    private static int roundSeconds(Target target) {
        return target.seconds(ROUND_SECONDS, 1);
    }

    final void beginRound(Target target) throws IOException {
        run(target.seconds(LEAD_IN_SECONDS, 1));
        target.onMeasured().begin();
    }

    @Override
    public final void close() {
        if (load != null) {
            load.close();
        }
    }
}
