package io.flotilla.sim.combined;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Partition;
import io.flotilla.sim.combined.CombinedPlan.Retention;
import io.flotilla.sim.combined.CombinedPlan.Store;
import io.flotilla.sim.workloads.share.QueueWorker.Delivery;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class JobAuditTest {
    private static final Partition TASKS = new Partition("tasks", 0);
    private static final String FIRST = JobKind.PLAIN.key("first");
    private static final String PLAIN = JobKind.PLAIN.key("job");
    private static final String POISON = JobKind.POISON.key("job");
    private static final String LARGE = JobKind.LARGE_POISON.key("job");
    private static final String REJECTED = JobKind.REJECTED.key("job");

    private final Findings findings = new Findings();

    @Test
    void aJobThatNoWorkerGetsIsDropped() {
        JobAudit audit = withJob(PLAIN, Retention.NONE, false);
        assertDropped(audit);
        deliver(audit, PLAIN, 1);
        assertFound(audit.undone());
    }

    @Test
    void aFinishedJobNeverReturns() {
        JobAudit audit = withJob(PLAIN, Retention.NONE, false);
        deliver(audit, PLAIN, 1);
        audit.finished(deliver(audit, PLAIN, 1));
        assertFound(findings);
        deliver(audit, PLAIN, 1);
        assertFound(findings, "the queue repeats the finished job job/PLAIN");
    }

    @Test
    void aFailedJobMustBeRedrivenOnce() {
        JobAudit audit = withJob(POISON, Retention.NONE, false);
        deliver(audit, POISON, 1);
        assertDropped(audit);
        redrive(audit, 2);
        assertFound(audit.undone());
        assertFound(findings);
        redrive(audit, 3);
        assertFound(findings, "job job/POISON+ was redriven twice");
    }

    @Test
    void aRejectedJobMayExpireOnlyWithoutANamedTopic() {
        JobAudit builtIn = withJob(REJECTED, Retention.HELD, false);
        deliver(builtIn, REJECTED, 1);
        assertDropped(builtIn);
        builtIn.expired(TASKS, 1, CombinedPlan.RETENTION_MS);
        assertFound(builtIn.undone());

        JobAudit named = withJob(REJECTED, Retention.HELD, true);
        deliver(named, REJECTED, 1);
        named.expired(TASKS, 1, CombinedPlan.RETENTION_MS);
        assertDropped(named);
    }

    @Test
    void aLargeJobIsOwedWithAnyTopic() {
        assertDropped(withJob(LARGE, Retention.NONE, true));
        assertDropped(withJob(LARGE, Retention.NONE, false));
    }

    @Test
    void theFirstJobOfAPartitionIsOwedToo() {
        JobAudit audit = audit(Retention.NONE, false);
        audit.creating(TASKS);
        audit.written(PLAIN, TASKS, 0);
        deliver(audit, FIRST, 1);
        assertDropped(audit);
    }

    @Test
    void aTrimmedJobIsNotOwedAndMustNotReturn() {
        JobAudit audit = withJob(POISON, Retention.NONE, false);
        audit.trimming(TASKS, 2);
        assertFound(audit.undone());
        audit.redriveStarted();
        audit.erased(TASKS, 2);
        audit.redrivingBuiltIn(POISON, TASKS, 1);
        assertFound(findings);
        audit.redriveStarted();
        audit.redrivingBuiltIn(POISON, TASKS, 1);
        assertFound(findings, "a redrive finds the erased job job/POISON");
    }

    @Test
    void retentionMayDeleteAJobOnlyAfterItsDelayAndWithoutAHold() {
        JobAudit delayed = withJob(PLAIN, Retention.SHORTER_THAN_DELAY, false);
        delayed.expired(TASKS, 1, 70_000);
        assertFound(delayed.undone());
        delayed.expired(TASKS, 1, CombinedPlan.RETENTION_MS);
        assertDropped(delayed);

        JobAudit held = withJob(PLAIN, Retention.HELD, false);
        held.expired(TASKS, 1, 70_000);
        assertDropped(held);
    }

    @Test
    void aRecordMayVanishOnlyByATrimOrOnceItIsOld() {
        Deletions deletions = new Deletions(plan(Retention.HELD, false), audit(Retention.HELD, false), findings);
        for (int offset = 0; offset < 3; offset++) {
            deletions.written(new ShopWriter.Written(PLAIN, TASKS, offset, 100L * offset));
        }
        deletions.trimming(TASKS, 1);
        deletions.check(TASKS, 1, 200);
        deletions.check(TASKS, 2, 100 + CombinedPlan.RETENTION_MS);
        assertFound(findings);
        deletions.check(TASKS, 3, 100 + CombinedPlan.RETENTION_MS);
        assertFound(findings, "tasks-0 has deleted offset 2 after 900 ms");
    }

    private static CombinedPlan plan(Retention retention, boolean named) {
        return new CombinedPlan(Set.of(), 1, Store.BACKUPS, retention, named);
    }

    private JobAudit audit(Retention retention, boolean named) {
        return new JobAudit(plan(retention, named), findings);
    }

    /** Returns the audit of a queue that has done the job at offset 0, and has this one at offset 1. */
    private JobAudit withJob(String key, Retention retention, boolean named) {
        JobAudit audit = audit(retention, named);
        audit.creating(TASKS);
        audit.written(FIRST, TASKS, 0);
        audit.written(key, TASKS, 1);
        deliver(audit, FIRST, 0);
        return audit;
    }

    private static Delivery deliver(JobAudit audit, String key, long offset) {
        Delivery job = new Delivery(key, TASKS, offset, 1);
        audit.work(job);
        return job;
    }

    private static void redrive(JobAudit audit, long offset) {
        audit.redrivingBuiltIn(POISON, TASKS, 1);
        deliver(audit, JobKind.redriven(POISON), offset);
    }

    private static void assertDropped(JobAudit audit) {
        assertThat(audit.undone().violations()).singleElement().asString().startsWith("the queue has dropped job job/");
    }

    private static void assertFound(Findings found, String... violations) {
        assertThat(found.violations()).containsExactly(violations);
    }
}
