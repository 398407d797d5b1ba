package io.flotilla.broker.api.admin;

import io.flotilla.broker.logdir.MoveFailures;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.flush.DiskLoad;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What this broker's log directories hold. Thread-safe. */
public interface LogDirs {
    /**
     * Looks at all directories; completes on any loop.
     *
     * @param partitions whose replicas to look at; null for all
     */
    CompletableFuture<List<LogDir>> describe(Set<PartitionId> partitions);

    /** How much of a disk of this size a move must leave free, in bytes. */
    default long keptFreeBytes(long totalBytes) {
        return 0;
    }

    /**
     * One directory.
     *
     * @param error NONE, or KAFKA_STORAGE_ERROR if it does not work; then nothing else is known of it
     * @param path absolute
     * @param totalBytes size of its file system, or {@link #UNKNOWN_BYTES}
     * @param usableBytes free there, or {@link #UNKNOWN_BYTES}
     * @param load null if it does not work
     * @param slow whether it is much slower than the other brokers' disks
     * @param device identifies its file system; 0 if that is unknown
     * @param cordoned whether {@code cordoned.log.dirs} names it
     * @param moveFailures null unless moves to it have failed lately
     */
    record LogDir(
            ErrorCode error,
            String path,
            long totalBytes,
            long usableBytes,
            List<ReplicaSize> replicas,
            @Nullable DiskLoad load,
            boolean slow,
            long device,
            boolean cordoned,
            MoveFailures.@Nullable Report moveFailures) {
        /** What the protocol has for a space that is not known. */
        public static final long UNKNOWN_BYTES = -1;
    }

    /**
     * One replica.
     *
     * @param sizeBytes of its segments
     * @param offsetLag offsets its log end is behind the high watermark, 0 when it is not; of a copy, all that the replica has
     * @param isFuture whether it is a copy that is to take the place of the replica in another directory
     */
    record ReplicaSize(PartitionId partition, long sizeBytes, long offsetLag, boolean isFuture) {}
}
