package io.flotilla.broker.table;

import org.jspecify.annotations.Nullable;

/**
 * A committer's report on its table. Times are milliseconds since the epoch. A number that is unknown, or a time that never was, is -1.
 *
 * @param table {@code NAMESPACE.NAME}
 * @param lagRecords stable offsets that the table lacks, in all partitions
 * @param caughtUpMs the table has every record that was stable at this time
 * @param skippedOffsets offsets that were deleted before the table got them, since the table began
 * @param errorRows rows whose value could not be fully decoded
 * @param problem why the table does not advance, or null
 * @param upkeepProblem why its snapshots and files pile up, or null
 */
public record TableStatus(
        String table,
        long lagRecords,
        long caughtUpMs,
        long skippedOffsets,
        long lastGapMs,
        long errorRows,
        long lastErrorMs,
        @Nullable String problem,
        @Nullable String upkeepProblem) {
    public TableStatus withUpkeepProblem(@Nullable String cause) {
        return new TableStatus(
                table, lagRecords, caughtUpMs, skippedOffsets, lastGapMs, errorRows, lastErrorMs, problem, cause);
    }
}
