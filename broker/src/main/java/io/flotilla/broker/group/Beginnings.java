package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.offsets.PartitionStart;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.group.offsets.TopicStart;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Records that groups begin to read topics. It follows the changes of their members, in turns of its own, and leaves the question of what
 * the partitions held to {@link PendingStarts}. Lives on the coordinator's loop.
 */
@NullMarked
final class Beginnings implements MemberListener {
    private static final int MAX_GROUPS_PER_TURN = 100;

    private final GroupContext context;
    private final GroupFacts facts;
    private final StartTable table;
    private final Starts starts;
    private final HandedStarts handed;
    private final LogBounds logs;
    private final PendingStarts pending;

    /** The groups for the next turns, in order. A turn is scheduled while it has any. */
    private final SequencedSet<String> changed = new LinkedHashSet<>();

    /** For some of {@link #changed}: the metadata offset at which a member joined. */
    private final Map<String, Long> joins = new HashMap<>();

    /** Those of {@link #changed} that only have a new coordinator. Their members may have to fetch a start again. */
    private final Set<String> inherited = new HashSet<>();

    /** Those of {@link #changed} in which a member's session has timed out. */
    private final Set<String> crashed = new HashSet<>();

    private boolean loading = true;

    Beginnings(
            GroupContext context,
            GroupFacts facts,
            StartTable table,
            Starts starts,
            HandedStarts handed,
            GroupPlugins plugins) {
        this.context = context;
        this.facts = facts;
        this.table = table;
        this.starts = starts;
        this.handed = handed;
        this.logs = plugins.logs();
        this.pending = new PendingStarts(context, facts, table, plugins, this::beginAfterRefresh);
    }

    /** Continues what the previous coordinator left. */
    void loaded() {
        loading = false;
        // A group's first rebalance had not ended. The starts wait for its members, and expire like those of any empty
        // group.
        table.groupIds().stream()
                .filter(id -> !context.ids().exists(id))
                .toList()
                .forEach(context.ids()::classicGroup);
        for (String groupId : context.ids().all()) {
            if (facts.hasMembers(groupId)) {
                membersChanged(groupId);
                inherited.add(groupId);
            } else if (pending.isNeeded(groupId) || handed.hasAny(groupId)) {
                membersChanged(groupId);
            }
        }
    }

    /** Counts the starts of all partitions that members hold as fetched. */
    void assumeHanded(String groupId) {
        if (facts.isQueue(groupId) || facts.hasCommitted(groupId)) {
            return;
        }
        BiPredicate<TopicInfo, Integer> isAssigned = facts.assignment(groupId);
        for (TopicInfo topic : starts.topics(groupId)) {
            starts.offsets(groupId, topic).keySet().stream()
                    .filter(partition -> isAssigned.test(topic, partition))
                    .forEach(partition -> handed.add(groupId, topic, partition));
        }
    }

    @Override
    public void memberJoined(String groupId) {
        joins.put(groupId, context.metadata().get().offset());
        membersChanged(groupId);
    }

    @Override
    public void memberExpired(String groupId) {
        crashed.add(groupId);
        membersChanged(groupId);
    }

    @Override
    public void membersChanged(String groupId) {
        inherited.remove(groupId);
        if (!loading && changed.add(groupId) && changed.size() == 1) {
            context.timers().schedule(this, 0, this::turn);
        }
    }

    /** Whether a group's start in a topic may be about to change, or to appear. */
    boolean isUnderWay(String groupId, TopicInfo topic) {
        return changed.contains(groupId) || (pending.isAsking(groupId) && starts.stored(groupId, topic) == null);
    }

    private Outcome<?> turn() {
        List<MachineRecord> records = new ArrayList<>();
        List<String> groups = new ArrayList<>();
        while (groups.size() < MAX_GROUPS_PER_TURN && !changed.isEmpty()) {
            String groupId = changed.removeFirst();
            groups.add(groupId);
            Long joined = joins.remove(groupId);
            OptionalLong lastJoin = joined == null ? table.lastJoin(groupId) : OptionalLong.of(joined);
            if (!lastJoin.equals(table.lastJoin(groupId)) && facts.hasMembers(groupId)) {
                records.addAll(table.putLastJoin(groupId, joined));
            }
            records.addAll(begin(groupId, lastJoin, false));
            if (crashed.remove(groupId)) {
                records.addAll(repeatOnce(groupId));
            }
            if (!inherited.remove(groupId) && !facts.awaitsRejoins(groupId)) {
                records.addAll(beginAgain(groupId));
            }
        }
        if (!changed.isEmpty()) {
            context.timers().schedule(this, 0, this::turn);
        }
        pending.askSoon(groups);
        return Outcome.ofMany(records, null);
    }

    /** Only current metadata can tell that a topic does not exist. A member may have joined meanwhile, so its turn comes first. */
    private List<MachineRecord> beginAfterRefresh(String groupId) {
        return changed.contains(groupId) ? List.of() : begin(groupId, table.lastJoin(groupId), true);
    }

