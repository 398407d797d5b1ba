package io.flotilla.log;

import io.flotilla.log.model.SegmentInfo;
import io.flotilla.log.remote.Manifest;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Describes a log's segments and objects, and plans uploads. Call it on the log's loop. No method blocks or changes the log. */
@NullMarked
public interface StoredRecords extends LogOffsets {
    /** The segments, oldest first; the last is the active one. */
    List<SegmentInfo> segments();

    /** Bytes of all segments, written or not. */
    long sizeInBytes();

    /** The objects that hold this partition's records in the object store, by committed entries. */
    Manifest manifest();

    /** The last index that is known to be committed. */
    long committedIndex();

    /** What there is to upload to the object store, and to delete there. */
    LogTiering tiering();

    /** What there is to copy to the object store if the partition is not tiered. */
    LogBackup backup();
}
