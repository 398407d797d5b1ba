package io.flotilla.broker.group.streams;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.GroupPlugins;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.group.streams.topology.Status;
import io.flotilla.broker.group.streams.topology.Topologies;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.StreamsGroupDescribeResponse;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.TaskOffset;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse.TaskIds;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** A group coordinator on a partition in memory, in virtual time, with the topics and the members of one application. */
final class StreamsBed {
    static final String GROUP = "app";
    static final int PARTITIONS = 4;
    static final int MAX_SIZE = 6;
    static final int REBALANCE_MS = 20_000;

    private static final GroupConfigs CONFIGS =
            new GroupConfigs(BrokerConfig.of(Map.of("node.id", "0", "controller.quorum.voters", "0@127.0.0.1:9092")));

    private static final Counter REBALANCES = new Metrics().counter("rebalances", "Assignments");

    final TestLoop loop = new TestLoop();
    final StateMemory heap = TestMemory.create(loop);

    /** Where each changelog partition ends, as its leader says; negative if no leader answers. */
    long changelogEnd;

    private final MetadataState metadata;
    private MachineHost<GroupMachine> host = newHost();
    TestPartition partition = new TestPartition(loop, host);

    /** Starts with the topics of {@link Topologies#COUNTER}. */
    StreamsBed() {
        this(new MetadataState());
        createTopic("in", PARTITIONS);
        createTopic("log", PARTITIONS);
    }

    private StreamsBed(MetadataState metadata) {
        this.metadata = metadata;
        partition.lead();
    }

    /** Returns a coordinator with the same metadata that has loaded these records. */
    StreamsBed loading(List<MachineRecord> records) {
        StreamsBed other = new StreamsBed(metadata);
        other.ask(machine -> Outcome.ofMany(records, true));
        other.failOver();
        return other;
    }

    void failOver() {
        TestPartition former = partition;
        host = newHost();
        partition = former.inherit(host);
        former.resign();
        partition.lead();
    }

    void createTopic(String name, int partitions) {
        apply(new ClusterTopicRecord(
                name,
                new UUID(1, metadata.offset),
                Collections.nCopies(partitions, new ClusterTopicRecord.Partition(List.of(0)))));
    }

    void deleteTopic(String name) {
        apply(new ClusterTopicRemovalRecord(metadata.topicsByName.get(name).id()));
    }

    void configure(String key, Object value) {
        apply(new ClusterConfigRecord(ConfigResource.GROUP, GROUP, key, value.toString()));
    }

    private void apply(Message message) {
        MachineRecord record = RecordType.encode(message);
        metadata.replay(new Record(
                metadata.offset + 1,
                0,
                Unpooled.wrappedBuffer(record.key()),
                Unpooled.wrappedBuffer(record.value()),
                List.of()));
    }

    /** Runs a command; a refusal is thrown as it is. */
    <R> R ask(Function<GroupMachine, Outcome<R>> command) {
        CompletableFuture<R> answer = host.submit(command);
        loop.advance(0);
        try {
            return answer.getNow(null);
        } catch (CompletionException e) {
            throw e.getCause() instanceof CoordinatorException refusal ? refusal : e;
        }
    }

    StreamsGroupDescribeResponse.Group describe() {
        return describe(true, topic -> true);
    }

    StreamsGroupDescribeResponse.Group describe(boolean withGraph, Predicate<String> mayDescribe) {
        return ask(machine -> machine.type(StreamsGroups.class).describe(GROUP, withGraph, mayDescribe))
                .build();
    }

    /** Returns a command that commits an offset of {@code in}. */
    CommitCommand commit(String memberId, int epoch, int partitionIndex, long offset) {
        return new CommitCommand(
                GROUP,
                new MemberIdentity(memberId, null),
                epoch,
                -1,
                true,
                List.of(new CommitCommand.OffsetToCommit(input(partitionIndex), offset, -1, "")));
    }

    /** Returns the committed offset in a partition of {@code in}, or -1. */
    long committed(int partitionIndex) {
        CommittedOffset offset = ask(machine -> machine.fetchAll(GROUP, false))
                .getOrDefault("in", Collections.emptySortedMap())
                .get(partitionIndex);
        return offset == null ? -1 : offset.offset();
    }

    private TopicPartition input(int partitionIndex) {
        return new TopicPartition("in", metadata.topicsByName.get("in").id(), partitionIndex);
    }

    /** Lets the members send heartbeats for longer than any rebalance needs. */
    void settle(Member... members) {
        for (int round = 0; round < 8; round++) {
            for (Member member : members) {
                member.heartbeat();
            }
            loop.advance(1000);
        }
    }

    private CompletableFuture<Map<PartitionId, Long>> highWatermarks(Set<PartitionId> partitions) {
        return CompletableFuture.supplyAsync(
                () -> partitions.stream()
                        .filter(each -> changelogEnd >= 0)
                        .collect(Collectors.toMap(each -> each, each -> changelogEnd)),
                loop);
    }

