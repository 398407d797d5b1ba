package io.flotilla.log.model;

/** What is done, when a log is opened, about entries that are damaged or missing and that no interrupted write explains. */
public enum Losses {
    /** Nobody else has them: the log is left as it is. If only its oldest segments are missing, it starts after them. */
    REFUSED,
    /** Others have them: those that are not known to be committed are cut, and fetched again. */
    FETCHED,
    /** Like {@link #FETCHED}, but corruption that intact records follow is left for a repair: no other replica may have those intact. */
    DEFERRED,
    /** Like {@link #FETCHED}, but no replica has the missing oldest segments, so the log starts after them. */
    TRIMMED,
    /** Somebody has said that the log is to go on without them, and without what comes after them. */
    ACCEPTED
}
