package io.flotilla.sim.workloads.groups;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ConsumerProtocolAssignment;
import io.flotilla.wire.message.ConsumerProtocolSubscription;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.HeartbeatRequest;
import io.flotilla.wire.message.HeartbeatResponse;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.JoinGroupResponse;
import io.flotilla.wire.message.LeaveGroupRequest;
import io.flotilla.wire.message.LeaveGroupResponse;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.SyncGroupRequest;
import io.flotilla.wire.message.SyncGroupResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A member of a consumer group, by the classic protocol: finds the coordinator, joins, gets its share of the partitions, reads
 * and commits, and joins again whenever it is told to. Once in a while it leaves and comes back; some are static members (KIP-345),
 * who go without a word.
 */
final class GroupMember implements GroupWorkload.Member {
    private static final long TIMEOUT_MS = 6_000;
    private static final int SESSION_MS = 3_000;
    private static final long HEARTBEAT_MS = 400;
    private static final long BACKOFF_MS = 120;
    private static final int LEAVES_ONE_IN = 40;
    private static final int STATIC_ONE_IN = 3;
    private static final String PROTOCOL = "shares";
    private static final short EMBEDDED_VERSION = 0;

    private final SimClient client;
    private final History history;
    private final String group;
    private final List<String> topics;
    private final List<Partition> partitions;
    private final boolean generationsRise;
    private final Directory directory;
    private final Oracle oracle;
    private final GroupOffsets offsets;
    private final RandomGenerator random;
    /** A static member's name, else null. */
    private final String instanceId;

    private final Map<Partition, PartitionReader> readers = new TreeMap<>();
    private List<Partition> owned = List.of();
    private int coordinator = -1;
    private String memberId = "";
    private int generation = -1;
    /** Counts memberships: what comes later from an earlier one is not acted on. */
    private int stint;

    /** How many partitions it has given out as the group's leader; none if it is not. */
    private int shared;

    private boolean calm;
    private String trouble = "nothing was answered yet";

    /** @param generationsRise false where the group changes its type, which can start the generations again */
    GroupMember(SimClient client, GroupWorkload.Shared common, boolean generationsRise) {
        this.client = client;
        this.history = common.history();
        this.group = common.group();
        this.topics = common.topics();
        this.partitions = common.partitions();
        this.oracle = common.oracle();
        this.generationsRise = generationsRise;
        this.directory = new Directory(client, common.brokers());
        this.offsets = new GroupOffsets(client, directory, common);
        this.random = client.process().newGenerator();
        this.instanceId = random.nextInt(STATIC_ONE_IN) == 0 ? client.name() : null;
    }

    private PartitionReader reader(Partition partition) {
        return readers.computeIfAbsent(
                partition,
                name -> new PartitionReader(client, history, directory, name, oracle, PartitionReader.Reads.LEADER));
    }

    @Override
    public void start() {
        client.after(50 + random.nextInt(300), this::findCoordinator);
    }

    @Override
    public void settle() {
        calm = true;
    }

    @Override
    public boolean owns(Partition partition) {
        return owned.contains(partition);
    }

    @Override
    public String trouble() {
        return client.name() + " of generation " + generation + ": " + trouble;
    }

    private void findCoordinator() {
        FindCoordinatorRequest request =
                FindCoordinatorRequest.builder().coordinatorKeys(List.of(group)).build();
        client.call(directory.anyBroker(), request, FindCoordinatorResponse.class, TIMEOUT_MS, response -> {
            FindCoordinatorResponse.Coordinator found =
                    response == null ? null : response.coordinators().get(0);
            if (found != null && found.errorCode() == ErrorCode.NONE.code()) {
                coordinator = found.nodeId();
                join();
            } else {
                trouble = "no coordinator";
                client.after(BACKOFF_MS, this::findCoordinator);
            }
        });
    }

    private <R extends ApiMessage> void ask(ApiMessage request, Class<R> type, Consumer<R> answered) {
        int during = stint;
        client.call(coordinator, request, type, TIMEOUT_MS, response -> {
            if (during == stint) {
                answered.accept(response);
            }
        });
    }

    private void join() {
        JoinGroupRequest request = JoinGroupRequest.builder()
                .groupId(group)
                .sessionTimeoutMs(SESSION_MS)
                .rebalanceTimeoutMs(2_000)
                .memberId(memberId)
                .groupInstanceId(instanceId)
                .protocolType("consumer")
                .protocols(List.of(JoinGroupRequest.Protocol.builder()
                        .name(PROTOCOL)
                        .metadata(embed(ConsumerProtocolSubscription.builder()
                                .topics(topics)
                                .build()))
                        .build()))
                .build();
        ask(request, JoinGroupResponse.class, response -> {
            ErrorCode error = response == null ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.of(response.errorCode());
            switch (error) {
                case NONE -> {
                    memberId = response.memberId();
                    generation = response.generationId();
                    sync(response);
                }
                case MEMBER_ID_REQUIRED -> {
                    memberId = response.memberId();
                    join();
                }
                default -> again(error);
            }
        });
    }

