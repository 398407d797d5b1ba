package io.flotilla.broker.sharestate;

import io.flotilla.broker.coordinator.HeapAccount;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.internaltopic.CoordinatorMachine;
import io.flotilla.broker.internaltopic.PositionTerm;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.internaltopic.Rewinds;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.ReadShareStateRequest;
import io.flotilla.wire.message.ReadShareStateResponse;
import io.flotilla.wire.message.ShareOffsetsRequest;
import io.flotilla.wire.message.ShareOffsetsResponse;
import io.flotilla.wire.message.ShareSnapshotKey;
import io.flotilla.wire.message.WriteShareStateRequest;
import io.flotilla.wire.message.WriteShareStateResponse;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The share coordinator of one partition of {@code __share_group_state}: holds the last snapshot of each key and fences its writers. */
public final class ShareStateMachine implements CoordinatorMachine {
    private static final Logger LOG = LoggerFactory.getLogger(ShareStateMachine.class);
    private static final short KEY_TYPE = 0;
    private static final short KEY_VERSION = 0;

    /** A share partition's key, entry and snapshot, without ranges. */
    private static final int STATE_BYTES = 208;

    private static final int RANGE_BYTES = 44;

    /** A group's entry and map. */
    private static final int GROUP_BYTES = 184;

    private final Clock clock;
    private final Timers timers;
    private final Predicate<UUID> isDeletedTopic;
    private final ToIntFunction<UUID> partitionCounts;
    private final Recoveries recoveries;
    private final Rewinds rewinds;
    private final HeapAccount heap;
    private final LogThrottle logThrottle;
    /** By group id. No inner map is empty. */
    private final Map<String, Map<PartitionId, Snapshot>> groups = new LinkedHashMap<>();

    /** {@code partitionCounts} gives 0 for a topic that this broker does not know. */
    ShareStateMachine(
            Clock clock,
            Timers timers,
            StateMemory memory,
            Recoveries recoveries,
            Predicate<UUID> isDeletedTopic,
            ToIntFunction<UUID> partitionCounts) {
        this.partitionCounts = partitionCounts;
        this.clock = clock;
        this.timers = timers;
        this.isDeletedTopic = isDeletedTopic;
        this.recoveries = recoveries;
        this.rewinds = new Rewinds(recoveries, timers, new RecoveredStates(this::partitionsOf, recoveries, clock));
        this.heap = new HeapAccount(memory);
        this.logThrottle = new LogThrottle(clock);
    }

