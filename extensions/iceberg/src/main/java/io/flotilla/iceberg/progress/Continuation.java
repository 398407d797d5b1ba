package io.flotilla.iceberg.progress;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.wire.message.ExportTableResponse.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * How a table goes on after a restore or a forced recovery replaced its topic's history: it keeps all rows, and its offsets move back to
 * where the two histories part. The operator confirms it with a code, which fits no other topic and no later loss.
 *
 * @param next the table's progress afterwards
 * @param lost the offsets whose records only the table still has, and which new records reuse
 */
public record Continuation(Progress next, List<LostOffsets> lost, String code) {
    private static final int CODE_CHARS = 8;
    private static final int MAX_NAMED_PARTITIONS = 3;

    /** The offsets from {@code from} up to, and without, {@code to}. */
    public record LostOffsets(int partition, long from, long to) {
        @Override
        public String toString() {
            return "partition " + partition + " from offset " + from + " to " + (to - 1);
        }
    }

    /**
     * Hands the table to a restored topic. Each export of the source changes the code, so a running source invalidates it.
     *
     * @param endOffsets by partition, where the restored records end
     */
    public static Continuation afterRestore(Progress table, UUID topicId, List<Long> endOffsets) {
        List<LostOffsets> lost = new ArrayList<>();
        for (int partition = 0; partition < table.offsets().size(); partition++) {
            long end = partition < endOffsets.size() ? endOffsets.get(partition) : 0;
            if (end < table.offset(partition)) {
                lost.add(new LostOffsets(partition, end, table.offset(partition)));
            }
        }
        return of(table, topicId, lost, table.offsets());
    }

    /** Moves the diverged partitions back. The others may advance without changing the code. */
    public static Continuation afterRecovery(Progress table, List<Range> diverged) {
        List<LostOffsets> lost = diverged.stream()
                .filter(range -> range.from() == table.offset(range.partition()))
                .map(range -> new LostOffsets(range.partition(), range.divergedOffset(), range.from()))
                .toList();
        return of(
                table,
                table.topicId(),
                lost,
                lost.stream().map(each -> table.leaderEpoch(each.partition())).toList());
    }

    private static Continuation of(Progress table, UUID topicId, List<LostOffsets> lost, List<? extends Number> state) {
        List<Long> offsets = new ArrayList<>(table.offsets());
        lost.forEach(each -> offsets.set(each.partition(), each.from()));
        UUID hash =
                UUID.nameUUIDFromBytes(List.of(topicId, lost, state).toString().getBytes(UTF_8));
        return new Continuation(
                table.movedTo(topicId, offsets), lost, hash.toString().substring(0, CODE_CHARS));
    }

    /** Returns a clause that starts with "set", and a sentence on the consequence. */
    public String advice() {
        String command = "set iceberg.continue=" + code;
        if (lost.isEmpty()) {
            return command + ". The table is not ahead of the topic";
        }
        int named = Math.min(lost.size(), MAX_NAMED_PARTITIONS);
        return command + ". The table keeps the rows of lost records, and new rows repeat their offsets: "
                + lost.subList(0, named) + (named < lost.size() ? " and " + (lost.size() - named) + " more" : "");
    }
}
