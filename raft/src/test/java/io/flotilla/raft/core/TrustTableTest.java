package io.flotilla.raft.core;

import static io.flotilla.raft.core.LoneCore.THREE;
import static io.flotilla.raft.core.LoneCore.append;
import static io.flotilla.raft.core.LoneCore.drain;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.ConfirmRequest;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.LogEndRequest;
import io.flotilla.raft.message.LogEndResponse;
import io.flotilla.raft.message.Readmission;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.message.VoteResponse;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.LostTail;
import io.flotilla.raft.trust.Trust;
import io.flotilla.raft.trust.Trust.Action;
import io.flotilla.raft.trust.Trust.Event;
import io.flotilla.raft.trust.Trust.Finding;
import io.flotilla.raft.trust.Trust.State;
import io.flotilla.raft.trust.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Walks every cell of the manual's table of trust, through the function and through a core that gets the real messages. */
class TrustTableTest {
    private static final Path PAGE = Path.of("..", "docs", "internals", "replication.md");
    private static final int RECOVERED = RecoveryTerms.next(1, 0);
    private static final Trust INCOMPLETE = new Trust(State.VOTING, LostTail.UNBOUNDED);
    private static final List<Trust> COLUMNS = List.of(
            Trust.INTACT,
            INCOMPLETE,
            new Trust(State.ABSTAINING, null),
            new Trust(State.ROLLED_BACK, null),
            new Trust(State.RESTORED, null));

    @Test
    void theColumnsAreAllStates() throws IOException {
        assertThat(row("Event")).isEqualTo(cells(TrustTableTest::name));
        assertThat(COLUMNS).extracting(Trust::state).contains(State.values());
    }

    @Test
    void theManualSaysWhoVotes() throws IOException {
        assertThat(row("**Votes**")).isEqualTo(cells(trust -> {
            RaftCore core = open(trust);
            core.step(3, new VoteRequest(2, 3, 1, false, false, Configuration.FIRST_INCARNATION));
            VoteResponse vote = (VoteResponse) drain(core);
            return !vote.granted() ? "no" : vote.incomplete() ? "limited" : "yes";
        }));
    }

