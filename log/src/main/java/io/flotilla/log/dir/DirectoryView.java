package io.flotilla.log.dir;

import io.flotilla.log.flush.BackgroundPace;
import io.flotilla.log.model.LogFailure;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a feature may know of a {@link LogDirectory}. Thread-safe, and no method blocks. */
@NullMarked
public interface DirectoryView {
    Path path();

    /** Why the directory takes no more writes, or null. */
    @Nullable
    LogFailure failure();

    /** Whether writes are waiting, and none has finished for a long time. */
    boolean isHanging();

    /** Whether free space is too low for producers' records. */
    boolean isShortOfSpace();

    /** The free bytes at the last check, which runs about every second. */
    long lastFreeSpace();

    /** The pace for work on this disk that no client waits for. */
    BackgroundPace background();
}
