package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.classic.EachResult;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.classic.GroupState;
import io.flotilla.broker.group.classic.Member;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.Rebalances;
import io.flotilla.broker.group.classic.Subscription;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.LiveSeek;
import io.flotilla.broker.group.offsets.OffsetTable;
import io.flotilla.broker.group.offsets.Origin;
import io.flotilla.broker.group.offsets.PendingOffsets;
import io.flotilla.broker.group.offsets.PositionEvent;
import io.flotilla.broker.group.offsets.Positions;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeGroupHistoryResponse;
import io.flotilla.wire.message.OffsetCommitKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The offsets that groups commit: kept, found, deleted, forgotten with time. */
final class Offsets {
    private final Map<String, Group> groups;
    private final GroupIds ids;
    private final GroupSettings settings;
    private final Clock clock;
    private final Rebalances rebalances;
    private final PendingOffsets pending;
    private final CopiedOffsets copied;
    private final Pauses pauses;
    private final StartRequests starts;
    private final RecoveredOffsets recovered;
    private final Supplier<MetadataImage> images;

    Offsets(
            Map<String, Group> groups,
            GroupIds ids,
            GroupSettings settings,
            Clock clock,
            Rebalances rebalances,
            PendingOffsets pending,
            CopiedOffsets copied,
            Pauses pauses,
            StartRequests starts,
            RecoveredOffsets recovered,
            Supplier<MetadataImage> images) {
        this.groups = groups;
        this.ids = ids;
        this.settings = settings;
        this.clock = clock;
        this.rebalances = rebalances;
        this.pending = pending;
        this.copied = copied;
        this.pauses = pauses;
        this.starts = starts;
        this.recovered = recovered;
        this.images = images;
    }

    /** One error code for each offset, in order. */
    Outcome<List<ErrorCode>> commit(CommitCommand command, boolean transactional) {
        Group group = groups.get(command.groupId());
        OffsetTable stored = group == null ? new OffsetTable() : group.offsets;
        boolean idle = pauses.isIdle(command);
        ErrorCode error = checkCommit(group, command, transactional);
        if (idle) {
            error = checkIdleCommit(error, pauses.repeats(stored, command), transactional);
        }
        if (error != ErrorCode.NONE) {
            return Outcome.read(Collections.nCopies(command.offsets().size(), error));
        }
        if (!transactional && Pauses.setsFirstOffsets(command) && starts.table().isDurable()) {
            return starts.setFirstOffsets(command);
        }
        Member member = group == null ? null : group.member(command.member().memberId());
        if (member != null && !transactional) {
            rebalances.sessions().touch(group, member);
        }
        long now = clock.millis();
        long expiry = command.retentionMs() < 0 ? CommittedOffset.NO_EXPIRY : now + command.retentionMs();
        List<MachineRecord> records = new ArrayList<>(command.offsets().size());
        List<ErrorCode> results = new ArrayList<>(command.offsets().size());
        boolean mayBeSeek = !transactional && namesNoMember(command);
        // Only a complete pause lets a seek pass while there are members.
        boolean liveSeek = mayBeSeek && hasMembers(group == null ? new Group(command.groupId()) : group);
        pauses.noteProgress(stored, command);
        long growth = 0;
        for (CommitCommand.OffsetToCommit each : command.offsets()) {
            String metadata = each.metadata() == null ? "" : each.metadata();
            if (metadata.length() > settings.offsetMetadataMaxBytes()) {
                results.add(ErrorCode.OFFSET_METADATA_TOO_LARGE);
                continue;
            }
            results.add(ErrorCode.NONE);
            if (Pauses.setsFirstOffsets(command) && pauses.hasOffset(command.groupId(), stored, each.partition())) {
                continue;
            }
            if (!mayBeSeek && pauses.ignores(command.groupId(), stored, each, idle, transactional)) {
                continue;
            }
            TopicPartition partition = each.partition();
            CommittedOffset sent = new CommittedOffset(
                    each.offset(),
                    each.leaderEpoch(),
                    metadata,
                    now,
                    expiry,
                    partition.topicId(),
                    Origin.Local.CLIENT.packed(),
                    recovered.term(partition).packed(),
                    knownPartitions(stored, partition, images.get()),
                    0,
                    0);
            CommittedOffset offset = Positions.after(
                    stored.get(partition), new PositionEvent.Commit(sent, copied.mirroring(partition.topicId())));
            long replaced = liveSeek ? pauses.replacedBy(stored, each) : LiveSeek.NONE;
            records.add(
                    GroupRecords.offset(command.groupId(), partition.topic(), partition.partition(), offset, replaced));
            growth += transactional
                    ? PendingOffsets.growth(command.groupId(), partition.topic(), offset)
                    : stored.growth(partition.topic(), partition.partition(), offset);
        }
        ids.requireHeap(command.groupId(), growth);
        return new Outcome<>(records, results);
    }

