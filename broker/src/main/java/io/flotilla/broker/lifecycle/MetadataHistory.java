package io.flotilla.broker.lifecycle;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.raft.core.RecoveryTerms;
import org.jspecify.annotations.NullMarked;

/**
 * Notices when this broker may have acted on metadata that an unsafe recovery has given up. Raft stops a replica whose committed
 * entries differ from its leader's, but cannot compare them once a snapshot has replaced the log. Used on the metadata's loop only.
 */
@NullMarked
final class MetadataHistory {
    private final Replica replica;

    /** The newest entry that this broker may have acted on, and the offset after it. */
    private long index;

    private int term;
    private long endOffset;

    /** @param replica of the metadata, just opened */
    MetadataHistory(Replica replica) {
        this.replica = replica;
        remember(replica.log().lastIndex());
    }

    /**
     * Takes the next image that this broker acts on.
     *
     * @return -1 if it continues the last one; otherwise the offset below which this broker may have acted on other records
     */
    long advance(MetadataImage image) {
        PartitionLog log = replica.log();
        boolean replaced = replica.quorum().termAt(index) != term;
        boolean recovered = index > 0 && RecoveryTerms.isRecoveryBetween(term, log.termAt(log.committedIndex()));
        long doubtfulUntil = replaced && recovered ? endOffset : -1;
        boolean isInLog = image.offset() >= log.logStartOffset() && image.offset() < replica.highWatermark();
        if (isInLog) {
            remember(log.indexOf(image.offset()));
        }
        return doubtfulUntil;
    }

    private void remember(long entry) {
        index = entry;
        term = replica.log().termAt(entry);
        endOffset = replica.log().offsetAfter(entry);
    }
}
