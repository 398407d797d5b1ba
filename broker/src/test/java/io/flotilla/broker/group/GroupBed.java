package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.PromptFuture;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.classic.GroupState;
import io.flotilla.broker.group.classic.JoinCommand;
import io.flotilla.broker.group.classic.JoinResult;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.Protocol;
import io.flotilla.broker.group.classic.SyncCommand;
import io.flotilla.broker.group.classic.SyncResult;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.wire.frame.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** A coordinator on a partition in memory, in virtual time, and members that talk to it. */
public final class GroupBed {
    public static final String GROUP = "g";
    public static final int SESSION_MS = 10_000;
    public static final int REBALANCE_MS = 60_000;
    static final int DELAY_MS = 3_000;
    static final int MAX_SIZE = 4;
    static final long RETENTION_MS = 3_600_000;
    static final long CHECK_MS = 60_000;
    static final int MAX_BATCH_BYTES = 10_000;

    public final TestLoop loop = new TestLoop();
    final StateMemory heap = TestMemory.create(loop);
    MachineHost<GroupMachine> host;
    public TestPartition partition;
    MetadataImage image = MetadataImage.EMPTY;
    /** The other group types of the next coordinator. */
    List<Function<GroupContext, GroupType>> types = List.of();

    /** What the next coordinator knows of partitions' terms. */
    Recoveries recoveries = Recoveries.NONE;

    /** How the next coordinator reaches partitions' leaders. */
    LogBounds logs = LogBounds.NONE;

    boolean keepsUnread;

    private int uuids;

    public GroupBed() {
        this(MAX_SIZE);
    }

    GroupBed(int maxSize) {
        host = host(maxSize);
        partition = new TestPartition(loop, host);
        partition.maxBatchBytes = MAX_BATCH_BYTES;
        partition.lead();
    }

    /** Another broker leads, with what was committed. */
    void failOver() {
        failOver(MAX_SIZE);
    }

    void failOver(int maxSize) {
        TestPartition former = partition;
        host = host(maxSize);
        partition = former.inherit(host);
        former.resign();
        partition.lead();
    }

    <R> CompletableFuture<R> submit(Function<GroupMachine, Outcome<R>> command) {
        CompletableFuture<R> answer = PromptFuture.of(host.submit(command));
        loop.run();
        return answer;
    }

    public <R> R ask(Function<GroupMachine, Outcome<R>> command) {
        return submit(command).join();
    }

    GroupDescription describe() {
        return ask(machine -> machine.describe(GROUP));
    }

    /** State of the group; null when there is none. */
    GroupState state() {
        GroupDescription group = describe();
        return group == null ? null : group.state();
    }

    public ErrorCode delete() {
        return ask(machine -> machine.delete(GROUP));
    }

    public List<ErrorCode> commit(CommitCommand command) {
        return ask(machine -> machine.commit(command));
    }

    /** A new dynamic member that subscribes to a topic. */
    public Client client(String topic) {
        return new Client(null, List.of(new Protocol("range", subscription(topic))));
    }

    public Client staticClient(String instanceId, String topic) {
        return new Client(instanceId, List.of(new Protocol("range", subscription(topic))));
    }

    Client client(Protocol... protocols) {
        return new Client(null, List.of(protocols));
    }

    /** A stable group of the clients; the first leads. */
    public void stabilize(Client... clients) {
        List<CompletableFuture<JoinResult>> joins = new ArrayList<>();
        for (Client client : clients) {
            joins.add(client.join());
        }
        loop.advance(DELAY_MS * 2);
        for (int i = 0; i < clients.length; i++) {
            clients[i].joined(joins.get(i));
        }
        syncAll(clients);
    }

