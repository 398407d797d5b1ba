package io.flotilla.sim.combined;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Partition;
import io.flotilla.sim.combined.GroupAudit.Pause;
import io.flotilla.sim.world.Excuse;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@NullMarked
class GroupAuditTest {
    private static final Partition EVENTS = new Partition("events", 0);

    private final Findings findings = new Findings();
    private boolean lateCoordinator;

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
    void aStoredOffsetMayPassOnlyDeletedRecords() {
        GroupAudit audit = reading(Commits.READ, PartitionKind.EMPTY);
        audit.started(EVENTS, 5, true, 5);
        assertFound();
        audit.started(EVENTS, 7, true, 5);
        assertFound("g skips offsets 5 to 6 of events-0");
    }

    @Test
    void aQuietPartitionIsExcusedOnlyUntilTheGroupCommitsThere() {
        GroupAudit audit = reading(Commits.READ, PartitionKind.EMPTY);
        restart(audit, 5);
        assertExcused(Excuse.QUIET_PARTITION);
        audit.committed(EVENTS);
        restart(audit, 7);
        assertThat(findings.violations()).containsExactly("g skips offsets 5 to 6 of events-0");
    }

    @Test
    void aRunningGroupIsOwedTheFirstRecordsOfANewTopic() {
        startAtEnd(audit(Commits.ALL, PartitionKind.NEW_TOPIC), 2);
        assertExcused(Excuse.NEW_TOPIC);
    }

    @Test
    void aGroupThatWasStoppedStartsANewTopicAtItsEnd() {
        restart(audit(Commits.ALL, PartitionKind.NEW_TOPIC), 2);
        assertFound();
    }

    @Test
    void aGroupThatCommitsHasNoExcuseInAnAddedPartition() {
        lateCoordinator = true;
        restart(audit(Commits.READ, PartitionKind.ADDED), 2);
        assertFound("g skips offsets 0 to 1 of events-0");
    }

    @Test
    void aGroupWithoutCommitsNeedsALateCoordinatorToSkipAnAddedPartition() {
        lateCoordinator = true;
        startAtEnd(audit(Commits.NEVER, PartitionKind.ADDED), 2);
        assertExcused(Excuse.LATE_START);
        lateCoordinator = false;
        startAtEnd(audit(Commits.NEVER, PartitionKind.ADDED), 2);
        assertThat(findings.violations()).containsExactly("g skips offsets 0 to 1 of events-0");
    }

    @Test
    void aPauseThroughTheAdminApiExcusesASkip() {
        GroupAudit audit = reading(Commits.NEVER, PartitionKind.EMPTY);
        pause(audit, Pause.ADMIN_API);
        startAtEnd(audit, 5);
        assertExcused(Excuse.ADMIN_PAUSE);
    }

    @Test
    void thePauseCommandExcusesNoSkip() {
        GroupAudit audit = reading(Commits.NEVER, PartitionKind.EMPTY);
        audit.pinning(EVENTS);
        pause(audit, Pause.COMMAND);
        startAtEnd(audit, 5);
        assertFound("g skips offsets 3 to 4 of events-0 after a pause");
    }

    @Test
    void aConsumerThatNeverCommitsReturnsToTheEndAndRereadsNothing() {
        GroupAudit audit = reading(Commits.NEVER, PartitionKind.EMPTY);
        restart(audit, 5);
        assertFound();
        reread(audit);
        assertFound("g rereads offset 0 of events-0");
    }

    @Test
    void itMayRereadOnceAfterThePauseCommand() {
        GroupAudit audit = reading(Commits.NEVER, PartitionKind.EMPTY);
        audit.pinning(EVENTS);
        reread(audit);
        assertFound();
        reread(audit);
        assertExcused(Excuse.REREAD_AFTER_PAUSE);
    }

    @Test
    void itNeedsAnExcuseToRereadAnAddedPartition() {
        reread(reading(Commits.NEVER, PartitionKind.ADDED));
        assertExcused(Excuse.REREAD_ADDED);
    }

    @Test
    void onlyATrimNeedsAnExcuseForTheKeptRecords() {
        GroupAudit audit = reading(Commits.ALL, PartitionKind.EMPTY);
        audit.reset(EVENTS, 5, 7);
        assertFound();
        audit.trimming(EVENTS, 9);
        audit.reset(EVENTS, 9, 11);
        assertExcused(Excuse.TRIMMED_POSITION);
    }

    @Test
    void aKeptOffsetIsNeverOutOfRange() {
        reading(Commits.ALL, PartitionKind.EMPTY).reset(EVENTS, 3, 7);
        assertFound("g is told that events-0 lacks offset 3");
    }

    private GroupAudit audit(Commits commits, PartitionKind kind) {
        GroupAudit audit = new GroupAudit("g", commits, () -> lateCoordinator, findings);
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
        audit.started(EVENTS, end, false, 0);
    }

    private static void restart(GroupAudit audit, long end) {
        audit.joined();
        startAtEnd(audit, end);
    }

    private static void reread(GroupAudit audit) {
        audit.joined();
        audit.started(EVENTS, 0, true, 0);
        read(audit, 0, 1);
    }

    private static void pause(GroupAudit audit, Pause kind) {
        audit.pausing(kind);
        audit.released(EVENTS);
        audit.pausing(null);
    }

    private static void read(GroupAudit audit, long from, long to) {
        LongStream.range(from, to).forEach(offset -> audit.read(EVENTS, offset));
    }

    private void assertFound(String... violations) {
        assertThat(findings.violations()).containsExactly(violations);
        assertThat(findings.excuses()).isEmpty();
    }

    private void assertExcused(Excuse excuse) {
        assertThat(findings.violations()).isEmpty();
        assertThat(findings.excuses()).containsExactly(excuse);
    }
}
