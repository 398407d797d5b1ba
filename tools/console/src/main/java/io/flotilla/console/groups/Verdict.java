package io.flotilla.console.groups;

import io.flotilla.client.explain.group.GroupExplanation;
import io.flotilla.client.explain.group.GroupObserver;
import io.flotilla.client.explain.group.Losses;
import io.flotilla.client.explain.group.Samples;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.queues.Backlog;
import io.flotilla.client.queues.DeadLetterCount;
import io.flotilla.client.queues.QueueStatus;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Visit;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A group's explanation and recent lag. A session's pages share it, and each reload adds a sample, so no request waits. */
@NullMarked
public record Verdict(GroupExplanation explanation, Backlog backlog, QueueStatus queue, Samples samples, Trend trend) {
    private static final Duration MAX_AGE = Duration.ofDays(1);
    private static final int MAX_GROUPS = 2 * Paging.SIZE;
    private static final long REUSE_MS = 15_000;

    /** The session's cache drops it when the heap is short, and after an action such as a seek. */
    private static final class Kept {
        /** The least recently sampled comes first. */
        private final Map<String, Verdict> byGroup = new LinkedHashMap<>();

        static Kept of(Visit visit) {
            return visit.memory().cached("verdicts", Kept.class, MAX_AGE, Kept::new);
        }

        synchronized @Nullable Verdict get(String id) {
            return byGroup.get(id);
        }

        synchronized void put(String id, Verdict verdict) {
            byGroup.remove(id);
            byGroup.put(id, verdict);
            if (byGroup.size() > MAX_GROUPS) {
                byGroup.remove(byGroup.keySet().iterator().next());
            }
        }
    }

    static Verdict observe(Visit visit, Group group, Losses losses, QueueStatus queue) {
        Kept kept = Kept.of(visit);
        Verdict last = kept.get(group.id());
        GroupObserver.Result result = new GroupObserver(visit.client())
                .observe(last == null ? Samples.NONE : last.samples(), group, losses, queue);
        Trend trend = last == null ? Trend.NONE : last.trend();
        Long lag = group.lag();
        // A sum that lacks partitions would look like progress.
        if (lag != null && !group.lacksEnds()) {
            trend = trend.plus(new Trend.Sample(result.samples().last().atMs(), lag));
        }
        Verdict verdict = new Verdict(result.explanation(), result.backlog(), queue, result.samples(), trend);
        kept.put(group.id(), verdict);
        return verdict;
    }

    /** Samples a group less often while it does not change. Returns null if its coordinator fails, so that the other groups still show. */
    public static @Nullable Verdict forList(Visit visit, Group group) {
        Verdict last = Kept.of(visit).get(group.id());
        QueueStatus queue = QueueReports.status(visit, group, DeadLetterCount.UNKNOWN);
        boolean reusable = last != null
                && last.queue().equals(queue)
                && last.explanation().isFinal()
                && last.group().members().equals(group.members())
                && Objects.equals(last.group().lag(), group.lag())
                && TimeUnit.NANOSECONDS.toMillis(System.nanoTime())
                                - last.samples().last().atMs()
                        < REUSE_MS;
        return reusable
                ? last
                : Part.load(() -> observe(visit, group, Losses.FROM_OFFSETS, queue))
                        .found();
    }

    public Group group() {
        return samples.last().group();
    }

    /** Null if the coordinator runs an older release. */
    public @Nullable GroupHistory history() {
        return samples.last().history();
    }

    public String tone() {
        return !explanation.causes().isEmpty() ? "warn" : explanation.keepsUp() ? "ok" : "";
    }
}
