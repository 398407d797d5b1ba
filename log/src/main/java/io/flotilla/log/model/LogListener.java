package io.flotilla.log.model;

/** Hears what the disk has done for one log. Called on the log's loop. */
public interface LogListener {
    /**
     * Everything up to this index is durable (with {@code write.caching}: written). Rises, except
     * that it starts over below a truncation.
     */
    void durable(long lastIndex);

    /**
     * The log dropped segments that had to wait for a compaction's swap, so its first index rose outside any call of its owner. Otherwise
     * it rises only while the owner starts the log, commits, or installs a snapshot.
     */
    default void droppedSegments() {}

    /** A read or background work has left something for the log's next tick, which may now be due earlier than it said. */
    default void needsTick() {}

    /**
     * The log's directory failed and takes no more writes. Nothing not reported durable may be assumed to be on disk, and
     * nothing more will be reported. Memory and files can still be read. Called at most once.
     */
    void failed(LogFailure failure);
}
