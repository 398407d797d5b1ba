package io.flotilla.iceberg.commit;

import io.flotilla.iceberg.progress.Progress;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ExportTableResponse;
import io.flotilla.wire.message.ExportTableResponse.Export;
import io.flotilla.wire.message.ExportTableResponse.Range;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What a committer collects from the leaders for one commit. Not thread-safe. */
final class Round {
    final UUID tableId;
    final Progress start;
    final long startedNanos;
    final int snapshotCount;
    final long metadataBytes;

    private final int partitions;

    /** The leaders that have not finished, each with the partitions that it has yet to be asked for. */
    private final Map<Integer, List<Integer>> pending = new TreeMap<>();

    /** By their ranges, because a leader repeats its finished exports in each answer. */
    private final Map<List<Range>, Export> exports = new LinkedHashMap<>();

    private final Map<Integer, Long> stableOffsets = new HashMap<>();
    private @Nullable String problem;

    Round(Tables.Version table, Brokers brokers, long startedNanos) {
        this.tableId = table.tableId();
        this.start = table.progress();
        this.startedNanos = startedNanos;
        this.snapshotCount = table.snapshotCount();
        this.metadataBytes = table.metadataBytes();
        this.partitions = brokers.partitions();
        for (int partition = 0; partition < partitions; partition++) {
            var leader = brokers.leader(partition);
            if (leader.isPresent()) {
                pending.computeIfAbsent(leader.getAsInt(), id -> new ArrayList<>())
                        .add(partition);
            } else {
                problem = "Partition " + partition + " has no leader";
            }
        }
    }

    Map<Integer, List<Integer>> pending() {
        return new TreeMap<>(pending);
    }

    void answered(int broker, ExportTableResponse response) {
        if (response.running()) {
            pending.put(broker, List.of());
        } else {
            pending.remove(broker);
        }
        if (response.errorCode() != ErrorCode.NONE.code()) {
            problem = "Broker " + broker + ": " + response.errorMessage();
        }
        for (Export export : response.exports()) {
            exports.put(export.ranges(), export);
            export.ranges().forEach(range -> stableOffsets.merge(range.partition(), range.stableOffset(), Math::max));
            if (export.problem() != null) {
                problem = "Broker " + broker + ": " + export.problem();
            }
        }
    }

    List<Export> exports() {
        return List.copyOf(exports.values());
    }

    /** How many offsets a table with this progress lacks, in the partitions that the leaders reported. */
    long lag(Progress progress) {
        return stableOffsets.entrySet().stream()
                .mapToLong(end -> Math.max(0, end.getValue() - Math.max(0, progress.offset(end.getKey()))))
                .sum();
    }

    /** Whether an export made progress, but ended before its partition did. */
    boolean wasCutShort() {
        return exports.keySet().stream()
                .flatMap(List::stream)
                .anyMatch(range -> range.from() < range.to() && range.to() < range.stableOffset());
    }

    /** The ranges whose logs have lost records that the table has, by partition. */
    List<Range> diverged() {
        Map<Integer, Range> ranges = new TreeMap<>();
        exports.keySet().stream()
                .flatMap(List::stream)
                .filter(range -> range.divergedOffset() >= 0)
                .forEach(range -> ranges.put(range.partition(), range));
        return List.copyOf(ranges.values());
    }

    void setProblem(String cause) {
        problem = cause;
    }

    boolean coversAllPartitions() {
        return stableOffsets.size() >= partitions;
    }

    /** One of the reasons why partitions were not exported; null if there is none. */
    @Nullable
    String problem() {
        return problem;
    }
}
