package io.flotilla.iceberg.commit;

import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.wire.message.ExportTableResponse.File;
import java.util.List;
import java.util.UUID;

/** The catalog, as a committer needs it. Thread-safe. Calls block, and throw if the catalog or the store fails. */
public interface Tables {
    /** Returns a table's current version. Creates a missing table, or claims an empty one, with the given progress. */
    Version open(Target target, Progress initial);

    /** A table as it was at one moment. */
    interface Version {
        /** Distinguishes the table from a dropped one of the same name. */
        UUID tableId();

        Progress progress();

        /** About how large the table's metadata is as JSON. */
        long metadataBytes();

        int snapshotCount();

        /**
         * Adds the files and stores the progress in one step, if the table's current snapshot is still this version's. After an
         * exception, the commit may have happened or may yet happen.
         *
         * @return false if the table has changed
         */
        boolean append(List<File> files, Progress next);
    }
}
