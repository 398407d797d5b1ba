package io.flotilla.broker.group.consumer;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.GroupContext;
import io.flotilla.broker.group.classic.ClassicProtocol;
import io.flotilla.broker.group.classic.EachResult;
import io.flotilla.broker.group.classic.JoinCommand;
import io.flotilla.broker.group.classic.JoinResult;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.SyncCommand;
import io.flotilla.broker.group.classic.SyncResult;
import io.flotilla.broker.group.membership.Change;
import io.flotilla.broker.group.membership.Heartbeat;
import io.flotilla.broker.group.membership.MemberGroups.Deadline;
import io.flotilla.broker.group.membership.Progress;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.Trait;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerProtocolSubscription;
import io.flotilla.wire.message.MalformedMessageException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Serves the classic members of a consumer group. JoinGroup is such a member's step of reconciliation and never waits, SyncGroup fetches
 * the result, and Heartbeat asks for another JoinGroup when there is a step to take. Its generation is its member epoch; none leads.
 */
final class ClassicMembers implements ClassicProtocol {
    private final ConsumerGroups groups;
    private final GroupContext context;
    private final ConsumerSettings settings;

    ClassicMembers(ConsumerGroups groups, GroupContext context, ConsumerSettings settings) {
        this.groups = groups;
        this.context = context;
        this.settings = settings;
    }

    @Override
    public Outcome<JoinResult> join(JoinCommand command) {
        Change<ConsumerState, ConsumerMember, PartitionId> change = groups.open(command.groupId(), false);
        ConsumerProtocolSubscription subscription = admit(change.group(), command);
        String instanceId = command.member().instanceId();
        String memberId = command.member().memberId();
        if (memberId.isEmpty()) {
            memberId = context.random().newUuid().toString();
            if (instanceId != null) {
                groups.takeOver(change, instanceId, memberId, true);
            } else if (command.memberIdRequired()) {
                return Outcome.read(JoinResult.failed(memberId, ErrorCode.MEMBER_ID_REQUIRED));
            }
        } else if (instanceId != null) {
            groups.statics().require(change.group(), instanceId, memberId);
        }
        ConsumerMember member = EmbeddedProtocol.member(
                instanceId,
                command.clientId(),
                command.clientHost(),
                command.rebalanceTimeoutMs(),
                subscription,
                new ConsumerMember.Classic(command.sessionTimeoutMs(), command.protocols()));
        Set<PartitionId> owned =
                EmbeddedProtocol.owned(subscription, context.metadata().get());
        int epoch = groups.heartbeat(change, new Heartbeat<>(memberId, 0, owned), member)
                .progress()
                .epoch();
        groups.setDeadline(change, memberId, Deadline.REBALANCE, member.rebalanceTimeoutMs());
        groups.tidyUp(change);
        String protocol = command.protocols().get(0).name();
        return change.finish(
                new JoinResult(ErrorCode.NONE, epoch, ConsumerGroups.TYPE, protocol, "", false, memberId, List.of()));
    }

