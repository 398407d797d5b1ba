package io.flotilla.broker.balance.plan;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The space that the other brokers lack to take over one broker's replicas.
 *
 * @param replicas how many of them fit nowhere below the ceiling
 * @param gaps the log directories that would take them, the largest gap first
 */
@NullMarked
public record Shortfall(int replicas, List<Gap> gaps) {
    /** A log directory would pass the ceiling by {@code bytes}. */
    public record Gap(int brokerId, String path, long bytes) {}

    /** The sum of the gaps. */
    public long bytes() {
        return gaps.stream().mapToLong(Gap::bytes).sum();
    }
}