    /** Hands the state to a new writer. The read is itself a record, so the next coordinator fences the earlier writers too. */
    Outcome<ReadShareStateResponse> read(ReadShareStateRequest request) {
        PartitionId partition = new PartitionId(request.topicId(), request.partition());
        Snapshot stored = partitionsOf(request.groupId()).get(partition);
        if (isDeletedTopic.test(request.topicId())) {
            return refuseRead(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        if (stored == null && !request.create()) {
            return refuseRead(ErrorCode.GROUP_ID_NOT_FOUND);
        }
        if (stored != null
                && recoveries.check(
                                partition,
                                stored.term(),
                                stored.storedMs(),
                                new PositionTerm.Led(request.leaderEpoch()))
                        != null) {
            throw rewinds.postpone(request.groupId());
        }
        if (stored != null && request.leaderEpoch() < stored.leaderEpoch()) {
            return refuseRead(ErrorCode.FENCED_LEADER_EPOCH);
        }
        heap.require(request.groupId(), stored == null ? STATE_BYTES : 0, false);
        long now = clock.millis();
        byte[] value = (stored == null ? created(partition, initialState(request, partition), now) : stored)
                .readIn(request.leaderEpoch())
                .encode(now);
        return new Outcome<>(
                List.of(new MachineRecord(key(request.groupId(), partition), value)),
                new ReadShareStateResponse(ErrorCode.NONE.code(), value));
    }

    private Snapshot created(PartitionId partition, ShareState state, long nowMs) {
        return Snapshot.created(nowMs, partitionCounts.applyAsInt(partition.topicId()), state);
    }

    /** The group's other states may show that the partition was added later. Its coordinator misses that if a link or a seek wrote those. */
    private ShareState initialState(ReadShareStateRequest request, PartitionId partition) {
        boolean added = partitionsOf(request.groupId()).entrySet().stream()
                .filter(sibling -> sibling.getKey().topicId().equals(partition.topicId()))
                .mapToInt(sibling -> sibling.getValue().topicPartitions())
                .anyMatch(count -> count > 0 && count <= partition.partition());
        if (added) {
            return ShareState.startingAt(0);
        }
        return request.startOffset() < 0 ? ShareState.UNSTARTED : ShareState.startingAt(request.startOffset());
    }

    private static Outcome<ReadShareStateResponse> refuseRead(ErrorCode error) {
        return Outcome.read(
                ReadShareStateResponse.builder().errorCode(error.code()).build());
    }

    /** Stores the writer's next snapshot. A repeated request succeeds; one that a later write has overtaken changes nothing. */
    Outcome<WriteShareStateResponse> write(WriteShareStateRequest request) {
        PartitionId partition = new PartitionId(request.topicId(), request.partition());
        Snapshot stored = partitionsOf(request.groupId()).get(partition);
        Snapshot next = Snapshot.decode(request.state());
        ErrorCode error;
        if (stored == null) {
            error = isDeletedTopic.test(request.topicId())
                    ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                    : ErrorCode.FENCED_STATE_EPOCH;
        } else if (next.leaderEpoch() < stored.leaderEpoch()) {
            error = ErrorCode.FENCED_LEADER_EPOCH;
        } else if (next.hasSameWriter(stored) && next.sequence() == stored.sequence() + 1) {
            return new Outcome<>(
                    List.of(new MachineRecord(key(request.groupId(), partition), request.state())),
                    new WriteShareStateResponse(ErrorCode.NONE.code()));
        } else {
            error = next.equals(stored) ? ErrorCode.NONE : ErrorCode.FENCED_STATE_EPOCH;
        }
        return Outcome.read(new WriteShareStateResponse(error.code()));
    }

    /** Applies an administrator's changes to a group. If there are none, lists its positions. */
    Outcome<ShareOffsetsResponse> offsets(ShareOffsetsRequest request) {
        if (!request.copies().isEmpty()) {
            return copy(request.groupId(), request.copyRound(), request.copies());
        }
        String groupId = request.groupId();
        Map<PartitionId, Snapshot> partitions = partitionsOf(groupId);
        if (request.resets().isEmpty() && request.deletedTopics().isEmpty() && !request.deleteAll()) {
            return Outcome.read(ShareOffsetsResponse.builder()
                    .positions(positions(partitions, request.withStates()))
                    .build());
        }
        Set<UUID> deleted = new HashSet<>(request.deletedTopics());
        List<MachineRecord> records = tombstones(groupId, topic -> request.deleteAll() || deleted.contains(topic));
        long now = clock.millis();
        long growth = 0;
        for (ShareOffsetsRequest.Reset reset : request.resets()) {
            PartitionId partition = new PartitionId(reset.topicId(), reset.partition());
            if (!isDeletedTopic.test(reset.topicId())) {
                growth += partitions.containsKey(partition) ? 0 : STATE_BYTES;
                Snapshot next = partitions
                        .getOrDefault(partition, created(partition, ShareState.UNSTARTED, now))
                        .resetTo(reset.startOffset())
                        .inTerm(recoveries.term(partition));
                records.add(new MachineRecord(key(groupId, partition), next.encode(now)));
            }
        }
        heap.require(request.groupId(), growth, false);
        return Outcome.ofMany(records, ShareOffsetsResponse.builder().build());
    }

    /** Stores the progress at a link's source, in the topics in which this cluster has neither delivered nor reset anything. */
    private Outcome<ShareOffsetsResponse> copy(String groupId, long round, List<ShareOffsetsRequest.Copy> copies) {
        Map<PartitionId, Snapshot> partitions = partitionsOf(groupId);
        Set<UUID> used = new LinkedHashSet<>();
        partitions.forEach((partition, stored) -> {
            if (stored.copyRound() == 0) {
                used.add(partition.topicId());
            }
        });
        List<MachineRecord> records = new ArrayList<>();
        long now = clock.millis();
        long growth = 0;
        for (ShareOffsetsRequest.Copy copy : copies) {
            PartitionId partition = new PartitionId(copy.topicId(), copy.partition());
            Snapshot stored = partitions.get(partition);
            Optional<Snapshot> next = used.contains(copy.topicId()) || isDeletedTopic.test(copy.topicId())
                    ? Optional.empty()
                    : CopiedStates.copy(
                            stored == null ? created(partition, ShareState.UNSTARTED, now) : stored, round, copy);
            if (next.isPresent()) {
                growth += heapBytes(next.get()) - heapBytes(stored);
                records.add(new MachineRecord(
                        key(groupId, partition),
                        next.get().inTerm(recoveries.term(partition)).encode(now)));
            }
        }
        heap.require(groupId, growth, false);
        return Outcome.ofMany(
                records,
                ShareOffsetsResponse.builder()
                        .usedTopics(List.copyOf(used))
                        .tookStates(true)
                        .build());
    }

    /** Returns the ids of the groups with state in these topics. */
    public List<String> groupsIn(Set<UUID> topics) {
        return groups.keySet().stream()
                .filter(id -> partitionsOf(id).keySet().stream().anyMatch(each -> topics.contains(each.topicId())))
                .toList();
    }

    /** Lets a group resume from its newest copied state in these topics. Returns the number of partitions that this rewrites. */
    public Outcome<Integer> chooseNewest(String groupId, long round, Set<UUID> topics) {
        List<MachineRecord> records = new ArrayList<>();
        partitionsOf(groupId).forEach((partition, stored) -> {
            if (topics.contains(partition.topicId())) {
                CopiedStates.chooseNewest(stored, round)
                        .ifPresent(next ->
                                records.add(new MachineRecord(key(groupId, partition), next.encode(clock.millis()))));
            }
        });
        return Outcome.ofMany(records, records.size());
    }

    /** Returns the groups that would repeat finished jobs after a failover of these topics, which come with their names. */
    public List<DescribeMirrorsResponse.Group> describeRewinds(Map<UUID, String> topics) {
        List<DescribeMirrorsResponse.Group> described = new ArrayList<>();
        groups.forEach((id, partitions) -> {
            List<DescribeMirrorsResponse.Rewind> rewinds = new ArrayList<>();
            partitions.forEach((partition, stored) -> {
                String topic = topics.get(partition.topicId());
                if (topic != null && stored.ahead() != null) {
                    rewinds.add(new DescribeMirrorsResponse.Rewind(
                            topic,
                            partition.partition(),
                            stored.newest().finishedTotal(),
                            stored.state().finishedTotal()));
                }
            });
            if (!rewinds.isEmpty()) {
                described.add(new DescribeMirrorsResponse.Group(id, false, rewinds));
            }
        });
        return described;
    }

    /** The start offset of every share partition that has one. */
    public Map<ShareKey, Long> startOffsets() {
        Map<ShareKey, Long> starts = new LinkedHashMap<>();
        groups.forEach((group, partitions) -> partitions.forEach((partition, snapshot) -> {
            if (snapshot.state().isStarted()) {
                starts.put(new ShareKey(group, partition), snapshot.state().startOffset());
            }
        }));
        return starts;
    }

    private static List<ShareOffsetsResponse.Position> positions(
            Map<PartitionId, Snapshot> partitions, boolean withStates) {
        List<ShareOffsetsResponse.Position> positions = new ArrayList<>();
        partitions.forEach((partition, snapshot) -> positions.add(new ShareOffsetsResponse.Position(
                partition.topicId(),
                partition.partition(),
                snapshot.state().startOffset(),
                snapshot.leaderEpoch(),
                snapshot.state().finishedCount(),
                withStates ? snapshot.state().encode() : null)));
        return positions;
    }

    @Override
    public void replay(Record record) {
        ByteBuf in = record.key();
        try {
            if (in == null || in.readShort() != KEY_TYPE) {
                return;
            }
            ShareSnapshotKey key = ShareSnapshotKey.read(in, KEY_VERSION);
            Snapshot next = record.value() == null ? null : Snapshot.decode(record.value());
            Map<PartitionId, Snapshot> partitions = groups.computeIfAbsent(key.groupId(), id -> new LinkedHashMap<>());
            PartitionId partition = new PartitionId(key.topicId(), key.partition());
            long groupBytes = GROUP_BYTES + HeapSize.of(key.groupId());
            long growth =
                    heapBytes(next) - heapBytes(partitions.get(partition)) + (partitions.isEmpty() ? groupBytes : 0);
            partitions.compute(partition, (same, before) -> next);
            if (partitions.isEmpty()) {
                groups.remove(key.groupId());
                growth -= groupBytes;
            }
            heap.add(key.groupId(), growth);
        } catch (MalformedMessageException | IndexOutOfBoundsException | IllegalArgumentException e) {
            logThrottle.log(
                    LOG.atWarn().setCause(e),
                    "Ignoring the malformed record at offset {} of __share_group_state",
                    record.offset());
        }
    }

    private static long heapBytes(@Nullable Snapshot snapshot) {
        return snapshot == null ? 0 : heapBytes(snapshot.state()) + heapBytes(snapshot.ahead());
    }

    private static long heapBytes(@Nullable ShareState state) {
        return state == null
                ? 0
                : STATE_BYTES + (long) RANGE_BYTES * state.ranges().size();
    }

    /** A deposed coordinator could report old offsets, or confirm a deletion because it knows of nothing to delete. */
    @Override
    public boolean confirmsResponses() {
        return true;
    }

    /** Topics may have been deleted while the partition had no coordinator. */
    @Override
    public void loaded() {
        heap.loaded();
        timers.execute(() -> forgetTopics(isDeletedTopic));
        partitionsRecovered();
    }

    @Override
    public void partitionsRecovered() {
        rewinds.check(groups.keySet());
    }

    @Override
    public HeapAccount heapAccount() {
        return heap;
    }

    @Override
    public void unloaded() {
        heap.close();
    }

    @Override
    public Outcome<?> topicsDeleted(Map<String, UUID> topics) {
        return forgetTopics(new HashSet<>(topics.values())::contains);
    }

    private Outcome<?> forgetTopics(Predicate<UUID> topics) {
        List<MachineRecord> records = new ArrayList<>();
        groups.keySet().forEach(groupId -> records.addAll(tombstones(groupId, topics)));
        return Outcome.ofMany(records, null);
    }

    private List<MachineRecord> tombstones(String groupId, Predicate<UUID> topics) {
        List<MachineRecord> records = new ArrayList<>();
        for (PartitionId partition : partitionsOf(groupId).keySet()) {
            if (topics.test(partition.topicId())) {
                records.add(new MachineRecord(key(groupId, partition), null));
            }
        }
        return records;
    }

    private Map<PartitionId, Snapshot> partitionsOf(String groupId) {
        return groups.getOrDefault(groupId, Map.of());
    }

    static byte[] key(String groupId, PartitionId partition) {
        return MachineRecord.encode(
                KEY_TYPE, new ShareSnapshotKey(groupId, partition.topicId(), partition.partition()), KEY_VERSION);
    }
}
