package io.flotilla.broker.group.offsets;

import io.flotilla.broker.memory.HeapSize;
import java.util.UUID;

/**
 * An offset a group has committed for one partition.
 *
 * @param leaderEpoch of the last consumed record; -1 if the client did not say
 * @param metadata what the client wants to keep with it; never null
 * @param commitTimestamp milliseconds since the epoch
 * @param expireTimestamp when the client wants it forgotten, -1 for the broker's retention
 * @param topicId {@link TopicPartition#NO_TOPIC_ID} when it was written without one
 * @param origin if positive, the {@link #copyRound}; otherwise the complement of the {@link #handover}. No offset has both, and one field
 *     for the two saves heap in each of millions of offsets.
 * @param term the partition's term when the offset was stored, by which a coordinator notices a later recovery; see {@code Recoveries}
 * @param topicPartitions partitions from this number on were added while the group read the topic; 0 if unknown
 * @param advance how far it lies beyond the partition's previous commit; only in memory
 * @param intervalMs since that commit; 0 if unknown; only in memory
 */
public record CommittedOffset(
        long offset,
        int leaderEpoch,
        String metadata,
        long commitTimestamp,
        long expireTimestamp,
        UUID topicId,
        long origin,
        int term,
        int topicPartitions,
        int advance,
        int intervalMs) {
    /** An offset that a client committed. */
    public CommittedOffset(
            long offset, int leaderEpoch, String metadata, long commitTimestamp, long expireTimestamp, UUID topicId) {
        this(offset, leaderEpoch, metadata, commitTimestamp, expireTimestamp, topicId, 0, 0, 0, 0, 0);
    }

    /** The heap of an offset without metadata, as an entry of a map. */
    public static final int OWN_BYTES = 112;

    /** An application that commits beside its client's auto-commit sends each offset twice within this time. That counts as one commit. */
    private static final long DUPLICATE_MS = 1_000;

    /** Stands for "no time of its own". */
    public static final long NO_EXPIRY = -1;

    public static final long NO_HANDOVER = -1;

    /** Replaces an offset that a transaction may still change, for a reader that requires stable offsets. */
    public static final CommittedOffset UNSTABLE =
            new CommittedOffset(-1, -1, "", Long.MIN_VALUE, NO_EXPIRY, TopicPartition.NO_TOPIC_ID);

    /** Estimates the heap that it takes as an entry of a map. */
    public long heapBytes() {
        return OWN_BYTES + (metadata.isEmpty() ? 0 : HeapSize.of(metadata));
    }

    /** Returns this offset with its distance from the previous one, which may be null. Sharing objects with a sibling saves a third of its heap. */
    CommittedOffset after(CommittedOffset previous, CommittedOffset sibling) {
        int moved = previous == null ? 0 : distance(previous.offset, offset);
        int elapsedMs = previous == null ? 0 : distance(previous.commitTimestamp, commitTimestamp);
        boolean duplicate = previous != null && previous.offset == offset && elapsedMs < DUPLICATE_MS;
        return new CommittedOffset(
                offset,
                leaderEpoch,
                metadata.isEmpty() ? "" : metadata,
                commitTimestamp,
                expireTimestamp,
                topicId.equals(sibling.topicId) ? sibling.topicId : topicId,
                origin,
                term,
                topicPartitions,
                duplicate ? previous.advance : moved,
                duplicate ? previous.intervalMs : elapsedMs);
    }

    /** Returns this offset for a log whose records changed from {@code endOffset} on. An offset that moves loses its epoch and metadata. */
    public CommittedOffset limitedTo(long endOffset, int newTerm) {
        boolean moves = offset > endOffset;
        return new CommittedOffset(
                moves ? endOffset : offset,
                moves ? -1 : leaderEpoch,
                moves ? "" : metadata,
                commitTimestamp,
                expireTimestamp,
                topicId,
                origin,
                newTerm,
                topicPartitions,
                advance,
                intervalMs);
    }

    private static int distance(long from, long to) {
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE, to - from));
    }

    /** Whether a mirror link wrote it. */
    public boolean copied() {
        return origin > 0;
    }

    /** Returns the round in which a mirror link wrote it; 0 if a client of this cluster did. */
    public long copyRound() {
        return Math.max(0, origin);
    }

    /** Returns the last offset that a mirror link copied before a client committed here, or {@link #NO_HANDOVER}. */
    public long handover() {
        return copied() ? NO_HANDOVER : ~origin;
    }

    /** Returns the {@link #origin} for a {@link #copyRound} and a {@link #handover}. */
    public static long origin(long copyRound, long handover) {
        return copyRound > 0 ? copyRound : ~handover;
    }

    /** Whether this belongs to the topic with that id, as far as both are known. */
    public boolean isFor(UUID id) {
        return topicId.equals(id)
                || topicId.equals(TopicPartition.NO_TOPIC_ID)
                || id.equals(TopicPartition.NO_TOPIC_ID);
    }
}
