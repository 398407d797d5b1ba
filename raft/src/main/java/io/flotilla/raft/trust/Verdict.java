package io.flotilla.raft.trust;

import org.jspecify.annotations.NullMarked;

/** What a follower does with its log, and why; see {@link Trust#verdictOn}. */
@NullMarked
public record Verdict(Trust.Finding finding, Trust.Action action) {}
