package io.flotilla.raft.core;

import org.jspecify.annotations.NullMarked;

/**
 * Where a log continues after a forced recovery; see {@link RecoveryTerms}.
 *
 * @param term all earlier terms predate the recovery
 * @param keptTerm of the last entry that the recovery kept; 0 if it kept none, or the log no longer shows which
 * @param keptIndex of that entry, or 0
 */
@NullMarked
public record TermGap(int term, int keptTerm, long keptIndex) {}
