package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.classic.GroupState;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.TopicStart;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.internaltopic.LogBounds.Bounds;
import io.flotilla.broker.internaltopic.LogBounds.LogUntil;
import io.flotilla.broker.internaltopic.PositionTerm;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Walks all groups to forget what is no longer wanted: expired offsets, offsets of deleted topics, and groups that have
 * neither members nor offsets.
 */
final class Retention {
    private static final String CHECK = "retention";
    private static final String WATCH = "memory for kept offsets";
    private static final long WATCH_INTERVAL_MS = 2_000;
    private static final long ANSWER_TIMEOUT_MS = 5_000;

    private final GroupContext context;
    private final Offsets offsets;
    private final OffsetExpiry expiry;
    private final StartTable starts;
    private final Beginnings beginnings;
    private final LogBounds logs;
    private final GroupWalks walks;

    Retention(Offsets offsets, OffsetExpiry expiry, Beginnings beginnings, LogBounds logs, GroupWalks walks) {
        this.context = expiry.context();
        this.offsets = offsets;
        this.expiry = expiry;
        this.starts = expiry.table();
        this.beginnings = beginnings;
        this.logs = logs;
        this.walks = walks;
    }

    /** Begins the regular checks. */
    void start() {
        context.timers().schedule(CHECK, expiry.settings().offsetsCheckIntervalMs(), () -> {
            starts.catchUp(walks);
            expire();
            start();
            return Outcome.read(null);
        });
    }

    /** The first walk removes what it can, and notes the logs on which the rest depends. A second one follows their leaders' answers. */
    void expire() {
        Set<LogUntil> questions = new LinkedHashSet<>();
        walks.walk(
                group -> expired(group, partition -> {
                    questions.add(new LogUntil(partition, PositionTerm.unknown()));
                    return null;
                }),
                () -> {
                    if (!questions.isEmpty()) {
                        expireAfterAsking(questions);
                        watchMemory();
                    }
                });
    }

    private void expireAfterAsking(Set<LogUntil> questions) {
        Map<LogUntil, Bounds> answers = new ConcurrentHashMap<>();
        context.timers().whenDone(logs.ask(questions, answers), ANSWER_TIMEOUT_MS, () -> {
            walks.walk(group ->
                    expired(group, partition -> answers.get(new LogUntil(partition, PositionTerm.unknown()))));
            return Outcome.read(null);
        });
    }

    /** Offsets that have outlived their time must go before the memory refuses a group, which may be long before the next check. */
    private void watchMemory() {
        context.timers().schedule(WATCH, WATCH_INTERVAL_MS, () -> {
            if (context.heap().isShort()) {
                expire();
            } else {
                watchMemory();
            }
            return Outcome.read(null);
        });
    }

    void forgetTopics(Map<String, UUID> topics) {
        walks.walk(group -> {
            List<MachineRecord> records = new ArrayList<>();
            // By the group's topics, so that a turn's cost does not grow with the number of deleted ones.
            for (String name : new TreeSet<>(starts.topics(group.id).keySet())) {
                TopicStart start = starts.topics(group.id).get(name);
                if (topics.containsKey(name)
                        && (start.awaitsTopic() || start.topicId().equals(topics.get(name)))) {
                    records.addAll(starts.put(group.id, name, null));
                    beginnings.membersChanged(group.id);
                }
            }
            for (String name : group.offsets.topics().keySet()) {
                if (topics.containsKey(name)) {
                    records.addAll(offsets.forgetTopic(group, name, topics.get(name)));
                }
            }
            return records;
        });
    }

    private List<MachineRecord> expired(Group group, OffsetExpiry.Logs known) {
        if (starts.isDurable() && hasOnlyStoredStarts(group)) {
            return convertStoredStarts(group);
        }
        OffsetExpiry.Expired expired = expiry.of(group, known);
        List<MachineRecord> records = expired.records();
        boolean nothingLeft = expired.leavesNothing() && !offsets.hasPending(group);
        GroupType type = context.ids().typeOf(group.id);
        if (type != null && (!type.commitsOffsets() || type.hasMembers(group.id))) {
            return records;
        }
        if (nothingLeft && group.state() == GroupState.EMPTY && group.pending().isEmpty()) {
            starts.lastJoin(group.id).ifPresent(offset -> records.addAll(starts.putLastJoin(group.id, null)));
            records.addAll(type == null ? List.of() : type.tombstones(group.id));
            records.add(GroupRecords.groupTombstone(group.id));
        }
        return records;
    }

    private boolean hasOnlyStoredStarts(Group group) {
        return expiry.facts().isManaged(group.id)
                && !group.offsets.isEmpty()
                && !offsets.hasPending(group)
                && group.offsets.topics().values().stream()
                        .flatMap(partitions -> partitions.entrySet().stream())
                        .allMatch(each -> each.getValue().isStoredStart(each.getKey()));
    }

    /** Release 0.9.0 stored starts as offsets. As such, they would let consumers that never commit reread a partition at each restart. */
    private List<MachineRecord> convertStoredStarts(Group group) {
        List<MachineRecord> records = new ArrayList<>();
        group.offsets.topics().forEach((topic, partitions) -> {
            CommittedOffset first = partitions.firstEntry().getValue();
            if (!starts.topics(group.id).containsKey(topic)) {
                records.addAll(starts.put(
                        group.id,
                        topic,
                        TopicStart.addedFrom(first.topicId(), first.commitTimestamp(), partitions.firstKey())));
            }
            partitions.keySet().forEach(number -> records.add(GroupRecords.offsetTombstone(group.id, topic, number)));
        });
        context.timers().execute(() -> {
            beginnings.assumeHanded(group.id);
            return Outcome.read(null);
        });
        return records;
    }
}