    @ParameterizedTest
    @EnumSource
    void anEventHasTheResultThatTheManualShows(Event event) throws IOException {
        assertThat(row("`" + event + "`"))
                .isEqualTo(cells(trust -> trust.after(event).equals(trust) ? "" : name(trust.after(event))));
        for (Trust trust : COLUMNS) {
            RaftCore core = open(trust);
            cause(event, core);
            assertThat(core.trust()).as("from %s", trust).isEqualTo(trust.after(event));
            assertThat(core.status().votedFor() == HardState.FORGOTTEN)
                    .as("the journal stores the lost vote")
                    .isEqualTo(!core.trust().votes());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFindingHasTheVerdictThatTheManualShows(Finding finding) throws IOException {
        assertThat(row("`" + finding + "`"))
                .isEqualTo(cells(trust -> words(trust.verdictOn(finding).action())));
        for (Trust trust : COLUMNS) {
            Verdict expected = trust.verdictOn(finding);
            // A log takes no entries in the step in which it learns of a recovery.
            RaftCore core = open(trust, finding == Finding.MANIFEST_DIFFERS ? RECOVERED : 1);
            assertThat(check(finding, core))
                    .as("for %s", trust)
                    .isEqualTo(expected.action() == Action.FOLLOW ? null : expected);
        }
    }

    /** The table has no columns for these combinations. */
    @ParameterizedTest
    @EnumSource
    void aLostTailAndALostVoteAreIndependent(State state) {
        Trust complete = new Trust(state, null);
        Trust incomplete = new Trust(state, LostTail.UNBOUNDED);
        for (Event event : Event.values()) {
            assertThat(incomplete.after(event))
                    .isEqualTo(new Trust(
                            complete.after(event).state(),
                            INCOMPLETE.after(event).lostTail()));
        }
        for (Finding finding : Finding.values()) {
            assertThat(incomplete.verdictOn(finding)).isEqualTo(complete.verdictOn(finding));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "METADATA"})
    void aRefusalLastsUntilAnOperatorChoosesAnotherCopy(KindOfLog kind) {
        RaftCore core = open(new Trust(State.ROLLED_BACK, null));
        AppendRequest probe = AppendRequest.probe(RECOVERED, 1, RECOVERED, 0);
        core.checks().checkMessage(2, probe, kind);
        assertThat(core.checks().refuses(RECOVERED)).isTrue();
        assertThat(core.checks().refuses(RECOVERED + 1)).isFalse();

        core.checks().yieldToLeaders();
        assertThat(core.checks().refuses(RECOVERED)).isFalse();
        assertThat(core.checks().checkMessage(2, probe, kind))
                .isEqualTo(new Verdict(Finding.SUPERSEDED, Action.SET_ASIDE));
    }

    @Test
    void aLogThatHasFollowedOrLedIsNoOriginal() {
        RaftCore followed = open(Trust.INTACT);
        followed.checks().checkEntries(append(1, 3, 1, 0, EntryRef.records(4, 4, 1, 1)), KindOfLog.PLAIN);
        RaftCore replaced = open(Trust.INTACT);
        replaced.checks().logReplaced();

        for (RaftCore core : List.of(followed, replaced, LoneCore.leader())) {
            core.forget(Event.ROLLBACK_FOUND);
            assertThat(check(Finding.DIVERGED, core).action()).isEqualTo(Action.SET_ASIDE);
        }
    }

    @Test
    void aLogThatBeganAfterARecoveryHasItsLeadersManifest() {
        RaftCore core = LoneCore.core(DurableState.fresh(THREE));
        core.learnRecovery(RECOVERED);
        drain(core);
        AppendRequest before = append(RECOVERED, 0, 0, 0, EntryRef.records(1, 1, 1, 1));
        assertThat(core.checks().checkEntries(before, KindOfLog.TIERED)).isNull();
        core.step(2, before);

        AppendRequest across = append(RECOVERED, 1, 1, 0, EntryRef.records(2, 2, RECOVERED, 1));
        assertThat(core.checks().checkEntries(across, KindOfLog.TIERED)).isNull();
    }

    private static RaftCore open(Trust trust) {
        return open(trust, 1);
    }

    /** Node 1 of three, with three entries of term 1, of which the first is committed. */
    private static RaftCore open(Trust trust, int term) {
        RaftCore core = LoneCore.core(new DurableState(
                new HardState(term, 2),
                0,
                0,
                List.of(new TermStart(1, 1)),
                3,
                1,
                List.of(new ConfigurationAt(0, THREE)),
                trust));
        drain(core);
        return core;
    }

    private static void cause(Event event, RaftCore core) {
        switch (event) {
            case STATE_LOST, ROLLBACK_FOUND -> core.forget(event);
            case OUTLIVED -> core.step(2, new ConfirmRequest(1, 1, 0, 7));
            case RECOVERY_MISSED -> core.learnRecovery(RECOVERED);
            case READMITTED -> {
                Configuration demoted = new Configuration(NodeSet.of(2, 3), NodeSet.of(1), NodeSet.EMPTY);
                core.step(2, append(1, 3, 1, 0, EntryRef.configuration(4, 1, demoted, 0)));
                drain(core);
                core.step(2, new Readmission(1, 4, LoneCore.NEW_INCARNATION));
            }
            case FORCED -> core.forceSoleVoter(RECOVERED);
            case ELECTED -> {
                core.nodeUp(2);
                core.nodeUp(3);
                core.campaign();
                for (boolean preVote : List.of(true, false)) {
                    core.step(2, new VoteResponse(2, preVote, true));
                    core.step(3, new VoteResponse(2, preVote, true));
                    drain(core);
                }
            }
            case CAUGHT_UP -> {
                core.nodeUp(2);
                core.step(2, AppendRequest.probe(1, 3, 1, 0));
                core.tick();
                if (drain(core) instanceof LogEndRequest request) {
                    core.step(2, new LogEndResponse(1, request.number(), 3));
                    core.tick();
                }
            }
            case COMMITTED -> {
                core.step(2, AppendRequest.probe(1, 3, 1, 3));
                drain(core);
            }
        }
    }

    private static Verdict check(Finding finding, RaftCore core) {
        LogChecks checks = core.checks();
        AppendRequest atCommitted = AppendRequest.probe(RECOVERED, 1, RECOVERED, 0);
        return switch (finding) {
            case SUPERSEDED -> {
                checks.yieldToLeaders();
                yield checks.checkMessage(2, atCommitted, KindOfLog.PLAIN);
            }
            case DIVERGED -> checks.checkMessage(2, atCommitted, KindOfLog.PLAIN);
            case DIVERGED_METADATA ->
                checks.checkMessage(2, AppendRequest.probe(RECOVERED, 3, RECOVERED, 0), KindOfLog.METADATA);
            case STALE -> checks.checkEntries(append(1, 3, 1, 0, EntryRef.records(4, 4, 1, 1)), KindOfLog.STALE);

            case MANIFEST_DIFFERS ->
                checks.checkEntries(append(RECOVERED, 3, 1, 0, EntryRef.records(4, 4, RECOVERED, 1)), KindOfLog.TIERED);
            case ADDED_BACK ->
                checks.checkEntries(
                        append(
                                1,
                                3,
                                1,
                                0,
                                EntryRef.configuration(4, 1, Configuration.of(2, 3), 0),
                                EntryRef.configuration(5, 1, THREE, 0)),
                        KindOfLog.COMPACTED);
            case OUTDATED -> checks.checkLog(KindOfLog.COMPACTED_AND_OUTDATED);
        };
    }

    private static List<String> cells(Function<Trust, String> cell) {
        return COLUMNS.stream().map(cell).toList();
    }

    private static String name(Trust trust) {
        if (trust.state() != State.VOTING) {
            return words(trust.state());
        }
        return trust.isIncomplete() ? "incomplete" : "intact";
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** The cells of a row of the table, after its name and its explanation. */
    private static List<String> row(String name) throws IOException {
        String line = Files.readAllLines(PAGE).stream()
                .filter(text -> text.startsWith("| " + name + " |"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(PAGE + " has no row for " + name));
        return Arrays.stream(line.split("\\|", -1))
                .skip(3)
                .limit(COLUMNS.size())
                .map(cell -> cell.strip().toLowerCase(Locale.ROOT))
                .toList();
    }
}
