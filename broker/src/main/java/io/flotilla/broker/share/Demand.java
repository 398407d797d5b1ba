package io.flotilla.broker.share;

/**
 * What a member wants from one share partition.
 *
 * @param maxRecords positive; exceeded to finish a batch unless {@code recordLimit}
 * @param recordLimit the acquire mode of KIP-1206 that may acquire part of a batch
 * @param minBytes acquire nothing while the log ends before this many bytes
 * @param atLeastOne take one batch even if it is larger than {@code maxBytes}
 */
public record Demand(
        String memberId, int maxRecords, boolean recordLimit, int minBytes, int maxBytes, boolean atLeastOne) {}
