package io.flotilla.cli.records;

import io.flotilla.cli.output.ProgressLine;
import io.flotilla.client.TopicPartition;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** How far a {@link Scan} has read the records that existed when it began. For one thread. */
@NullMarked
final class ScanProgress {
    private final @Nullable ProgressLine line;
    private final Map<TopicPartition, Long> ends;
    private final long total;
    private final long startNanos = System.nanoTime();
    private Duration nextDraw = ProgressLine.POLL;
    private boolean drawn;

    /** Draws a bar on {@code terminal}, unless that is null. */
    ScanProgress(@Nullable PrintWriter terminal, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        this.line = terminal == null ? null : new ProgressLine(terminal, true);
        this.ends = ends;
        this.total = remaining(starts);
    }

    /** Whether the record existed when the scan began. */
    boolean existed(TopicPartition partition, long offset) {
        return offset < ends.getOrDefault(partition, 0L);
    }

    /** Redraws the bar if that is due, and returns whether the scan has caught up. */
    boolean update(Map<TopicPartition, Long> positions, long printed) {
        long remaining = Math.min(total, remaining(positions));
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        if (remaining == 0) {
            hide();
        } else if (line != null && elapsed.compareTo(nextDraw) >= 0) {
            nextDraw = elapsed.plus(ProgressLine.POLL);
            drawn = true;
            line.show(
                    elapsed,
                    1 - (double) remaining / total,
                    printed + " found, " + Amounts.count(remaining, "offset") + " left");
        }
        return remaining == 0;
    }

    /** Clears the line for other output. */
    void hide() {
        if (drawn && line != null) {
            drawn = false;
            line.close();
        }
    }

    private long remaining(Map<TopicPartition, Long> positions) {
        return positions.entrySet().stream()
                .mapToLong(at -> Math.max(0, ends.getOrDefault(at.getKey(), 0L) - at.getValue()))
                .sum();
    }
}
