package io.flotilla.client.admin;

import io.flotilla.client.Amounts;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.DiskTrend;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** What becomes of a log directory's free space if its recent trend continues. */
@NullMarked
public record DiskForecast(DiskTrend trend) {
    /** For a broker that has just started, or whose release measures no trend. */
    public static final DiskForecast UNKNOWN = new DiskForecast(new DiskTrend("", 0, 0, 0, List.of()));

    /** A forecast reaches so many times as far ahead as the trend reaches back: an hour after 10 s, a week after half an hour. */
    private static final int HORIZON_WINDOWS = 360;

    private static final long MIN_GROWTH_BYTES = 1 << 20;

    static DiskForecast of(String path, List<DiskTrend> trends) {
        return trends.stream()
                .filter(trend -> trend.path().equals(path))
                .findFirst()
                .map(DiskForecast::new)
                .orElse(UNKNOWN);
    }

    /** The time until the directory refuses records; empty if its free space does not shrink, or outlasts the forecast's horizon. */
    public Optional<Duration> timeLeft() {
        double windows = (double) trend.spareBytes() / trend.usedBytes();
        return trend.usedBytes() > 0 && windows <= HORIZON_WINDOWS
                ? Optional.of(Duration.ofMillis((long) (windows * trend.windowMs())))
                : Optional.empty();
    }

    /** How long the free space lasts, in words. */
    public String lasts() {
        if (trend.windowMs() == 0) {
            return "unknown";
        }
        if (trend.spareBytes() == 0) {
            return "used up";
        }
        return timeLeft()
                .map(left -> "about " + Amounts.duration(left))
                .orElse("over " + Amounts.duration(Duration.ofMillis(HORIZON_WINDOWS * trend.windowMs())));
    }

    /** The topics that grow fastest, with their rates; empty if none has grown by 1 MiB. */
    public String growingTopics() {
        return trend.topics().stream()
                .filter(topic -> topic.bytes() >= MIN_GROWTH_BYTES)
                .map(topic -> "%s (%s/s)"
                        .formatted(topic.name(), Amounts.bytes(topic.bytes() * 1_000 / Math.max(1, trend.windowMs()))))
                .collect(Collectors.joining(", "));
    }
}