    /** Returns the {@link CommittedOffset#knownPartitions} for a new offset; 0 if the topic is unknown. */
    static int knownPartitions(OffsetTable table, TopicPartition partition, MetadataImage image) {
        TopicInfo topic = image.topic(partition.topicId());
        return topic == null
                ? 0
                : table.knownPartitions(topic.name(), topic.id()).orElse(topic.partitions());
    }

    Outcome<List<ErrorCode>> seek(CommitCommand command, Principal caller) {
        Outcome<List<ErrorCode>> outcome = commit(command, false);
        if (!outcome.records().isEmpty()) {
            Group group = groups.get(command.groupId());
            SeekLog log = new SeekLog(command.groupId(), caller);
            for (CommitCommand.OffsetToCommit each : command.offsets()) {
                TopicPartition at = each.partition();
                CommittedOffset old = group == null ? null : group.offsets.get(at.topic(), at.partition());
                log.add(at.topic(), at.partition(), old == null ? -1 : old.offset(), each.offset());
            }
            log.write();
            if (group != null) {
                group.offsets.noteSeek(clock.millis());
            }
        }
        return outcome;
    }

    private ErrorCode checkCommit(Group group, CommitCommand command, boolean transactional) {
        GroupType type = ids.typeOf(command.groupId());
        boolean setsFirstOffsets = !transactional && Pauses.setsFirstOffsets(command);
        if (type != null
                && !type.commitsOffsets()
                && !(setsFirstOffsets && starts.table().isDurable())) {
            return ErrorCode.GROUP_ID_NOT_FOUND;
        }
        if (setsFirstOffsets) {
            return ErrorCode.NONE;
        }
        if (namesNoMember(command) && pauses.isComplete(command.groupId())) {
            // Older producers name no member, so a transactional commit is a late one, not a seek.
            return transactional ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.NONE;
        }
        if (type == null) {
            return transactional ? mayCommitInTransaction(group, command) : mayCommit(group, command);
        }
        boolean unmanaged = command.generation() < 0 && !type.hasMembers(command.groupId());
        if (unmanaged || (transactional && namesNoMember(command))) {
            return ErrorCode.NONE;
        }
        ErrorCode error = type.checkCommit(command, transactional);
        // Older producers do not know the error of the newer protocols.
        return transactional && !command.groupMustExist() && error == ErrorCode.STALE_MEMBER_EPOCH
                ? ErrorCode.ILLEGAL_GENERATION
                : error;
    }

    /** Corrects the result of {@link #checkCommit} for a member whose partitions a pause has taken. */
    private static ErrorCode checkIdleCommit(ErrorCode error, boolean repeats, boolean transactional) {
        if (transactional) {
            // New offsets would reopen the pause, and the transaction must not commit without them.
            return error == ErrorCode.NONE && !repeats ? ErrorCode.ILLEGAL_GENERATION : error;
        }
        // The pause and its end raise the epoch while commits are in flight.
        return error == ErrorCode.STALE_MEMBER_EPOCH && repeats ? ErrorCode.NONE : error;
    }

    private static boolean namesNoMember(CommitCommand command) {
        MemberIdentity member = command.member();
        return command.generation() < 0 && member.memberId().isEmpty() && member.instanceId() == null;
    }

    ErrorCode mayFetch(String groupId, String memberId, int memberEpoch) {
        GroupType type = ids.typeOf(groupId);
        return type == null || !type.commitsOffsets() || (memberId == null && memberEpoch < 0)
                ? ErrorCode.NONE
                : type.checkFetch(groupId, memberId == null ? "" : memberId, memberEpoch);
    }

