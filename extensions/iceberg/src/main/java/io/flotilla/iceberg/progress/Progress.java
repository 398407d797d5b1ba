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
 * @param leaderEpochs by partition, of the export that reached the offset; {@link #NO_EPOCH} or missing if unknown
 * @param skippedOffsets how many offsets the log deleted before they were exported, in the table's whole life
 * @param lastGapMs when the table last skipped any, since the epoch; -1 if never
 * @param errorRows how many rows were exported with an error
 * @param lastErrorMs when the table last got any, since the epoch; -1 if never
 */
public record Progress(
        UUID topicId,
        List<Long> offsets,
        List<Integer> leaderEpochs,
        long skippedOffsets,
        long lastGapMs,
        long errorRows,
        long lastErrorMs) {
    /** The offset of a partition before its first export. */
    public static final long LOG_START = -1;

    public static final int NO_EPOCH = -1;

    public Progress {
        leaderEpochs = List.copyOf(leaderEpochs);
        offsets = List.copyOf(offsets);
    }

    /** The progress of a new table. */
    public static Progress initial(UUID topicId, int partitions) {
        return new Progress(topicId, Collections.nCopies(partitions, LOG_START), List.of(), 0, -1, 0, -1);
    }

    /** The first offset that the table lacks, or {@link #LOG_START}. A partition that is newer than the table starts at 0. */
    public long offset(int partition) {
        return partition < offsets.size() ? offsets.get(partition) : 0;
    }

    public int leaderEpoch(int partition) {
        return leaderEpoch(leaderEpochs, partition);
    }

    public static int leaderEpoch(List<Integer> leaderEpochs, int partition) {
        return partition < leaderEpochs.size() ? leaderEpochs.get(partition) : NO_EPOCH;
    }

    Progress movedTo(UUID newTopicId, List<Long> newOffsets) {
        return new Progress(newTopicId, newOffsets, leaderEpochs, skippedOffsets, lastGapMs, errorRows, lastErrorMs);
    }

    /** Whether a range needs a commit: it has offsets, or gives an idle partition its missing epoch. */
    public boolean isChangedBy(Range range) {
        return range.from() != range.to()
                || (range.from() == offset(range.partition())
                        && range.leaderEpoch() != NO_EPOCH
                        && leaderEpoch(range.partition()) == NO_EPOCH);
    }

    /** The progress after an export; empty if one of its ranges would repeat or omit a record. */
    public Optional<Progress> after(List<Range> ranges, long nowMs) {
        List<Long> next = new ArrayList<>(offsets);
        List<Integer> epochs = new ArrayList<>(leaderEpochs);
        long skipped = 0;
        long errors = 0;
        for (Range range : ranges) {
            if (!isChangedBy(range)) {
                continue;
            }
            if (range.from() != offset(range.partition())) {
                return Optional.empty();
            }
            set(next, range.partition(), range.to(), 0L);
            set(epochs, range.partition(), range.leaderEpoch(), NO_EPOCH);
            skipped += range.skipped();
            errors += range.errorRows();
        }
        return Optional.of(new Progress(
                topicId,
                next,
                epochs,
                skippedOffsets + skipped,
                skipped > 0 ? nowMs : lastGapMs,
                errorRows + errors,
                errors > 0 ? nowMs : lastErrorMs));
    }

    private static <T> void set(List<T> list, int index, T value, T filler) {
        while (list.size() <= index) {
            list.add(filler);
        }
        list.set(index, value);
    }
}