    private MachineHost<GroupMachine> newHost() {
        GroupSettings settings = new GroupSettings(6_000, 300_000, 10, 0, () -> 3_600_000, () -> false, 60_000, 100);
        GroupPlugins plugins = new GroupPlugins(
                () -> metadata.image(),
                Futures::done,
                loop,
                Recoveries.NONE,
                LogBounds.NONE,
                List.of(context -> new StreamsGroups(context, CONFIGS, MAX_SIZE, REBALANCES, this::highWatermarks)));
        RandomSource random = new RandomSource() {
            @Override
            public RandomGenerator newGenerator() {
                return new Random(1);
            }

            @Override
            public UUID newUuid() {
                return new UUID(0, loop.millis());
            }
        };
        return new MachineHost<>(
                "offsets-0",
                (term, timers, maxBatchBytes) ->
                        new GroupMachine(settings, loop, random, timers, maxBatchBytes, heap, plugins),
                loop);
    }

    Member member(String id, String processId) {
        return new Member(id, processId);
    }

    /** A stream thread that takes and gives up tasks as soon as it is told to. */
    final class Member {
        final String id;
        final String processId;
        StreamsGroupHeartbeatRequest.Topology topology = Topologies.COUNTER;
        Predicate<String> mayDescribe = topic -> true;
        int version = 1;
        String instanceId;
        String zone;
        /** What it reports, by partition; null for nothing. */
        Map<Integer, Long> offsets;

        Map<Integer, Long> endOffsets;
        int epoch;
        int endpointEpoch = -1;
        SortedSet<TaskCopy> owned = new TreeSet<>();
        HeartbeatResult last;

        private Member(String id, String processId) {
            this.id = id;
            this.processId = processId;
        }

        StreamsGroupHeartbeatRequest.Builder request() {
            var request = StreamsGroupHeartbeatRequest.builder()
                    .groupId(GROUP)
                    .memberId(id)
                    .memberEpoch(epoch)
                    .endpointInformationEpoch(endpointEpoch)
                    .activeTasks(TaskCopy.list(owned, TaskCopy.Role.ACTIVE, StreamsGroupHeartbeatRequest.TaskIds::new))
                    .standbyTasks(
                            TaskCopy.list(owned, TaskCopy.Role.STANDBY, StreamsGroupHeartbeatRequest.TaskIds::new))
                    .warmupTasks(TaskCopy.list(owned, TaskCopy.Role.WARMUP, StreamsGroupHeartbeatRequest.TaskIds::new))
                    .instanceId(instanceId)
                    .taskOffsets(sums(offsets))
                    .taskEndOffsets(sums(endOffsets));
            return epoch != 0
                    ? request
                    : request.topology(topology)
                            .processId(processId)
                            .clientTags(
                                    zone == null
                                            ? List.of()
                                            : List.of(new StreamsGroupHeartbeatRequest.KeyValue("zone", zone)))
                            .rebalanceTimeoutMs(REBALANCE_MS)
                            .userEndpoint(new StreamsGroupHeartbeatRequest.Endpoint(processId, 80));
        }

        private List<TaskOffset> sums(Map<Integer, Long> byPartition) {
            return byPartition == null
                    ? null
                    : byPartition.entrySet().stream()
                            .map(sum -> new TaskOffset("0", sum.getKey(), sum.getValue()))
                            .toList();
        }

        void upload(TopologyDescription description) {
            var request = new StreamsGroupTopologyDescriptionUpdateRequest(GROUP, id, topology.epoch(), description);
            ask(machine -> machine.type(StreamsGroups.class).describeTopology(request));
        }

        /** Sends a request without acting on the response, as if that were lost. */
        StreamsGroupHeartbeatResponse send(StreamsGroupHeartbeatRequest.Builder request) {
            StreamsGroups.Caller caller = new StreamsGroups.Caller("client", "/host", version, mayDescribe);
            last = ask(machine -> machine.type(StreamsGroups.class).heartbeat(request.build(), caller));
            return last.response().build();
        }

        StreamsGroupHeartbeatResponse heartbeat() {
            StreamsGroupHeartbeatResponse response = send(request());
            epoch = response.memberEpoch();
            endpointEpoch = response.endpointInformationEpoch();
            if (response.activeTasks() != null) {
                owned = TaskCopy.parse(
                        response.activeTasks(),
                        response.standbyTasks(),
                        response.warmupTasks(),
                        TaskIds::subtopologyId,
                        TaskIds::partitions);
            }
            return response;
        }

        void leave() {
            send(request().memberEpoch(-1).topology(null));
            reset();
        }

        void reset() {
            epoch = 0;
            owned = new TreeSet<>();
        }

        ErrorCode commit(int asOfEpoch, int partitionIndex, long offset) {
            return ask(machine -> machine.commit(StreamsBed.this.commit(id, asOfEpoch, partitionIndex, offset)))
                    .get(0);
        }

        List<Integer> partitions(TaskCopy.Role role) {
            return TaskCopy.tasks(owned, role).stream()
                    .map(task -> task.partition())
                    .toList();
        }

        List<Status.Code> statuses() {
            return last.statuses().stream().map(Status::code).toList();
        }
    }
}
