package io.flotilla.broker.group.membership;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.GroupContext;
import io.flotilla.broker.group.GroupType;
import io.flotilla.broker.group.history.Trigger;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RebalanceCause;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups of one type, with the life cycle of their members. A command takes a draft from {@link #open}, applies {@link #heartbeat}
 * or {@link #remove} and its own writes, and returns {@link Change#finish}. Refusals are {@link CoordinatorException}s and change
 * nothing. Runs on the partition's loop.
 */
public abstract class MemberGroups<G, M, T extends Comparable<T>> implements GroupType {
    private static final Logger LOG = LoggerFactory.getLogger(MemberGroups.class);

    private final GroupContext context;
    private final GroupFormat<G, M, T> format;
    private final GroupRules<G, M, T> rules;
    private final Targets<G, M, T> targets;
    private final Map<String, Roster<G, M, T>> groups = new TreeMap<>();

    /** The running timers, with the time at which each was first set. For a session, that is when the member joined; 0 if before loading. */
    private final Map<TimerKey, Long> deadlines = new HashMap<>();

    /** The reasons for which a timer removes a member. */
    public enum Deadline {
        SESSION(RebalanceCause.SESSION_EXPIRED, "sent no heartbeat within its session timeout"),
        REBALANCE(
                RebalanceCause.POLL_INTERVAL, "did not complete its part of a rebalance within its rebalance timeout");

        private final RebalanceCause cause;
        private final String reason;

        Deadline(RebalanceCause cause, String reason) {
            this.cause = cause;
            this.reason = reason;
        }
    }

    private record TimerKey(String type, String groupId, String memberId, Deadline deadline) {}

    @SuppressWarnings("this-escape") // Targets only stores the callbacks.
    protected MemberGroups(GroupContext context, GroupFormat<G, M, T> format, GroupRules<G, M, T> rules) {
        this.context = context;
        this.format = format;
        this.rules = rules;
        this.targets = new Targets<>(context, rules, id -> groups.containsKey(id) ? open(id, false) : null, this::name);
    }

    /**
     * Returns a group of this type.
     *
     * @throws CoordinatorException GROUP_ID_NOT_FOUND if there is none
     */
    public final Roster<G, M, T> group(String groupId) {
        Roster<G, M, T> group = groups.get(groupId);
        if (group == null) {
            throw context.ids().notFound(groupId, name());
        }
        return group;
    }

    /**
     * Starts a change of a group.
     *
     * @param create whether a missing group is created, in place of an empty classic one if the type commits offsets
     * @throws CoordinatorException GROUP_ID_NOT_FOUND if it is missing, or another type has the id
     */
    public final Change<G, M, T> open(String groupId, boolean create) {
        if (!create || groups.containsKey(groupId)) {
            return draft(group(groupId));
        }
        Change<G, M, T> change = openNew(groupId);
        change.include(Outcome.ofMany(context.ids().claim(groupId, this), true));
        return change;
    }

    /** Starts a group without records. The caller must free its id in the same change. */
    public final Change<G, M, T> openNew(String groupId) {
        return new Change<>(
                format,
                new Roster<>(format, groupId),
                context.heap(),
                !context.ids().exists(groupId));
    }

    private Change<G, M, T> draft(Roster<G, M, T> group) {
        return new Change<>(format, group, context.heap(), false);
    }

    /**
     * Admits the member, stores what it says about itself, updates the target assignment and moves the member toward it.
     *
     * @param member the stored member, if any, with the request's changes
     * @throws CoordinatorException UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, GROUP_MAX_SIZE_REACHED, or as {@link Change#requireHeap}
     */
    public final Standing<T> heartbeat(Change<G, M, T> change, Heartbeat<T> heartbeat, M member) {
        MetadataImage image = context.metadata().get();
        Roster<G, M, T> before = change.group();
        String memberId = heartbeat.memberId();
        GroupLimits limits = rules.limits(before.id(), image);
        admit(before, heartbeat, image);
        M known = before.members().get(memberId);
        if (heartbeat.joins() && rules.mayWantOtherTopics(before, member)) {
            change.onFinish(() -> context.members().get().memberJoined(before.id()));
        }
        if (!member.equals(known)) {
            change.putMember(memberId, member);
            if (known == null || rules.affectsAssignment(known, member)) {
                RebalanceCause cause = known == null ? RebalanceCause.JOINED : RebalanceCause.SUBSCRIPTION;
                change.requireAssignment(trigger(cause, change.group(), memberId));
            }
        }
        targets.advance(change, image, before.members().isEmpty() ? limits.initialDelayMs() : 0);
        Progress<T> progress = reconcile(change, heartbeat, image);
        change.requireHeap();
        setDeadline(change, memberId, Deadline.SESSION, rules.sessionTimeoutMs(member, limits));

        boolean changed = heartbeat.joins()
                || !progress.assigned()
                        .keySet()
                        .equals(before.progress(memberId).assigned().keySet());
        boolean waits = progress.phase() == Progress.Phase.UNRELEASED
                || change.group().epoch() > change.group().targetEpoch();
        return new Standing<>(progress, changed, waits, limits.heartbeatIntervalMs());
    }

    /**
     * Removes members that leave, at least one, and has the others share what they held.
     *
     * @throws CoordinatorException UNKNOWN_MEMBER_ID
     */
    public final void remove(Change<G, M, T> change, Collection<String> memberIds) {
        remove(change, memberIds, RebalanceCause.LEFT, "left");
    }

    private void remove(Change<G, M, T> change, Collection<String> memberIds, RebalanceCause cause, String reason) {
        String groupId = change.group().id();
        Trigger trigger = trigger(cause, change.group(), memberIds.iterator().next());
        for (String memberId : memberIds) {
            change.group().requireMember(memberId);
            drop(change, memberId);
            change.onFinish(() -> LOG.info("group {}: member {} {}", groupId, memberId, reason));
        }
        change.requireAssignment(trigger);
        membersRemoved(change, memberIds);
    }

    private Trigger trigger(RebalanceCause cause, Roster<G, M, T> group, String memberId) {
        M member = group.requireMember(memberId);
        long joinedMs = deadlines.getOrDefault(
                new TimerKey(name(), group.id(), memberId, Deadline.SESSION),
                context.clock().millis());
        return new Trigger(
                cause,
                new Trigger.Member(memberId, rules.client(member), joinedMs, rules.rebalanceTimeoutMs(member)),
                "");
    }

    /** Completes {@link #remove}, also after a timeout. */
    protected void membersRemoved(Change<G, M, T> change, Collection<String> memberIds) {
        advance(change);
    }

    /** Removes a member's records and timers and leaves the group epoch alone. */
    public final void drop(Change<G, M, T> change, String memberId) {
        change.dropMember(memberId);
        for (Deadline deadline : Deadline.values()) {
            setDeadline(change, memberId, deadline, 0);
        }
    }

    /** Raises the group epoch if the change or new metadata calls for it, and updates the target assignment now or soon. */
    public final void advance(Change<G, M, T> change) {
        targets.advance(change, context.metadata().get(), 0);
    }

    /** Removes the member after so many milliseconds, unless this deadline is set again; 0 clears it. */
    public final void setDeadline(Change<G, M, T> change, String memberId, Deadline deadline, int timeoutMs) {
        TimerKey key = new TimerKey(name(), change.group().id(), memberId, deadline);
        change.onFinish(() -> {
            if (timeoutMs > 0) {
                deadlines.putIfAbsent(key, context.clock().millis());
                context.timers().schedule(key, timeoutMs, () -> expire(key));
            } else {
                deadlines.remove(key);
                context.timers().cancel(key);
            }
        });
    }

    public final boolean hasDeadline(String groupId, String memberId, Deadline deadline) {
        return deadlines.containsKey(new TimerKey(name(), groupId, memberId, deadline));
    }

    /** Gives every member a full session, and those that are revoking a full rebalance timeout. */
    public final void startDeadlines(Change<G, M, T> change) {
        Roster<G, M, T> group = change.group();
        GroupLimits limits = rules.limits(group.id(), context.metadata().get());
        group.members().forEach((memberId, member) -> {
            setDeadline(change, memberId, Deadline.SESSION, rules.sessionTimeoutMs(member, limits));
            if (group.progress(memberId).phase() == Progress.Phase.UNREVOKED) {
                setDeadline(change, memberId, Deadline.REBALANCE, rules.rebalanceTimeoutMs(member));
            }
        });
    }

    /** Throws what {@link #heartbeat} would throw about the member, and changes nothing. */
    protected final void admit(Roster<G, M, T> group, Heartbeat<T> heartbeat, MetadataImage image) {
        if (heartbeat.joins()) {
            GroupLimits limits = rules.limits(group.id(), image);
            if (!group.members().containsKey(heartbeat.memberId())
                    && group.members().size() >= limits.maxSize()) {
                throw new CoordinatorException(
                        ErrorCode.GROUP_MAX_SIZE_REACHED,
                        "The " + name() + " group has reached its maximum capacity of " + limits.maxSize()
                                + " members.");
            }
            return;
        }
        group.requireMember(heartbeat.memberId());
        Progress<T> progress = group.progress(heartbeat.memberId());
        if (!progress.accepts(heartbeat.epoch(), heartbeat.owned())) {
            throw new CoordinatorException(
                    ErrorCode.FENCED_MEMBER_EPOCH,
                    "The member sent epoch " + heartbeat.epoch() + ", but its epoch is " + progress.epoch()
                            + ". It must give up its assignment and rejoin.");
        }
    }

    private Progress<T> reconcile(Change<G, M, T> change, Heartbeat<T> heartbeat, MetadataImage image) {
        Roster<G, M, T> group = change.group();
        String memberId = heartbeat.memberId();
        Progress<T> before = group.progress(memberId);
        if (before.isReconciledTo(group.targetEpoch()) && !change.hasWrites()) {
            return before;
        }
        Progress<T> after = Reconciliation.next(group, heartbeat, rules, image);
        if (!after.equals(before)) {
            change.putProgress(memberId, after);
            boolean revokes = after.phase() == Progress.Phase.UNREVOKED;
            int timeoutMs = revokes ? rules.rebalanceTimeoutMs(group.requireMember(memberId)) : 0;
            setDeadline(change, memberId, Deadline.REBALANCE, timeoutMs);
        }
        return after;
    }

    private Outcome<?> expire(TimerKey key) {
        Roster<G, M, T> group = groups.get(key.groupId());
        if (group == null || !group.members().containsKey(key.memberId())) {
            deadlines.remove(key);
            return Outcome.read(false);
        }
        context.members().get().memberExpired(key.groupId());
        Change<G, M, T> change = draft(group);
        remove(change, List.of(key.memberId()), key.deadline().cause, key.deadline().reason);
        return change.finish(true);
    }

    @Override
    public final boolean stores(short recordType) {
        return format.types().contains(recordType);
    }

    @Override
    public final void replay(short recordType, ByteBuf keyBytes, @Nullable ByteBuf value) {
        RecordKey key = RecordKey.read(recordType, keyBytes);
        Roster<G, M, T> known = groups.get(key.groupId());
        Roster<G, M, T> group = (known == null ? new Roster<>(format, key.groupId()) : known).replay(key, value);
        context.heap().add(group.id(), group.heapBytes() - (known == null ? 0 : known.heapBytes()));
        context.members().get().membersChanged(key.groupId());
        if (group.hasRecords()) {
            groups.put(key.groupId(), group);
        } else {
            groups.remove(key.groupId());
            targets.forget(key.groupId());
            if (!context.ids().exists(key.groupId())) {
                context.rebalances().forget(key.groupId());
            }
        }
    }

    @Override
    public void loaded() {
        for (Roster<G, M, T> group : groups.values()) {
            Change<G, M, T> timersOnly = draft(group);
            startDeadlines(timersOnly);
            timersOnly.finish(true);
        }
        deadlines.replaceAll((key, since) -> 0L);
    }

    @Override
    public final Collection<String> groupIds() {
        return groups.keySet();
    }

    @Override
    public final boolean contains(String groupId) {
        return groups.containsKey(groupId);
    }

    @Override
    public String state(String groupId) {
        return group(groupId).phase();
    }

    @Override
    public final boolean hasMembers(String groupId) {
        return !group(groupId).members().isEmpty();
    }

    /** See {@link Targets#isPausedAt}. */
    protected final boolean isPausedAt(Roster<G, M, T> group, int memberEpoch) {
        return targets.isPausedAt(group, memberEpoch);
    }

    @Override
    public final long assignedAt(String groupId) {
        return group(groupId).targetTimestamp();
    }

    @Override
    public final List<MachineRecord> tombstones(String groupId) {
        return group(groupId).keys().stream().map(key -> key.record(null)).toList();
    }
}
