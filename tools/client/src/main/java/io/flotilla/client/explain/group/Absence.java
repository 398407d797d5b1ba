package io.flotilla.client.explain.group;

import static io.flotilla.client.explain.group.CauseBuilder.time;

import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.groups.GroupHistory.Rebalance;
import io.flotilla.wire.message.RebalanceCause;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Tells a group whose members have stopped from one that needs none, and from a job between two runs. */
record Absence(Group group, @Nullable GroupHistory history) {
    private static final long MAX_COMMIT_INTERVAL_MS = Duration.ofMinutes(15).toMillis();
    private static final long LONG_BREAK_MS = Duration.ofHours(1).toMillis();

    /** Whether consumers that assign their own partitions, such as Flink's, commit at their usual pace. One commit may be a seek. */
    boolean stillCommits() {
        if (history == null || history.commitIntervalMs() == 0) {
            return false;
        }
        long intervalMs = history.commitIntervalMs();
        return intervalMs <= MAX_COMMIT_INTERVAL_MS
                && history.lastCommitMs() - intervalMs > history.emptySinceMs()
                && history.nowMs() - history.lastCommitMs() < 2 * intervalMs + Samples.WINDOW_MS;
    }

    /** Whether it read everything and closed, and has returned from such breaks before. */
    boolean isBetweenRuns() {
        if (history == null
                || history.last()
                        .filter(last -> last.cause() == RebalanceCause.LEFT)
                        .isEmpty()) {
            return false;
        }
        long awayMs = history.nowMs() - history.emptySinceMs();
        List<Long> breaks = breaksMs(history);
        long longestMs = breaks.stream().reduce(0L, Long::max);
        Long ageMs = group.ageMs();
        // A job does not wait for the records that arrive while it runs.
        boolean hadFinished = group.lag() != null && (ageMs == null || ageMs <= awayMs + longestMs / 10);
        boolean hasSchedule = longestMs >= (breaks.size() >= 2 ? Samples.WINDOW_MS : LONG_BREAK_MS);
        return hadFinished && hasSchedule && awayMs <= longestMs * 3 / 2;
    }

    /** Whether it has been empty for longer than a member that loops would stay away. */
    boolean outlasts(Churn churn) {
        GroupHistory known = churn.history();
        long longestMs = breaksMs(known).stream().reduce(0L, Long::max);
        return known.nowMs() - known.emptySinceMs() > Math.max(Samples.WINDOW_MS, 2 * longestMs);
    }

    /** Whether nobody has used it for so long that more samples would show nothing. */
    boolean isAbandoned() {
        return history != null
                && history.nowMs() - Math.max(history.emptySinceMs(), history.lastCommitMs()) > 60_000
                && !stillCommits();
    }

    private static List<Long> breaksMs(GroupHistory history) {
        List<Rebalance> all = history.rebalances();
        return IntStream.range(1, all.size())
                .filter(i -> all.get(i - 1).members() == 0)
                .mapToObj(i -> all.get(i).timeMs() - all.get(i - 1).timeMs())
                .toList();
    }

    /** A seek that creates a share group counts as its first assignment. */
    private static boolean hadMembers(GroupHistory history) {
        return history.emptySinceMs() > 0
                && (history.count() == 0
                        || history.rebalances().stream()
                                .anyMatch(each -> !each.memberId().isEmpty()));
    }

    Cause cause() {
        CauseBuilder cause = new CauseBuilder(Kind.NO_MEMBERS);
        Long emptyMs = history != null && hadMembers(history) ? history.nowMs() - history.emptySinceMs() : null;
        if (history == null) {
            cause.say("It has no members and committed nothing new, so its consumers have probably stopped.");
        } else if (emptyMs == null) {
            cause.say("It has no members, and probably no consumer commits for it.");
            if (history.lastCommitMs() > 0) {
                cause.say("Its last commit was " + history.since(history.lastCommitMs()) + " ago.");
            }
        } else {
            cause.say("It has no members. The last one left " + time(emptyMs) + " ago.");
        }
        return cause.say("Start its consumers, unless it is a job that waits for its next run.")
                .step("See what waits", "group describe", group.id())
                .detail("emptyMs", emptyMs)
                .build();
    }
}