    private List<MachineRecord> begin(String groupId, OptionalLong lastJoin, boolean isMetadataCurrent) {
        List<MachineRecord> records = new ArrayList<>();
        for (String name : facts.subscribedTopics(groupId)) {
            TopicInfo topic = context.metadata().get().topic(name);
            TopicStart stored = topic == null ? table.topics(groupId).get(name) : starts.stored(groupId, topic);
            if (topic != null && (stored == null || stored.awaitsTopic())) {
                boolean isNew = stored != null || wasCreatedSince(topic, lastJoin);
                records.addAll(putIfFits(groupId, name, isNew ? fromFirstRecords(topic) : fromNow(groupId, topic)));
            } else if (topic == null && stored == null && isMetadataCurrent) {
                records.addAll(putIfFits(groupId, name, fromFirstRecords(null)));
            }
        }
        return records;
    }

    /** Members that match topics themselves name a topic only when they find it. All of them subscribed before a topic this new. */
    private boolean wasCreatedSince(TopicInfo topic, OptionalLong lastJoin) {
        return lastJoin.isPresent()
                && topic.assignments().getFirst().founding().offset() > lastJoin.getAsLong()
                && !starts.arrivedWithHistory(topic);
    }

    private TopicStart fromFirstRecords(@Nullable TopicInfo topic) {
        return TopicStart.of(
                topic == null ? TopicPartition.NO_TOPIC_ID : topic.id(),
                context.clock().millis(),
                0,
                partition -> PartitionStart.FIRST_RECORD);
    }

    /** Keeps the starts that the group's offsets imply. A mirror's partition can be empty although its source has records. */
    private TopicStart fromNow(String groupId, TopicInfo topic) {
        TopicStart implied = starts.of(groupId, topic);
        MirrorTopic mirror = context.metadata().get().mirrors().topic(topic.id());
        IntFunction<PartitionStart> start = partition -> {
            if (implied != null && implied.of(partition) instanceof PartitionStart.At added) {
                return added;
            }
            return facts.offset(groupId, topic, partition) != null
                            || (mirror != null && mirror.stage().copies())
                    ? PartitionStart.RESET
                    : pendingNow(topic, partition);
        };
        return TopicStart.of(topic.id(), context.clock().millis(), topic.partitions(), start);
    }

    private PartitionStart pendingNow(TopicInfo topic, int partition) {
        return new PartitionStart.Pending(logs.lastTerm(new PartitionId(topic.id(), partition)));
    }

    /**
     * A member that crashed may have been about to commit, so the starts that the group has fetched serve again. They do so once in each
     * topic, because a consumer that never commits may end by a kill each time.
     */
    private List<MachineRecord> repeatOnce(String groupId) {
        List<MachineRecord> records = new ArrayList<>();
        for (TopicInfo topic : starts.topics(groupId)) {
            TopicStart start = starts.stored(groupId, topic);
            if (start != null && !start.repeated() && handed.removeAll(groupId, topic.name())) {
                records.addAll(table.put(groupId, topic.name(), start.asRepeated()));
            }
        }
        return records;
    }

    /**
     * A group that has committed nothing begins again in the partitions whose starts its members have fetched. So it keeps only the starts
     * of those that are still empty. A pause keeps all, because it must skip nothing.
     */
    private List<MachineRecord> beginAgain(String groupId) {
        Map<String, BitSet> fetched = handed.take(groupId);
        if (fetched.isEmpty() || facts.hasCommitted(groupId) || context.isPaused(groupId)) {
            return List.of();
        }
        BiPredicate<TopicInfo, Integer> isAssigned = facts.assignment(groupId);
        List<MachineRecord> records = new ArrayList<>();
        for (TopicInfo topic : starts.topics(groupId)) {
            TopicStart start = starts.stored(groupId, topic);
            Map<Integer, PartitionStart> changes = new HashMap<>();
            fetched.getOrDefault(topic.name(), new BitSet()).stream()
                    .filter(partition -> start != null && !(start.of(partition) instanceof PartitionStart.Reset))
                    .forEach(partition -> {
                        boolean isHeld = isAssigned.test(topic, partition);
                        if (isHeld) {
                            handed.add(groupId, topic, partition);
                        }
                        // A member that still reads the partition commits before it gives it up.
                        if (!isHeld || !facts.keepsAssignments(groupId)) {
                            changes.put(partition, pendingNow(topic, partition));
                        }
                    });
            if (start != null && !changes.isEmpty()) {
                TopicStart next =
                        start.in(topic.id()).with(changes, context.clock().millis());
                records.addAll(table.put(groupId, topic.name(), next));
            }
        }
        return records;
    }

    /** Without a start the group follows its reset policy, as on Kafka, and its next change tries again. */
    private List<MachineRecord> putIfFits(String groupId, String topic, TopicStart start) {
        try {
            context.heap().require(groupId, table.growth(groupId, topic, start), false);
        } catch (CoordinatorException full) {
            return List.of();
        }
        return table.put(groupId, topic, start);
    }
}
