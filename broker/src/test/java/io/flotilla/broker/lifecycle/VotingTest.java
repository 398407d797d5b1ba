package io.flotilla.broker.lifecycle;

import static io.flotilla.broker.lifecycle.Voting.Decision.FOUNDER;
import static io.flotilla.broker.lifecycle.Voting.Decision.INTACT;
import static io.flotilla.broker.lifecycle.Voting.Decision.LOST_STATE;
import static io.flotilla.broker.lifecycle.Voting.Decision.NEWCOMER;
import static io.flotilla.broker.lifecycle.Voting.Decision.ONE_OF_TWO;
import static io.flotilla.broker.lifecycle.Voting.Decision.ONLY_REPLICA;
import static io.flotilla.broker.lifecycle.Voting.Decision.OUTDATED;
import static io.flotilla.broker.lifecycle.Voting.Decision.ROLLED_BACK;
import static io.flotilla.broker.lifecycle.Voting.Decision.SUPERSEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.flotilla.broker.lifecycle.Voting.Decision;
import io.flotilla.broker.lifecycle.Voting.Facts;
import io.flotilla.broker.lifecycle.Voting.NoLog;
import io.flotilla.broker.lifecycle.Voting.Opened;
import io.flotilla.broker.lifecycle.Voting.Returned;
import io.flotilla.broker.lifecycle.Voting.RolledBack;
import io.flotilla.broker.lifecycle.Voting.RolledBackMetadata;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.log.verdict.VoteVerdict;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The decisions for broker 1. Every partition was created at offset 10, and those that moved did so at offset 20. */
class VotingTest {
    private static final Assignment SOLE = created(1);
    private static final Assignment PAIR = created(1, 2);
    private static final Assignment THREE = created(1, 2, 3);
    private static final Assignment MOVED_HERE = moved(created(2, 3, 4), 1, 2, 3);
    private static final Assignment LATE_PAIR = moved(THREE, 1, 2);
    private static final Assignment LATE_SOLE = moved(PAIR, 1);
    private static final Assignment GROWING = SOLE.next(List.of(1, 2), List.of(2), List.of(), List.of(), 20);
    private static final int FORCED_TERM = RecoveryTerms.next(1, 0);

    static Stream<Arguments> withoutALog() {
        return Stream.of(
                arguments("a new partition", new NoLog(THREE, -1, -1), FOUNDER),
                arguments("created after a disk was lost", new NoLog(THREE, 9, -1), FOUNDER),
                arguments("created after a rollback", new NoLog(THREE, -1, 9), FOUNDER),
                arguments("created before a disk was lost", new NoLog(THREE, 10, -1), LOST_STATE),
                arguments("one of two on a lost disk", new NoLog(PAIR, 10, -1), LOST_STATE),
                arguments("a lost disk and a rollback", new NoLog(THREE, 10, 30), LOST_STATE),
                arguments("moved here", new NoLog(MOVED_HERE, -1, -1), NEWCOMER),
                arguments("moved here after a rollback", new NoLog(MOVED_HERE, -1, 19), NEWCOMER),
                arguments("moved here before a rollback", new NoLog(MOVED_HERE, -1, 20), ROLLED_BACK),
                arguments("created before a rollback", new NoLog(THREE, -1, 10), ROLLED_BACK),
                arguments("the only one, created before a rollback", new NoLog(SOLE, -1, 10), ROLLED_BACK),
                arguments("a founding pair, created before a rollback", new NoLog(PAIR, -1, 10), ONE_OF_TWO),
                arguments("a later pair, created before a rollback", new NoLog(LATE_PAIR, -1, 10), ROLLED_BACK));
    }

    static Stream<Arguments> afterAReturn() {
        return Stream.of(
                arguments("one of three", new Returned(THREE, 15, false), OUTDATED),
                arguments("one of two", new Returned(PAIR, 15, false), OUTDATED),
                arguments("the only one", new Returned(SOLE, 15, false), INTACT),
                arguments("the only one, copied in part", new Returned(SOLE, 15, true), SUPERSEDED),
                arguments("alone only since it left", new Returned(LATE_SOLE, 15, false), SUPERSEDED),
                arguments("alone since before it left", new Returned(LATE_SOLE, 20, false), INTACT),
                arguments("another was added after it left", new Returned(GROWING, 20, false), INTACT),
                arguments("another was added before it left", new Returned(GROWING, 21, false), OUTDATED));
    }

