package io.flotilla.client.explain.group;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.BlockedQueue;
import io.flotilla.client.explain.group.Conditions.OpenTransaction;
import io.flotilla.client.explain.group.Conditions.Throttle;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.groups.GroupHistory.Rebalance;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.queues.Backlog;
import io.flotilla.client.queues.QueueStatus;
import io.flotilla.wire.message.RebalanceCause;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/** A group on the topic orders, as functions of the second. Sampling starts at second 0, and the past has negative seconds. */
final class Scene {
    static final long DAY = 86_400;
    private static final long EPOCH_MS = 1_000_000_000_000L;

    /** {@code commit} gives the second of the last commit, and {@code read} the offset that a commit in that second had. */
    private record Partition(
            String member, LongUnaryOperator end, LongUnaryOperator read, LongUnaryOperator commit, long ageSeconds) {}

    String id = "billing";
    GroupType type = GroupType.CLASSIC;
    long seconds = 11;
    long watchedSince = -10 * DAY;
    long commitInterval = 1;
    long earlierRebalances;
    boolean olderRelease;
    long deadLetters;
    long rejected;
    boolean paused;
    boolean uncommitted;
    Backlog backlog = Backlog.UNKNOWN;
    final List<TopicPartition> leaderless = new ArrayList<>();
    final List<OpenTransaction> transactions = new ArrayList<>();
    final List<Throttle> throttles = new ArrayList<>();
    final List<BlockedQueue> blocked = new ArrayList<>();
    private final List<Partition> partitions = new ArrayList<>();
    private final List<Rebalance> rebalances = new ArrayList<>();

    static TopicPartition orders(int partition) {
        return new TopicPartition("orders", partition);
    }

    Scene with(Consumer<Scene> change) {
        change.accept(this);
        return this;
    }

    /** Adds a partition with rates per second. Its member, unless empty, commits every {@code interval} seconds, once at {@code phase}. */
    Scene flowing(String member, long writeRate, long readRate, long lag, long age, long interval, long phase) {
        commitInterval = interval;
        partitions.add(new Partition(
                member,
                second -> 100_000 + lag + writeRate * second,
                second -> 100_000 + readRate * second,
                second -> second - Math.floorMod(second - phase, interval),
                age));
        return this;
    }

    Scene healthy(String member) {
        return flowing(member, 10, 10, 0, 0, 1, 0);
    }

    /** Adds a partition that stays at offset 880 since its last commit. */
    Scene still(String member, long lag, long age, long lastCommit) {
        partitions.add(new Partition(member, second -> 880 + lag, second -> 880, second -> lastCommit, age));
        return this;
    }

    Scene rebalance(long second, RebalanceCause cause, String member, long joined, int members) {
        rebalances.add(
                new Rebalance(millis(second), cause, member, "app", "10.0.0.4", "", millis(joined), 300_000, members));
        return this;
    }

    /** Adds three runs of one member, the last of which ends at {@code end}. */
    Scene runs(RebalanceCause departure, long stay, long period, long end, int others) {
        for (int run = 2; run >= 0; run--) {
            long left = end - run * period;
            rebalance(left - stay, RebalanceCause.JOINED, "m" + run, left - stay, others + 1);
            rebalance(left, departure, "m" + run, left - stay, others);
        }
        return this;
    }

    GroupExplanation explain() {
        Samples samples = Samples.NONE;
        for (long second = 0; second <= seconds; second++) {
            Group group = group(second);
            samples = samples.plus(
                    new Samples.Sample(1_000 * second, group, olderRelease ? null : history(second, group)));
        }
        Map<String, Long> retentionMs = Map.of("orders", 3_600_000L);
        return GroupExplainer.explain(
                samples,
                new Conditions(
                        paused,
                        leaderless,
                        transactions,
                        throttles,
                        retentionMs,
                        new QueueStatus(blocked, deadLetters, rejected, false),
                        backlog,
                        Losses.FROM_OFFSETS,
                        List.of()));
    }

    private Group group(long second) {
        List<Group.Progress> progress = new ArrayList<>();
        for (Partition partition : partitions) {
            TopicPartition name = orders(progress.size());
            long offset = partition.read().applyAsLong(partition.commit().applyAsLong(second));
            long end = partition.end().applyAsLong(second);
            long sinceCommit = second - partition.commit().applyAsLong(second);
            Long ageMs =
                    end == offset ? null : 1_000 * (partition.ageSeconds() > 0 ? partition.ageSeconds() : sinceCommit);
            List<Group.Member> members = partition.member().isEmpty()
                    ? List.of()
                    : List.of(new Group.Member(
                            partition.member(), null, partition.member(), "/10.0.0.4", List.of(), List.of()));
            progress.add(
                    leaderless.contains(name)
                            ? new Group.Progress(name, offset, null, null, null, null, null, null, members)
                            : new Group.Progress(
                                    name,
                                    uncommitted ? null : offset,
                                    offset,
                                    0L,
                                    end,
                                    end,
                                    end - offset,
                                    ageMs,
                                    members));
        }
        List<Group.Member> members = progress.stream()
                .flatMap(each -> each.members().stream())
                .distinct()
                .toList();
        return new Group(id, type, "Stable", "consumer", members, progress);
    }

    private GroupHistory history(long second, Group group) {
        Map<TopicPartition, GroupHistory.Commit> commits = new HashMap<>();
        for (Partition partition : partitions) {
            long last = partition.commit().applyAsLong(second);
            long previous = partition.commit().applyAsLong(last - 1);
            long advance = partition.read().applyAsLong(last) - partition.read().applyAsLong(previous);
            commits.put(
                    orders(commits.size()), new GroupHistory.Commit(millis(last), advance, 1_000 * (last - previous)));
        }
        boolean emptied = group.members().isEmpty() && !rebalances.isEmpty();
        return new GroupHistory(
                millis(second),
                millis(watchedSince),
                earlierRebalances + rebalances.size(),
                rebalances.subList(Math.max(0, rebalances.size() - 10), rebalances.size()),
                emptied ? rebalances.get(rebalances.size() - 1).timeMs() : 0,
                1_000 * commitInterval,
                commits);
    }

    private static long millis(long second) {
        return EPOCH_MS + 1_000 * second;
    }
}
