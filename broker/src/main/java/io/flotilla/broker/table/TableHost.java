package io.flotilla.broker.table;

import io.flotilla.broker.model.PartitionId;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** What the module that writes Iceberg tables needs of its broker. Thread-safe; no method blocks, and futures complete on any thread. */
public interface TableHost {
    /**
     * Reads as a {@code read_committed} consumer does, tiered records included, and slows down while the disk is busy.
     *
     * @param offset -1 for a new table. Below the log start, the read starts at the log start; at or past the last stable offset, it returns nothing
     * @param maxBytes of stored batches; the first may be larger
     * @return fails with an {@link io.flotilla.broker.request.ApiException} if this broker does not lead, or the disk or store fails
     */
    CompletableFuture<CommittedRecords> read(PartitionId partition, long offset, int maxBytes);

    /**
     * Returns how far this broker's log has the history that a table got up to an offset: less than that offset if it has lost records.
     *
     * @param leaderEpoch of the export that reached the offset; -1 if unknown
     */
    CompletableFuture<Long> commonEnd(PartitionId partition, long offset, int leaderEpoch);

    /** Lets this broker's replica, if it has one, delete and compact the records below the {@link #commonEnd}. Ignores a table that is no longer the topic's. */
    void exported(PartitionId partition, String table, long nextOffset, int leaderEpoch);

    /** Sets what operators see of a topic's table while this broker leads partition 0. */
    void report(UUID topicId, TableStatus status);

    /** Forgets the last report. */
    void clear(UUID topicId);

    /** Returns a failure and its causes as one line without the catalog's secrets. Logs and responses may show nothing else of it. */
    String explain(Throwable failure);
}
