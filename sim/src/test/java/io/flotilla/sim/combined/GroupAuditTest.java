package io.flotilla.sim.combined;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Partition;
import io.flotilla.sim.combined.GroupAudit.Pause;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@NullMarked
class GroupAuditTest {
    private static final Partition EVENTS = new Partition("events", 0);

    private final Findings findings = new Findings();

    @ParameterizedTest
    @EnumSource
    void aGroupStartsAtTheEndOfAPartitionWithHistory(Commits commits) {
        GroupAudit audit = audit(commits, PartitionKind.WITH_HISTORY);
        startAtEnd(audit, 5);
        read(audit, 5, 8);
        assertThat(audit.unread(_ -> 8)).isEmpty();
        assertThat(audit.unread(_ -> 9)).containsExactly("g has read events-0 only up to 8");
        assertFound();
    }

    @Test
    void aGapBetweenTwoRecordsIsASkip() {
        GroupAudit audit = reading(Commits.ALL, PartitionKind.EMPTY);
        audit.read(EVENTS, 4);
        assertFound("g skips offsets 3 to 3 of events-0");
    }

    @Test
    void aGivenOffsetMayPassOnlyDeletedRecords() {
        GroupAudit audit = reading(Commits.READ, PartitionKind.EMPTY);
        audit.started(EVENTS, 5, true, 5);
        assertFound();
        audit.started(EVENTS, 7, true, 5);
        assertFound("g skips offsets 5 to 6 of events-0");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "WITH_HISTORY")
    void evenAStoppedGroupWithoutCommitsIsOwedTheFirstRecords(PartitionKind kind) {
        restart(audit(Commits.NEVER, kind), 2);
        assertFound("g skips offsets 0 to 1 of events-0");
    }

    @Test
    void aPatternIsOwedANewTopicOnlyWhileItsMemberRuns() {
        GroupAudit restarted = new GroupAudit("g", Commits.ALL, findings);
        restarted.creating(EVENTS, PartitionKind.NEW_TOPIC);
        restart(restarted, 2);
        assertFound();

        GroupAudit running = new GroupAudit("g", Commits.ALL, findings);
        running.creating(EVENTS, PartitionKind.NEW_TOPIC);
        startAtEnd(running, 2);
        assertFound("g skips offsets 0 to 1 of events-0");
    }

    @Test
    void aCommitInAnyPartitionKeepsAllStarts() {
        GroupAudit audit = reading(Commits.READ, PartitionKind.EMPTY);
        restart(audit, 5);
        assertFound();
        Partition other = new Partition("events", 1);
        audit.creating(other, PartitionKind.WITH_HISTORY);
        audit.committed(other);
        restart(audit, 7);
        assertFound("g skips offsets 5 to 6 of events-0");
    }

    @ParameterizedTest
    @EnumSource
    void noAcceptedPauseMakesAGroupSkip(Pause kind) {
        GroupAudit audit = reading(Commits.NEVER, PartitionKind.WITH_HISTORY);
        audit.pausing(List.of(EVENTS));
        audit.paused(kind);
        audit.released(EVENTS);
        audit.resumed();
        startAtEnd(audit, 5);
        assertFound("g skips offsets 3 to 4 of events-0 after a pause");
    }

    @Test
    void onlyTheCommandProtectsAPartitionThatNoMemberHolds() {
        GroupAudit audit = reading(Commits.NEVER, PartitionKind.WITH_HISTORY);
        pauseWhileStopped(audit, Pause.ADMIN_API);
        restart(audit, 5);
        assertFound();
        pauseWhileStopped(audit, Pause.COMMAND);
        restart(audit, 7);
        assertFound("g skips offsets 5 to 6 of events-0 after a pause");
    }

    @Test
    void brokersMayRefuseToPauseOnlyAGroupWithoutCommits() {
        GroupAudit audit = reading(Commits.READ, PartitionKind.EMPTY);
        audit.refused();
        assertFound();
        audit.committed(EVENTS);
        audit.refused();
        assertFound("g cannot be paused, although it has a position in each partition");
    }

    @ParameterizedTest
    @EnumSource
    void aConsumerThatNeverCommitsReturnsToTheEndAndRereadsOnlyOnce(PartitionKind kind) {
        GroupAudit audit = reading(Commits.NEVER, kind);
        restart(audit, 5);
        reread(audit);
        assertFound();
        reread(audit);
        assertFound("g rereads offset 0 of events-0");
    }

    @Test
    void itMayRereadOnceMoreAfterThePauseCommand() {
        GroupAudit audit = reading(Commits.NEVER, PartitionKind.EMPTY);
        reread(audit);
        audit.pinning(List.of(EVENTS));
        reread(audit);
        assertFound();
        reread(audit);
        assertFound("g rereads offset 0 of events-0");
    }

    @Test
    void afterTheTrimCommandAGroupOwesTheKeptRecords() {
        GroupAudit audit = reading(Commits.ALL, PartitionKind.EMPTY);
        audit.committed(EVENTS);
        audit.reset(EVENTS, 5, 7);
        assertThat(audit.unread(_ -> 7)).isEmpty();

        audit.moving(EVENTS, 9);
        audit.trimming(EVENTS, 9);
        audit.reset(EVENTS, 9, 11);
        read(audit, 11, 12);
        assertThat(audit.unread(_ -> 12)).containsExactly("g has read events-0 only up to 9");
        assertFound();
        audit.started(EVENTS, 12, true, 9);
        assertFound("g skips offsets 9 to 11 of events-0");
    }

    @Test
    void theTrimCommandMayMoveAGroupOnlyToItsFirstKeptRecord() {
        GroupAudit audit = reading(Commits.ALL, PartitionKind.EMPTY);
        audit.moving(EVENTS, 5);
        audit.started(EVENTS, 5, true, 0);
        assertFound();
        audit.started(EVENTS, 6, true, 0);
        assertFound("g skips offsets 5 to 5 of events-0");
    }

    @Test
    void aKeptOffsetIsNeverOutOfRange() {
        reading(Commits.ALL, PartitionKind.EMPTY).reset(EVENTS, 3, 7);
        assertFound("g is told that events-0 lacks offset 3");
    }

    private GroupAudit audit(Commits commits, PartitionKind kind) {
        GroupAudit audit = new GroupAudit("g", commits, findings);
        audit.subscribedByName();
        audit.creating(EVENTS, kind);
        return audit;
    }

    /** Returns the audit of a group that has read the first three records. */
    private GroupAudit reading(Commits commits, PartitionKind kind) {
        GroupAudit audit = audit(commits, kind);
        startAtEnd(audit, 0);
        read(audit, 0, 3);
        return audit;
    }

    private static void startAtEnd(GroupAudit audit, long end) {
        audit.taken(EVENTS);
        audit.started(EVENTS, end, false, 0);
    }

    private static void restart(GroupAudit audit, long end) {
        audit.joined();
        startAtEnd(audit, end);
    }

    private static void reread(GroupAudit audit) {
        audit.joined();
        audit.taken(EVENTS);
        audit.started(EVENTS, 0, true, 0);
        read(audit, 0, 1);
    }

    private static void pauseWhileStopped(GroupAudit audit, Pause kind) {
        audit.released(EVENTS);
        audit.pausing(List.of(EVENTS));
        audit.paused(kind);
        audit.resumed();
    }

    private static void read(GroupAudit audit, long from, long to) {
        LongStream.range(from, to).forEach(offset -> audit.read(EVENTS, offset));
    }

    private void assertFound(String... violations) {
        assertThat(findings.violations()).containsExactly(violations);
    }
}
