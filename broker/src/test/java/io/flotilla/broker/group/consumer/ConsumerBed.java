package io.flotilla.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.GroupProperties;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.coordinator.TransactionalWrite;
import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.GroupPlugins;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.membership.TopicPartitions;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.regex.RegexWorkers;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest.OwnedTopic;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse.AssignedTopic;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** One coordinator in virtual time, with the group {@code g} and the topic {@code t} of four partitions. */
final class ConsumerBed {
    static final String GROUP = "g";
    static final int SESSION_MS = 45_000;
    static final int REBALANCE_MS = 20_000;

    final TestLoop loop = new TestLoop();
    final StateMemory heap = TestMemory.create(loop);
    final TestMetadata metadata = new TestMetadata();
    final TopicInfo topic = metadata.addTopic("t", 4);
    /** Work for other threads; {@link #settle} runs it. */
    final Queue<Runnable> background = new ArrayDeque<>();

    private final RegexWorkers regexes = new RegexWorkers(background::add);

    private final RandomSource random = new RandomSource() {
        private long ids;

        @Override
        public RandomGenerator newGenerator() {
            return new Random(1);
        }

        @Override
        public UUID newUuid() {
            return new UUID(0, ++ids);
        }
    };

    CompletableFuture<Void> metadataRefresh = Futures.done();
    TestPartition partition;
    private final BrokerConfig config;
    private MachineHost<GroupMachine> host;

    /** Takes broker properties as names and values. Assignments do not wait for each other unless these say so. */
    ConsumerBed(String... properties) {
        Map<String, String> all = new HashMap<>(Map.of("node.id", "1", "group.consumer.assignment.interval.ms", "0"));
        for (int i = 0; i < properties.length; i += 2) {
            all.put(properties[i], properties[i + 1]);
        }
        config = BrokerConfig.of(all);
        host = newHost();
        partition = new TestPartition(loop, host);
        partition.lead();
    }

    private MachineHost<GroupMachine> newHost() {
        return new MachineHost<>("offsets-0", (term, timers, maxBatchBytes) -> newMachine(timers), loop);
    }

    GroupMachine newMachine(Timers timers) {
        GroupPlugins plugins = new GroupPlugins(
                metadata::image,
                () -> metadataRefresh,
                background::add,
                Recoveries.NONE,
                LogBounds.NONE,
                List.of(context -> new ConsumerGroups(context, ConsumerSettings.of(config))));
        return new GroupMachine(
                GroupSettings.of(
                        config, () -> 60_000L * config.get(GroupProperties.OFFSETS_RETENTION_MINUTES), () -> false),
                loop,
                random,
                timers,
                () -> partition.maxBatchBytes,
                heap,
                plugins);
    }

    void failOver() {
        TestPartition former = partition;
        host = newHost();
        partition = former.inherit(host);
        former.resign();
        partition.lead();
    }

    <R> CompletableFuture<R> submit(Function<GroupMachine, Outcome<R>> command) {
        CompletableFuture<R> answer = host.submit(command);
        loop.advance(0);
        return answer;
    }

    <R> R ask(Function<GroupMachine, Outcome<R>> command) {
        return submit(command).getNow(null);
    }

    ConsumerGroupDescribeResponse.Group describe() {
        return ask(machine -> machine.type(ConsumerGroups.class).describe(GROUP));
    }

    List<ListedGroup> list() {
        return ask(GroupMachine::list);
    }

    /** Commits offset 7 in a partition of {@code t}. */
    ErrorCode commit(String memberId, int epoch, int number) {
        return ask(machine -> machine.commit(commitCommand(memberId, epoch, number)))
                .get(0);
    }

    /** Commits an offset in producer 7's transaction, which stays open. */
    ErrorCode commitPending(CommitCommand command) {
        CompletableFuture<List<ErrorCode>> errors = host.submit(
                GROUP,
                new TransactionalWrite(7, (short) 0, VerificationGuard.NONE),
                machine -> machine.commitInTransaction(command));
        loop.advance(0);
        return errors.getNow(null).get(0);
    }

