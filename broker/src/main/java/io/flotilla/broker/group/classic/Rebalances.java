package io.flotilla.broker.group.classic;

import static io.flotilla.broker.group.classic.GroupState.COMPLETING_REBALANCE;
import static io.flotilla.broker.group.classic.GroupState.EMPTY;
import static io.flotilla.broker.group.classic.GroupState.PREPARING_REBALANCE;
import static io.flotilla.broker.group.classic.GroupState.STABLE;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.history.RebalanceLog;
import io.flotilla.broker.group.history.Trigger;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RebalanceCause;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes groups from one generation to the next: everybody joins, the leader assigns, everybody gets its part. Members that
 * do not keep up are dropped so that the others can go on.
 */
public final class Rebalances {
    private static final Logger LOG = LoggerFactory.getLogger(Rebalances.class);
    /** Room for the header of a batch and the frame of a record around a group's record. */
    public static final int BATCH_OVERHEAD_BYTES = 128;

    private final Map<String, Group> groups;
    private final GroupSettings settings;
    private final Clock clock;
    private final Timers timers;
    private final IntSupplier maxBatchBytes;
    private final Sessions sessions;
    /** Takes a group's id and {@link Group#paused}. */
    private final BiPredicate<String, Boolean> isPaused;

    /** Takes the id of a group in which a member's session has timed out. */
    private final Consumer<String> onExpiry;

    private final RebalanceLog history;

    public Rebalances(
            Map<String, Group> groups,
            GroupSettings settings,
            Clock clock,
            Timers timers,
            IntSupplier maxBatchBytes,
            BiPredicate<String, Boolean> isPaused,
            Consumer<String> onExpiry,
            RebalanceLog history) {
        this.groups = groups;
        this.settings = settings;
        this.clock = clock;
        this.timers = timers;
        this.maxBatchBytes = maxBatchBytes;
        this.isPaused = isPaused;
        this.onExpiry = onExpiry;
        this.history = history;
        this.sessions = new Sessions(timers, this::sessionEnded);
    }

    public Sessions sessions() {
        return sessions;
    }

    /** A member has joined, perhaps with other protocols: rebalance, or complete the rebalance under way if it was the last. */
    void joined(Group group, Trigger trigger, Effects effects) {
        if (group.state() == PREPARING_REBALANCE) {
            completeIfAllJoined(group, effects);
        } else {
            begin(group, trigger, effects);
        }
    }

    /** Takes a member out, which ends its waiting too; {@link #left} must follow. */
    void remove(Group group, Member member, ErrorCode toWaiting, Effects effects) {
        dismiss(group, member, toWaiting, effects);
        sessions.end(group, member.id);
        group.remove(member);
        stopAwaitingSyncs(group);
    }

    /** Members were taken out: the rest share the work anew. */
    void left(Group group, Trigger trigger, Effects effects) {
        switch (group.state()) {
            case STABLE, COMPLETING_REBALANCE -> begin(group, trigger, effects);
            case PREPARING_REBALANCE -> {
                history.amend(group.id, trigger, group.members().size());
                completeIfAllJoined(group, effects);
            }
            case EMPTY -> {}
        }
    }

    /** Answers whatever the member waits for with an error. */
    void dismiss(Group group, Member member, ErrorCode error, Effects effects) {
        effects.deliver(member.joining, JoinResult.failed(member.id, error));
        effects.deliver(member.syncing, SyncResult.failed(error));
        group.setJoining(member, null);
        member.syncing = null;
    }

    /** Asks all members to join again. */
    public void begin(Group group, Trigger trigger, Effects effects) {
        LOG.info("group {}: rebalance after generation {}: {}", group.id, group.generation, trigger);
        history.add(group.id, "classic", trigger, group.members().size());
        if (group.state() == COMPLETING_REBALANCE) {
            cancelSyncs(group, ErrorCode.REBALANCE_IN_PROGRESS, effects);
        }
        timers.cancel(new SyncKey(group.id));
        boolean fromEmpty = group.state() == EMPTY;
        group.enter(PREPARING_REBALANCE, clock.millis());
        if (fromEmpty) {
            int delayMs = settings.initialRebalanceDelayMs();
            group.inInitialDelay = true;
            group.grewDuringDelay = false;
            delay(group, delayMs, Math.max(0, group.rebalanceTimeoutMs() - delayMs));
        } else if (group.allJoined()) {
            complete(group, effects);
        } else {
            awaitJoins(group);
        }
    }

