package io.flotilla.sim.combined;

/** What took effect in a run. A test that never reaches one of these proves nothing about it. */
public enum Reached {
    READ_ADDED_PARTITION,
    READ_NEW_TOPIC,
    RESUMED_AFTER_PAUSE,
    RESUMED_AFTER_ADMIN_PAUSE,
    REFUSED_PAUSE,
    /** A group without any commit took a partition again, and skipped to its end. */
    RESET_WITHOUT_COMMIT,
    /** A group with a pattern restarted before it found a new topic, and skipped to its end. */
    MISSED_BY_PATTERN,
    PAUSED_QUEUE,
    RESTARTED_CLIENT,
    TRIMMED,
    MOVED_RUNNING_GROUP,
    EXPIRED,
    REDROVE_EXHAUSTED_JOB,
    REDROVE_REJECTED_JOB,
    /** A job whose copy did not fit the named topic returned from the built-in one. */
    REDROVE_OVERSIZED_JOB,
    /** A worker got a job that was older than its topic's retention when its delay ended. */
    OUTLASTED_RETENTION,
    ERASED_LETTERS,
    INTERRUPTED_REDRIVE,
    SKIPPED_REPEATED_LETTER,
    TIERED,
    BACKED_UP_LATE,
    SAVED_LETTERS,
    STOPPED_CLEANLY,
    SAVED_CUT
}
