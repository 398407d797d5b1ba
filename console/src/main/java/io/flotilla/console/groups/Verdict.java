package io.flotilla.console.groups;

import io.flotilla.client.explain.group.GroupExplanation;
import io.flotilla.client.explain.group.GroupObserver;
import io.flotilla.client.explain.group.Samples;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.queues.Backlog;
import io.flotilla.console.web.Visit;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The explanation on a group's page. Each reload of the page adds a sample, so no request waits.
 *
 * @param history null if the coordinator runs an older release
 */
@NullMarked
public record Verdict(
        GroupExplanation explanation,
        Backlog backlog,
        @Nullable GroupHistory history) {
    private static final Duration MAX_AGE = Duration.ofDays(1);

    /** The session's cache drops it when the heap is short, and after an action such as a seek. */
    private static final class Kept {
        volatile Samples samples = Samples.NONE;
    }

    static Verdict observe(Visit visit, Group group) {
        Kept kept = visit.memory().cached("samples of " + group.id(), Kept.class, MAX_AGE, Kept::new);
        GroupObserver.Result result = new GroupObserver(visit.client()).observe(kept.samples, group);
        kept.samples = result.samples();
        return new Verdict(
                result.explanation(), result.backlog(), result.samples().last().history());
    }

    public String tone() {
        return !explanation.causes().isEmpty() ? "warn" : explanation.keepsUp() ? "ok" : "";
    }
}
