package io.flotilla.iceberg.progress;

import io.flotilla.wire.message.ExportTableResponse.Range;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * How much of a topic a table holds. Immutable.
 *
 * @param offsets by partition, the first offset that the table lacks, or {@link #LOG_START}
 * @param skippedOffsets how many offsets the log deleted before they were exported, in the table's whole life
 * @param lastGapMs when the table last skipped any, since the epoch; -1 if never
 * @param errorRows how many rows were exported with an error
 * @param lastErrorMs when the table last got any, since the epoch; -1 if never
 */
public record Progress(
        UUID topicId, List<Long> offsets, long skippedOffsets, long lastGapMs, long errorRows, long lastErrorMs) {
    /** The offset of a partition before its first export. */
    public static final long LOG_START = -1;

    public Progress {
        offsets = List.copyOf(offsets);
    }

    /** The progress of a new table. */
    public static Progress initial(UUID topicId, int partitions) {
        return new Progress(topicId, Collections.nCopies(partitions, LOG_START), 0, -1, 0, -1);
    }

    /** The first offset that the table lacks, or {@link #LOG_START}. A partition that is newer than the table starts at 0. */
    public long offset(int partition) {
        return partition < offsets.size() ? offsets.get(partition) : 0;
    }

    /** The progress after an export; empty if one of its ranges would repeat or omit a record. */
    public Optional<Progress> after(List<Range> ranges, long nowMs) {
        List<Long> next = new ArrayList<>(offsets);
        long skipped = 0;
        long errors = 0;
        for (Range range : ranges) {
            if (range.to() == range.from()) {
                continue;
            }
            if (range.from() != offset(range.partition())) {
                return Optional.empty();
            }
            while (next.size() <= range.partition()) {
                next.add(0L);
            }
            next.set(range.partition(), range.to());
            skipped += range.skipped();
            errors += range.errorRows();
        }
        return Optional.of(new Progress(
                topicId,
                next,
                skippedOffsets + skipped,
                skipped > 0 ? nowMs : lastGapMs,
                errorRows + errors,
                errors > 0 ? nowMs : lastErrorMs));
    }
}