    static Stream<Arguments> afterARollback() {
        return Stream.of(
                arguments("one of three", new RolledBack(THREE, 15, false, false), ROLLED_BACK),
                arguments("the only one", new RolledBack(SOLE, 15, false, false), ROLLED_BACK),
                arguments("it had lost its state before", new RolledBack(THREE, 15, false, true), OUTDATED),
                arguments("a founding pair", new RolledBack(PAIR, -1, false, false), ONE_OF_TWO),
                arguments("a pair with two copies here", new RolledBack(PAIR, 15, true, false), ROLLED_BACK),
                arguments("a pair that the snapshot knew", new RolledBack(LATE_PAIR, 20, false, false), ONE_OF_TWO),
                arguments("a pair since the snapshot", new RolledBack(LATE_PAIR, 19, false, false), ROLLED_BACK),
                arguments("a pair that moves", new RolledBack(GROWING, 30, false, false), ROLLED_BACK),
                arguments("three voters", new RolledBackMetadata(NodeSet.of(1, 2, 3), 3, 1, false), ROLLED_BACK),
                arguments("corrupt metadata", new RolledBackMetadata(NodeSet.of(1, 2, 3), 3, 1, true), OUTDATED),
                arguments("a re-created log", new RolledBackMetadata(NodeSet.EMPTY, 3, 1, false), OUTDATED),
                arguments("a log that never began", new RolledBackMetadata(NodeSet.EMPTY, 3, 0, false), ROLLED_BACK),
                arguments("two voters", new RolledBackMetadata(NodeSet.of(1, 2), 2, 1, false), ONE_OF_TWO),
                arguments("two voters of three", new RolledBackMetadata(NodeSet.of(1, 2), 3, 1, false), ROLLED_BACK),
                arguments("added voters", new RolledBackMetadata(NodeSet.of(1, 2, 3), 1, 1, false), ROLLED_BACK),
                arguments("a learner of one voter", new RolledBackMetadata(NodeSet.of(2), 1, 1, false), ONE_OF_TWO),
                arguments("the sole voter", new RolledBackMetadata(NodeSet.of(1), 1, FORCED_TERM, false), SUPERSEDED),
                arguments("the first of three voters", new RolledBackMetadata(NodeSet.of(1), 3, 1, false), SUPERSEDED),
                arguments("a forced voter", new RolledBackMetadata(NodeSet.of(1), 3, FORCED_TERM, false), ROLLED_BACK));
    }

    static Stream<Arguments> whenOpen() {
        Configuration alone = Configuration.of(1);
        Configuration three = Configuration.of(1, 2, 3);
        return Stream.of(
                arguments("intact", new Opened(VoteVerdict.KEEP, false, three), INTACT),
                arguments("incomplete", new Opened(VoteVerdict.INCOMPLETE, false, three), INTACT),
                arguments("forgetful", new Opened(VoteVerdict.ABSTAIN, false, three), LOST_STATE),
                arguments("forgetful and alone", new Opened(VoteVerdict.ABSTAIN, true, alone), ONLY_REPLICA),
                arguments("alone only in its log", new Opened(VoteVerdict.ABSTAIN, false, alone), LOST_STATE),
                arguments("alone only in the metadata", new Opened(VoteVerdict.ABSTAIN, true, three), LOST_STATE),
                arguments("without members", new Opened(VoteVerdict.KEEP, true, Configuration.NONE), LOST_STATE));
    }

    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource({"withoutALog", "afterAReturn", "afterARollback", "whenOpen"})
    void decides(String situation, Facts facts, Decision expected) {
        assertThat(Voting.decide(1, facts)).as(situation).isEqualTo(expected);
    }

    @Test
    void onlyFourReasonsKeepAVote() {
        assertThat(Stream.of(Decision.values()).filter(Decision::votes))
                .containsExactlyInAnyOrder(INTACT, FOUNDER, ONE_OF_TWO, ONLY_REPLICA);
    }

    private static Assignment created(Integer... replicas) {
        return Assignment.original(List.of(replicas), 10);
    }

    private static Assignment moved(Assignment from, Integer... replicas) {
        return from.next(List.of(replicas), List.of(), List.of(), List.of(), 20);
    }
}
