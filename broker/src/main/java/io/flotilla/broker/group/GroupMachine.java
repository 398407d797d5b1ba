package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.HeapAccount;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.group.classic.ClassicProtocol;
import io.flotilla.broker.group.classic.EachResult;
import io.flotilla.broker.group.classic.Effects;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.classic.GroupState;
import io.flotilla.broker.group.classic.JoinCommand;
import io.flotilla.broker.group.classic.JoinResult;
import io.flotilla.broker.group.classic.Joins;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.Membership;
import io.flotilla.broker.group.classic.OffsetKeyReader;
import io.flotilla.broker.group.classic.Rebalances;
import io.flotilla.broker.group.classic.SyncCommand;
import io.flotilla.broker.group.classic.SyncResult;
import io.flotilla.broker.group.history.RebalanceLog;
import io.flotilla.broker.group.history.Trigger;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.LiveSeek;
import io.flotilla.broker.group.offsets.OffsetTable;
import io.flotilla.broker.group.offsets.PendingOffsets;
import io.flotilla.broker.group.offsets.StartRecords;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.internaltopic.CoordinatorMachine;
import io.flotilla.broker.resume.SafeOffset;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeGroupHistoryResponse;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import io.flotilla.wire.message.DescribeQueueStartsRequest;
import io.flotilla.wire.message.DescribeQueueStartsResponse;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.OffsetCommitKey;
import io.flotilla.wire.message.OffsetCommitValue;
import io.flotilla.wire.message.RebalanceCause;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups of one partition of {@code __consumer_offsets}. Offsets change by replaying their records. A group's members
 * change by commands, and a record of the whole group is written when a generation becomes stable or empty (as Kafka does):
 * that record is a picture for the next leader, who goes on from it without a rebalance. The rebalance under way when a
 * leader falls is lost with it, and the members start it again.
 *
 * <p>That describes classic groups. Each other {@link GroupType} keeps its own groups; {@link GroupIds} tells whose an id is.
 */
