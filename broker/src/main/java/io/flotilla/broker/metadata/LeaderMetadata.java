package io.flotilla.broker.metadata;

import io.flotilla.wire.record.Record;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;

/**
 * The metadata as its leader knows it: the committed state, and the records that wait for their commit. It shares its objects with the
 * broker's image, so leading the metadata does not double its heap. Used on the metadata's loop only.
 */
@NullMarked
public final class LeaderMetadata {
    private final MetadataLoader committed;

    /** The committed loader itself until {@link #loaded}, and then a fork of it. */
    private MetadataLoader loader;

    /** The changes that the fork has applied since it last took the committed state, in order. */
    private final Queue<Record> unshared = new ArrayDeque<>();

    /** @param committed the loader of this broker's image, which also takes the committed records that the leader loads */
    public LeaderMetadata(MetadataLoader committed) {
        this.committed = committed;
        this.loader = committed;
    }

    /** Returns the loader with all records so far. Ask again after any other call. */
    public MetadataLoader loader() {
        return loader;
    }

    /** Ends the loading. Later records may never commit, so the image does not get them. */
    public void loaded() {
        loader = committed.fork();
    }

    /** Takes the next record, as {@link MetadataLoader#replayInSteps} does. */
    public void replay(Record record) {
        shareCommitted();
        loader.replayInSteps(record);
        if (loader != committed && !RecordType.SNAPSHOT_PART.matches(record)) {
            unshared.add(record.detached());
        }
    }

    /**
     * Replaces this leader's copies of committed changes with the image's, which leaves an equal state. It waits until half of the
     * changes are committed, so that replaying the rest again costs each record a constant time.
     */
    public void shareCommitted() {
        MetadataState own = loader.state();
        long committedOffset = committed.state().offset;
        if (unshared.isEmpty()
                || committedOffset - unshared.element().offset() < own.offset - committedOffset
                || committedOffset > own.offset) {
            return;
        }
        unshared.removeIf(record -> record.offset() <= committedOffset);
        MetadataState shared = committed.state().copy();
        unshared.forEach(shared::replay);
        shared.offset = own.offset;
        shared.topicHistory = own.topicHistory;
        loader.replaceState(shared);
    }
}
