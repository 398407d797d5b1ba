package io.flotilla.log.fs.memory;

import io.flotilla.log.fs.FileHandle;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** An open file of a {@link MemoryFileSystem}. Thread-safe. */
@NullMarked
public interface MemoryHandle extends FileHandle {
    /** A sync that lasts while {@code meanwhile} runs. It covers nothing that is written in that time, so a power loss can take that. */
    void sync(Runnable meanwhile) throws IOException;

    @Override
    default void sync() throws IOException {
        sync(() -> {});
    }
}
