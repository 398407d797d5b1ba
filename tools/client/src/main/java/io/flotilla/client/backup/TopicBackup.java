package io.flotilla.client.backup;

import io.flotilla.wire.message.DescribeBackupResponse.Partition;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;

/**
 * How far a topic's records are saved.
 *
 * @param overlooked its records are not saved, although nobody chose that
 * @param reports by partition; one without a leader has none
 */
public record TopicBackup(
        String name,
        UUID id,
        int partitions,
        boolean enabled,
        boolean overlooked,
        SortedMap<Integer, Partition> reports) {
    /** The states, worst first. */
    public enum State {
        /** The store has lost objects of a partition. */
        LOST,
        FAILING,
        /** A partition has no leader that could tell. */
        UNKNOWN,
        /** A partition has no complete backup yet, or its new leader has not read it. */
        STARTING,
        BEHIND,
        CAUGHT_UP,
        NOT_SAVED;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    public State state() {
        if (!enabled) {
            return State.NOT_SAVED;
        } else if (reports.values().stream().anyMatch(Partition::lost)) {
            return State.LOST;
        } else if (problem().isPresent()) {
            return State.FAILING;
        } else if (reports.size() < partitions) {
            return State.UNKNOWN;
        } else if (reports.values().stream().anyMatch(report -> report.savedOffset() < 0)) {
            return State.STARTING;
        }
        return lagMs() > 0 ? State.BEHIND : State.CAUGHT_UP;
    }

    /** The age of the oldest unsaved record; 0 if there is none. */
    public long lagMs() {
        return reports.values().stream().mapToLong(Partition::lagMs).max().orElse(0);
    }

    public long unsavedOffsets() {
        return reports.values().stream()
                .mapToLong(report -> Math.max(0, report.highWatermark() - Math.max(0, report.savedOffset())))
                .sum();
    }

    public long storedBytes() {
        return reports.values().stream().mapToLong(Partition::storedBytes).sum();
    }

    /** That of the first partition that has one; losses come first. */
    public Optional<String> problem() {
        return reports.values().stream()
                .filter(report -> report.problem() != null)
                .sorted(Comparator.comparing(report -> !report.lost()))
                .map(report -> name + "-" + report.partition() + ": " + report.problem())
                .findFirst();
    }
}
