package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ResidentLoad;
import io.flotilla.bench.cluster.ResidentLoad.Request;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A measurement whose clients run in one {@link ResidentLoad} for all rounds. */
@NullMarked
abstract class ResidentMeasurement implements Measurement {
    /** Wakes the partitions, which were idle during the other system's turn. */
    private static final int LEAD_IN_SECONDS = 3;

    private @Nullable ResidentLoad load;

    /** Starts a program whose arguments are the bootstrap servers, the brokers' process ids, and then {@code more}. */
    final void start(Target target, Class<?> program, Object... more) throws IOException {
        Object[] arguments = Stream.concat(Stream.of(target.cluster().bootstrap(), target.jvms()), Stream.of(more))
                .toArray();
        load = new ResidentLoad(target.programs(), program, arguments);
    }

    final Map<String, Double> ask(Request request, int seconds) throws IOException {
        return Objects.requireNonNull(load).ask(request, seconds);
    }

    final void settle(Target target, int maxSeconds) throws IOException {
        target.step().save(ask(Request.WARM_UP, target.seconds(maxSeconds, 1)));
    }

    final void beginRound(Target target) throws IOException {
        ask(Request.WARM_UP, target.seconds(LEAD_IN_SECONDS, 1));
        target.onMeasured().begin();
    }

    @Override
    public final void close() {
        if (load != null) {
            load.close();
        }
    }
}
