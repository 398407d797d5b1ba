package io.flotilla.log;

import io.flotilla.log.flush.Flusher;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.PatchedFiles;
import io.flotilla.log.model.GroupId;
import io.flotilla.log.read.ReadQueues;
import io.flotilla.log.read.TailCache;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.write.LogWriter;
import io.flotilla.log.write.OpenSegments;
import io.flotilla.log.write.WriteProgress;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What a {@link PartitionLog} needs of the directory it lives in.
 *
 * @param patched the same disk, for what stands beside a bad sector
 * @param reads runs what reads from files
 * @param nanoTime a monotonic clock
 * @param recheckMs how long what was written or checked may be sent to consumers without being checked again, in milliseconds
 * @param cache what all logs of the directory hold in memory
 * @param removals removes what a snapshot has replaced
 * @param onCommitMark told when a log's commit mark changes, once for each {@link PartitionLog#watchCommitMark}
 * @param onClosed told when a log is closed
 */
public record LogStore(
        FileSystem fileSystem,
        PatchedFiles patched,
        LogFiles files,
        Flusher flusher,
        OpenSegments openSegments,
        Executor blocking,
        ReadQueues reads,
        LongSupplier nanoTime,
        LongSupplier recheckMs,

        ByteBufAllocator allocator,
        TailCache cache,
        LogRules rules,
        PacedRemovals removals,
        Consumer<PartitionLog> onCommitMark,
        Consumer<PartitionLog> onClosed) {

    LogWriter writer(GroupId id, Executor loop, WriteProgress progress) {
        return new LogWriter(id, files, flusher, openSegments, loop, progress);
    }

    void closed(PartitionLog log) {
        onClosed.accept(log);
    }
}
