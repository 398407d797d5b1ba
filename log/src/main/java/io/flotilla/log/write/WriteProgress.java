package io.flotilla.log.write;

import io.flotilla.log.model.LogFailure;
import org.jspecify.annotations.NullMarked;

/** Hears on a log's loop what its {@link LogWriter} has done. */
@NullMarked
public interface WriteProgress {
    /**
     * All appends and steps up to the one that ended at this entry are done.
     *
     * @param generation as given with the append
     * @param synced false if the bytes are written only, as with write caching
     */
    void done(int generation, long lastIndex, boolean synced);

    /** The directory failed; nothing more will be done. */
    void failed(LogFailure failure);
}
