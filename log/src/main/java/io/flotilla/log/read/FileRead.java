package io.flotilla.log.read;

import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.FileRange;

/**
 * What a read of a segment file came to.
 *
 * @param result what was wanted, or what is wrong
 * @param start position of the first batch that was read
 * @param end position after the last one; what stands between is as it was written
 * @param fromDisk the disk had to be waited for, as far as can be told
 * @param crcChecked whether this read checked the CRCs, instead of relying on an earlier check
 */
public record FileRead(ReadResult result, long start, long end, boolean fromDisk, boolean crcChecked) {
    /** Whether the result's bytes are in the file and keep it open. */
    boolean holdsFile() {
        return result instanceof ReadResult.Batches batches && FileBytes.areIn(batches.bytes());
    }

    static FileRead damaged(FileRange range, long position, String reason) {
        return without(new ReadResult.Damaged(new Damage(range.file(), position, reason)));
    }

    /** Nothing was read. */
    static FileRead without(ReadResult result) {
        return new FileRead(result, 0, 0, false, false);
    }
}
