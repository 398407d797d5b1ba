package io.flotilla.broker.group.consumer;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.GroupContext;
import io.flotilla.broker.group.classic.ClassicProtocol;
import io.flotilla.broker.group.membership.Change;
import io.flotilla.broker.group.membership.Heartbeat;
import io.flotilla.broker.group.membership.MemberGroups;
import io.flotilla.broker.group.membership.Progress;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.Standing;
import io.flotilla.broker.group.membership.StaticMembers;
import io.flotilla.broker.group.membership.TopicPartitions;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest.OwnedTopic;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse.AssignedTopic;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The consumer groups of one partition of {@code __consumer_offsets}. Refusals are {@link CoordinatorException}s. */
public final class ConsumerGroups extends MemberGroups<ConsumerState, ConsumerMember, PartitionId> {
    static final String TYPE = "consumer";

    private final GroupContext context;
    private final ConsumerSettings settings;
    private final ConsumerRules rules;
    private final Expressions expressions;
    private final Conversions conversions;
    private final ClassicMembers classicMembers;
    private final StaticMembers<ConsumerState, ConsumerMember, PartitionId> statics = new StaticMembers<>(this);

    public ConsumerGroups(GroupContext context, ConsumerSettings settings) {
        this(context, settings, new ConsumerRules(settings));
    }

    private ConsumerGroups(GroupContext context, ConsumerSettings settings, ConsumerRules rules) {
        super(context, new ConsumerFormat(), rules);
        this.context = context;
        this.settings = settings;
        this.rules = rules;
        this.expressions = new Expressions(this, context, settings.regexRefreshIntervalMs());
        this.conversions = new Conversions(this, context, settings, rules);
        this.classicMembers = new ClassicMembers(this, context, settings);
    }

    /**
     * Lets a member join, stay or leave.
     *
     * @param request its regular expression, if any, is known to be valid
     * @param memberId the request's, or a new one if the client is too old to choose its own
     */
    public Outcome<ConsumerGroupHeartbeatResponse> heartbeat(
            ConsumerGroupHeartbeatRequest request, String memberId, Caller caller) {
        HeartbeatChecks.check(request, memberId, settings.assignors());
        boolean joins = request.memberEpoch() == 0;
        Change<ConsumerState, ConsumerMember, PartitionId> change =
                joins ? conversions.openForJoin(request.groupId()) : open(request.groupId(), false);
        if (request.instanceId() != null && joins) {
            takeOver(change, request.instanceId(), memberId, false);
        } else if (request.instanceId() != null) {
            statics.require(change.group(), request.instanceId(), memberId);
        }
        ConsumerGroupHeartbeatResponse.Builder response =
                ConsumerGroupHeartbeatResponse.builder().memberId(memberId);
        if (request.memberEpoch() < 0) {
            leave(change, memberId, request.memberEpoch());
            return change.finish(response.memberEpoch(request.memberEpoch()).build());
        }

        ConsumerMember known = change.group().members().getOrDefault(memberId, ConsumerMember.BLANK);
        ConsumerMember member = (joins ? ConsumerMember.BLANK : known).updated(request, caller);
        Set<PartitionId> owned = request.topicPartitions() == null
                ? null
                : TopicPartitions.flatten(request.topicPartitions(), OwnedTopic::topicId, OwnedTopic::partitions);
        Standing<PartitionId> standing =
                heartbeat(change, new Heartbeat<>(memberId, request.memberEpoch(), owned), member);
        if (!member.regex().equals(known.regex())) {
            expressions.dropUnused(change);
        }
        if (!member.regex().isEmpty()) {
            expressions.refresh(change, member.regex(), caller);
            if (!change.group().state().matches().containsKey(member.regex())) {
                standing = standing.waiting();
            }
        }
        response.memberEpoch(standing.progress().epoch())
                .heartbeatIntervalMs(standing.heartbeatIntervalMs(caller.mayHurry()));
        if (standing.assignmentChanged() || HeartbeatChecks.isFull(request)) {
            response.assignment(new ConsumerGroupHeartbeatResponse.Assignment(
                    TopicPartitions.byTopic(standing.progress().assigned().keySet(), AssignedTopic::new)));
        }
        return change.finish(response.build());
    }

    public Outcome<ConsumerGroupDescribeResponse.Group> describe(String groupId) {
        Roster<ConsumerState, ConsumerMember, PartitionId> group = group(groupId);
        return Outcome.read(
                Descriptions.of(group, rules.assignor(group), context.metadata().get()));
    }

    private void leave(Change<ConsumerState, ConsumerMember, PartitionId> change, String memberId, int epoch) {
        if (epoch == HeartbeatChecks.LEAVING) {
            remove(change, List.of(memberId));
            return;
        }
        statics.park(change, memberId);
    }

