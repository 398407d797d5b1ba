package io.flotilla.client.explain.group;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.groups.GroupHistory.Commit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** How a group moved in one partition during the samples. It has at least one point, oldest first. */
record Track(List<Point> points) {
    /** A member that takes longer from one commit to the next misses the default poll interval. */
    static final long MAX_MEMBER_SILENCE_MS = 300_000;

    /**
     * The partition in one sample.
     *
     * @param silentMs since its last commit
     * @param onSchedule whether the last two commits came after the last rebalance, and the next one is not overdue
     */
    record Point(
            long atMs, Group.Progress progress, long end, long lag, Commit commit, long silentMs, boolean onSchedule) {
        /** Empty if the lag is unknown. */
        static Optional<Point> of(Samples.Sample sample, Group.Progress progress) {
            Long end = progress.end();
            Long lag = progress.lag();
            GroupHistory history = sample.history();
            if (end == null || lag == null) {
                return Optional.empty();
            }
            Commit commit = history == null
                    ? Commit.UNKNOWN
                    : history.commits().getOrDefault(progress.partition(), Commit.UNKNOWN);
            long silentMs = history == null ? 0 : history.nowMs() - commit.timeMs();
            boolean onSchedule = history != null
                    && commit.intervalMs() > 0
                    && history.last().stream().allMatch(last -> last.timeMs() <= commit.timeMs() - commit.intervalMs())
                    && silentMs < 2 * commit.intervalMs() + Samples.WINDOW_MS
                    && (progress.members().isEmpty() || silentMs < MAX_MEMBER_SILENCE_MS);
            return Optional.of(new Point(sample.atMs(), progress, end, lag, commit, silentMs, onSchedule));
        }

        long position() {
            return end - lag;
        }
    }

    Point first() {
        return points.get(0);
    }

    Point last() {
        return points.getLast();
    }

    TopicPartition partition() {
        return last().progress().partition();
    }

    /** The first unread offset. A share group finishes records out of order, so its position only counts them. */
    long position() {
        return last().position();
    }

    /** The lowest offset that the application may be working on. Without a commit, that is the log's start. */
    long earliestPending() {
        Long start = last().progress().start();
        return last().progress().offset() == null && start != null ? start : position();
    }

    long lag() {
        return last().lag();
    }

    /** Of the first unread record; 0 if unknown. */
    long ageMs() {
        return Objects.requireNonNullElse(last().progress().ageMs(), 0L);
    }

    long spanMs() {
        return last().atMs() - first().atMs();
    }

    /** Its latest reader. A rebalance may hide that in the last sample. */
    Optional<Group.Member> member() {
        return points.stream()
                .flatMap(point -> point.progress().members().stream().limit(1))
                .reduce((earlier, later) -> later);
    }

    String memberId() {
        return member().map(Group.Member::id).orElse("");
    }

    /** Whether it advances on a schedule too slow for the samples, so that only its last two commits show its pace. */
    boolean advancesRarely() {
        return last().onSchedule()
                && last().commit().advance() > 0
                && points.stream().map(Point::commit).distinct().count() <= 2;
    }

    /** Whether its last commit left records that had already waited for some time. */
    boolean wasBehindAtCommit() {
        return ageMs() - last().silentMs() > Samples.WINDOW_MS && lagAtCommit() > 0;
    }

    double lagAtCommit() {
        return Math.max(0, lag() - writeRate() * last().silentMs() / 1000);
    }

    /** Whether the group has read all that the partition had at the first sample. */
    boolean keepsUp() {
        return position() >= first().end();
    }

    /** Whether it has also read records that arrived since. */
    boolean readsNewRecords() {
        return position() > first().end();
    }

    /** How often the group advanced between two samples. Retention moves the position too, but not the offset. */
    long advances() {
        return IntStream.range(1, points.size())
                .filter(i -> points.get(i).position() > points.get(i - 1).position()
                        && points.get(i).progress().deletedUnread() == 0)
                .count();
    }

    /** Whether records waited in all samples, and the group read none of them. */
    boolean standsStill() {
        return spanMs() >= Samples.WINDOW_MS && !keepsUp() && position() == first().position();
    }

    long arrived() {
        return Math.max(0, last().end() - first().end());
    }

    double writeRate() {
        return arrived() * 1000.0 / Math.max(1, spanMs());
    }

    /** Records per second. The times of the commits are more exact than those of the samples, unless the first is from before a break. */
    double readRate() {
        if (advancesRarely()) {
            return last().commit().advance() * 1000.0 / Math.max(last().commit().intervalMs(), last().silentMs());
        }
        long betweenCommits = last().commit().timeMs() - first().commit().timeMs();
        boolean exact = betweenCommits > spanMs() / 3 && betweenCommits < 3 * spanMs();
        long read = advances() == 0 ? 0 : Math.max(0, position() - first().position());
        return read * 1000.0 / Math.max(1, exact ? betweenCommits : spanMs());
    }
}
