package io.flotilla.sim.mirror;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All that one partition has ever committed, with the outcome of each record. Nothing is trimmed or compacted here. */
final class Ledger {
    enum Outcome {
        OPEN,
        COMMITTED,
        ABORTED
    }

    private final boolean isCompacted;
    private final NavigableMap<Long, Stored> records = new TreeMap<>();
    private final Map<Long, Outcome> outcomes = new HashMap<>();
    private final Map<Long, List<Stored>> openByProducer = new HashMap<>();

    /** Only committed records count. */
    private final Map<String, Stored> newestByKey = new HashMap<>();

    private final Set<String> ids = new HashSet<>();

    /** The highest log start of any replica. */
    long start;

    long end;

    /** The last Raft index that is accounted for. */
    long index;

    Ledger(boolean isCompacted) {
        this.isCompacted = isCompacted;
    }

    /** Returns what a forced recovery keeps of a partition without transactions. */
    Ledger upTo(long offset) {
        Ledger kept = new Ledger(isCompacted);
        between(0, offset).forEach(record -> kept.add(record, false));
        kept.end = offset;
        return kept;
    }

    void add(Stored record, boolean transactional) {
        records.put(record.offset(), record);
        if (record.isMarker()) {
            open(record.producerId()).forEach(each -> decide(each, record.isCommit()));
            forgetOpen(record.producerId());
            return;
        }
        ids.add(record.id());
        if (transactional) {
            openByProducer
                    .computeIfAbsent(record.producerId(), id -> new ArrayList<>())
                    .add(record);
        } else {
            decide(record, true);
        }
    }

    private void decide(Stored record, boolean commit) {
        outcomes.put(record.offset(), commit ? Outcome.COMMITTED : Outcome.ABORTED);
        if (commit) {
            newestByKey.merge(record.key(), record, (one, other) -> one.offset() > other.offset() ? one : other);
        }
    }

    @Nullable
    Stored at(long offset) {
        return records.get(offset);
    }

    Collection<Stored> between(long from, long to) {
        return records.subMap(from, Math.max(from, to)).values();
    }

    boolean has(String id) {
        return ids.contains(id);
    }

    Outcome outcome(long offset) {
        return outcomes.getOrDefault(offset, Outcome.OPEN);
    }

    List<Stored> open(long producerId) {
        return openByProducer.getOrDefault(producerId, List.of());
    }

    void forgetOpen(long producerId) {
        openByProducer.remove(producerId);
    }

    /** The newest committed record with the same key. */
    @Nullable
    Stored newest(Stored record) {
        return newestByKey.get(record.key());
    }

    /** Whether a trim or compaction may have removed a record. */
    boolean mayLack(Stored record) {
        Stored newest = newest(record);
        return record.offset() < start
                || (isCompacted
                        && (record.isMarker()
                                || record.isTombstone()
                                || outcome(record.offset()) == Outcome.ABORTED
                                || (newest != null && newest.offset() > record.offset())));
    }
}
