package io.flotilla.cli.records;

import io.flotilla.cli.options.CommandException;
import io.flotilla.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The records that open transactions held back when a read began. A read to the end waits for them, and fails without them. */
@NullMarked
final class HeldRecords {
    /** Outlasts the producers' default transaction timeout. The wait needs a limit, because a mirror's transaction may never end. */
    static final Duration MAX_WAIT = Duration.ofSeconds(75);

    /** Offsets {@code from} up to but not including {@code until}. */
    private record Range(TopicPartition partition, long from, long until) {
        boolean holds(Map<TopicPartition, Long> positions) {
            long position = positions.getOrDefault(partition, until);
            return from <= position && position < until;
        }
    }

    private final List<Range> ranges;

    private Map<TopicPartition, Long> lastPositions = Map.of();
    private long movedNanos;

    HeldRecords(Map<TopicPartition, Long> stableEnds, Map<TopicPartition, Long> writtenEnds) {
        ranges = stableEnds.entrySet().stream()
                .map(end -> new Range(end.getKey(), end.getValue(), writtenEnds.getOrDefault(end.getKey(), 0L)))
                .filter(range -> range.from() < range.until())
                .toList();
    }

    void announce(Consumer<String> warnings) {
        ranges.forEach(range -> warnings.accept(describe(range.partition(), range.from())));
    }

    /** Returns whether the reader has waited for held records, and has moved in no partition, for {@link #MAX_WAIT}. */
    boolean isStuck(Map<TopicPartition, Long> positions, long nowNanos) {
        if (!positions.equals(lastPositions)) {
            lastPositions = positions;
            movedNanos = nowNanos;
        }
        return nowNanos - movedNanos >= MAX_WAIT.toNanos() && ranges.stream().anyMatch(range -> range.holds(positions));
    }

    /** @throws CommandException if the reader stands before held records */
    void requireRead(Map<TopicPartition, Long> positions) {
        for (Range range : ranges) {
            if (range.holds(positions)) {
                throw new CommandException("the output is incomplete: "
                        + describe(range.partition(), positions.getOrDefault(range.partition(), range.from()))
                        + "; wait longer with --timeout-ms, or add --isolation read_uncommitted");
            }
        }
    }

    private static String describe(TopicPartition partition, long offset) {
        return "an open transaction holds back the records of " + partition + " from offset " + offset;
    }
}