    /** Members commit within their generation; those who only keep offsets here may do so while there are no members. */
    private static ErrorCode mayCommit(Group group, CommitCommand command) {
        if (group == null) {
            if (command.generation() < 0) {
                return ErrorCode.NONE;
            }
            return command.groupMustExist() ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION;
        }
        if (command.generation() < 0 && group.state() == GroupState.EMPTY) {
            return ErrorCode.NONE;
        }
        ErrorCode error = group.check(command.member());
        if (error != ErrorCode.NONE) {
            return error;
        }
        if (command.generation() != group.generation) {
            return ErrorCode.ILLEGAL_GENERATION;
        }
        // The new generation has no assignment yet, so whatever the member read belongs to the one before.
        return group.state() == GroupState.COMPLETING_REBALANCE ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
    }

    /** Producers from before KIP-447 name no member and may always commit. A rebalance does not stop a transaction. */
    private static ErrorCode mayCommitInTransaction(Group group, CommitCommand command) {
        if (namesNoMember(command)) {
            return ErrorCode.NONE;
        }
        ErrorCode error = mayCommit(group, command);
        return error == ErrorCode.REBALANCE_IN_PROGRESS ? ErrorCode.NONE : error;
    }

    /** The committed offset or start of each partition in order, null where there is neither. */
    List<CommittedOffset> fetch(String groupId, List<TopicPartition> partitions, boolean requireStable) {
        Group group = groups.get(groupId);
        List<CommittedOffset> found = new ArrayList<>(partitions.size());
        List<TopicPartition> withoutOffset = new ArrayList<>();
        for (TopicPartition each : partitions) {
            CommittedOffset offset = group == null ? null : group.offsets.get(each.topic(), each.partition());
            if (requireStable && pending.contains(groupId, each.topic(), each.partition())) {
                found.add(CommittedOffset.UNSTABLE);
            } else if (offset != null && offset.isFor(each.topicId())) {
                recovered.requireChecked(groupId, each.topic(), each.partition(), offset);
                found.add(offset);
            } else {
                found.add(null);
                withoutOffset.add(each);
            }
        }
        Map<TopicPartition, CommittedOffset> derived = starts.fetch(groupId, withoutOffset);
        for (int i = 0; !derived.isEmpty() && i < found.size(); i++) {
            found.set(i, derived.getOrDefault(partitions.get(i), found.get(i)));
        }
        if (group != null) {
            pauses.fetched(group, partitions);
        }
        return found;
    }

    /** A copy of all offsets of the group. A transaction's first offset in a partition makes the start there unstable. */
    SortedMap<String, SortedMap<Integer, CommittedOffset>> committed(String groupId, boolean requireStable) {
        SortedMap<String, SortedMap<Integer, CommittedOffset>> all = new TreeMap<>();
        Group group = groups.get(groupId);
        if (group != null) {
            group.offsets.topics().forEach((topic, partitions) -> all.put(topic, new TreeMap<>(partitions)));
        }
        if (requireStable) {
            for (OffsetCommitKey key : pending.keys(groupId)) {
                if ((group != null && group.offsets.get(key.topic(), key.partition()) != null)
                        || starts.hasStart(groupId, key.topic(), key.partition())) {
                    all.computeIfAbsent(key.topic(), topic -> new TreeMap<>())
                            .put(key.partition(), CommittedOffset.UNSTABLE);
                }
            }
        }
        return all;
    }

    GroupActivity activity(String groupId) {
        Group group = Objects.requireNonNullElseGet(groups.get(groupId), () -> new Group(groupId));
        long lastUsedMs = hasMembers(group) || hasPending(group) || pauses.isRequested(groupId)
                ? GroupActivity.IN_USE
                : Math.max(emptySince(group), group.offsets.lastCommitMs());
        return new GroupActivity(groupId, lastUsedMs, group.offsets.size(), !copied.isUsedHere(groupId));
    }

    /** Adds to a group's history when its last member left, and when it committed the topics that the caller may describe. */
    DescribeGroupHistoryResponse withCommits(
            DescribeGroupHistoryResponse.Builder history, String groupId, Predicate<String> mayDescribe) {
        Group group = Objects.requireNonNullElseGet(groups.get(groupId), () -> new Group(groupId));
        List<DescribeGroupHistoryResponse.Topic> commits = new ArrayList<>();
        group.offsets.topics().forEach((topic, partitions) -> {
            if (mayDescribe.test(topic)) {
                commits.add(new DescribeGroupHistoryResponse.Topic(
                        topic,
                        partitions.entrySet().stream()
                                .map(each -> new DescribeGroupHistoryResponse.Partition(
                                        each.getKey(),
                                        each.getValue().commitTimestamp(),
                                        each.getValue().advance(),
                                        each.getValue().intervalMs()))
                                .toList()));
            }
        });
        return history.emptySinceMs(hasMembers(group) ? 0 : Math.max(0, emptySince(group)))
                .commitIntervalMs(group.offsets.commitIntervalMs())
                .commits(commits)
                .build();
    }

