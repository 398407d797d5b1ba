package io.flotilla.broker.api.data;

import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.LogOffsets;
import io.flotilla.log.index.EpochEnd;
import io.flotilla.raft.core.RecoveryTerms;
import org.jspecify.annotations.NullMarked;

/**
 * Gives leader epoch 0 a meaning. No batch has it, because terms start at 1 and a mirror writes its own. Tools built on kafka-go or
 * Sarama commit it when they do not know the epoch. It therefore stands for every epoch before the partition's first forced recovery,
 * since only a recovery takes committed records away.
 */
@NullMarked
public final class EpochZero {
    static final int EPOCH = 0;

    private EpochZero() {}

    /**
     * The epoch to store with an offset that a client commits now. In a recovered partition the current epoch replaces 0, which would
     * send the group back to where the recovery truncated the log. Thread-safe.
     */
    public static int forCommit(int committedEpoch, PartitionId partition, Leaders leaders) {
        Leaders.Leadership known = committedEpoch == EPOCH ? leaders.leadership(partition) : null;
        return known != null && known.leader().term() > RecoveryTerms.LAST_BEFORE_RECOVERY
                ? known.leader().term()
                : committedEpoch;
    }

    /**
     * Where epoch 0 ends in a leader's log. That is never below the log's start, from where {@code auto.offset.reset=latest} would
     * skip records. Call it on the replica's loop.
     */
    static EpochEnd end(ReplicaView leader) {
        LogOffsets log = leader.offsets();
        EpochEnd end = log.endOffsetForEpoch(Math.min(leader.term(), RecoveryTerms.LAST_BEFORE_RECOVERY));
        return new EpochEnd(EPOCH, Math.max(end.endOffset(), log.logStartOffset()));
    }
}