    void completeIfAllJoined(Group group, Effects effects) {
        if (group.state() == PREPARING_REBALANCE && !group.inInitialDelay && group.allJoined()) {
            complete(group, effects);
        }
    }

    /** The member has asked for its assignment. */
    void synced(Group group, Member member) {
        group.unsynced.remove(member.id);
        stopAwaitingSyncs(group);
    }

    /** Starts, confirms or ends a pause when a member sends a heartbeat. */
    void followPause(Group group, Member member) {
        if (group.state() != STABLE) {
            return;
        }
        // No member of a stable group waits for a response, so these rebalances begin without effects.
        if (group.paused != shouldPause(group)) {
            begin(group, Trigger.of(group.paused ? RebalanceCause.RESUMED : RebalanceCause.PAUSED, ""), new Effects());
        } else if (group.paused && !group.unsynced.contains(member.id)) {
            member.confirmedPause = ClassicPause.hasRevoked(group, member.id);
            if (!member.confirmedPause) {
                begin(
                        group,
                        new Trigger(RebalanceCause.OTHER, member.asCause(), "still claims partitions during a pause"),
                        new Effects());
            }
        }
    }

    boolean shouldPause(Group group) {
        return isPaused.test(group.id, group.paused) && ClassicPause.isPossible(group);
    }

    /** The leader has assigned: the group is stable once its new generation is in the log. */
    void assigned(Group group, Map<String, byte[]> assignments, Effects effects) {
        group.paused = shouldPause(group);
        for (Member member : group.members()) {
            member.confirmedPause &= group.paused;
            group.assign(
                    member,
                    group.paused
                            ? ClassicPause.EMPTY_ASSIGNMENT
                            : assignments.getOrDefault(member.id, Member.NO_ASSIGNMENT));
        }
        if (!record(group, STABLE, effects)) {
            cancelSyncs(group, ErrorCode.MESSAGE_TOO_LARGE, effects);
            begin(
                    group,
                    Trigger.of(RebalanceCause.OTHER, "the assignment does not fit a batch of __consumer_offsets"),
                    effects);
            return;
        }
        for (Member member : group.members()) {
            effects.deliver(member.syncing, syncResult(group, member));
            member.syncing = null;
            sessions.touch(group, member);
        }
    }

    /**
     * Lets the group enter a state and puts its new picture into the log.
     *
     * @return false if the picture is too large for a batch; nothing has changed then
     */
    boolean record(Group group, GroupState state, Effects effects) {
        long now = clock.millis();
        int mostBytes = maxBatchBytes.getAsInt() - BATCH_OVERHEAD_BYTES;
        // Encoding would double a group that fills most of the heap.
        long memberBytes = group.members().stream()
                .mapToLong(member -> (long) member.metadata(group.protocol).length + member.assignment.length)
                .sum();
        MachineRecord picture = memberBytes > mostBytes ? null : GroupRecords.group(group, now);
        if (picture == null || picture.maxSizeInBatch() > mostBytes) {
            LOG.warn(
                    "group {}: a record of {} bytes is too large, __consumer_offsets takes {}; raise its max.message.bytes",
                    group.id,
                    picture == null ? memberBytes : picture.maxSizeInBatch(),
                    mostBytes);
            return false;
        }
        group.enter(state, now);
        effects.append(picture);
        return true;
    }

    static SyncResult syncResult(Group group, Member member) {
        return new SyncResult(ErrorCode.NONE, group.protocolType, group.protocol, member.assignment);
    }

    /** What a member learns of the present generation; only a leader sees the members. */
    static JoinResult joinResult(Group group, Member member) {
        return new JoinResult(
                ErrorCode.NONE,
                group.generation,
                group.protocolType,
                group.protocol,
                group.leader,
                false,
                member.id,
                group.isLeader(member) ? group.membersForLeader() : List.of());
    }

    private void delay(Group group, int delayMs, int remainingMs) {
        String groupId = group.id;
        timers.schedule(new JoinKey(groupId), delayMs, () -> delayOver(groupId, delayMs, remainingMs));
    }

    /** More members came while an initially empty group waited: wait a little more, up to the rebalance timeout. */
    private Outcome<Void> delayOver(String groupId, int delayMs, int remainingMs) {
        Effects effects = new Effects();
        Group group = groups.get(groupId);
        if (group != null && group.inInitialDelay) {
            if (group.grewDuringDelay && remainingMs > 0) {
                group.grewDuringDelay = false;
                int nextDelay = Math.min(settings.initialRebalanceDelayMs(), remainingMs);
                delay(group, nextDelay, Math.max(0, remainingMs - delayMs));
            } else {
                complete(group, effects);
            }
        }
        return effects.answer(null);
    }

