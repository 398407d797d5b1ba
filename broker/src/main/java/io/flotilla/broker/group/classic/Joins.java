package io.flotilla.broker.group.classic;

import static io.flotilla.broker.group.classic.GroupState.STABLE;

import io.flotilla.broker.coordinator.HeapAccount;
import io.flotilla.broker.coordinator.Held;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.group.history.Trigger;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RebalanceCause;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Who may join a group, as whom, and whether that calls for a rebalance. */
public final class Joins {
    private final Map<String, Group> groups;
    private final GroupSettings settings;
    private final Clock clock;
    private final RandomSource random;
    private final Rebalances rebalances;
    private final HeapAccount heap;
    private final StaticRestarts restarts;

    public Joins(
            Map<String, Group> groups,
            GroupSettings settings,
            Clock clock,
            RandomSource random,
            Timers timers,
            Rebalances rebalances,
            HeapAccount heap) {
        this.groups = groups;
        this.settings = settings;
        this.clock = clock;
        this.random = random;
        this.rebalances = rebalances;
        this.heap = heap;
        this.restarts = new StaticRestarts(groups, rebalances, timers);
    }

    public Outcome<JoinResult> join(JoinCommand command) {
        String memberId = command.member().memberId();
        Group group = groups.get(command.groupId());
        if (group == null) {
            if (!memberId.isEmpty()) {
                return refuse(memberId, ErrorCode.UNKNOWN_MEMBER_ID);
            }
            group = new Group(command.groupId());
        }
        if (!hasRoom(group, command.member())) {
            return refuseForSize(group, memberId);
        }
        if (!group.accepts(command.protocolType(), command.protocols())) {
            return group.mayAccept(command.protocolType())
                    ? askMembers(group, memberId)
                    : refuse(memberId, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        }
        if (groups.putIfAbsent(group.id, group) == null) {
            group.countIn(heap);
        }
        return memberId.isEmpty() ? joinWithoutId(group, command) : joinWithId(group, command);
    }

    /** Estimates the heap that a join adds if it succeeds. A member that returns with the same protocols adds none. */
    public long growth(JoinCommand command) {
        Group group = groups.get(command.groupId());
        MemberIdentity identity = command.member();
        Member known = group == null ? null : find(group, identity);
        long bytes = Member.heapBytes(command.protocols());
        if (known != null) {
            return bytes - known.protocolBytes + HeapSize.of(command.clientId()) - HeapSize.of(known.clientId);
        }
        // A new id repeats the instance id or the client id.
        String id = identity.instanceId() == null ? command.clientId() : identity.instanceId();
        return bytes
                + Member.heapBytes(id, identity.instanceId(), command.clientId())
                + HeapSize.of(command.protocolType());
    }

    /** Returns the member that joins again, or the one that a restarted static member replaces, or null. */
    private static Member find(Group group, MemberIdentity identity) {
        boolean restarted = identity.memberId().isEmpty() && identity.instanceId() != null;
        return group.member(restarted ? group.staticMember(identity.instanceId()) : identity.memberId());
    }

    /**
     * While a rebalance is prepared, those who already wait are counted, not the members: when the limit was lowered, the
     * last to join again are those who have to go. A static member that was restarted takes its own place.
     */
    private boolean hasRoom(Group group, MemberIdentity identity) {
        Member member = find(group, identity);
        return switch (group.state()) {
            case EMPTY -> true;
            case PREPARING_REBALANCE ->
                (member != null && member.joining != null) || group.joinedCount() < settings.maxSize();
            case COMPLETING_REBALANCE, STABLE ->
                member != null || group.members().size() < settings.maxSize();
        };
    }

    private Outcome<JoinResult> refuseForSize(Group group, String memberId) {
        Effects effects = new Effects();
        Member member = group.member(memberId);
        if (member != null) {
            rebalances.remove(group, member, ErrorCode.GROUP_MAX_SIZE_REACHED, effects);
            rebalances.left(group, Trigger.left(member.asCause(), "group.max.size reached"), effects);
        } else if (group.removePending(memberId)) {
            rebalances.completeIfAllJoined(group, effects);
        }
        return effects.answer(JoinResult.failed("", ErrorCode.GROUP_MAX_SIZE_REACHED));
    }

    /** Which protocols the members can follow they say when they join again; who wants to join now is to try again until then. */
    private Outcome<JoinResult> askMembers(Group group, String memberId) {
        Effects effects = new Effects();
        if (group.state() == STABLE) {
            rebalances.begin(
                    group, Trigger.of(RebalanceCause.OTHER, "the members' other protocols are not known"), effects);
        }
        return effects.answer(JoinResult.failed(memberId, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
    }

    private Outcome<JoinResult> joinWithoutId(Group group, JoinCommand command) {
        String instanceId = command.member().instanceId();
        String prefix = instanceId == null ? command.clientId() : instanceId;
        String previous = instanceId == null ? null : group.staticMember(instanceId);
        String memberId = MemberIds.next(prefix, previous, clock.millis(), random.newUuid());
        MemberIdentity identity = new MemberIdentity(memberId, instanceId);
        if (instanceId == null && command.memberIdRequired()) {
            group.addPending(identity.memberId());
            rebalances.sessions().expect(group, identity.memberId(), command.sessionTimeoutMs());
            return refuse(identity.memberId(), ErrorCode.MEMBER_ID_REQUIRED);
        }
        return previous == null
                ? add(group, identity, command)
                : replace(group, group.member(previous), identity, command);
    }

    private Outcome<JoinResult> joinWithId(Group group, JoinCommand command) {
        MemberIdentity identity = command.member();
        if (identity.instanceId() == null && group.pending().contains(identity.memberId())) {
            return add(group, identity, command);
        }
        ErrorCode error = group.check(identity);
        if (error != ErrorCode.NONE) {
            return refuse(identity.memberId(), error);
        }
        Member member = group.member(identity.memberId());
        boolean unchanged = member.protocols.equals(command.protocols());
        return switch (group.state()) {
            case PREPARING_REBALANCE -> rejoin(group, member, command);
            // Likely the answer to its first join was lost: the generation is the same.
            case COMPLETING_REBALANCE -> unchanged ? presentGeneration(group, member) : rejoin(group, member, command);
            // A leader that joins again wants to assign again, for instance because a topic grew.
            case STABLE ->
                unchanged && !group.isLeader(member)
                        ? presentGeneration(group, member)
                        : rejoin(group, member, command);
            case EMPTY -> refuse(identity.memberId(), ErrorCode.UNKNOWN_MEMBER_ID);
        };
    }

    private Outcome<JoinResult> presentGeneration(Group group, Member member) {
        rebalances.sessions().touch(group, member);
        return Outcome.read(Rebalances.joinResult(group, member));
    }

    private Outcome<JoinResult> add(Group group, MemberIdentity identity, JoinCommand command) {
        Member member = newMember(identity, command);
        member.isNew = true;
        if (group.members().isEmpty()) {
            group.setProtocolType(command.protocolType());
        }
        group.grewDuringDelay |= group.inInitialDelay;
        group.add(member);
        return await(group, member, trigger(RebalanceCause.JOINED, member, command), new Effects());
    }

    private Outcome<JoinResult> rejoin(Group group, Member member, JoinCommand command) {
        Effects effects = new Effects();
        // A client that lost its connection asks again: the question it no longer listens for is closed.
        rebalances.dismiss(group, member, ErrorCode.REBALANCE_IN_PROGRESS, effects);
        RebalanceCause cause = Subscription.changes(group, member, command.protocols())
                ? RebalanceCause.SUBSCRIPTION
                : RebalanceCause.REJOINED;
        group.changeProtocols(member, command.protocols());
        member.sessionTimeoutMs = command.sessionTimeoutMs();
        member.rebalanceTimeoutMs = command.rebalanceTimeoutMs();
        return await(group, member, trigger(cause, member, command), effects);
    }

    private Outcome<JoinResult> await(Group group, Member member, Trigger trigger, Effects effects) {
        Held<JoinResult> answer = new Held<>();
        group.setJoining(member, answer);
        rebalances.sessions().touch(group, member);
        rebalances.joined(group, trigger, effects);
        return effects.hold(answer);
    }

    /**
     * A static member was restarted: it takes over from its former self, whose requests are fenced from now on. A stable
     * group goes on without a rebalance when the chosen protocol stays the same.
     */
    private Outcome<JoinResult> replace(Group group, Member old, MemberIdentity identity, JoinCommand command) {
        Effects effects = new Effects();
        String formerLeader = group.leader;
        Member next = newMember(identity, command);
        rebalances.dismiss(group, old, ErrorCode.FENCED_INSTANCE_ID, effects);
        rebalances.sessions().end(group, old.id);
        group.replace(old, next);
        boolean undisturbed = group.state() == STABLE
                && group.paused == rebalances.shouldPause(group)
                && group.protocol.equals(group.electProtocol());
        Outcome<JoinResult> stored = undisturbed
                ? restarts.store(group, takeOver(group, next, formerLeader, command.canSkipAssignment()), effects)
                : null;
        if (stored != null) {
            rebalances.sessions().touch(group, next);
            return stored;
        }
        return await(group, next, trigger(RebalanceCause.JOINED, next, command), effects);
    }

    /**
     * What a returning static member is told in a stable group. A leader must not assign again, as nobody would ask for the
     * result: it is told to skip that (KIP-814), or, if too old to understand, that the leader is somebody else.
     */
    private static JoinResult takeOver(Group group, Member member, String formerLeader, boolean canSkip) {
        boolean leads = canSkip && group.isLeader(member);
        return new JoinResult(
                ErrorCode.NONE,
                group.generation,
                group.protocolType,
                group.protocol,
                canSkip ? group.leader : formerLeader,
                leads,
                member.id,
                leads ? group.membersForLeader() : List.of());
    }

    private Member newMember(MemberIdentity identity, JoinCommand command) {
        Member member = new Member(
                identity,
                command.clientId(),
                command.clientHost(),
                command.sessionTimeoutMs(),
                command.rebalanceTimeoutMs(),
                command.protocols());
        member.joinedMs = clock.millis();
        return member;
    }

    private static Outcome<JoinResult> refuse(String memberId, ErrorCode error) {
        return Outcome.read(JoinResult.failed(memberId, error));
    }

    private static Trigger trigger(RebalanceCause cause, Member member, JoinCommand command) {
        return new Trigger(cause, member.asCause(), Objects.toString(command.reason(), ""));
    }
}
