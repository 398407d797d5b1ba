package io.flotilla.client.admin;

import io.flotilla.wire.message.DescribeBrokerStatusResponse.DiskTrend;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** What becomes of a log directory's free space if its recent trend continues. */
@NullMarked
public record DiskForecast(DiskTrend trend) {
    /** For a broker that has just started, or whose release measures no trend. */
    public static final DiskForecast UNKNOWN = new DiskForecast(new DiskTrend("", 0, 0, 0, List.of(), 0));

    /** A forecast reaches so many times as far ahead as the trend reaches back: an hour after 10 s, a week after half an hour. */
    private static final int HORIZON_WINDOWS = 360;

    private static final long MIN_GROWTH_BYTES = 1 << 20;

    /** Indexes and the broker's other files take less. */
    private static final long MIN_OTHER_BYTES = 16 << 20;

    /** Well above half, because the sizes of topics are a few seconds old. */
    private static final double MIN_OTHER_SHARE = 2.0 / 3;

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

    /** Whether the directory's topics explain little of the space that has gone, as when another program fills the disk. */
    public boolean isFilledByOthers() {
        return trend.otherBytes() >= MIN_OTHER_BYTES && trend.otherBytes() > MIN_OTHER_SHARE * trend.usedBytes();
    }

    /** Whether a topic has grown by 1 MiB. */
    public boolean hasGrowingTopics() {
        return trend.topics().stream().anyMatch(topic -> topic.bytes() >= MIN_GROWTH_BYTES);
    }

    /** What takes the space, with rates: the topics that grow fastest, unless they do not explain it. Empty if nothing grows. */
    public String growing() {
        if (isFilledByOthers()) {
            return "other files (%s); this directory's topics do not explain the growth"
                    .formatted(rate(trend.otherBytes()));
        }
        return trend.topics().stream()
                .filter(topic -> topic.bytes() >= MIN_GROWTH_BYTES)
                .map(topic -> "%s (%s)".formatted(topic.name(), rate(topic.bytes())))
                .collect(Collectors.joining(", "));
    }

    private String rate(long bytes) {
        return Amounts.bytes(bytes * 1_000 / Math.max(1, trend.windowMs())) + "/s";
    }
}
