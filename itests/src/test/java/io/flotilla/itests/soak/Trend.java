package io.flotilla.itests.soak;

import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * The last third of a series of samples against its middle third. The first third lets caches fill, and retention begin.
 *
 * @param middle the median of the middle third
 * @param peak the highest sample of the middle third
 * @param last the median of the last third
 */
record Trend(double middle, double peak, double last) {
    static Trend of(List<Double> samples) {
        int third = samples.size() / 3;
        List<Double> middle = samples.subList(samples.size() - 2 * third, samples.size() - third);
        List<Double> last = samples.subList(samples.size() - third, samples.size());
        return new Trend(median(middle), Collections.max(middle), median(last));
    }

    /** Whether the level has risen by more than this step, and beyond what it swung to before. */
    boolean grows(double step) {
        return last > middle + step && last > peak;
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%.1f (at most %.1f), then %.1f", middle, peak, last);
    }
}
