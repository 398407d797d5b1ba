package io.flotilla.broker.group.share;

import static io.flotilla.broker.coordinator.CoordinatorException.require;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Delivery;
import io.flotilla.broker.coordinator.FollowUp;
import io.flotilla.broker.coordinator.Held;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.GroupContext;
import io.flotilla.broker.group.membership.Change;
import io.flotilla.broker.group.membership.Heartbeat;
import io.flotilla.broker.group.membership.MemberGroups;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.Standing;
import io.flotilla.broker.group.membership.TopicPartitions;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareGroupDescribeResponse;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The share groups of one partition of {@code __consumer_offsets}. Refusals are {@link CoordinatorException}s. */
public final class ShareGroups extends MemberGroups<Long, ShareMember, PartitionId> {
    /** A share group never expires, because its progress would go with it. Nothing else bounds their number. */
    static final int MAX_GROUPS = 10_000;

    private static final int LEAVE_EPOCH = -1;
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    private final GroupContext context;
    private final ShareRules rules;
    private final Function<String, CompletableFuture<?>> deleteState;
    /** Groups whose state an administrator is changing. They refuse heartbeats meanwhile. */
    private final Set<String> locked = new HashSet<>();

    /** Creates the type's part of a machine; {@code deleteState} deletes the state of a group's share partitions. */
    public ShareGroups(GroupContext context, ShareRules rules, Function<String, CompletableFuture<?>> deleteState) {
        super(context, new ShareFormat(), rules);
        this.context = context;
        this.rules = rules;
        this.deleteState = deleteState;
    }

    /**
     * Lets a member join, stay or leave.
     *
     * @param mayHurry as for {@link Standing#heartbeatIntervalMs}
     */
    public Outcome<ShareGroupHeartbeatResponse> heartbeat(
            ShareGroupHeartbeatRequest request, String clientId, String clientHost, boolean mayHurry) {
        validate(request);
        requireUnlocked(request.groupId());
        String memberId = request.memberId();
        Change<Long, ShareMember, PartitionId> change = openWithinLimit(request.groupId(), request.memberEpoch() == 0);
        ShareGroupHeartbeatResponse.Builder response =
                ShareGroupHeartbeatResponse.builder().memberId(memberId);
        if (request.memberEpoch() == LEAVE_EPOCH) {
            remove(change, List.of(memberId));
            return change.finish(response.memberEpoch(LEAVE_EPOCH).build());
        }
        ShareMember known = change.group().members().get(memberId);
        List<String> topics = request.subscribedTopicNames();
        ShareMember member = new ShareMember(
                request.rackId() == null && known != null ? known.rackId() : request.rackId(),
                clientId,
                clientHost,
                topics == null ? change.group().requireMember(memberId).topics() : topics);
        Standing<PartitionId> standing =
                heartbeat(change, new Heartbeat<>(memberId, request.memberEpoch(), Set.of()), member);
        // A client sends its subscription again after an error, and the response that it lost may have held an
        // assignment.
        if (standing.assignmentChanged() || topics != null) {
            response.assignment(new ShareGroupHeartbeatResponse.Assignment(TopicPartitions.byTopic(
                    standing.progress().assigned().keySet(), ShareGroupHeartbeatResponse.Topic::new)));
        }
        return change.finish(response.memberEpoch(standing.progress().epoch())
                .heartbeatIntervalMs(standing.heartbeatIntervalMs(mayHurry))
                .build());
    }

    private Change<Long, ShareMember, PartitionId> openWithinLimit(String groupId, boolean create) {
        if (create && !contains(groupId) && groupIds().size() >= MAX_GROUPS) {
            throw new CoordinatorException(
                    ErrorCode.GROUP_MAX_SIZE_REACHED,
                    "This group's partition of __consumer_offsets has " + MAX_GROUPS
                            + " share groups, which is the limit. Delete those that are no longer used.");
        }
        return open(groupId, create);
    }

    private static void validate(ShareGroupHeartbeatRequest request) {
        require(!request.groupId().isBlank(), "GroupId can't be empty.");
        require(
                !request.memberId().isBlank() && request.memberId().length() <= MAX_MEMBER_ID_LENGTH,
                "MemberId must have 1 to " + MAX_MEMBER_ID_LENGTH + " characters.");
        require(request.rackId() == null || !request.rackId().isBlank(), "RackId can't be empty.");
        require(
                request.memberEpoch() >= LEAVE_EPOCH,
                "MemberEpoch must be -1 to leave, 0 to join, or the member's epoch.");
        List<String> topics = request.subscribedTopicNames();
        require(
                request.memberEpoch() != 0 || (topics != null && !topics.isEmpty()),
                "A joining member must subscribe to a topic.");
    }

    /** Describes a group, without the authorized operations. */
    public Outcome<ShareGroupDescribeResponse.Group> describe(String groupId) {
        Roster<Long, ShareMember, PartitionId> group = group(groupId);
        List<ShareGroupDescribeResponse.Member> members = new ArrayList<>();
        group.members()
                .forEach((id, member) -> members.add(new ShareGroupDescribeResponse.Member(
                        id,
                        member.rackId(),
                        group.progress(id).epoch(),
                        member.clientId(),
                        member.clientHost(),
                        member.topics(),
                        describe(group.progress(id).assigned().keySet()))));
        return Outcome.read(ShareGroupDescribeResponse.Group.builder()
                .groupId(groupId)
                .groupState(state(groupId))
                .groupEpoch(group.epoch())
                .assignmentEpoch(group.targetEpoch())
                .assignorName(SimpleAssignor.NAME)
                .members(members)
                .build());
    }

