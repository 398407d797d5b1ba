package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.tables.IcebergTable;
import java.util.stream.Stream;

/** The findings about Iceberg tables. */
final class TableChecks {
    /** A gap stays for ever, and the cluster must become healthy again. */
    private static final long MAX_GAP_AGE_MS = 86_400_000;

    /** Shorter, because an error row keeps its record's bytes. */
    private static final long MAX_ERROR_AGE_MS = 3_600_000;

    private TableChecks() {}

    static Stream<Finding> tables(ClusterState cluster) {
        Stream.Builder<Finding> findings = Stream.builder();
        for (IcebergTable table : cluster.tables()) {
            String name = "Iceberg table " + table.name() + " of topic " + table.topic();
            if (table.problem() != null) {
                findings.add(new Finding(
                        Finding.Kind.TABLE_DELAYED, name + " is delayed (" + table.lag() + "): " + table.problem()));
            }
            if (table.gapAgeMs() != null && table.gapAgeMs() < MAX_GAP_AGE_MS) {
                findings.add(new Finding(Finding.Kind.TABLE_GAP, name + " has a gap: " + table.gap()));
            }
            if (table.errorAgeMs() != null && table.errorAgeMs() < MAX_ERROR_AGE_MS) {
                findings.add(new Finding(Finding.Kind.TABLE_ERROR_ROWS, name + " has error rows: " + table.errors()));
            }
            if (table.upkeepProblem() != null) {
                findings.add(new Finding(
                        Finding.Kind.TABLE_UPKEEP_DELAYED, name + " gets no upkeep: " + table.upkeepProblem()));
            }
        }
        return findings.build();
    }
}
