package io.flotilla.sim.workloads.groups;

import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest.OwnedTopic;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse.AssignedTopic;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A member of a consumer group by the protocol of KIP-848. It reads on while its coordinator is away, takes its time to give partitions
 * up, and now and then leaves and comes back. Some are static, some subscribe by regular expression, and some ask for ranges.
 */
@NullMarked
final class ReconcilingMember implements GroupWorkload.Member {
    private static final long TIMEOUT_MS = 6_000;
    private static final int REBALANCE_TIMEOUT_MS = 2_000;
    private static final long BACKOFF_MS = 120;
    private static final int LEAVES_ONE_IN = 40;
    private static final int LEAVING = -1;
    private static final int AWAY = -2;

    private final SimClient client;
    private final History history;
    private final Oracle oracle;
    private final String group;
    private final List<String> topics;
    private final Directory directory;
    private final GroupOffsets offsets;
    private final RandomGenerator random;
    private final @Nullable String instanceId;
    private final @Nullable String assignor;
    private final boolean byRegex;

    private final Map<Partition, PartitionReader> readers = new TreeMap<>();
    private final Set<Partition> owned = new TreeSet<>();
    /** The coordinator's latest word, which {@link #owned} follows. */
    private List<AssignedTopic> assignment = List.of();
    /** The epoch in which {@link #assignment} came. */
    private int assignmentEpoch;
    /** What the coordinator knows this member to own; null if a request or response may be lost. */
    private @Nullable Set<Partition> reported;

    private int coordinator = -1;
    private int lives;
    private int epoch;
    private boolean calm;
    private String trouble = "no response yet";

    ReconcilingMember(SimClient client, GroupWorkload.Shared shared) {
        this.client = client;
        this.history = shared.history();
        this.oracle = shared.oracle();
        this.group = shared.group();
        this.topics = shared.topics();
        this.directory = new Directory(client, shared.brokers());
        this.offsets = new GroupOffsets(client, directory, shared);
        this.random = client.process().newGenerator();
        this.instanceId = random.nextInt(3) == 0 ? client.name() : null;
        this.assignor = random.nextInt(4) == 0 ? "range" : null;
        this.byRegex = random.nextInt(3) == 0;
        if (byRegex) {
            shared.application().usesPattern();
        }
    }

    @Override
    public void start() {
        client.after(50 + random.nextInt(1_000), this::findCoordinator);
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
        return memberId() + " of epoch " + epoch + ": " + trouble;
    }

    private String memberId() {
        return client.name() + "-" + lives;
    }

    private PartitionReader reader(Partition partition) {
        return readers.computeIfAbsent(
                partition,
                name -> new PartitionReader(client, history, directory, name, oracle, PartitionReader.Reads.LEADER));
    }

    private void findCoordinator() {
        FindCoordinatorRequest request =
                FindCoordinatorRequest.builder().coordinatorKeys(List.of(group)).build();
        client.call(directory.anyBroker(), request, FindCoordinatorResponse.class, TIMEOUT_MS, response -> {
            if (response != null && response.coordinators().get(0).errorCode() == ErrorCode.NONE.code()) {
                coordinator = response.coordinators().get(0).nodeId();
                step();
            } else {
                trouble = "no coordinator";
                client.after(BACKOFF_MS, this::findCoordinator);
            }
        });
    }

    private void step() {
        if (!calm && epoch > 0 && random.nextInt(LEAVES_ONE_IN) == 0) {
            leave();
            return;
        }
        offsets.joined(coordinator, memberId(), instanceId, epoch);
        owned.forEach(partition -> offsets.commit(partition, reader(partition), error -> trouble = "commit: " + error));
        reconcile();
        ConsumerGroupHeartbeatRequest.Builder request = heartbeat(epoch);
        if (reported == null) {
            request.rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                    .serverAssignor(assignor)
                    .subscribedTopicNames(byRegex ? List.of() : topics)
                    .subscribedTopicRegex(byRegex ? String.join("|", topics) : null);
        }
        if (!owned.equals(reported)) {
            request.topicPartitions(owned.stream()
                    .map(each -> new OwnedTopic(directory.topicId(each.topic()), List.of(each.number())))
                    .toList());
        }
        reported = new TreeSet<>(owned);
        client.call(coordinator, request.build(), ConsumerGroupHeartbeatResponse.class, TIMEOUT_MS, this::answered);
    }

    private ConsumerGroupHeartbeatRequest.Builder heartbeat(int memberEpoch) {
        return ConsumerGroupHeartbeatRequest.builder()
                .groupId(group)
                .memberId(memberId())
                .instanceId(instanceId)
                .memberEpoch(memberEpoch);
    }

    private void answered(@Nullable ConsumerGroupHeartbeatResponse response) {
        if (response != null && response.errorCode() == ErrorCode.NONE.code()) {
            epoch = response.memberEpoch();
            if (response.assignment() != null) {
                assignment = response.assignment().topicPartitions();
                assignmentEpoch = epoch;
            }
            client.after(response.assignment() == null ? response.heartbeatIntervalMs() : 1, this::step);
            return;
        }
        ErrorCode error = response == null ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.of(response.errorCode());
        trouble = error.toString();
        reported = null;
        switch (error) {
            case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, GROUP_ID_NOT_FOUND -> giveUpAll();
            default -> {}
        }
        client.after(BACKOFF_MS, this::findCoordinator);
    }

    /** Runs only between heartbeats, so that each reports what the member really uses. */
    private void reconcile() {
        if (topics.stream().anyMatch(topic -> directory.topicId(topic) == null)) {
            directory.refresh(topics);
        }
        Set<Partition> target = new TreeSet<>();
        for (AssignedTopic assigned : assignment) {
            topics.stream()
                    .filter(topic -> assigned.topicId().equals(directory.topicId(topic)))
                    .forEach(
                            topic -> assigned.partitions().forEach(number -> target.add(new Partition(topic, number))));
        }
        if (calm || random.nextBoolean()) {
            List.copyOf(owned).stream().filter(each -> !target.contains(each)).forEach(this::giveUp);
        }
        for (Partition partition : target) {
            if (owned.add(partition)) {
                offsets.take(partition, assignmentEpoch, reader(partition));
            }
        }
    }

    private void giveUp(Partition partition) {
        owned.remove(partition);
        reader(partition).stop();
        offsets.release(partition);
    }

    private void giveUpAll() {
        List.copyOf(owned).forEach(this::giveUp);
        assignment = List.of();
        reported = null;
        epoch = 0;
    }

    private void leave() {
        giveUpAll();
        ConsumerGroupHeartbeatRequest request =
                heartbeat(instanceId == null ? LEAVING : AWAY).build();
        client.call(coordinator, request, ConsumerGroupHeartbeatResponse.class, TIMEOUT_MS, response -> {});
        lives++;
        client.after(200 + random.nextInt(2_000), this::findCoordinator);
    }
}
