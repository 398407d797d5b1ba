package io.flotilla.broker.group.offsets;

import io.flotilla.broker.internaltopic.PositionTerm;
import io.flotilla.broker.memory.HeapSize;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * An offset a group has committed for one partition.
 *
 * @param leaderEpoch of the last consumed record; -1 if the client did not say
 * @param metadata what the client wants to keep with it; never null
 * @param commitTimestamp milliseconds since the epoch
 * @param expireTimestamp when the client wants it forgotten, -1 for the broker's retention
 * @param topicId {@link TopicPartition#NO_TOPIC_ID} when it was written without one
 * @param packedOrigin see {@link #origin}
 * @param packedTerm see {@link #term}
 * @param topicPartitions see {@link #knownPartitions}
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
        long packedOrigin,
        int packedTerm,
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
                packedOrigin,
                packedTerm,
                topicPartitions,
                duplicate ? previous.advance : moved,
                duplicate ? previous.intervalMs : elapsedMs);
    }

    /** Returns a position that is only an offset, such as a group's start. */
    public static CommittedOffset at(long offset, UUID topicId) {
        return new CommittedOffset(offset, -1, "", 0, NO_EXPIRY, topicId);
    }

    /** Returns this at another offset, which has no leader epoch. */
    CommittedOffset movedTo(long newOffset, String newMetadata) {
        return with(newOffset, -1, newMetadata, commitTimestamp, packedOrigin, packedTerm);
    }

    CommittedOffset from(Origin origin) {
        return origin.packed() == packedOrigin
                ? this
                : with(offset, leaderEpoch, metadata, commitTimestamp, origin.packed(), packedTerm);
    }

    CommittedOffset inTerm(PositionTerm term) {
        return with(offset, leaderEpoch, metadata, commitTimestamp, packedOrigin, term.packed());
    }

    CommittedOffset storedAt(long nowMs) {
        return with(offset, leaderEpoch, metadata, nowMs, packedOrigin, packedTerm);
    }

    private CommittedOffset with(long at, int epoch, String text, long storedMs, long origin, int term) {
        return new CommittedOffset(
                at,
                epoch,
                text,
                storedMs,
                expireTimestamp,
                topicId,
                origin,
                term,
                topicPartitions,
                advance,
                intervalMs);
    }

    private static int distance(long from, long to) {
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE, to - from));
    }

    public Origin origin() {
        return Origin.unpack(packedOrigin);
    }

    /** Whether a mirror link wrote it. */
    public boolean copied() {
        return origin() instanceof Origin.Copied;
    }

    /** Returns the partition's term when the offset was stored, by which a coordinator notices a later recovery. */
    public PositionTerm term() {
        return PositionTerm.unpack(packedTerm);
    }

    /** Returns how many partitions the topic had at the group's first offset there. Releases before 0.9.0 did not store it. */
    public OptionalInt knownPartitions() {
        return topicPartitions > 0 ? OptionalInt.of(topicPartitions) : OptionalInt.empty();
    }

    /** Whether it has the form in which release 0.9.0 stored the start of this partition, which was added later. */
    public boolean isStoredStart(int partition) {
        return offset == 0 && leaderEpoch < 0 && !copied() && knownPartitions().orElse(Integer.MAX_VALUE) <= partition;
    }

    /** Whether this belongs to the topic with that id, as far as both are known. */
    public boolean isFor(UUID id) {
        return topicId.equals(id)
                || topicId.equals(TopicPartition.NO_TOPIC_ID)
                || id.equals(TopicPartition.NO_TOPIC_ID);
    }
}
