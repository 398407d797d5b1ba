package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.record.Record;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The schema registry's part in one restore: it takes the records of a saved {@code _schemas}, and merges them into its own state. */
public interface SchemaMerge {
    /** The service that the registry shares with the restore. Any thread. */
    interface Factory {
        SchemaMerge start();
    }

    /** Takes the next record, off the event loops. The caller keeps its buffers. */
    void add(Record record);

    /**
     * Adds what the registry lacks, and reserves the ids that the saved cluster may have given.
     *
     * @param complete false if records are missing, so that the highest saved id is unknown
     * @return completes on any thread; fails with {@link ApiException}
     */
    CompletableFuture<Result> apply(boolean complete, boolean dryRun);

    /** {@code saved} and {@code added} count versions. */
    record Result(int saved, int added, List<String> warnings, List<String> problems) {}
}
