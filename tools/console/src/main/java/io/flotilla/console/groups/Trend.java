package io.flotilla.console.groups;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The recent lag of one group, oldest sample first and at distinct times. Immutable. */
public record Trend(List<Sample> samples) {
    static final Trend NONE = new Trend(List.of());

    private static final long WINDOW_MS = 180_000;
    private static final long MIN_GAP_MS = 2_000;

    /** A total lag, at a time in milliseconds on a monotonic clock. */
    public record Sample(long millis, long lag) {}

    Trend plus(Sample next) {
        if (!samples.isEmpty() && next.millis() - last().millis() < MIN_GAP_MS) {
            return this;
        }
        return new Trend(Stream.concat(samples.stream(), Stream.of(next))
                .filter(sample -> next.millis() - sample.millis() <= WINDOW_MS)
                .toList());
    }

    /** Whether there are enough samples for a line. */
    public boolean isKnown() {
        return samples.size() > 1;
    }

    /** Returns the points of an SVG line in a box of 100 by 100, whose bottom is a lag of zero. */
    public String points() {
        double highest = Math.max(1, highest());
        return samples.stream()
                .map(sample -> String.format(
                        Locale.ROOT,
                        "%.1f,%.1f",
                        100.0 * (sample.millis() - samples.get(0).millis()) / spanMillis(),
                        100 - 100 * sample.lag() / highest))
                .collect(Collectors.joining(" "));
    }

    public long highest() {
        return samples.stream().mapToLong(Sample::lag).max().orElse(0);
    }

    public long spanMillis() {
        return last().millis() - samples.get(0).millis();
    }

    private Sample last() {
        return samples.getLast();
    }
}
