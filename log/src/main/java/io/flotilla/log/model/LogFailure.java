package io.flotilla.log.model;

/**
 * Why a log directory was fenced, or a log takes no more.
 *
 * @param kind what failed
 * @param message the file and the system's words, for a log line
 */
public record LogFailure(Kind kind, String message, Throwable cause) {
    /** What failed. */
    public enum Kind {
        /** A write or a sync: what reached the disk is unknown. */
        IO,
        /**
         * A read: the place where one log ends is gone, so nothing can be appended to it. That log alone has failed, and may be opened again, which
         * tells what is to be repaired.
         */
        UNREADABLE,
        /** Nothing: somebody wants no more to be written, as {@link io.flotilla.log.dir.LogDirectory#abandon} and {@link io.flotilla.log.PartitionLog#discard} do. */
        ABANDONED
    }
}