    private ShareGroupDescribeResponse.Assignment describe(Set<PartitionId> assigned) {
        MetadataImage image = context.metadata().get();
        List<PartitionId> known = assigned.stream()
                .filter(partition -> image.topic(partition.topicId()) != null)
                .toList();
        return new ShareGroupDescribeResponse.Assignment(TopicPartitions.byTopic(
                known,
                (id, numbers) ->
                        new ShareGroupDescribeResponse.Topic(id, image.topic(id).name(), numbers)));
    }

    /**
     * Changes the state of a group's share partitions while the group has no members, and answers with the result.
     *
     * @param create whether this is a seek, which creates a missing group and allows members in a paused one
     * @param work fails with a {@link CoordinatorException}
     */
    public Outcome<ErrorCode> whileEmpty(String groupId, boolean create, Supplier<CompletableFuture<?>> work) {
        return whileEmpty(groupId, create, work, List::of);
    }

    /** Creates a group that a mirror link has found at its source, unless it exists. */
    public Outcome<ErrorCode> createCopy(String groupId) {
        Change<Long, ShareMember, PartitionId> change = openWithinLimit(groupId, true);
        if (!contains(groupId)) {
            change.putEpoch(change.group().epoch(), change.group().state());
            change.requireHeap();
        }
        return change.finish(ErrorCode.NONE);
    }

    /** Every join and every seek raises the epoch. */
    @Override
    public boolean isCopy(String groupId) {
        return group(groupId).epoch() == Roster.INITIAL_EPOCH;
    }

    /** Refuses as {@link #whileEmpty} would, but creates no group. */
    public Outcome<ErrorCode> checkEmpty(String groupId) {
        openEmpty(groupId, true);
        return Outcome.read(ErrorCode.NONE);
    }

    /** Deletes the state first. If the coordinator fails in between, the group remains and can be deleted again. */
    @Override
    public Outcome<ErrorCode> delete(String groupId) {
        return whileEmpty(groupId, false, () -> deleteState.apply(groupId), () -> tombstones(groupId));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles failures.
    private Outcome<ErrorCode> whileEmpty(
            String groupId,
            boolean create,
            Supplier<CompletableFuture<?>> work,
            Supplier<List<MachineRecord>> onSuccess) {
        requireUnlocked(groupId);
        Change<Long, ShareMember, PartitionId> change = openEmpty(groupId, create);
        // The commit of a new epoch proves that this broker still coordinates, so that the group really is empty.
        change.requireAssignment();
        advance(change);
        if (!contains(groupId)) {
            change.requireHeap();
        }
        Held<ErrorCode> caller = new Held<>();
        Runnable start = () -> work.get()
                .whenComplete(
                        (done, failure) -> context.timers().execute(() -> unlock(groupId, failure, onSuccess, caller)));
        locked.add(groupId);
        return new Outcome<>(change.finish(true).records(), ErrorCode.NONE, caller, List.of())
                .then(List.of(new FollowUp.AfterCommit(start)));
    }

    private Change<Long, ShareMember, PartitionId> openEmpty(String groupId, boolean create) {
        Change<Long, ShareMember, PartitionId> change = openWithinLimit(groupId, create);
        if (!change.group().members().isEmpty() && !(create && context.isPaused(groupId))) {
            throw new CoordinatorException(
                    ErrorCode.NON_EMPTY_GROUP, "The share group has members. Stop its consumers first.");
        }
        return change;
    }

    private Outcome<?> unlock(
            String groupId,
            @Nullable Throwable failure,
            Supplier<List<MachineRecord>> onSuccess,
            Held<ErrorCode> caller) {
        locked.remove(groupId);
        ErrorCode error = failure == null ? ErrorCode.NONE : CoordinatorException.errorOf(failure);
        List<MachineRecord> records = failure == null ? onSuccess.get() : List.of();
        return new Outcome<>(records, error, null, List.of(new Delivery<>(caller, error)));
    }

    private void requireUnlocked(String groupId) {
        if (locked.contains(groupId)) {
            throw new CoordinatorException(
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "An administrator is changing the group's offsets.");
        }
    }

    @Override
    public String name() {
        return "share";
    }

    @Override
    public String state(String groupId) {
        return hasMembers(groupId) ? "Stable" : "Empty";
    }

    /** Members keep their assignments, so that they can acknowledge. The partitions' leaders stop delivering. */
    @Override
    public boolean canPause() {
        return true;
    }

    @Override
    public boolean resetsToEnd(String groupId) {
        return rules.resetsToEnd(groupId, context.metadata().get());
    }

    @Override
    public boolean commitsOffsets() {
        return false;
    }

    @Override
    public ErrorCode checkCommit(CommitCommand command, boolean transactional) {
        return ErrorCode.GROUP_ID_NOT_FOUND;
    }

    @Override
    public ErrorCode checkFetch(String groupId, String memberId, int memberEpoch) {
        return ErrorCode.GROUP_ID_NOT_FOUND;
    }

    @Override
    public Set<String> subscribedTopics(String groupId) {
        return ShareRules.topics(group(groupId));
    }
}
