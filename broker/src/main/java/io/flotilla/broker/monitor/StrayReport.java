package io.flotilla.broker.monitor;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.StrayLogs;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Describes the logs that a broker has set aside, for the health check. Does not block. */
@NullMarked
public final class StrayReport {
    private static final int MAX_NAMES = 5;

    private StrayReport() {}

    /** Returns one entry for each of the directories that has stray logs. */
    public static List<StrayLogs> of(Stream<LogDirectory> directories) {
        return directories
                .map(StrayReport::of)
                .filter(strays -> strays.count() > 0)
                .toList();
    }

    private static StrayLogs of(LogDirectory directory) {
        Map<String, Long> sizes = directory.strays().sizes();
        return new StrayLogs(
                directory.path().toAbsolutePath().toString(),
                sizes.size(),
                sizes.values().stream().mapToLong(Long::longValue).sum(),
                sizes.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(MAX_NAMES)
                        .map(Map.Entry::getKey)
                        .toList());
    }
}
