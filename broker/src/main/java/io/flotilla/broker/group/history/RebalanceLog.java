package io.flotilla.broker.group.history;

import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.wire.message.DescribeGroupHistoryResponse;
import io.flotilla.wire.message.DescribeGroupHistoryResponse.Rebalance;
import io.flotilla.wire.message.RebalanceCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last rebalances of the groups in one partition of {@code __consumer_offsets}. It counts in the groups' pool, but never refuses
 * anything: beyond its share, it forgets the groups that have been quiet longest. Runs on the partition's loop, except for {@link #counts}.
 */
public final class RebalanceLog {
    private static final int MAX_REBALANCES = 10;
    private static final int MAX_TEXT_LENGTH = 200;

    /** The logs of all 50 partitions together take less than a tenth of the pool. */
    private static final int POOL_SHARES = 512;

    private static final int HISTORY_BYTES = 288;
    private static final int REBALANCE_BYTES = 64;

    /** A member that leaves sooner is likely to be in a loop. The members that a deployment replaces are older. */
    private static final long SHORT_STAY_MS = Duration.ofMinutes(30).toMillis();

    /** A group that stays empty for this long is a job between two runs, not a member in a loop. */
    private static final long MIN_BREAK_MS = Duration.ofSeconds(30).toMillis();

    /**
     * A group's rebalances since the log has known it.
     *
     * @param repeated those in which a member left after a short stay and was replaced, or changed its subscription
     */
    public record Count(String groupId, String type, long all, long repeated) {}

    private static final class History {
        final List<Rebalance> recent = new ArrayList<>();
        final long sinceMs;
        String type = "";
        long all;
        long repeated;

        /** Departures after a short stay. They count as repeated once a member joins, unless the group took a break first. */
        int unreplaced;

        /** What the pool counts for it. */
        long bytes;

        History(long sinceMs) {
            this.sinceMs = sinceMs;
        }

        Rebalance last() {
            return recent.getLast();
        }
    }

    private final Clock clock;
    private final StateMemory memory;

    /** The group that rebalanced last comes last. No history is empty. */
    private final Map<String, History> histories = new LinkedHashMap<>();

    /** Has the keys of {@link #histories}. */
    private final Map<String, Count> counts = new ConcurrentHashMap<>();

    private long bytes;

    /** A group without a history has not rebalanced since this time. */
    private long completeSinceMs;

    public RebalanceLog(Clock clock, StateMemory memory) {
        this.clock = clock;
        this.memory = memory;
        this.completeSinceMs = clock.millis();
    }

    /** Adds a rebalance, which leaves the group with so many members. */
    public void add(String groupId, String type, Trigger trigger, int members) {
        History known = histories.remove(groupId);
        History history = known == null ? new History(completeSinceMs) : known;
        histories.put(groupId, history);
        history.type = type;
        history.all++;
        append(groupId, history, trigger, members);
    }

    /**
     * Notes that a member departed during the latest rebalance of a classic group. It replaces a join that began the rebalance, because a
     * crashed client often returns before its old session expires.
     */
    public void amend(String groupId, Trigger trigger, int members) {
        History history = histories.get(groupId);
        if (history == null) {
            return;
        }
        RebalanceCause first = RebalanceCause.of(history.last().cause());
        if (first == RebalanceCause.JOINED || first == RebalanceCause.REJOINED) {
            history.recent.removeLast();
        }
        append(groupId, history, trigger, members);
    }

    /** Returns a response with the group's rebalances. */
    public DescribeGroupHistoryResponse.Builder describe(String groupId) {
        History history = histories.getOrDefault(groupId, new History(completeSinceMs));
        return DescribeGroupHistoryResponse.builder()
                .nowMs(clock.millis())
                .watchedSinceMs(history.sinceMs)
                .rebalanceCount(history.all)
                .rebalances(List.copyOf(history.recent));
    }

    /** Any thread may call it. */
    public List<Count> counts() {
        return List.copyOf(counts.values());
    }

    /** Frees the history of a deleted group. */
    public void forget(String groupId) {
        History history = histories.remove(groupId);
        if (history != null) {
            counts.remove(groupId);
            resize(history, 0);
        }
    }

    /** Frees everything. */
    public void close() {
        List.copyOf(histories.keySet()).forEach(this::forget);
    }

    private void append(String groupId, History history, Trigger trigger, int members) {
        long now = clock.millis();
        Trigger.Member member = trigger.member();
        countRepeats(history, trigger, members, now);
        if (history.recent.size() == MAX_REBALANCES) {
            history.recent.remove(0);
        }
        history.recent.add(Rebalance.builder()
                .timeMs(now)
                .cause(trigger.cause().name())
                .memberId(shortened(member.id()))
                .clientId(shortened(member.client().id()))
                .clientHost(member.client().host())
                .reason(shortened(trigger.reason()))
                .joinedMs(member.joinedMs())
                .pollIntervalMs(member.pollIntervalMs())
                .members(members)
                .build());
        counts.put(groupId, new Count(groupId, history.type, history.all, history.repeated));
        resize(history, HISTORY_BYTES + HeapSize.of(groupId) + HeapSize.of(history.recent, RebalanceLog::heapBytes));
        while (bytes > memory.limitBytes() / POOL_SHARES && histories.size() > 1) {
            Map.Entry<String, History> quietest =
                    histories.entrySet().iterator().next();
            completeSinceMs =
                    Math.max(completeSinceMs, quietest.getValue().last().timeMs());
            forget(quietest.getKey());
        }
    }

    private static void countRepeats(History history, Trigger trigger, int members, long now) {
        RebalanceCause cause = trigger.cause();
        if (!history.recent.isEmpty()) {
            Rebalance last = history.last();
            if (last.members() == 0 && now - last.timeMs() >= MIN_BREAK_MS) {
                history.unreplaced = 0;
            }
            // A member that joins during a rebalance shows only in the group's size.
            if (members + (cause.isDeparture() ? 1 : 0) > last.members()) {
                history.repeated += history.unreplaced;
                history.unreplaced = 0;
            }
        }
        boolean leftEarly = cause.isDeparture() && now - trigger.member().joinedMs() < SHORT_STAY_MS;
        if (cause == RebalanceCause.SUBSCRIPTION || (leftEarly && cause == RebalanceCause.POLL_INTERVAL)) {
            history.repeated++;
        } else if (leftEarly) {
            history.unreplaced++;
        }
    }

    private void resize(History history, long newBytes) {
        memory.pool().add(newBytes - history.bytes);
        bytes += newBytes - history.bytes;
        history.bytes = newBytes;
    }

    private static long heapBytes(Rebalance rebalance) {
        return REBALANCE_BYTES
                + HeapSize.of(rebalance.memberId())
                + HeapSize.of(rebalance.clientId())
                + HeapSize.of(rebalance.clientHost())
                + HeapSize.of(rebalance.reason());
    }

    private static String shortened(String text) {
        if (text.length() <= MAX_TEXT_LENGTH) {
            return text;
        }
        boolean splitsPair = Character.isLowSurrogate(text.charAt(MAX_TEXT_LENGTH));
        return text.substring(0, splitsPair ? MAX_TEXT_LENGTH - 1 : MAX_TEXT_LENGTH) + "...";
    }
}