public final class GroupMachine implements CoordinatorMachine {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMachine.class);

    private final Map<String, Group> groups = new LinkedHashMap<>();
    private final GroupIds ids;
    private final PendingOffsets pending;
    private final GroupSettings settings;
    private final LogThrottle logThrottle;
    private final Timers timers;
    private final Rebalances rebalances;
    private final Joins joins;
    private final Membership membership;
    private final Offsets offsets;
    private final Pauses pauses;
    private final CopiedOffsets copied;
    private final CopiedStarts copiedStarts;
    private final StartTable startTable;
    private final HandedStarts handed;
    private final Beginnings beginnings;
    private final StartRequests starts;
    private final RecoveredOffsets recovered;
    private final Retention retention;
    private final HeapAccount account;
    private final RebalanceLog history;
    private final OffsetKeyReader offsetKeys = new OffsetKeyReader();
    private boolean loading = true;

    /** @param maxBatchBytes how large a batch of the partition may be at the moment */
    public GroupMachine(
            GroupSettings settings,
            Clock clock,
            RandomSource random,
            Timers timers,
            IntSupplier maxBatchBytes,
            StateMemory memory,
            GroupPlugins plugins) {
        this.settings = settings;
        this.logThrottle = new LogThrottle(clock);
        this.timers = timers;
        this.account = new HeapAccount(memory);
        this.history = new RebalanceLog(clock, memory);
        this.ids = new GroupIds(groups, account);
        this.pending = new PendingOffsets(account::add);
        GroupContext context = new GroupContext(
                clock,
                random,
                timers,
                plugins.metadata(),
                new MetadataConfirmation(plugins.refreshed()),
                plugins.background(),
                ids,
                account,
                maxBatchBytes,
                history,
                this::beginnings);
        this.pauses = new Pauses(groups, context, pending);
        this.rebalances = new Rebalances(
                groups,
                settings,
                clock,
                timers,
                maxBatchBytes,
                context::shouldPause,
                id -> beginnings().memberExpired(id),
                history);
        this.joins = new Joins(groups, settings, clock, random, timers, rebalances, account);
        this.membership = new Membership(groups, rebalances);
        GroupFacts facts = new GroupFacts(groups, ids, pending);
        this.startTable = new StartTable(context);
        this.handed = new HandedStarts(timers, startTable);
        Starts derived = new Starts(context, facts, startTable);
        this.beginnings = new Beginnings(context, facts, startTable, derived, handed, plugins);
        this.starts = new StartRequests(context, facts, startTable, derived, handed, beginnings);
        this.recovered = new RecoveredOffsets(groups, pending, plugins, timers);
        this.copied = new CopiedOffsets(groups, ids, pending, settings, clock, recovered, plugins.metadata());
        this.copiedStarts = new CopiedStarts(context, settings, startTable, derived);
        this.offsets = new Offsets(
                groups,
                ids,
                settings,
                clock,
                rebalances,
                pending,
                copied,
                pauses,
                starts,
                recovered,
                plugins.metadata());
        GroupWalks walks = new GroupWalks(groups, context);
        this.retention = new Retention(
                offsets,
                new OffsetExpiry(context, settings, facts, startTable, derived, copied),
                beginnings,
                plugins.logs(),
                walks);

        plugins.types().forEach(type -> ids.add(type.apply(context)));
    }

    private MemberListener beginnings() {
        return beginnings;
    }

    /** Returns the groups of a type that {@link GroupPlugins} names. */
    public <T extends GroupType> T type(Class<T> type) {
        return ids.types().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    /** Names the sender of the next command, who holds the group's memory if nobody does yet. */
    public GroupMachine calledBy(String groupId, Principal principal) {
        account.calledBy(groupId, principal);
        return this;
    }

    /** Joins a group; answered when the rebalance is over. */
    public Outcome<JoinResult> join(JoinCommand command) {
        if (command.groupId().isEmpty()) {
            return Outcome.read(JoinResult.failed(command.member().memberId(), ErrorCode.INVALID_GROUP_ID));
        }
        if (command.sessionTimeoutMs() < settings.minSessionTimeoutMs()
                || command.sessionTimeoutMs() > settings.maxSessionTimeoutMs()) {
            return Outcome.read(JoinResult.failed(command.member().memberId(), ErrorCode.INVALID_SESSION_TIMEOUT));
        }
        GroupType type = ids.typeOf(command.groupId());
        if (type == null) {
            return joinClassic(command);
        }
        ClassicProtocol mixed = ids.classicMembersOf(command.groupId());
        if (mixed != null) {
            return mixed.join(command);
        }
        if (type.hasMembers(command.groupId()) || !type.commitsOffsets()) {
            return Outcome.read(JoinResult.failed("", ErrorCode.INCONSISTENT_GROUP_PROTOCOL));
        }
        return joinClassic(command).after(type.tombstones(command.groupId()));
    }

    private Outcome<JoinResult> joinClassic(JoinCommand command) {
        ids.requireHeap(command.groupId(), joins.growth(command));
        Group group = groups.get(command.groupId());
        if (group == null || group.member(command.member().memberId()) == null) {
            beginnings.memberJoined(command.groupId());
        }
        return joins.join(command);
    }

    /** Asks for an assignment; answered when the leader has made it. */
    public Outcome<SyncResult> sync(SyncCommand command) {
        ClassicProtocol mixed = ids.classicMembersOf(command.groupId());
        if (mixed != null) {
            return mixed.sync(command);
        }
        ids.requireHeap(command.groupId(), membership.growth(command));
        return membership.sync(command);
    }

    /** Shows that a member lives; REBALANCE_IN_PROGRESS asks it to join again. */
    public Outcome<ErrorCode> heartbeat(String groupId, MemberIdentity member, int generation) {
        ClassicProtocol mixed = ids.classicMembersOf(groupId);
        return mixed == null
                ? Outcome.read(membership.heartbeat(groupId, member, generation))
                : mixed.heartbeat(groupId, member, generation);
    }

    /** @param reason the client's own (KIP-800); may be null */
    public Outcome<EachResult> leave(String groupId, List<MemberIdentity> members, String reason) {
        ClassicProtocol mixed = ids.classicMembersOf(groupId);
        return mixed == null ? membership.leave(groupId, members, reason) : mixed.leave(groupId, members);
    }

    /** One error code for each offset, in order. */
    public Outcome<List<ErrorCode>> commit(CommitCommand command) {
        return offsets.commit(command, false);
    }

    /** Like {@link #commit} for an operator, and logs the old offsets. */
    public Outcome<List<ErrorCode>> seek(CommitCommand command, Principal caller) {
        return offsets.seek(command, caller);
    }

    public Outcome<DescribeGroupPauseResponse> describePause(String groupId) {
        return Outcome.read(pauses.describe(groupId, starts));
    }

    /** Returns where groups start in partitions without an offset. */
    public Starts starts() {
        return starts.starts();
    }

    public Outcome<DescribeQueueStartsResponse> describeQueueStarts(DescribeQueueStartsRequest request) {
        return Outcome.read(starts.describeQueue(request));
    }

    /** Returns a group's recent rebalances, and when it committed the topics that the caller may describe. */
    public Outcome<DescribeGroupHistoryResponse> describeHistory(String groupId, Predicate<String> mayDescribe) {
        return Outcome.read(offsets.withCommits(history.describe(groupId), groupId, mayDescribe));
    }

    RebalanceLog history() {
        return history;
    }

    /** Stores the offsets and starts that a mirror link read at its source; answers NON_EMPTY_GROUP if this cluster uses the group itself. */
    public Outcome<ErrorCode> copyOffsets(long round, CopyGroupOffsetsRequest.Group source) {
        Outcome<ErrorCode> outcome = copied.copy(round, source);
        return outcome.response() == ErrorCode.NON_EMPTY_GROUP ? outcome : outcome.after(copiedStarts.copy(source));
    }

    /** Returns what a failover does with the offsets of {@link #copyOffsets}. */
    public FailoverRewinds failoverRewinds() {
        return new FailoverRewinds(groups, copied, copiedStarts);
    }

    /** Whether a group has made progress at a link's source that {@link #copyOffsets} no longer takes. */
    public boolean isAheadAtSource(CopyGroupOffsetsRequest.Group source) {
        return copied.isAhead(source);
    }

    /** Like {@link #commit}, to be submitted as a transactional write: the offsets stay pending until its marker. */
    public Outcome<List<ErrorCode>> commitInTransaction(CommitCommand command) {
        return offsets.commit(command, true);
    }

    /**
     * The committed offset or start of each partition in order, null where there is neither.
     *
     * @param requireStable whether {@link CommittedOffset#UNSTABLE} replaces offsets that a transaction may still change
     * @throws CoordinatorException COORDINATOR_LOAD_IN_PROGRESS while an offset or a start awaits its check
     */
    public Outcome<List<CommittedOffset>> fetch(
            String groupId, List<TopicPartition> partitions, boolean requireStable) {
        return Outcome.read(offsets.fetch(groupId, partitions, requireStable));
    }

    /**
     * Checks that a group's offsets may be fetched.
     *
     * @param memberId null, with a negative epoch, if the request names no member
     * @throws CoordinatorException with the reason if not
     */
    public void checkFetch(String groupId, String memberId, int memberEpoch) {
        ErrorCode error = offsets.mayFetch(groupId, memberId, memberEpoch);
        if (error != ErrorCode.NONE) {
            throw new CoordinatorException(error, error.message());
        }
    }

    /** Fails as {@link #fetch} does while any offset of the group awaits the check after a recovery. */
    public GroupMachine withCheckedOffsets(String groupId) {
        recovered.requireChecked(groupId);
        return this;
    }

    /** All committed offsets and {@linkplain Starts#areListed listed} starts, by topic and partition. */
    public Outcome<SortedMap<String, SortedMap<Integer, CommittedOffset>>> fetchAll(
            String groupId, boolean requireStable) {
        SortedMap<String, SortedMap<Integer, CommittedOffset>> all = offsets.committed(groupId, requireStable);
        starts.addTo(all, groupId);
        return Outcome.read(all);
    }

    /** Like {@link #fetchAll} without the starts, so the groups' memory bounds its size. */
    public SortedMap<String, SortedMap<Integer, CommittedOffset>> committed(String groupId, boolean requireStable) {
        return offsets.committed(groupId, requireStable);
    }

    /** Whether a group keeps its progress here, as all but share groups do. */
    public boolean commitsOffsets(String groupId) {
        GroupType type = ids.typeOf(groupId);
        return type == null || type.commitsOffsets();
    }

    /**
     * The topics of which a group reads every partition, and since when, in milliseconds since the epoch: its first known commit in the
     * topic, or an earlier assignment. {@link Long#MAX_VALUE} stands for an unknown time.
     */
    public Map<String, Long> subscribedSince(String groupId) {
        Group group = Objects.requireNonNullElseGet(groups.get(groupId), () -> new Group(groupId));
        return Subscribed.since(group, ids.typeOf(groupId));
    }

    /** Deletes offsets of partitions that no member reads. */
    public Outcome<EachResult> deleteOffsets(String groupId, List<TopicPartition> partitions) {
        return offsets.delete(groupId, partitions);
    }

    /** Deletes a group that has no members, with its offsets. */
    public Outcome<ErrorCode> delete(String groupId) {
        Group group = groups.get(groupId);
        GroupType type = ids.typeOf(groupId);
        if (type != null) {
            return type.hasMembers(groupId)
                    ? Outcome.read(ErrorCode.NON_EMPTY_GROUP)
                    : type.delete(groupId)
                            .after(group == null ? List.of() : offsets.forgetGroup(group))
                            .after(startTable.forget(groupId));
        }
        if (group == null) {
            return Outcome.read(ErrorCode.GROUP_ID_NOT_FOUND);
        }
        if (group.state() != GroupState.EMPTY) {
            return Outcome.read(ErrorCode.NON_EMPTY_GROUP);
        }
        return Outcome.ofMany(offsets.forgetGroup(group), ErrorCode.NONE).after(startTable.forget(groupId));
    }

    /** All groups here. */
    public Outcome<List<ListedGroup>> list() {
        List<ListedGroup> all = new ArrayList<>(groups.size());
        for (Group group : groups.values()) {
            if (ids.typeOf(group.id) == null) {
                all.add(new ListedGroup(group.id, Objects.toString(group.protocolType, ""), group.state()));
            }
        }
        for (GroupType type : ids.types()) {
            type.groupIds().forEach(id -> all.add(new ListedGroup(id, type.name(), type.name(), type.state(id))));
        }
        return Outcome.read(all);
    }

    /** Returns when a group was last used. */
    public GroupActivity activity(String groupId) {
        return offsets.activity(groupId);
    }

    /** Returns when each group was last used. */
    public Outcome<List<GroupActivity>> activity() {
        return Outcome.read(ids.all().stream().map(offsets::activity).toList());
    }

    @Override
    public void expireNow() {
        retention.expire();
    }

    /** The classic group, or null if there is none of that name. */
    public Outcome<GroupDescription> describe(String groupId) {
        Group group = groups.get(groupId);
        return Outcome.read(group == null || ids.typeOf(groupId) != null ? null : GroupDescription.of(group));
    }

    /**
     * Forgets offsets of deleted topics.
     *
     * @param topics names and the ids they had
     */
    public Outcome<Void> forgetTopics(Map<String, UUID> topics) {
        retention.forgetTopics(topics);
        ids.types().forEach(type -> type.topicsDeleted(topics));
        return Outcome.read(null);
    }

    /** A machine that misses a deletion while it loads keeps the offsets until their retention ends. */
    @Override
    public Outcome<?> topicsDeleted(Map<String, UUID> topics) {
        return forgetTopics(topics);
    }

    @Override
    public void partitionsRecovered() {
        recovered.checkAll();
    }

    @Override
    public void replayMarker(TransactionMarker marker) {
        pending.end(marker.producerId(), marker.commit(), this::putOffset);
    }

    @Override
    public void replayPending(long producerId, Record record) {
        replay(record, producerId);
    }

    @Override
    public void replay(Record record) {
        replay(record, RecordBatch.NO_PRODUCER_ID);
    }

    private void replay(Record record, long producerId) {
        ByteBuf key = record.key();
        if (key == null) {
            return;
        }
        try {
            short recordType = key.readShort();
            switch (recordType) {
                case GroupRecords.OLD_OFFSET_TYPE, GroupRecords.OFFSET_TYPE ->
                    replayOffset(offsetKeys.read(key), record.value(), producerId);
                case GroupRecords.GROUP_TYPE -> replayGroup(GroupRecords.readGroupKey(key), record.value());
                case StartRecords.TOPIC_START_TYPE, StartRecords.LAST_JOIN_TYPE ->
                    startTable.replay(recordType, key, record.value());
                case StartRecords.HANDED_STARTS_TYPE -> handed.replay(key, record.value());
                default ->
                    ids.types().stream()
                            .filter(type -> type.stores(recordType))
                            .forEach(type -> type.replay(recordType, key, record.value()));
            }
        } catch (MalformedMessageException | IndexOutOfBoundsException e) {
            logThrottle.log(
                    LOG.atWarn().setCause(e),
                    "a record of __consumer_offsets at offset {} is not one of ours and is ignored",
                    record.offset());
        }
    }

    @Override
    public void loaded() {
        loading = false;
        // A group that only ever had offsets ends with them, whether or not compaction has removed their records yet.
        groups.values().stream()
                .filter(group -> group.protocolType == null && group.offsets.isEmpty() && !offsets.hasPending(group))
                .toList()
                .forEach(group -> ids.replaceClassic(group.id, null));
        groups.values().forEach(this::resume);
        ids.types().forEach(GroupType::loaded);
        pauses.loaded();
        retention.start();
        beginnings.loaded();
        recovered.checkAll();
        account.loaded();
    }

    @Override
    public HeapAccount heapAccount() {
        return account;
    }

    @Override
    public void unloaded() {
        history.close();
        account.close();
    }

    private void putOffset(OffsetCommitKey key, CommittedOffset offset) {
        account.add(key.group(), ids.classicGroup(key.group()).offsets.put(key.topic(), key.partition(), offset));
    }

    private void replayOffset(OffsetCommitKey key, ByteBuf value, long producerId) {
        if (value != null && producerId != RecordBatch.NO_PRODUCER_ID) {
            pending.add(producerId, key, GroupRecords.readOffset(value));
            ids.classicGroup(key.group());
            return;
        }
        pending.drop(key);
        if (value != null) {
            OffsetCommitValue stored = GroupRecords.readOffsetValue(value);
            putOffset(key, GroupRecords.offsetOf(stored));
            if (stored.replaced() != LiveSeek.NONE) {
                OffsetTable table = ids.classicGroup(key.group()).offsets;
                account.add(key.group(), table.markSeek(key.topic(), key.partition(), stored.replaced()));
            }
            if (stored.safeOffset() != SafeOffset.SAME) {
                OffsetTable table = ids.classicGroup(key.group()).offsets;
                SafeOffset safe = new SafeOffset(stored.safeOffset(), stored.safeMetadata());
                account.add(key.group(), table.putSafeOffset(key.topic(), key.partition(), safe));
            }
            return;
        }
        Group group = groups.get(key.group());
        if (group != null) {
            account.add(group.id, -group.offsets.remove(key.topic(), key.partition()));
        }
    }

    private void replayGroup(String groupId, ByteBuf value) {
        Group known = groups.get(groupId);
        beginnings.membersChanged(groupId);
        if (value == null) {
            boolean keepsOffsets = known != null && !known.offsets.isEmpty();
            ids.replaceClassic(groupId, keepsOffsets ? new Group(groupId, known.offsets) : null);
            if (!ids.exists(groupId)) {
                history.forget(groupId);
            }
        } else if (loading || known == null || known.protocolType == null) {
            // Once loaded, the record is a picture of what is here already, unless a group of another type becomes
            // classic.
            OffsetTable kept = known == null ? new OffsetTable() : known.offsets;
            Group group = GroupRecords.readGroup(groupId, kept, value);
            ids.replaceClassic(groupId, group);
            if (!loading) {
                resume(group);
            }
        }
    }

    /** Starts the timers of a group that was read from its record. */
    private void resume(Group group) {
        group.members().forEach(member -> rebalances.sessions().touch(group, member));
        if (group.leader == null && !group.members().isEmpty()) {
            group.leader = group.members().iterator().next().id;
            timers.schedule(new RebalanceKey(group.id), 0, () -> rebalance(group, "converted from another type"));
        } else if (group.members().size() > settings.maxSize()) {
            // The limit was lowered since the group was formed: those who join last will be refused.
            timers.schedule(new RebalanceKey(group.id), 0, () -> rebalance(group, "more members than group.max.size"));
        }
    }

    private Outcome<Void> rebalance(Group group, String reason) {
        Effects effects = new Effects();
        if (groups.get(group.id) == group && group.state() == GroupState.STABLE) {
            rebalances.begin(group, Trigger.of(RebalanceCause.OTHER, reason), effects);
        }
        return effects.answer(null);
    }

    private record RebalanceKey(String groupId) {}
}
