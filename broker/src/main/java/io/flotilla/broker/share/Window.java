package io.flotilla.broker.share;

import io.flotilla.broker.share.Status.State;
import io.flotilla.broker.share.Status.Storage;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.broker.sharestate.StateRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The status of every offset of a share partition. All offsets below {@link #start} are finished, and all from {@link #end} on are new.
 * Its size depends on the number of ranges, never on the number of offsets. Not thread-safe.
 */
final class Window {
    /** Keeps the stored state small. */
    private static final int MAX_UNCONFIRMED = 10_000;

    /** By first offset. They cover start to end without a hole, neighbours differ, and the first is not finished. */
    private final TreeMap<Long, Span> spans = new TreeMap<>();

    private long start;
    private long end;
    private boolean configUnconfirmed;

    Window(ShareState stored, int deliveryLimit) {
        start = stored.startOffset();
        end = start;
        for (StateRange range : stored.ranges()) {
            int deliveries = range.deliveryCount();
            Status status = switch (range.state()) {
                case AVAILABLE ->
                    Status.stored(
                            deliveries < deliveryLimit ? State.AVAILABLE : State.AT_LIMIT, deliveries, range.size());
                case ARCHIVING -> Status.stored(State.REJECTED, deliveries, 0);
                case ACKNOWLEDGED, ARCHIVED -> Status.FINISHED;
            };
            update(range.firstOffset(), range.lastOffset(), span -> status);
        }
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    /** All spans in order; a view that the next update invalidates. */
    Collection<Span> spans() {
        return spans.values();
    }

    /** The spans that overlap a range of offsets, uncut; a view that the next update invalidates. */
    Collection<Span> overlapping(long first, long last) {
        long from = Math.max(first, start);
        if (from >= end || last < from) {
            return List.of();
        }
        return spans.subMap(spans.floorKey(from), true, last, true).values();
    }

    /** Counts the records that use up a lock. Finished ones do not, so one slow record does not stall those behind it. */
    long unfinished() {
        long count = 0;
        long undeliverable = 0;
        for (Span span : spans.values()) {
            count += span.status().state() == State.FINISHED ? 0 : span.size();
            undeliverable += span.status().isUndeliverable() ? span.size() : 0;
        }
        return configUnconfirmed ? count - Math.min(undeliverable, MAX_UNCONFIRMED) : count;
    }

    long count(Predicate<Status> which) {
        return spans.values().stream()
                .filter(span -> which.test(span.status()))
                .mapToLong(Span::size)
                .sum();
    }

    /** While set, undeliverable records use no lock, up to a bound, so that deliveries go on without a metadata leader. */
    void setConfigUnconfirmed(boolean unconfirmed) {
        configUnconfirmed = unconfirmed;
    }

    /** Returns the first offsets in a range that a member may acquire, or null. */
    @Nullable
    Span firstAcquirable(long first, long last) {
        for (Span span : overlapping(first, last)) {
            if (span.status().isAcquirable()) {
                return span.within(first, last);
            }
        }
        return last < end ? null : new Span(Math.max(first, end), last, Status.NEW);
    }

    /** Returns the lowest offset that a member may acquire, whether or not the log has it yet. */
    long nextAcquirable() {
        Span span = firstAcquirable(start, end);
        return span == null ? end : span.first();
    }

    /**
     * Finishes offsets that no consumer is to get. Those that a member holds stay with it.
     *
     * @return whether anything changed
     */
    boolean skip(long first, long last) {
        return update(first, last, span -> span.status().awaitsDelivery() ? Status.FINISHED : span.status());
    }

    /** Applies {@link #update} to the whole window. */
    boolean updateAll(Function<Span, Status> change) {
        return update(start, end - 1, change);
    }

    /**
     * Gives each span in a range a new status. The window grows to cover the range; offsets below its start stay finished.
     *
     * @return whether any status changed
     */
    boolean update(long first, long last, Function<Span, Status> change) {
        long from = Math.max(first, start);
        if (last < from) {
            return false;
        }
        if (last >= end) {
            put(new Span(end, last, Status.NEW));
            end = last + 1;
        }
        boolean changed = false;
        for (Span whole : List.copyOf(overlapping(from, last))) {
            Span part = whole.within(from, last);
            Status next = change.apply(part);
            if (!next.equals(part.status())) {
                changed = true;
                splitAt(part.first());
                splitAt(part.last() + 1);
                put(new Span(part.first(), part.last(), next));
            }
        }
        while (!spans.isEmpty() && spans.firstEntry().getValue().status().state() == State.FINISHED) {
            start = spans.pollFirstEntry().getValue().last() + 1;
        }
        return changed;
    }

    private void splitAt(long offset) {
        Span span = spans.floorEntry(offset).getValue();
        if (span.first() < offset && offset <= span.last()) {
            spans.put(span.first(), span.within(span.first(), offset - 1));
            spans.put(offset, span.within(offset, span.last()));
        }
    }

    /** Adds or replaces a span, and merges it with equal neighbours. */
    private void put(Span span) {
        long first = span.first();
        long last = span.last();
        Span after = spans.get(last + 1);
        if (after != null && after.status().equals(span.status())) {
            spans.remove(after.first());
            last = after.last();
        }
        var before = spans.lowerEntry(first);
        if (before != null && before.getValue().status().equals(span.status())) {
            spans.remove(first);
            first = before.getKey();
        }
        spans.put(first, new Span(first, last, span.status()));
    }

    /** Returns the state to store. A delivery in progress is not part of it. Call {@link #committed} before the next one. */
    ShareState beginWrite() {
        advance(Storage.UNWRITTEN, Storage.WRITING);
        List<StateRange> ranges = new ArrayList<>();
        for (Span span : spans.values()) {
            Status status = span.status();
            int deliveries = status.deliveries() - (status.state() == State.ACQUIRED ? 1 : 0);
            if (deliveries > 0 || status.state() == State.FINISHED) {
                ranges.add(
                        new StateRange(span.first(), span.last(), status.state().stored(), deliveries));
            }
        }
        return new ShareState(start, ranges);
    }

    /** The state from {@link #beginWrite} is committed. */
    void committed() {
        advance(Storage.WRITING, Storage.COMMITTED);
    }

    private void advance(Storage from, Storage to) {
        updateAll(span -> span.status().storage() == from ? span.status().with(to) : span.status());
    }
}
