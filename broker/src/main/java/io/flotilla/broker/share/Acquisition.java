package io.flotilla.broker.share;

import io.flotilla.broker.config.GroupConfig.Delivery;
import io.flotilla.broker.share.Chunk.Extent;
import io.flotilla.wire.message.ShareFetchResponse.AcquiredRecords;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Picks the records of one chunk that go to one member, and locks them. It picks no offset that the chunk lacks. Used once. */
final class Acquisition {
    /** Batches this close together are sent with the bytes between them, which is cheaper than sending two parts. */
    private static final int MAX_PADDING_BYTES = 4 << 10;

    private final Window window;
    private final DeliveryDelay delay;
    private final Chunk chunk;
    private final Demand demand;
    private final Delivery config;

    /** Offsets from here on need a free lock; those below have one. */
    private final long windowEnd;

    private final long freeLocks;
    private final List<AcquiredRecords> ranges = new ArrayList<>();

    /** The start and end position in the chunk of each part to send. */
    private final List<Integer> bounds = new ArrayList<>();

    private long count;
    private long newCount;
    private int bytes;
    private boolean skipped;

    /** Of the first record picked. */
    private Status leading = Status.NEW;

    Acquisition(Window window, DeliveryDelay delay, Chunk chunk, Demand demand, Delivery config) {
        this.window = window;
        this.delay = delay;
        this.chunk = chunk;
        this.demand = demand;
        this.config = config;
        this.windowEnd = window.end();
        this.freeLocks = config.maxLocks() - window.unfinished();
    }

    /** Finishes what is not deliverable and locks what fits, from an offset on. Returns null if it locked nothing. */
    Acquired.@Nullable Records run(long offset, long deadlineNanos, int term) {
        for (Extent extent : chunk.from(offset)) {
            if (!extent.deliverable()) {
                skipped |= window.skip(extent.first(), extent.last());
            } else if (!pick(extent)) {
                break;
            }
        }
        for (AcquiredRecords range : ranges) {
            window.update(
                    range.firstOffset(),
                    range.lastOffset(),
                    span -> span.status().acquired(demand.memberId(), deadlineNanos, count));
        }
        return count == 0 ? null : new Acquired.Records(chunk.retainedParts(bounds), ranges, count, term);
    }

    /** Whether it finished offsets, which changes the state to store. */
    boolean hasSkipped() {
        return skipped;
    }

    /** Picks from one batch; returns false when the acquisition ends at or inside it. */
    private boolean pick(Extent batch) {
        Span span = window.firstAcquirable(batch.first(), batch.last());
        if (span != null && (count >= demand.maxRecords() || !fits(batch))) {
            return false;
        }
        while (span != null) {
            if (count == 0) {
                leading = span.status();
            }
            long taken = Math.min(span.size(), allowance(span));
            if (taken <= 0
                    || (span.first() >= windowEnd
                            && delay.withhold(batch, config.waits().delayMs()))) {
                return false;
            }
            add(span.within(span.first(), span.first() + taken - 1));
            send(batch);
            if (taken < span.size()) {
                return false;
            }
            span = span.last() == batch.last() ? null : window.firstAcquirable(span.last() + 1, batch.last());
        }
        return true;
    }

    private boolean fits(Extent batch) {
        return (long) bytes + padding(batch) + batch.size() <= demand.maxBytes() || (count == 0 && demand.atLeastOne());
    }

    private int padding(Extent batch) {
        int distance = bounds.isEmpty() ? 0 : batch.position() - bounds.getLast();
        return distance <= MAX_PADDING_BYTES ? distance : 0;
    }

    /** Returns how many more offsets like these may be picked. */
    private long allowance(Span span) {
        long allowed = (demand.recordLimit() ? demand.maxRecords() : Long.MAX_VALUE) - count;
        if (span.first() >= windowEnd) {
            // A batch that was begun is finished, within a bound that keeps the stored state small.
            long overdraft = demand.recordLimit() || newCount >= freeLocks ? 0 : config.maxLocks();
            allowed = Math.min(allowed, freeLocks + overdraft - newCount);
        }
        if (isSuspect(leading) || isSuspect(span.status())) {
            boolean alike = span.status().deliveries() == leading.deliveries();
            allowed = Math.min(allowed, alike ? maxTogether(leading) - count : 0);
        }
        return allowed;
    }

    /** Whether a record has used up half of its deliveries: it, or one that came with it, may be crashing consumers. */
    private boolean isSuspect(Status status) {
        return status.deliveries() >= suspectAfter();
    }

    private int suspectAfter() {
        return Math.max(2, (config.deliveryLimit() + 1) / 2);
    }

    /** Each further delivery halves the company of a suspect record, and in its last one it goes alone. */
    private long maxTogether(Status status) {
        if (status.deliveries() >= config.deliveryLimit() - 1) {
            return 1;
        }
        return Math.max(1, status.cohort() >> (status.deliveries() - suspectAfter() + 1));
    }

    private void add(Span span) {
        short deliveries = (short) (span.status().deliveries() + 1);
        long first = span.first();
        AcquiredRecords last = ranges.isEmpty() ? null : ranges.getLast();
        if (last != null && last.lastOffset() + 1 == first && last.deliveryCount() == deliveries) {
            first = ranges.removeLast().firstOffset();
        }
        ranges.add(new AcquiredRecords(first, span.last(), deliveries));
        count += span.size();
        newCount += span.first() >= windowEnd ? span.size() : 0;
    }

    /** Adds a batch to the response, unless it is in it. */
    private void send(Extent batch) {
        int end = batch.position() + batch.size();
        int sentEnd = bounds.isEmpty() ? -1 : bounds.getLast();
        if (sentEnd >= 0 && batch.position() - sentEnd <= MAX_PADDING_BYTES) {
            bounds.set(bounds.size() - 1, end);
            bytes += end - sentEnd;
        } else {
            bounds.add(batch.position());
            bounds.add(end);
            bytes += batch.size();
        }
    }
}
