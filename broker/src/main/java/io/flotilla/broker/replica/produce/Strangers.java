package io.flotilla.broker.replica.produce;

import java.util.HashMap;
import java.util.Map;

/**
 * Idempotent producers that a partition does not know and that yet do not begin with sequence number 0. What they sent before may have
 * met a broker that did not lead yet, and is still to come (KAFKA-15591). Or it went to a deleted topic of the same name, or was written
 * so long ago that they were forgotten, and they can only go on from there; some end for good when told that a batch is missing. So they
 * are told to try again, which producers do in the order of their batches: one that comes back with the same first batch has none before
 * it.
 */
public final class Strangers {
    /** More than come back at once, as those beyond it would be sent back again and again. */
    private static final int MOST = 10_000;

    /** By producer id, the sequence number of the earliest batch that was sent back in this term. */
    private final Map<Long, Integer> earliest = new HashMap<>();

    private int term;

    /** A producer has begun, if not with what was sent back. Should it be forgotten, it will come with later batches. */
    public void began(long producerId) {
        earliest.remove(producerId);
    }

    /** Whether a producer may begin with this batch; if not, it is to try again. */
    public boolean mayBegin(int term, long producerId, int firstSequence) {
        return !sentBack(term, producerId, firstSequence) && earliest.remove(producerId, firstSequence);
    }

    /** Notes a batch that its producer will retry, and returns whether it is now that producer's earliest. */
    public boolean sentBack(int term, long producerId, int firstSequence) {
        if (this.term != term || earliest.size() > MOST) {
            this.term = term;
            earliest.clear();
        }
        Integer known = earliest.get(producerId);
        if (known == null || isBefore(firstSequence, known)) {
            earliest.put(producerId, firstSequence);
            return true;
        }
        return false;
    }

    /** Sequence numbers start again at 0 after the largest int. */
    private static boolean isBefore(int sequence, int other) {
        int distance = other - sequence & Integer.MAX_VALUE;
        return distance != 0 && distance < 1 << 30;
    }
}
