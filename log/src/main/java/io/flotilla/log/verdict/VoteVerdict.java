package io.flotilla.log.verdict;

import io.flotilla.log.segment.LogFlag;

/** What a reopened replica's vote is worth. */
public enum VoteVerdict {
    /** The replica has all that it acknowledged. */
    KEEP,
    /** The vote counts if the candidate reaches the {@link VoteFloor}, or if all voters agree ({@link LogFlag#INCOMPLETE}). */
    INCOMPLETE,
    /** The replica does not vote until a leader readmits it ({@link LogFlag#FORGETFUL}). */
    ABSTAIN
}
