package io.flotilla.broker.coordinator;

import org.jspecify.annotations.NullMarked;

/**
 * A partition's position just before its leader asks the coordinator whether a producer's transaction includes it. A marker may end that
 * transaction while the answer is under way, and the late batch would then open one that no coordinator ends (KAFKA-14884). The guard
 * lets the partition notice the marker. The partition keeps no state for it.
 *
 * @param needsVerification false if the producer had a transaction open in the partition, with the same epoch
 * @param v2 whether the producer gets a new epoch for each transaction (KIP-890)
 * @param term the replica's term
 * @param logEndOffset the replica's log end offset
 * @param markerTerm the coordinator epoch of the producer's last marker in the partition, or -1
 */
@NullMarked
public record VerificationGuard(boolean needsVerification, boolean v2, int term, long logEndOffset, int markerTerm) {
    /** For a batch that was not verified: it can continue a transaction, but not open one. */
    public static final VerificationGuard NONE = new VerificationGuard(false, false, -1, -1, -1);
}
