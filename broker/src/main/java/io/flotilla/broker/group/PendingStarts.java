package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.offsets.PartitionStart;
import io.flotilla.broker.group.offsets.Positions;
import io.flotilla.broker.group.offsets.TopicStart;
import io.flotilla.broker.internaltopic.LogBounds.Bounds;
import io.flotilla.broker.internaltopic.LogBounds.LogUntil;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Asks the leaders what partitions held when groups began to read them, until they have answered. Also asks the metadata leader whether
 * subscribed topics are really missing. Lives on the coordinator's loop.
 */
@NullMarked
final class PendingStarts {
    /** How long consumers wait for a pending start. It covers an election, and a partition that stays down must not stop the others. */
    private static final long MAX_WAIT_MS = 3_000;

    private static final long ANSWER_TIMEOUT_MS = 1_000;
    private static final long RETRY_WHILE_AWAITED_MS = 50;
    private static final long RETRY_MS = 1_000;

    private final GroupContext context;
    private final GroupFacts facts;
    private final StartTable table;
    private final GroupPlugins plugins;
    private final Function<String, List<MachineRecord>> beginAfterRefresh;

    /** The groups whose questions are scheduled or under way. A group is part of one round at a time. */
    private final Set<String> asking = new HashSet<>();

    /** @param beginAfterRefresh returns the records that begin a group's topics, the missing ones included */
    PendingStarts(
            GroupContext context,
            GroupFacts facts,
            StartTable table,
            GroupPlugins plugins,
            Function<String, List<MachineRecord>> beginAfterRefresh) {
        this.context = context;
        this.facts = facts;
        this.table = table;
        this.plugins = plugins;
        this.beginAfterRefresh = beginAfterRefresh;
    }

    /** Whether consumers still wait for the pending partitions of this start. The clock may have been set back. */
    static boolean isAwaited(TopicStart start, long nowMs) {
        return Math.abs(nowMs - start.changedMs()) < MAX_WAIT_MS;
    }

    boolean isAsking(String groupId) {
        return asking.contains(groupId);
    }

    boolean isNeeded(String groupId) {
        MetadataImage image = context.metadata().get();
        Map<String, TopicStart> starts = table.topics(groupId);
        return starts.values().stream().anyMatch(start -> !start.pending().isEmpty())
                || facts.subscribedTopics(groupId).stream()
                        .anyMatch(name -> image.topic(name) == null && !starts.containsKey(name));
    }

    /** Starts a round after the running command, whose records it needs. */
    void askSoon(Collection<String> groupIds) {
        List<String> round = groupIds.stream().filter(asking::add).toList();
        if (!round.isEmpty()) {
            context.timers().schedule(new Object(), 0, () -> next(round, 0));
        }
    }

    private Outcome<?> next(List<String> previous, int rounds) {
        previous.forEach(asking::remove);
        List<String> round = previous.stream().filter(this::isNeeded).toList();
        asking.addAll(round);
        if (!round.isEmpty()) {
            long delayMs = Math.min(RETRY_MS, RETRY_WHILE_AWAITED_MS * rounds);
            context.timers().schedule(new Object(), delayMs, () -> ask(round, rounds));
        }
        return Outcome.read(null);
    }

    private Outcome<?> ask(List<String> round, int rounds) {
        Set<LogUntil> questions = new LinkedHashSet<>();
        round.forEach(groupId -> table.topics(groupId)
                .values()
                .forEach(start -> questions.addAll(questions(start).values())));
        Map<LogUntil, Bounds> answers = new ConcurrentHashMap<>();
        // A share group's reset policy may also have changed a moment ago.
        CompletableFuture<Void> refreshed = plugins.refreshed().get();
        var both = CompletableFuture.allOf(refreshed, plugins.logs().ask(questions, answers));
        context.timers().whenDone(both, ANSWER_TIMEOUT_MS, () -> {
            List<MachineRecord> records = new ArrayList<>();
            for (String groupId : round) {
                records.addAll(resolve(groupId, answers));
                if (refreshed.state() == CompletableFuture.State.SUCCESS) {
                    records.addAll(beginAfterRefresh.apply(groupId));
                }
            }
            context.timers().schedule(new Object(), 0, () -> next(round, rounds + 1));
            return Outcome.ofMany(records, null);
        });
        return Outcome.read(null);
    }

    private List<MachineRecord> resolve(String groupId, Map<LogUntil, Bounds> answers) {
        GroupType type = context.ids().typeOf(groupId);
        boolean resetsToEnd = type != null && type.resetsToEnd(groupId);
        List<MachineRecord> records = new ArrayList<>();
        new TreeMap<>(table.topics(groupId)).forEach((topic, start) -> {
            Map<Integer, PartitionStart> known = new HashMap<>();
            questions(start).forEach((partition, question) -> {
                Bounds log = answers.get(question);
                if (log != null) {
                    known.put(partition, Positions.start(log, resetsToEnd));
                }
            });
            if (context.metadata().get().isDeleted(start.topicId())) {
                records.addAll(table.put(groupId, topic, null));
            } else if (!known.isEmpty()) {
                records.addAll(table.put(groupId, topic, start.with(known, start.changedMs())));
            }
        });
        return records;
    }

    private static Map<Integer, LogUntil> questions(TopicStart start) {
        Map<Integer, LogUntil> questions = new TreeMap<>();
        start.pending()
                .forEach((partition, pending) -> questions.put(
                        partition, new LogUntil(new PartitionId(start.topicId(), partition), pending.term())));
        return questions;
    }
}
