package io.flotilla.broker.controller;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterProducerIdsRecord;
import io.flotilla.wire.message.ProducerIdBlockResponse;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Hands out producer ids, a block at a time; an id is never given twice, though blocks may be lost with their broker. Whoever had the id of another
 * producer would be taken for that, and its records for repetitions.
 *
 * <p>The log tells which ids are given out, but not all of it may be there after an unsafe recovery. So each term has ids of its own: the term
 * in which a recovery begins is so far ahead of those before ({@link io.flotilla.raft.core.RaftCore#forceSoleVoter}) that nobody has come there.
 * A restore from snapshots can repeat a term without a recovery, so ids also follow the clock.
 */
final class ProducerIdBlocks {
    /** As Kafka: few enough to be cheap to lose, many enough to ask seldom. */
    static final int BLOCK = 1_000;

    /** How many ids a term has, as a power of 2; one that needs more goes on with the next one's. Those of the last term still fit 53 bits. */
    private static final int TERM_BITS = 22;

    /** Just above the pace of the recovery terms' ids, so that the clock stays the floor after a recovery. */
    private static final long IDS_PER_MS = 2_100;

    /** No restore is this quick, so the clock still protects ids that are this far ahead of it. */
    private static final long MAX_LEAD_MS = 1_000;

    private static final int MAX_SKIPPED_BLOCKS = 1 << 16;

    private ProducerIdBlocks() {}

    static Outcome<ProducerIdBlockResponse> allocate(
            MetadataState state, int term, long nowMs, RandomGenerator random) {
        long floor = Math.max(nowMs * IDS_PER_MS, (long) term << TERM_BITS);
        long first = Math.max(state.nextProducerId, floor);
        if (first - floor > MAX_LEAD_MS * IDS_PER_MS) {
            // The clock is no floor, as after it was set back. A random gap keeps two histories apart instead.
            first += (long) BLOCK * random.nextInt(MAX_SKIPPED_BLOCKS);
        }
        if (first < 0 || first > Long.MAX_VALUE - BLOCK) {
            return Outcome.read(ProducerIdBlockResponse.builder()
                    .errorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code())
                    .errorMessage("All producer ids are used up")
                    .build());
        }
        return new Outcome<>(
                List.of(RecordType.encode(new ClusterProducerIdsRecord(first + BLOCK))),
                ProducerIdBlockResponse.builder().firstId(first).count(BLOCK).build());
    }
}