    /** All ask for their assignment; the leader brings one that names each member. */
    void syncAll(Client... clients) {
        Map<String, byte[]> assignments = new LinkedHashMap<>();
        for (Client client : clients) {
            assignments.put(client.id, bytes("for " + client.id));
        }
        for (Client client : clients) {
            client.assignment = client.sync(client.leads() ? assignments : Map.of());
        }
        for (Client client : clients) {
            SyncResult result = client.assignment.join();
            if (result.error() != ErrorCode.NONE) {
                throw new AssertionError(client.id + ": " + result.error());
            }
        }
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A consumer's subscription to one topic, as the Java client writes it in version 0. */
    public static byte[] subscription(String topic) {
        return ByteBuffer.allocate(2 + 4 + 2 + topic.length() + 4)
                .putShort((short) 0)
                .putInt(1)
                .putShort((short) topic.length())
                .put(bytes(topic))
                .putInt(-1)
                .array();
    }

    private MachineHost<GroupMachine> host(int maxSize) {
        GroupSettings settings = new GroupSettings(
                6_000, 300_000, maxSize, DELAY_MS, () -> RETENTION_MS, () -> keepsUnread, CHECK_MS, 100);
        return new MachineHost<>(
                "offsets-0",
                (term, timers, maxBatchBytes) -> new GroupMachine(
                        settings,
                        loop,
                        random(),
                        timers,
                        maxBatchBytes,
                        heap,
                        new GroupPlugins(() -> image, Futures::done, Runnable::run, recoveries, logs, types)),
                loop);
    }

    private RandomSource random() {
        return new RandomSource() {
            @Override
            public RandomGenerator newGenerator() {
                return new Random(1);
            }

            @Override
            public UUID newUuid() {
                return new UUID(0, ++uuids);
            }
        };
    }

    /** A member, and what it has been told. */
    public final class Client {
        final String instanceId;
        String protocolType = "consumer";
        List<Protocol> protocols;
        public String id = "";
        int generation = -1;
        int sessionMs = SESSION_MS;
        boolean idRequired;
        boolean canSkip = true;
        String leader = "";
        CompletableFuture<SyncResult> assignment;

        Client(String instanceId, List<Protocol> protocols) {
            this.instanceId = instanceId;
            this.protocols = protocols;
        }

        MemberIdentity identity() {
            return new MemberIdentity(id, instanceId);
        }

        boolean leads() {
            return id.equals(leader);
        }

        CompletableFuture<JoinResult> join() {
            JoinCommand command = new JoinCommand(
                    GROUP,
                    identity(),
                    "client",
                    "/127.0.0.1",
                    sessionMs,
                    REBALANCE_MS,
                    protocolType,
                    protocols,
                    idRequired,
                    canSkip,
                    "test");
            return submit(machine -> machine.join(command));
        }

        /** Takes in a join that has succeeded. */
        JoinResult joined(CompletableFuture<JoinResult> answer) {
            JoinResult result = answer.join();
            if (result.error() != ErrorCode.NONE) {
                throw new AssertionError("not joined: " + result.error());
            }
            id = result.memberId();
            generation = result.generation();
            leader = result.leader();
            return result;
        }

        CompletableFuture<SyncResult> sync(Map<String, byte[]> assignments) {
            SyncCommand command = new SyncCommand(GROUP, identity(), generation, null, null, assignments);
            return submit(machine -> machine.sync(command));
        }

        ErrorCode heartbeat() {
            return ask(machine -> machine.heartbeat(GROUP, identity(), generation));
        }

        public ErrorCode leave() {
            return ask(machine -> machine.leave(GROUP, List.of(identity()), null))
                    .each()
                    .get(0);
        }

        ErrorCode commit(String topic, long offset) {
            return commitLater(topic, offset).join().get(0);
        }

        CompletableFuture<List<ErrorCode>> commitLater(String topic, long offset) {
            CommitCommand command =
                    new CommitCommand(GROUP, identity(), generation, -1, false, List.of(offset(topic, 0, offset, "")));
            return submit(machine -> machine.commit(command));
        }
    }

    public static CommitCommand.OffsetToCommit offset(String topic, int partition, long offset, String metadata) {
        return new CommitCommand.OffsetToCommit(partition(topic, partition), offset, 5, metadata);
    }

    public static TopicPartition partition(String topic, int partition) {
        return new TopicPartition(topic, topicId(topic), partition);
    }

    public static UUID topicId(String topic) {
        return UUID.nameUUIDFromBytes(bytes(topic));
    }
}