    void commitTransaction() {
        CompletableFuture<Void> written = host.submit(new TransactionMarker(7, (short) 0, true, 1), 0);
        loop.advance(0);
        assertThat(written).isCompleted();
    }

    CommitCommand commitCommand(String memberId, int epoch, int number) {
        CommitCommand.OffsetToCommit offset =
                new CommitCommand.OffsetToCommit(new TopicPartition("t", topic.id(), number), 7, -1, "");
        return new CommitCommand(GROUP, new MemberIdentity(memberId, null), epoch, -1, true, List.of(offset));
    }

    boolean hasOffsets() {
        return !ask(machine -> machine.fetchAll(GROUP, false)).isEmpty();
    }

    /** Lets the members send heartbeats until all have their targets. */
    void settle(Client... clients) {
        for (int round = 0; round < 4; round++) {
            for (Client client : clients) {
                client.beat();
            }
            while (!background.isEmpty()) {
                background.remove().run();
                loop.advance(0);
            }
        }
    }

    Client client(String id) {
        return new Client(id, null);
    }

    Client staticClient(String id, String instanceId) {
        return new Client(id, instanceId);
    }

    /** A member that takes each assignment as it comes and reports it with its next heartbeat. */
    final class Client {
        final String id;
        final String instanceId;
        List<String> topics = List.of("t");
        String regex;
        String assignor;
        Predicate<String> mayDescribe = name -> true;
        boolean mayHurry = true;
        int epoch;
        Set<PartitionId> owned = Set.of();

        private Client(String id, String instanceId) {
            this.id = id;
            this.instanceId = instanceId;
        }

        ConsumerGroupHeartbeatRequest.Builder minimal() {
            return ConsumerGroupHeartbeatRequest.builder()
                    .groupId(GROUP)
                    .memberId(id)
                    .instanceId(instanceId)
                    .memberEpoch(epoch);
        }

        ConsumerGroupHeartbeatRequest.Builder full() {
            return minimal()
                    .rebalanceTimeoutMs(REBALANCE_MS)
                    .subscribedTopicNames(topics)
                    .subscribedTopicRegex(regex)
                    .serverAssignor(assignor)
                    .topicPartitions(TopicPartitions.byTopic(owned, OwnedTopic::new));
        }

        /** Sends a heartbeat without acting on the response. */
        ConsumerGroupHeartbeatResponse send(ConsumerGroupHeartbeatRequest.Builder request) {
            Caller caller = new Caller(
                    "client", "/127.0.0.1", mayHurry, mayDescribe, regexes.client("User:" + id, "127.0.0.1"));
            return submit(machine -> machine.type(ConsumerGroups.class).heartbeat(request.build(), id, caller))
                    .exceptionally(failure -> ConsumerGroupHeartbeatResponse.builder()
                            .errorCode(CoordinatorException.errorOf(failure).code())
                            .build())
                    .getNow(null);
        }

        ErrorCode error(ConsumerGroupHeartbeatRequest.Builder request) {
            return ErrorCode.of(send(request).errorCode());
        }

        /** Sends a full heartbeat. After an error, the next one rejoins. */
        ErrorCode beat() {
            ConsumerGroupHeartbeatResponse response = send(full());
            epoch = response.memberEpoch();
            owned = response.assignment() == null
                    ? Set.of()
                    : TopicPartitions.flatten(
                            response.assignment().topicPartitions(), AssignedTopic::topicId, AssignedTopic::partitions);
            return ErrorCode.of(response.errorCode());
        }

        /** Leaves for good with -1, or for a restart with -2. */
        ErrorCode leave(int leaveEpoch) {
            epoch = 0;
            owned = Set.of();
            return error(minimal().memberEpoch(leaveEpoch));
        }

        List<Integer> numbers() {
            return owned.stream().map(PartitionId::partition).toList();
        }
    }
}
