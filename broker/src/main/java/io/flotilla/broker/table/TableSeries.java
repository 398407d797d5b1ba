package io.flotilla.broker.table;

import io.flotilla.broker.metrics.Family;
import io.flotilla.broker.metrics.Samples;
import io.flotilla.broker.metrics.SeriesSource;
import io.flotilla.wire.message.DescribeTablesResponse;
import java.util.List;

/** The metrics of the tables that this broker commits to. A value that is unknown has no series. */
public record TableSeries(Tables tables) implements SeriesSource {
    private static final Family DELAYED = Family.gauge(
            "flotilla_iceberg_delayed",
            "1 while the table fails, or lags 10 minutes beyond two commit intervals",
            "topic");
    private static final Family LAG_RECORDS = Family.gauge(
            "flotilla_iceberg_lag_records", "Stable offsets that the table lacked after its last commit", "topic");
    private static final Family LAG_SECONDS =
            Family.gauge("flotilla_iceberg_lag_seconds", "Time since the table last had every stable record", "topic");
    private static final Family SKIPPED = Family.gauge(
            "flotilla_iceberg_skipped_offsets", "Offsets that were deleted before the table got them", "topic");
    private static final Family GAP_AGE =
            Family.gauge("flotilla_iceberg_gap_age_seconds", "Time since the table last skipped offsets", "topic");
    private static final Family ERROR_ROWS =
            Family.gauge("flotilla_iceberg_error_rows", "Rows whose value could not be fully decoded", "topic");
    private static final Family ERROR_AGE =
            Family.gauge("flotilla_iceberg_error_age_seconds", "Time since the table last got an error row", "topic");
    private static final Family UPKEEP_DELAYED =
            Family.gauge("flotilla_iceberg_upkeep_delayed", "1 while the table's upkeep fails or lags", "topic");

    @Override
    public List<Family> families() {
        return List.of(DELAYED, LAG_RECORDS, LAG_SECONDS, SKIPPED, GAP_AGE, ERROR_ROWS, ERROR_AGE, UPKEEP_DELAYED);
    }

    @Override
    public void collect(Samples samples) {
        for (DescribeTablesResponse.Table table : tables.describe("")) {
            samples.add(DELAYED, table.problem().isEmpty() ? 0 : 1, table.topic());
            addIfKnown(samples, UPKEEP_DELAYED, table.upkeepProblem().isEmpty() ? 0 : 1, table.topic());
            addIfKnown(samples, LAG_RECORDS, table.lagRecords(), table.topic());
            addIfKnown(samples, LAG_SECONDS, Math.floorDiv(table.lagMs(), 1_000), table.topic());
            addIfKnown(samples, SKIPPED, table.skippedOffsets(), table.topic());
            addIfKnown(samples, GAP_AGE, Math.floorDiv(table.gapAgeMs(), 1_000), table.topic());
            addIfKnown(samples, ERROR_ROWS, table.errorRows(), table.topic());
            addIfKnown(samples, ERROR_AGE, Math.floorDiv(table.errorAgeMs(), 1_000), table.topic());
        }
    }

    private static void addIfKnown(Samples samples, Family family, long value, String topic) {
        if (value >= 0) {
            samples.add(family, value, topic);
        }
    }
}
