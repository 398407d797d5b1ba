package io.flotilla.log.flush;

import io.flotilla.log.model.LogFailure;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Something with work for the disk, done in a {@link Flusher}'s rounds. */
public abstract class FlushTarget {
    /** What a sync costs beside its bytes. A volume of 125 MB/s and 3,000 IOPS writes about so much in the time of one operation. */
    protected static final int SYNC_COST_BYTES = 32 << 10;

    final AtomicBoolean dirty = new AtomicBoolean();
    /** Whether it waits in a {@link TurnFlush}. Touched by its loop only. */
    boolean inTurn;

    final FairQueue.Place place = new FairQueue.Place();
    long allowance;

    protected Priority priority() {
        return Priority.RECORDS;
    }

    /** Bytes that wait to be written and can be divided among rounds. */
    protected long queuedBytes() {
        return 0;
    }

    /** An estimate of what the next flush costs however few of those it writes, in bytes. Never called while {@link #flush} runs. */
    protected long overheadBytes() {
        return SYNC_COST_BYTES;
    }

    /** How many of the queued bytes the running flush may write. A target that has more marks itself dirty again. */
    protected final long allowance() {
        return allowance;
    }

    /**
     * Does, in order, the queued work within the {@link #allowance}, and syncs it. Called on a background thread, never twice
     * at a time; one call sees what an earlier one did.
     *
     * @throws io.flotilla.log.fs.ShortageException when there is no room, or no file can be opened: what could not be done is
     *     kept, and tried again by the next call
     * @throws IOException when the disk failed: the whole directory is fenced
     */
    protected abstract void flush() throws IOException;

    /** No more work will be done, queued work is to be dropped: called on any thread, at least once after a failure. */
    protected abstract void abandon(LogFailure failure);

    /** Lets go of what was kept because of a shortage. Never called while {@link #flush} runs. */
    protected void drop() {}
}
