package io.flotilla.sim.workloads.share;

import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.message.ShareFetchResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks what the members of a share group see of one partition whose every offset holds a record.
 *
 * <ul>
 *   <li>No fetch that is sent after a record's acceptance or rejection was confirmed returns that record.
 *   <li>The start offset never goes back.
 *   <li>It passes a record only if a member accepted or rejected it, it may have run out of deliveries, or the log has dropped it.
 * </ul>
 */
@NullMarked
final class ShareLedger {
    private final Partition partition;
    private final SimWorld world;
    private final Oracle oracle;
    private final int deliveryLimit;
    private final LongConsumer onDiscarded;
    private final RenewalCheck renewals;
    private final BackoffCheck backoff;

    private final Map<Long, Integer> deliveries = new HashMap<>();
    /** Offsets for which a member sent an acceptance, confirmed or not. */
    private final Set<Long> accepted = new HashSet<>();
    /** The same for rejections. */
    private final Set<Long> rejected = new HashSet<>();
    /** By offset, in virtual nanoseconds. */
    private final Map<Long, Long> confirmedAt = new HashMap<>();
    /** For each lost fetch, the high watermark when it ended. It may have acquired any record below. */
    private final List<Long> lostFetches = new ArrayList<>();

    private int fetchesInFlight;
    private long startOffset = -1;

    /** {@code onDiscarded} gets each offset that the start offset passes although no member accepted it and the log has it. */
    ShareLedger(
            Partition partition,
            SimWorld world,
            Oracle oracle,
            int deliveryLimit,
            BackoffCheck backoff,
            LongConsumer onDiscarded) {
        this.partition = partition;
        this.world = world;
        this.oracle = oracle;
        this.deliveryLimit = deliveryLimit;
        this.onDiscarded = onDiscarded;
        this.backoff = backoff;
        this.renewals = new RenewalCheck(partition, world, oracle);
    }

    RenewalCheck renewals() {
        return renewals;
    }

    BackoffCheck backoff() {
        return backoff;
    }

    void fetchSent() {
        fetchesInFlight++;
    }

    void fetchEnded(boolean answered) {
        fetchesInFlight--;
        if (!answered) {
            fetchLost();
        }
    }

    /** Notes a fetch that got no response, or an error: a leader that cannot confirm its term keeps back what it has acquired. */
    void fetchLost() {
        lostFetches.add(oracle.highWatermark(partition));
        renewals.fetchLost();
    }

    /** Checks the batches and acquired offsets in the response to a fetch that was sent at the given virtual time. */
    void fetched(ShareFetchResponse.Partition answer, long sentAt) {
        Set<Long> sent = new HashSet<>();
        BatchCursor cursor = new BatchCursor().wrap(answer.records());
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            oracle.fetched(partition, batch);
            LongStream.range(batch.baseOffset(), batch.nextOffset()).forEach(sent::add);
        }
        for (ShareFetchResponse.AcquiredRecords range : answer.acquiredRecords()) {
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                deliveries.merge(offset, 1, Integer::sum);
                backoff.delivered(offset, range.deliveryCount(), sentAt);
                renewals.delivered(offset, range.deliveryCount());
                if (!sent.remove(offset)) {
                    fail("offset " + offset + " was acquired twice, or without its record");
                } else if (confirmedAt.getOrDefault(offset, Long.MAX_VALUE) < sentAt) {
                    fail("offset " + offset + " came again after its acknowledgement was confirmed");
                } else if (range.deliveryCount() < 1 || range.deliveryCount() > deliveryLimit) {
                    fail("offset " + offset + " came with delivery count " + range.deliveryCount());
                }
            }
        }
    }

    void decided(long offset, boolean accepts) {
        (accepts ? accepted : rejected).add(offset);
    }

    void confirmed(long offset) {
        confirmedAt.putIfAbsent(offset, world.now());
    }

    /**
     * Checks a start offset that DescribeShareGroupOffsets reported.
     *
     * @param owesFirstRecords if not, the first report tells where the group began
     */
    void described(long reported, boolean owesFirstRecords) {
        if (reported < startOffset) {
            fail("the start offset went back from " + startOffset + " to " + reported);
        } else if (reported > oracle.highWatermark(partition)) {
            fail("the start offset " + reported + " is beyond the high watermark");
        } else if (startOffset >= 0 || owesFirstRecords) {
            LongStream.range(Math.max(startOffset, oracle.logStart(partition)), reported)
                    .filter(offset -> !accepted.contains(offset))
                    .forEach(this::discarded);
        }
        startOffset = reported;
    }

    private void discarded(long offset) {
        if (!mayBeDead(offset)) {
            fail("the start offset passed offset " + offset + " after " + deliveries.getOrDefault(offset, 0)
                    + " deliveries and no acknowledgement");
        }
        onDiscarded.accept(offset);
    }

    boolean isRejected(long offset) {
        return rejected.contains(offset);
    }

    /** Whether a member rejected a record, or it may have run out of deliveries. */
    boolean mayBeDead(long offset) {
        return isRejected(offset) || possibleDeliveries(offset) >= deliveryLimit;
    }

    /** Returns the last reported start offset, or -1. */
    long startOffset() {
        return startOffset;
    }

    private long possibleDeliveries(long offset) {
        return deliveries.getOrDefault(offset, 0)
                + fetchesInFlight
                + lostFetches.stream().filter(end -> offset < end).count();
    }

    private void fail(String what) {
        world.fail("share group in " + partition + ": " + what, null);
    }
}
