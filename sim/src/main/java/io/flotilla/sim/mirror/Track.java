package io.flotilla.sim.mirror;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.model.ReadResult;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows all replicas of one partition. It reads each batch from memory when a leader appends it, and enters it in the {@link Ledger}
 * when any replica knows it to be committed. So no trim, compaction or crash can hide a batch from the checks.
 */
final class Track {
    /** A forced recovery takes its term from the time of day. */
    private static final int RECOVERED_TERM = 100_000_000;

    /** @param mark the mirror entry in force before it */
    record Batch(
            long baseOffset,
            long nextOffset,
            boolean transactional,
            List<Stored> records,
            @Nullable MirrorMark mark) {}

    private record Place(int term, long offset) {}

    private record Term(long firstOffset, int previous) {}

    final PartitionId id;
    final String topic;
    private final String name;
    private final Map<Place, Batch> appended = new HashMap<>();
    private final Map<Integer, Long> lastIndexByTerm = new HashMap<>();
    private final List<Place> committed = new ArrayList<>();
    private final Map<Integer, Term> terms = new HashMap<>();
    private Ledger ledger;

    /** The history that a forced recovery has replaced from {@link #forkOffset} on. */
    private @Nullable Ledger former;

    private long forkOffset;

    /** The newest committed mirror entry. */
    private @Nullable MirrorMark mark;

    Track(PartitionId id, String topic, String name) {
        this.id = id;
        this.topic = topic;
        this.name = name;
        this.ledger = new Ledger(KeyedRecords.isKeyed(topic));
    }

    Ledger ledger() {
        return ledger;
    }

    @Nullable
    Ledger former() {
        return former;
    }

    long forkOffset() {
        return forkOffset;
    }

    /** Whether a forced recovery has dropped committed records. */
    boolean wasTruncated() {
        return former != null && former.end > forkOffset;
    }

    @Nullable
    MirrorMark mark() {
        return mark;
    }

    /** Where the copy ended; -1 until the promotion is committed. */
    long promotedAt() {
        return mark != null && mark.end() instanceof MirrorMark.Promoted promoted ? promoted.offset() : -1;
    }

    /** @param check gets each committed batch before the ledger does */
    void look(PartitionLog log, BiConsumer<Track, Batch> check) {
        int term = log.lastTerm();
        if (log.lastIndex() > lastIndexByTerm.getOrDefault(term, 0L)) {
            readAppended(log, term);
        }
        Ledger own = former == null || term >= RECOVERED_TERM ? ledger : former;
        if (log.committedIndex() > own.index) {
            own.index = log.committedIndex();
            mark = log.mirror().at(own.index);
            for (long end = log.offsetAfter(own.index); own.end < end; ) {
                Place place = new Place(termOf(own.end, log.termAt(own.index)), own.end);
                Batch batch = Objects.requireNonNull(appended.get(place), () -> name + " never appended at " + place);
                check.accept(this, batch);
                batch.records().forEach(record -> own.add(record, batch.transactional()));
                own.end = batch.nextOffset();
                committed.add(place);
            }
        }
        own.start = Math.max(own.start, log.logStartOffset());
    }

    /** The term of an offset in a log that goes on to a later term. The log itself may have trimmed it in the turn that committed it. */
    private int termOf(long offset, int later) {
        Term term = Objects.requireNonNull(terms.get(later));
        return term.firstOffset() <= offset ? later : termOf(offset, term.previous());
    }

    private void readAppended(PartitionLog log, int term) {
        Long known = lastIndexByTerm.put(term, log.lastIndex());
        long before = known != null ? known : log.lastIndex();
        while (known == null && before >= log.firstIndex() && log.termAt(before) == term) {
            before--;
        }
        if (known == null) {
            terms.put(term, new Term(log.offsetAfter(before), log.termAt(before)));
        }
        if (former == null && term >= RECOVERED_TERM) {
            former = ledger;
            forkOffset = committed.stream()
                    .filter(place ->
                            place.offset() >= log.logEndOffset() || termOf(place.offset(), term) != place.term())
                    .mapToLong(Place::offset)
                    .findFirst()
                    .orElse(former.end);
            ledger = former.upTo(forkOffset);
        }
        if (log.offsetAfter(before) == log.logEndOffset()) {
            return;
        }
        if (!(log.readEntries(before + 1, log.lastIndex(), Integer.MAX_VALUE).getNow(null)
                instanceof ReadResult.Batches read)) {
            throw new IllegalStateException("what " + name + " has just appended is not in memory");
        }
        BatchCursor cursor = new BatchCursor().wrap(read.bytes());
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            if (!batch.isRaftEntry()) {
                long base = batch.baseOffset();
                appended.put(
                        new Place(term, base),
                        new Batch(
                                base,
                                batch.nextOffset(),
                                batch.isTransactional(),
                                Stored.of(batch),
                                log.mirror().at(log.indexOf(base))));
            }
        }
        read.bytes().release();
    }

    @Override
    public String toString() {
        return name;
    }
}