    private void awaitJoins(Group group) {
        String groupId = group.id;
        timers.schedule(new JoinKey(groupId), group.rebalanceTimeoutMs(), () -> joinsOver(groupId));
    }

    private Outcome<Void> joinsOver(String groupId) {
        Effects effects = new Effects();
        Group group = groups.get(groupId);
        if (group != null && group.state() == PREPARING_REBALANCE) {
            complete(group, effects);
        }
        return effects.answer(null);
    }

    /** Whoever has joined makes the next generation. Static members may stay away until their session ends (KIP-345). */
    private void complete(Group group, Effects effects) {
        timers.cancel(new JoinKey(group.id));
        group.inInitialDelay = false;
        for (Member member : List.copyOf(group.members())) {
            if (member.joining == null && !member.isStatic()) {
                LOG.info("group {}: member {} did not join again in time", group.id, member.id);
                remove(group, member, ErrorCode.UNKNOWN_MEMBER_ID, effects);
                history.amend(
                        group.id,
                        tooLate(member, "did not join again in time"),
                        group.members().size());
            }
        }
        if (group.members().isEmpty()) {
            becomeEmpty(group, effects);
        } else if (!group.electLeader()) {
            awaitJoins(group);
        } else {
            nextGeneration(group, effects);
        }
    }

    private void becomeEmpty(Group group, Effects effects) {
        group.generation++;
        group.protocol = null;
        group.paused = false;
        LOG.info("group {}: empty since generation {}", group.id, group.generation);
        record(group, EMPTY, effects);
    }

    private void nextGeneration(Group group, Effects effects) {
        group.generation++;
        group.protocol = group.electProtocol();
        group.enter(COMPLETING_REBALANCE, clock.millis());
        LOG.info(
                "group {}: generation {} has {} members",
                group.id,
                group.generation,
                group.members().size());
        group.unsynced.clear();
        for (Member member : group.members()) {
            effects.deliver(member.joining, joinResult(group, member));
            group.setJoining(member, null);
            member.isNew = false;
            member.isRemembered = false;
            sessions.touch(group, member);
            group.unsynced.add(member.id);
        }
        String groupId = group.id;
        int generation = group.generation;
        timers.schedule(new SyncKey(groupId), group.rebalanceTimeoutMs(), () -> syncsOver(groupId, generation));
    }

    /** Members who joined but never asked for their assignment hold partitions that nobody reads. */
    private Outcome<Void> syncsOver(String groupId, int generation) {
        Effects effects = new Effects();
        Group group = groups.get(groupId);
        if (group != null && group.generation == generation && !group.unsynced.isEmpty()) {
            List<String> late = List.copyOf(group.unsynced);
            Trigger trigger = tooLate(group.member(late.get(0)), "no sync in time");
            late.forEach(id -> remove(group, group.member(id), ErrorCode.UNKNOWN_MEMBER_ID, effects));
            left(group, trigger, effects);
        }
        return effects.answer(null);
    }

    private static Trigger tooLate(Member member, String reason) {
        return new Trigger(RebalanceCause.POLL_INTERVAL, member.asCause(), reason);
    }

    private void stopAwaitingSyncs(Group group) {
        if (group.unsynced.isEmpty()) {
            timers.cancel(new SyncKey(group.id));
        }
    }

    private void cancelSyncs(Group group, ErrorCode error, Effects effects) {
        for (Member member : group.members()) {
            group.assign(member, Member.NO_ASSIGNMENT);
            if (member.syncing != null) {
                effects.deliver(member.syncing, SyncResult.failed(error));
                member.syncing = null;
                sessions.touch(group, member);
            }
        }
    }

    private Outcome<Void> sessionEnded(String groupId, String memberId) {
        Effects effects = new Effects();
        Group group = groups.get(groupId);
        if (group == null) {
            return effects.answer(null);
        }
        Member member = group.member(memberId);
        if (group.removePending(memberId)) {
            completeIfAllJoined(group, effects);
        } else if (member != null && !member.isWaiting()) {
            onExpiry.accept(groupId);
            remove(group, member, ErrorCode.UNKNOWN_MEMBER_ID, effects);
            left(group, new Trigger(RebalanceCause.SESSION_EXPIRED, member.asCause(), ""), effects);
        }
        return effects.answer(null);
    }

    private record JoinKey(String groupId) {}

    private record SyncKey(String groupId) {}
}
