package io.flotilla.client.explain.group;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** How a group moved in one partition during the samples. It has at least one point, oldest first. */
record Track(List<Point> points) {
    /**
     * The partition in one sample.
     *
     * @param commitMs the last commit, by the coordinator's clock; 0 if unknown
     */
    record Point(long atMs, Group.Progress progress, long end, long lag, long commitMs) {
        /** Empty if the lag is unknown. */
        static Optional<Point> of(Samples.Sample sample, Group.Progress progress) {
            Long end = progress.end();
            Long lag = progress.lag();
            GroupHistory history = sample.history();
            long commitMs = history == null ? 0 : history.commitsMs().getOrDefault(progress.partition(), 0L);
            return end == null || lag == null
                    ? Optional.empty()
                    : Optional.of(new Point(sample.atMs(), progress, end, lag, commitMs));
        }

        long position() {
            return end - lag;
        }
    }

    Point first() {
        return points.get(0);
    }

    Point last() {
        return points.get(points.size() - 1);
    }

    TopicPartition partition() {
        return last().progress().partition();
    }

    /** The first unread offset. A share group finishes records out of order, so its position only counts them. */
    long position() {
        return last().position();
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
                        && !isOvertaken(points.get(i).progress()))
                .count();
    }

    private static boolean isOvertaken(Group.Progress progress) {
        Long offset = progress.offset();
        Long start = progress.start();
        return offset != null && start != null && offset < start;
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
        long betweenCommits = last().commitMs() - first().commitMs();
        boolean exact = betweenCommits > spanMs() / 3 && betweenCommits < 3 * spanMs();
        long read = advances() == 0 ? 0 : Math.max(0, position() - first().position());
        return read * 1000.0 / Math.max(1, exact ? betweenCommits : spanMs());
    }
}