    private boolean hasMembers(Group group) {
        GroupType type = ids.typeOf(group.id);
        return type == null ? !group.members().isEmpty() : type.hasMembers(group.id);
    }

    private long emptySince(Group group) {
        GroupType type = ids.typeOf(group.id);
        return type == null ? group.stateTimestamp() : type.assignedAt(group.id);
    }

    boolean hasPending(Group group) {
        return !pending.keys(group.id).isEmpty();
    }

    /** Deletes offsets of partitions that no member reads. */
    Outcome<EachResult> delete(String groupId, List<TopicPartition> partitions) {
        Group group = groups.get(groupId);
        GroupType type = ids.typeOf(groupId);
        ErrorCode error = groupId.isEmpty() ? ErrorCode.INVALID_GROUP_ID : mayDelete(group, type);
        if (error != ErrorCode.NONE) {
            return Outcome.read(EachResult.failed(error));
        }
        boolean hasMembers = type == null ? !group.members().isEmpty() : type.hasMembers(groupId);
        Set<String> subscribed = type == null ? Subscription.topics(group) : type.subscribedTopics(groupId);
        List<MachineRecord> records = new ArrayList<>();
        Map<String, List<Integer>> deleted = new LinkedHashMap<>();
        List<ErrorCode> results = new ArrayList<>(partitions.size());
        for (TopicPartition each : partitions) {
            if (hasMembers && (subscribed == null || subscribed.contains(each.topic()))) {
                results.add(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
                continue;
            }
            if ((group != null && group.offsets.get(each.topic(), each.partition()) != null)
                    || pending.contains(groupId, each.topic(), each.partition())) {
                records.add(GroupRecords.offsetTombstone(groupId, each.topic(), each.partition()));
            }
            deleted.computeIfAbsent(each.topic(), topic -> new ArrayList<>()).add(each.partition());
            results.add(ErrorCode.NONE);
        }
        deleted.forEach((topic, numbers) -> records.addAll(0, starts.starts().withoutOffsets(groupId, topic, numbers)));
        return Outcome.ofMany(records, EachResult.of(results));
    }

    private static ErrorCode mayDelete(Group group, GroupType type) {
        if (type != null) {
            return type.commitsOffsets() ? ErrorCode.NONE : ErrorCode.GROUP_ID_NOT_FOUND;
        }
        if (group == null) {
            return ErrorCode.GROUP_ID_NOT_FOUND;
        }
        boolean knowable = group.members().isEmpty() || Subscription.PROTOCOL_TYPE.equals(group.protocolType);
        return knowable ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
    }

    /** Tombstones for everything the group has committed, and for the group. */
    List<MachineRecord> forgetGroup(Group group) {
        List<MachineRecord> records = new ArrayList<>();
        group.offsets
                .topics()
                .forEach((topic, partitions) -> partitions
                        .keySet()
                        .forEach(partition -> records.add(GroupRecords.offsetTombstone(group.id, topic, partition))));
        for (OffsetCommitKey key : pending.keys(group.id)) {
            if (group.offsets.get(key.topic(), key.partition()) == null) {
                records.add(GroupRecords.offsetTombstone(group.id, key.topic(), key.partition()));
            }
        }
        records.add(GroupRecords.groupTombstone(group.id));
        return records;
    }

    /** Tombstones for what the group has committed for a topic that was deleted. */
    List<MachineRecord> forgetTopic(Group group, String topic, UUID topicId) {
        List<MachineRecord> records = new ArrayList<>();
        group.offsets.partitions(topic).forEach((partition, offset) -> {
            // A tombstone would also drop a pending offset, which may be for a new topic of this name.
            if (offset.isFor(topicId) && !pending.contains(group.id, topic, partition)) {
                records.add(GroupRecords.offsetTombstone(group.id, topic, partition));
            }
        });
        return records;
    }
}
