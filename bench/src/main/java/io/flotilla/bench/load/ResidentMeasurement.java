package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ResidentLoad;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A measurement whose clients run in one {@link ResidentLoad} for all rounds. */
@NullMarked
abstract class ResidentMeasurement implements Measurement {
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

    static int roundSeconds(Target target) {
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