    private void sync(JoinGroupResponse joined) {
        List<SyncGroupRequest.Assignment> assignments = new ArrayList<>();
        shared = 0;
        if (joined.leader().equals(memberId) && joined.skipAssignment()) {
            // Whatever the leader before had to give out: it joins again for all there is.
            shared = 1;
        } else if (joined.leader().equals(memberId)) {
            shared = partitions.size();
            List<JoinGroupResponse.Member> members = joined.members();
            for (int i = 0; i < members.size(); i++) {
                assignments.add(SyncGroupRequest.Assignment.builder()
                        .memberId(members.get(i).memberId())
                        .assignment(share(i, members.size()))
                        .build());
            }
        }
        SyncGroupRequest request = SyncGroupRequest.builder()
                .groupId(group)
                .generationId(generation)
                .memberId(memberId)
                .groupInstanceId(instanceId)
                .protocolType("consumer")
                .protocolName(PROTOCOL)
                .assignments(assignments)
                .build();
        ask(request, SyncGroupResponse.class, response -> {
            ErrorCode error = response == null ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.of(response.errorCode());
            if (error == ErrorCode.NONE) {
                begin(response.assignment());
            } else {
                again(error);
            }
        });
    }

    /** Every so many-th partition. */
    private byte[] share(int member, int members) {
        List<ConsumerProtocolAssignment.TopicPartition> share = new ArrayList<>();
        for (int i = member; i < partitions.size(); i += members) {
            Partition partition = partitions.get(i);
            share.add(new ConsumerProtocolAssignment.TopicPartition(partition.topic(), List.of(partition.number())));
        }
        return embed(
                ConsumerProtocolAssignment.builder().assignedPartitions(share).build());
    }

    private static byte[] embed(Message message) {
        ByteBuf out = Unpooled.buffer().writeShort(EMBEDDED_VERSION);
        message.write(out, EMBEDDED_VERSION);
        return ByteBufUtil.getBytes(out);
    }

    private void begin(byte[] assignment) {
        List<Partition> share = new ArrayList<>();
        if (assignment.length > 0) {
            ByteBuf in = Unpooled.wrappedBuffer(assignment);
            ConsumerProtocolAssignment.read(in, in.readShort())
                    .assignedPartitions()
                    .forEach(topic ->
                            topic.partitions().forEach(number -> share.add(new Partition(topic.topic(), number))));
        }
        String name = instanceId == null ? memberId : instanceId;
        if (generationsRise) {
            share.forEach(partition -> history.add(new Event.Assigned(group, partition, generation, name)));
        }
        owned = share;
        int during = stint;
        offsets.joined(coordinator, memberId, instanceId, generation);
        share.forEach(partition -> offsets.take(partition, generation, reader(partition)));
        client.after(HEARTBEAT_MS, () -> keepUp(during));
    }

    private void keepUp(int during) {
        if (during != stint) {
            return;
        }
        if (!calm && random.nextInt(LEAVES_ONE_IN) == 0) {
            leave();
            return;
        }
        lookForPartitions();
        if (shared > 0 && shared < partitions.size()) {
            rejoinAfter(ErrorCode.REBALANCE_IN_PROGRESS);
            return;
        }
        for (Partition partition : owned) {
            offsets.commit(partition, reader(partition), error -> {
                if (during == stint) {
                    rejoinAfter(error);
                }
            });
        }
        HeartbeatRequest request = HeartbeatRequest.builder()
                .groupId(group)
                .generationId(generation)
                .memberId(memberId)
                .groupInstanceId(instanceId)
                .build();
        ask(request, HeartbeatResponse.class, response -> {
            ErrorCode error = response == null ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.of(response.errorCode());
            if (error == ErrorCode.NONE) {
                client.after(HEARTBEAT_MS, () -> keepUp(during));
            } else {
                rejoinAfter(error);
            }
        });
    }

    /** Asks about the topics; the leader joins again when there are more partitions to give out, as in Kafka. */
    private void lookForPartitions() {
        directory.refresh(topics);
        directory.partitions(topics).stream()
                .filter(partition -> !partitions.contains(partition))
                .forEach(partitions::add);
    }

    private void rejoinAfter(ErrorCode error) {
        endStint();
        again(error);
    }

    private void again(ErrorCode error) {
        trouble = error.toString();
        if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.FENCED_INSTANCE_ID) {
            memberId = "";
        }
        int during = stint;
        boolean coordinatorLives = error == ErrorCode.REBALANCE_IN_PROGRESS
                || error == ErrorCode.UNKNOWN_MEMBER_ID
                || error == ErrorCode.ILLEGAL_GENERATION;
        client.after(coordinatorLives ? 1 : BACKOFF_MS, () -> {
            if (during == stint) {
                if (coordinatorLives) {
                    join();
                } else {
                    findCoordinator();
                }
            }
        });
    }

    private void endStint() {
        stint++;
        owned.forEach(partition -> reader(partition).stop());
        owned.forEach(offsets::release);
        owned = List.of();
    }

    private void leave() {
        endStint();
        if (instanceId == null) {
            LeaveGroupRequest request = LeaveGroupRequest.builder()
                    .groupId(group)
                    .members(List.of(LeaveGroupRequest.Member.builder()
                            .memberId(memberId)
                            .build()))
                    .build();
            ask(request, LeaveGroupResponse.class, response -> {});
        }
        memberId = "";
        client.after(200 + random.nextInt(2_000), this::findCoordinator);
    }
}