    /** Classic members must have a protocol in common, so that the group can become classic again. */
    private ConsumerProtocolSubscription admit(
            Roster<ConsumerState, ConsumerMember, PartitionId> group, JoinCommand command) {
        if (settings.migration() == ConsumerSettings.Migration.DISABLED
                || !command.protocolType().equals(ConsumerGroups.TYPE)
                || command.protocols().stream().noneMatch(protocol -> allSupport(group, protocol.name()))) {
            throw refusal(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        }
        try {
            return EmbeddedProtocol.readSubscription(command.protocols().get(0));
        } catch (MalformedMessageException e) {
            throw refusal(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        }
    }

    static boolean allSupport(Roster<ConsumerState, ConsumerMember, PartitionId> group, String protocol) {
        return group.counts(Trait.CLASSIC_PROTOCOL).of(protocol)
                == group.counts(Trait.CLASSIC).of(Trait.ANY);
    }

    @Override
    public Outcome<SyncResult> sync(SyncCommand command) {
        Change<ConsumerState, ConsumerMember, PartitionId> change = groups.open(command.groupId(), false);
        ConsumerMember.Classic member = touch(change, command.member(), command.generation());
        String protocol = member.protocols().get(0).name();
        if (!Objects.requireNonNullElse(command.protocolType(), ConsumerGroups.TYPE)
                        .equals(ConsumerGroups.TYPE)
                || (command.protocol() != null && !member.supports(command.protocol()))) {
            throw refusal(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        }
        String memberId = command.member().memberId();
        Progress<PartitionId> progress = change.group().progress(memberId);
        if (progress.epoch() < change.group().targetEpoch() && progress.phase() != Progress.Phase.UNREVOKED) {
            awaitJoin(change, memberId);
            return change.finish(SyncResult.failed(ErrorCode.REBALANCE_IN_PROGRESS));
        }
        groups.setDeadline(change, memberId, Deadline.REBALANCE, 0);
        byte[] assignment = EmbeddedProtocol.writeAssignment(
                progress.assigned().keySet(), member, context.metadata().get());
        return change.finish(new SyncResult(
                ErrorCode.NONE,
                ConsumerGroups.TYPE,
                Objects.requireNonNullElse(command.protocol(), protocol),
                assignment));
    }

    @Override
    public Outcome<ErrorCode> heartbeat(String groupId, MemberIdentity identity, int generation) {
        Change<ConsumerState, ConsumerMember, PartitionId> change = groups.open(groupId, false);
        touch(change, identity, generation);
        groups.advance(change);
        if (!hasStepToTake(change.group(), identity.memberId())) {
            return change.finish(ErrorCode.NONE);
        }
        awaitJoin(change, identity.memberId());
        return change.finish(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    /** A join may interrupt all its reading, so a member that waits for partitions rejoins only once all of them are free. */
    private static boolean hasStepToTake(Roster<ConsumerState, ConsumerMember, PartitionId> group, String memberId) {
        Progress<PartitionId> progress = group.progress(memberId);
        return switch (progress.phase()) {
            case UNREVOKED -> true;
            case STABLE -> progress.epoch() < group.targetEpoch();
            case UNRELEASED ->
                progress.epoch() < group.targetEpoch()
                        || group.target(memberId).stream()
                                .allMatch(partition ->
                                        group.otherHolders(memberId, partition).isEmpty());
        };
    }

    /** Members of either protocol leave, or an administrator removes them; static ones by their instance id alone. */
    @Override
    public Outcome<EachResult> leave(String groupId, List<MemberIdentity> members) {
        Change<ConsumerState, ConsumerMember, PartitionId> change = groups.open(groupId, false);
        Set<String> leaving = new LinkedHashSet<>();
        List<ErrorCode> results = new ArrayList<>();
        for (MemberIdentity identity : members) {
            String memberId = identity.instanceId() == null
                    ? identity.memberId()
                    : change.group().staticMember(identity.instanceId());
            if (memberId == null || !change.group().members().containsKey(memberId)) {
                results.add(ErrorCode.UNKNOWN_MEMBER_ID);
            } else if (!identity.memberId().isEmpty() && !identity.memberId().equals(memberId)) {
                results.add(ErrorCode.FENCED_INSTANCE_ID);
            } else {
                results.add(ErrorCode.NONE);
                leaving.add(memberId);
            }
        }
        if (!leaving.isEmpty()) {
            groups.remove(change, leaving);
        }
        return change.finish(new EachResult(ErrorCode.NONE, results));
    }

    /** Checks that the sender is a classic member in its generation, and restarts its session. */
    private ConsumerMember.Classic touch(
            Change<ConsumerState, ConsumerMember, PartitionId> change, MemberIdentity identity, int generation) {
        if (identity.instanceId() != null) {
            groups.statics().require(change.group(), identity.instanceId(), identity.memberId());
        }
        ConsumerMember.Classic member =
                change.group().requireMember(identity.memberId()).classic();
        if (member == null) {
            throw refusal(ErrorCode.UNKNOWN_MEMBER_ID);
        }
        if (change.group().progress(identity.memberId()).epoch() != generation) {
            throw refusal(ErrorCode.ILLEGAL_GENERATION);
        }
        groups.setDeadline(change, identity.memberId(), Deadline.SESSION, member.sessionTimeoutMs());
        return member;
    }

    private void awaitJoin(Change<ConsumerState, ConsumerMember, PartitionId> change, String memberId) {
        if (!groups.hasDeadline(change.group().id(), memberId, Deadline.REBALANCE)) {
            int timeoutMs = change.group().requireMember(memberId).rebalanceTimeoutMs();
            groups.setDeadline(change, memberId, Deadline.REBALANCE, timeoutMs);
        }
    }

    private static CoordinatorException refusal(ErrorCode error) {
        return new CoordinatorException(error, error.message());
    }
}
