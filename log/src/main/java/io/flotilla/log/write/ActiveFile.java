package io.flotilla.log.write;

import io.flotilla.log.flush.Flusher;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.segment.LogFiles;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The one segment file that a {@link LogWriter} has open, and how many of its bytes need a sync. It reports the file's use to
 * {@link OpenSegments}, and its syncs to the redo journal. Flushing thread only.
 */
@NullMarked
final class ActiveFile {
    private final LogWriter writer;
    private final LogFiles files;
    private final Flusher flusher;
    private final OpenSegments openSegments;

    final UnreadPages unread = new UnreadPages();

    private @Nullable FileHandle handle;

    /** The base offset of the open segment; -1 while {@link #handle} is null. */
    private long baseOffset = -1;

    /** The second in which this last reported a write to {@link OpenSegments}. */
    private long writtenSecond;

    private boolean openedInThisFlush;
    private long unsyncedBytes;
    private long journaledBytes;

    /** The redo journal waits for a sync of {@link #journaledBytes}; false while there are none. */
    private boolean checkpointDue;

    ActiveFile(LogWriter writer, LogFiles files, Flusher flusher, OpenSegments openSegments) {
        this.writer = writer;
        this.files = files;
        this.flusher = flusher;
        this.openSegments = openSegments;
    }

    /** Returns the file of the segment with this base offset. Closes another segment's file first, without a sync. */
    FileHandle open(long segment) throws IOException {
        if (baseOffset != segment) {
            close();
            handle = files.openSegment(segment);
            baseOffset = segment;
            openedInThisFlush = true;
            writtenSecond = -1;
        }
        if (writtenSecond != openSegments.second()) {
            writtenSecond = openSegments.second();
            openSegments.written(writer);
        }
        return Objects.requireNonNull(handle);
    }

    /** Like {@link #open}, for an append. Fails if another program has deleted or truncated the segment while it was closed. */
    FileHandle openToAppend(long segment, long position) throws IOException {
        boolean wasClosed = baseOffset != segment;
        FileHandle opened = open(segment);
        if (wasClosed && position > 0 && opened.size() < position) {
            throw new IOException("The active segment in " + files.directory() + " was deleted or truncated");
        }
        return opened;
    }

    /** Closes the file, if one is open, without a sync. */
    void close() throws IOException {
        if (handle != null) {
            handle.close();
            openSegments.closed(writer);
        }
        handle = null;
        baseOffset = -1;
    }

    boolean isOpen() {
        return handle != null;
    }

    /** Whether the file is open, or the directory may keep one more open. */
    boolean mayStayOpen() {
        return isOpen() || !openSegments.isOverLimit();
    }

    void beginFlush() {
        openedInThisFlush = false;
    }

    /** Whether the running flush opened the file, and the directory now has too many open. */
    boolean wasOpenedOverLimit() {
        return openedInThisFlush && openSegments.isOverLimit();
    }

    /** Bytes that are written and not durable. */
    long unsyncedBytes() {
        return unsyncedBytes;
    }

    void addUnsynced(AppendGroup written) {
        unsyncedBytes += written.bytes();
        unread.written(baseOffset, written.first().position(), written.last().end());
    }

    /** Bytes that are written, and durable only in the redo journal. */
    long journaledBytes() {
        return journaledBytes;
    }

    void addJournaled(AppendGroup written) {
        journaledBytes += written.bytes();
        unread.written(baseOffset, written.first().position(), written.last().end());
    }

    void requestCheckpoint() {
        checkpointDue = journaledBytes > 0;
    }

    boolean isCheckpointDue() {
        return checkpointDue;
    }

    /** Makes all written bytes durable in the file, which must be open. */
    void sync() throws IOException {
        Objects.requireNonNull(handle).sync();
        flusher.synced(unsyncedBytes + journaledBytes);
        clearPending();
    }

    /** Call it after {@link #sync}. */
    void evictUnread() {
        unread.evict(baseOffset, Objects.requireNonNull(handle));
    }

    /** Records that no bytes need a sync any more, so that the redo journal may overwrite its copies. */
    void clearPending() {
        unsyncedBytes = 0;
        if (journaledBytes > 0) {
            journaledBytes = 0;
            checkpointDue = false;
            flusher.redo().settled(writer);
        }
    }
}
