package io.flotilla.log;

import io.flotilla.log.model.Configuration;
import java.util.List;

/** How far the disk has come with one log, as the log's loop has heard. Not thread-safe. */
final class DiskProgress {
    private int generation;
    /** At most the log's last index, until the log is closed. Only a truncation lowers it. */
    private long durableIndex;
    /** At most {@link #durableIndex}. Only a truncation lowers it. */
    private long syncedIndex;

    /** Everything up to an index is durable. */
    DiskProgress(long lastIndex) {
        durableIndex = lastIndex;
        syncedIndex = lastIndex;
    }

    /** Counts truncations and replacements: what the background reports about an earlier generation is void. */
    int generation() {
        return generation;
    }

    /** Everything up to here is durable, or with write caching at least written. */
    long durableIndex() {
        return durableIndex;
    }

    /** Everything up to here is durable. */
    long syncedIndex() {
        return syncedIndex;
    }

    /** The log ends at an index now, and may go on with other entries than before. */
    void truncated(long lastIndex) {
        generation++;
        durableIndex = Math.min(durableIndex, lastIndex);
        syncedIndex = Math.min(syncedIndex, lastIndex);
    }

    /**
     * Notes a report about the present generation; whether it tells anything new. Also with write caching a configuration counts once
     * it is synced, and so does what follows: the only voter of a group would else lead alone again if its machine lost power
     * just after others had become voters.
     *
     * @param configurations those in the log
     */
    boolean done(long lastIndex, boolean synced, List<Configuration> configurations) {
        if (synced) {
            syncedIndex = Math.max(syncedIndex, lastIndex);
        }
        long counted = lastIndex;
        for (int i = 0; i < configurations.size(); i++) {
            long index = configurations.get(i).index();
            counted = index > syncedIndex ? Math.min(counted, index - 1) : counted;
        }
        boolean news = counted > durableIndex;
        durableIndex = Math.max(durableIndex, counted);
        assert syncedIndex <= durableIndex : "Synced to " + syncedIndex + ", but durable to " + durableIndex;
        return news;
    }
}
