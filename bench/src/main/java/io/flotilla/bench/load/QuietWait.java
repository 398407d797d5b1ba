package io.flotilla.bench.load;

import io.flotilla.bench.mixed.RepeatedSeed;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** How long a quiet application waits beside an uneven load. */
@NullMarked
final class QuietWait implements Measurement {
    static final List<Metric> METRICS = List.of(
            new Metric(RepeatedSeed.MEDIAN_ACK, "ms"),
            new Metric(RepeatedSeed.LONGEST_ACK, "ms"),
            new Metric(RepeatedSeed.LONGEST_DELIVERY, "ms"),
            new Metric(RepeatedSeed.LOST, Metric.RECORDS));

    private static final int ROUND_SECONDS = 20;
    private static final int LEAST_SECONDS = 10;

    @Override
    public void warmUp(Target target) throws IOException {
        new WarmUp(RepeatedSeed.LONGEST_ACK, WarmUp.Better.LOWER).run(target, () -> measure(target));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        target.onMeasured().begin();
        return target.settled(
                1, () -> RepeatedSeed.play(target.cluster(), target.seconds(ROUND_SECONDS, LEAST_SECONDS)));
    }
}
