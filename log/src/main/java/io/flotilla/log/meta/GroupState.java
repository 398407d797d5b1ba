package io.flotilla.log.meta;

/**
 * A group's line in the journal: its {@link HardState}, and the last index noted as committed.
 *
 * @param committedTerm the entry at that index has at least this term
 */
record GroupState(int term, int votedFor, long committed, int committedTerm) {
    static final GroupState NONE = new GroupState(HardState.NONE.term(), HardState.NONE.votedFor(), 0, 0);

    GroupState with(HardState state) {
        return new GroupState(state.term(), state.votedFor(), committed, committedTerm);
    }

    GroupState withCommitted(long index, int indexTerm) {
        return new GroupState(term, votedFor, index, indexTerm);
    }
}
