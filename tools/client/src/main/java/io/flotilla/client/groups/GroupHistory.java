package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.DescribeGroupHistoryRequest;
import io.flotilla.wire.message.DescribeGroupHistoryResponse;
import io.flotilla.wire.message.RebalanceCause;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a group's coordinator has seen of its rebalances and commits. Times are in milliseconds since the epoch, by the coordinator's
 * clock.
 *
 * @param watchedSinceMs the coordinator knows of no earlier rebalance
 * @param count the rebalances since then
 * @param rebalances the last ten, oldest first
 * @param emptySinceMs when the last member left; 0 if the group has members, or never had any
 * @param commitIntervalMs between the last two commits of one partition; 0 if unknown
 * @param commits each partition's last commit, which may have repeated the offset
 */
@NullMarked
public record GroupHistory(
        long nowMs,
        long watchedSinceMs,
        long count,
        List<Rebalance> rebalances,
        long emptySinceMs,
        long commitIntervalMs,
        Map<TopicPartition, Commit> commits) {
    /** A commit that moved the offset forward by {@code advance}, {@code intervalMs} after the previous one. Unknown figures are 0. */
    public record Commit(long timeMs, long advance, long intervalMs) {
        public static final Commit UNKNOWN = new Commit(0, 0, 0);
    }

    /**
     * One rebalance. Its texts are users' text.
     *
     * @param memberId empty if no member caused it, like the client id and the host
     * @param reason the client's own or the coordinator's; may be empty
     * @param joinedMs when the member joined; 0 if before the coordinator took over
     * @param pollIntervalMs the member's {@code max.poll.interval.ms}; 0 if it has none
     * @param members how many the group had afterwards
     */
    public record Rebalance(
            long timeMs,
            RebalanceCause cause,
            String memberId,
            String clientId,
            String host,
            String reason,
            long joinedMs,
            int pollIntervalMs,
            int members) {
        /** Returns a text such as {@code billing-7 (10.0.0.4)}. */
        public String client() {
            return memberId.isEmpty() ? "" : Group.Member.name(clientId, host);
        }

        /** Returns what happened, as a clause without the reason. */
        public String event() {
            return switch (cause) {
                case JOINED -> client() + " joined";
                case LEFT -> client() + " left";
                case POLL_INTERVAL -> client() + " missed its poll interval";
                case SESSION_EXPIRED -> client() + " let its session expire";
                case SUBSCRIPTION -> client() + " changed its subscription";
                case REJOINED -> client() + " asked for a rebalance";
                case TOPICS -> "the subscribed topics changed";
                case PAUSED -> "the group was paused";
                case RESUMED -> "the group was resumed";
                case OTHER -> "the coordinator asked for a new assignment";
            };
        }
    }

    /** Asks the coordinator; empty if it runs Kafka. Failures are {@link ClientException}s. */
    public static Optional<GroupHistory> of(KafkaClient client, String group) {
        return client.brokers().askCoordinator(group, coordinator -> {
            DescribeGroupHistoryResponse response;
            try {
                response = client.call(coordinator, new DescribeGroupHistoryRequest(group));
            } catch (ClientException e) {
                if (!e.retriable() || e.isTimeout()) {
                    throw e;
                }
                // A broker that lacks the request closes the connection. One that has stopped also fails the next.
                client.connection(coordinator);
                return Optional.empty();
            }
            client.check(response.errorCode(), "describing group " + group, null, Operation.DESCRIBE.onGroup(group));
            return Optional.of(of(response));
        });
    }

    private static GroupHistory of(DescribeGroupHistoryResponse response) {
        Map<TopicPartition, Commit> commits = new HashMap<>();
        response.commits()
                .forEach(topic -> topic.partitions()
                        .forEach(each -> commits.put(
                                new TopicPartition(topic.name(), each.partition()),
                                new Commit(each.timeMs(), each.advance(), each.intervalMs()))));
        List<Rebalance> rebalances = response.rebalances().stream()
                .map(each -> new Rebalance(
                        each.timeMs(),
                        RebalanceCause.of(each.cause()),
                        each.memberId(),
                        each.clientId(),
                        each.clientHost().replaceFirst("^/", ""),
                        each.reason(),
                        each.joinedMs(),
                        each.pollIntervalMs(),
                        each.members()))
                .toList();
        return new GroupHistory(
                response.nowMs(),
                response.watchedSinceMs(),
                response.rebalanceCount(),
                rebalances,
                response.emptySinceMs(),
                response.commitIntervalMs(),
                commits);
    }

    /** Returns the time of the group's last commit; 0 if it has none. */
    public long lastCommitMs() {
        return commits.values().stream().map(Commit::timeMs).reduce(0L, Long::max);
    }

    public Optional<Rebalance> last() {
        return rebalances.stream().reduce((earlier, later) -> later);
    }

    /** Returns how long ago a time was, such as {@code 3 min}. */
    public String since(long timeMs) {
        return Amounts.duration(Duration.ofMillis(Math.max(0, nowMs - timeMs)));
    }

    /** Returns how often the group rebalanced while the coordinator watched, and why it last did. */
    public String summary() {
        String period = " in the " + since(watchedSinceMs) + " that the coordinator has watched.";
        return last().map(last -> "%s%s The last was %s ago: %s."
                        .formatted(Amounts.count(count, "rebalance"), period, since(last.timeMs()), last.event()))
                .orElse("No rebalance" + period);
    }
}
