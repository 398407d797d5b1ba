package io.flotilla.raft.message;

/**
 * How far a follower's log agrees with the leader's. Sent whenever more became durable (one response for many requests),
 * and at once for a request that brought nothing new or does not match.
 *
 * <p>A success fills {@code verifiedIndex} and {@code durableIndex}; a refusal the other three.
 *
 * @param term the follower's term; above the leader's, it tells the leader that its term is over
 * @param success true if the logs agree
 * @param verifiedIndex the highest index known to agree in this term, on disk or not: where to send from
 * @param durableIndex the part of it that is durable: what may be counted
 * @param rejectedIndex the {@code prevIndex} that did not match
 * @param hintIndex the last index of the follower's log that may match, for fast backtracking (Raft section 5.3): at most
 *     {@code rejectedIndex}, and of a term not above the request's {@code prevTerm}
 * @param hintTerm the term of the follower's entry at {@code hintIndex}
 * @param forgetful true if the follower has lost what it once promised: what it holds must not be counted
 * @param incarnation if it is forgetful, the incarnation in which it wants to be readmitted
 */
public record AppendResponse(
        int term,
        boolean success,
        long verifiedIndex,
        long durableIndex,
        long rejectedIndex,
        long hintIndex,
        int hintTerm,
        boolean forgetful,
        long incarnation)
        implements RaftMessage {
    /** The logs agree. */
    public static AppendResponse accepted(int term, long verifiedIndex, long durableIndex) {
        return new AppendResponse(term, true, verifiedIndex, durableIndex, 0, 0, 0, false, 0);
    }

    /** The logs do not agree at {@code rejectedIndex}; try the hint. */
    public static AppendResponse rejected(int term, long rejectedIndex, long hintIndex, int hintTerm) {
        return new AppendResponse(term, false, 0, 0, rejectedIndex, hintIndex, hintTerm, false, 0);
    }

    /** The same answer, of a follower that has lost its memory and is in this incarnation now. */
    public AppendResponse ofForgetful(long newIncarnation) {
        return new AppendResponse(
                term, success, verifiedIndex, durableIndex, rejectedIndex, hintIndex, hintTerm, true, newIncarnation);
    }

    /** The same answer, which calls nothing after {@code index} durable. */
    public AppendResponse durableUpTo(long index) {
        long durable = Math.min(durableIndex, index);
        return new AppendResponse(
                term, success, verifiedIndex, durable, rejectedIndex, hintIndex, hintTerm, forgetful, incarnation);
    }

    @Override
    public MessageType type() {
        return MessageType.APPEND_RESPONSE;
    }
}