    /**
     * Gives a joining static member the place of its predecessor, if it has one. Classic members never announce that they stop, so a
     * change of protocol in either direction fences the predecessor.
     */
    void takeOver(
            Change<ConsumerState, ConsumerMember, PartitionId> change,
            String instanceId,
            String memberId,
            boolean classic) {
        Roster<ConsumerState, ConsumerMember, PartitionId> group = change.group();
        String formerId = group.staticMember(instanceId);
        if (formerId == null) {
            return;
        }
        if (!classic && group.requireMember(formerId).classic() == null) {
            statics.requireReleased(group, instanceId, formerId, memberId);
        }
        statics.replace(change, formerId, memberId);
    }

    StaticMembers<ConsumerState, ConsumerMember, PartitionId> statics() {
        return statics;
    }

    @Override
    protected void membersRemoved(
            Change<ConsumerState, ConsumerMember, PartitionId> change, Collection<String> memberIds) {
        tidyUp(change);
    }

    /** Follows up on members that left or changed their protocol. */
    void tidyUp(Change<ConsumerState, ConsumerMember, PartitionId> change) {
        expressions.dropUnused(change);
        if (!conversions.downgradeIfAllClassic(change)) {
            advance(change);
        }
    }

    @Override
    public String name() {
        return TYPE;
    }

    @Override
    public ClassicProtocol classicMembers() {
        return classicMembers;
    }

    @Override
    public boolean commitsOffsets() {
        return true;
    }

    @Override
    public boolean canPause() {
        return true;
    }

    @Override
    public List<String> busyMembers(String groupId) {
        Roster<ConsumerState, ConsumerMember, PartitionId> group = group(groupId);
        return group.members().keySet().stream()
                .filter(id -> isBusy(group.progress(id)))
                .toList();
    }

    @Override
    public boolean commitsInPause(CommitCommand command) {
        Roster<ConsumerState, ConsumerMember, PartitionId> group = group(command.groupId());
        String memberId = command.member().memberId();
        if (command.generation() < 0 || !group.members().containsKey(memberId)) {
            return false;
        }
        Progress<PartitionId> progress = group.progress(memberId);
        return isPausedAt(group, command.generation()) && !(isBusy(progress) && isCurrent(command, progress));
    }

    /** A static member that is away keeps its partitions, but will start from the committed offsets. */
    private static boolean isBusy(Progress<PartitionId> progress) {
        return progress.epoch() != StaticMembers.AWAY && !progress.held().isEmpty();
    }

    @Override
    public ErrorCode checkCommit(CommitCommand command, boolean transactional) {
        Roster<ConsumerState, ConsumerMember, PartitionId> group = group(command.groupId());
        ConsumerMember member = group.members().get(command.member().memberId());
        if (member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        if (!transactional && member.classic() == null && !command.groupMustExist()) {
            return ErrorCode.UNSUPPORTED_VERSION; // Before version 9 the client would not know STALE_MEMBER_EPOCH.
        }
        Progress<PartitionId> progress = group.progress(command.member().memberId());
        if (progress.epoch() == StaticMembers.AWAY && isPausedAt(group, progress.epoch())) {
            return staleEpoch(member); // The pause did not wait for it, so its late commit could overwrite a seek.
        }
        return isCurrent(command, progress) ? ErrorCode.NONE : staleEpoch(member);
    }

    /** Returns whether a commit has the member's epoch, or an older one since which the member has held the partitions. */
    private static boolean isCurrent(CommitCommand command, Progress<PartitionId> progress) {
        int epoch = command.generation();
        return epoch == progress.epoch()
                || (epoch < progress.epoch()
                        && command.offsets().stream()
                                .map(CommitCommand.OffsetToCommit::partition)
                                .allMatch(each ->
                                        progress.holdsSince(new PartitionId(each.topicId(), each.partition()), epoch)));
    }

    @Override
    public ErrorCode checkFetch(String groupId, String memberId, int memberEpoch) {
        Roster<ConsumerState, ConsumerMember, PartitionId> group = group(groupId);
        ConsumerMember member = group.members().get(memberId);
        if (member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        return memberEpoch == group.progress(memberId).epoch() ? ErrorCode.NONE : staleEpoch(member);
    }

    private static ErrorCode staleEpoch(ConsumerMember member) {
        return member.classic() == null ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION;
    }

    @Override
    public Set<String> subscribedTopics(String groupId) {
        return ConsumerState.topicsOf(group(groupId));
    }

    @Override
    public boolean isAssigned(String groupId, PartitionId partition) {
        return group(groupId).isHeld(partition);
    }
}
