package io.flotilla.broker.share;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareFetchResponse.AcquiredRecords;
import io.netty.buffer.ByteBuf;
import java.util.List;

/** The outcome of an attempt to acquire records. */
public sealed interface Acquired {
    /**
     * Records that are now locked for the member.
     *
     * @param batches as they are stored, so they may hold other records too. The receiver releases them
     * @param ranges ascending and disjoint
     * @param count of the offsets in the ranges
     * @param term in which this broker believed to lead the partition
     */
    record Records(ByteBuf batches, List<AcquiredRecords> ranges, long count, int term) implements Acquired {}

    /** Nothing yet; the member's watcher runs when it is worth another attempt. */
    enum Later implements Acquired {
        /** There are records, and they are being read from disk. */
        READING,
        /** There may be none for a long time. */
        WAITING
    }

    /** This broker cannot serve the partition. */
    record Failed(ErrorCode error) implements Acquired {}
}
