package io.flotilla.sim.workloads.groups;

import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Ownership;
import io.flotilla.sim.workloads.CoordinatorCalls;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * A member of a streams group (KIP-1071). It commits for its active tasks before each heartbeat and takes its time to give tasks up. Now
 * and then it leaves, or stalls beyond its session and goes on as a zombie. It reports the progress of its warm-ups, except in
 * some lives.
 */
@NullMarked
final class StreamsMember {
    private static final int REBALANCE_TIMEOUT_MS = 2_000;
    private static final int BACKOFF_MS = 200;
    private static final int LEAVES_ONE_IN = 40;
    private static final int STALLS_ONE_IN = 60;
    private static final int LEAVING = -1;
    /** The last version with topic names. */
    private static final int COMMIT_VERSION = 9;

    private static final int SILENT_ONE_IN = 4;
    /** Where the member claims that each changelog ends. */
    private static final long END = 1_000;

    private final SimClient client;
    private final String processId;
    private final StreamsWorkload.Sources sources;
    private final Ownership ownership;
    private final CoordinatorCalls coordinator;
    private final RandomGenerator random;

    private final Map<Partition, Ownership.Holding> active = new TreeMap<>();
    private Set<Partition> standby = Set.of();
    /** How far each warm-up has come. */
    private final Map<Partition, Long> warmup = new TreeMap<>();
    /** The coordinator's latest word, which the three above follow. */
    private Assignment assignment = Assignment.NONE;
    /** Whether the coordinator knows the tasks that this member has, and no response was lost since. */
    private boolean reported;

    private int lives;
    private int epoch;
    private boolean calm;
    private boolean silent;
    private String status = "no response yet";

    private record Assignment(Set<Partition> active, Set<Partition> standby, Set<Partition> warmup, int epoch) {
        static final Assignment NONE = new Assignment(Set.of(), Set.of(), Set.of(), 0);
    }

    StreamsMember(
            SimClient client, String processId, int brokers, StreamsWorkload.Sources sources, Ownership ownership) {
        this.client = client;
        this.processId = processId;
        this.sources = sources;
        this.ownership = ownership;
        this.coordinator = new CoordinatorCalls(
                client, new Directory(client, brokers), CoordinatorCalls.GROUP, StreamsWorkload.GROUP);
        this.random = client.process().newGenerator();
    }

    void start() {
        client.after(random.nextInt(1_000), this::step);
    }

    /** Stays from now on, and gives tasks up at once. */
    void settle() {
        calm = true;
    }

    String processId() {
        return processId;
    }

    int epoch() {
        return epoch;
    }

    boolean runs(Partition task) {
        return active.containsKey(task);
    }

    boolean standsBy(Partition task) {
        return standby.contains(task);
    }

    boolean warmsUp() {
        return !assignment.warmup().isEmpty();
    }

    String describe() {
        return "%s in epoch %d runs %s, stands by for %s and warms up %s (%s; %s)"
                .formatted(memberId(), epoch, active.keySet(), standby, warmup, status, coordinator.trouble());
    }

    private String memberId() {
        return client.name() + "-" + lives;
    }

    private void step() {
        if (!calm && epoch > 0 && random.nextInt(LEAVES_ONE_IN) == 0) {
            leave();
        } else if (!calm && random.nextInt(STALLS_ONE_IN) == 0) {
            client.after(random.nextInt(5_000), this::step);
        } else if (active.isEmpty()) {
            heartbeat();
        } else {
            commit();
        }
    }

    /** Commits offset 0 for all active tasks: only the verdict of the coordinator matters. */
    private void commit() {
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(StreamsWorkload.GROUP)
                .memberId(memberId())
                .generationIdOrMemberEpoch(epoch)
                .topics(active.keySet().stream()
                        .map(task -> OffsetCommitRequest.Topic.builder()
                                .name(task.topic())
                                .partitions(List.of(OffsetCommitRequest.Partition.builder()
                                        .partitionIndex(task.number())
                                        .committedMetadata("")
                                        .build()))
                                .build())
                        .toList())
                .build();
        long sent = ownership.now();
        coordinator.call(request, COMMIT_VERSION, OffsetCommitResponse.class, StreamsMember::firstError, answer -> {
            if (answer.error() == ErrorCode.NONE) {
                active.values().forEach(holding -> ownership.committed(holding, sent));
            }
            heartbeat();
        });
    }

    private static int firstError(OffsetCommitResponse response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToInt(OffsetCommitResponse.Partition::errorCode)
                .filter(code -> code != ErrorCode.NONE.code())
                .findFirst()
                .orElse(ErrorCode.NONE.code());
    }

    private void heartbeat() {
        reconcile();
        StreamsGroupHeartbeatRequest.Builder request = request(epoch);
        if (epoch == 0) {
            request.processId(processId)
                    .rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                    .topology(topology());
        }
        if (!reported) {
            request.activeTasks(ids(active.keySet())).standbyTasks(ids(standby)).warmupTasks(ids(warmup.keySet()));
        }
        if (!silent) {
            warmup.replaceAll((task, offset) -> Math.min(END, offset + random.nextLong(END)));
            request.taskOffsets(sums(offset -> offset)).taskEndOffsets(sums(offset -> END));
        }
        coordinator.call(
                request.build(),
                1,
                StreamsGroupHeartbeatResponse.class,
                StreamsGroupHeartbeatResponse::errorCode,
                this::answered);
    }

    private List<StreamsGroupHeartbeatRequest.TaskOffset> sums(LongUnaryOperator ofOffset) {
        return warmup.entrySet().stream()
                .map(task -> new StreamsGroupHeartbeatRequest.TaskOffset(
                        task.getKey().topic(), task.getKey().number(), ofOffset.applyAsLong(task.getValue())))
                .toList();
    }

    private StreamsGroupHeartbeatRequest.Builder request(int memberEpoch) {
        return StreamsGroupHeartbeatRequest.builder()
                .groupId(StreamsWorkload.GROUP)
                .memberId(memberId())
                .memberEpoch(memberEpoch);
    }

    private StreamsGroupHeartbeatRequest.Topology topology() {
        var empty = new StreamsGroupHeartbeatRequest.TopicInfo(
                StreamsWorkload.GROUP + "-changelog", 0, (short) 0, List.of());
        // The source is a changelog too, as for a table, so the tasks have state to restore.
        var source = new StreamsGroupHeartbeatRequest.TopicInfo(sources.stateful(), 0, (short) 0, List.of());
        return new StreamsGroupHeartbeatRequest.Topology(
                0,
                List.of(
                        reading(sources.stateless()).build(),
                        reading(sources.stateful())
                                .stateChangelogTopics(List.of(empty, source))
                                .build()));
    }

    private static Subtopology.Builder reading(String topic) {
        return Subtopology.builder().subtopologyId(topic).sourceTopics(List.of(topic));
    }

    private void answered(CoordinatorCalls.Answer<StreamsGroupHeartbeatResponse> answer) {
        status = answer.error() + " " + answer.response().status();
        switch (answer.error()) {
            case NONE -> {
                reported = !answer.retried();
                adopt(answer.response());
            }
            case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, GROUP_ID_NOT_FOUND, UNSUPPORTED_VERSION -> {
                giveUpAll();
                client.after(BACKOFF_MS, this::step);
            }
            default -> client.world().fail(describe() + ": " + answer.response().errorMessage(), null);
        }
    }

    private void adopt(StreamsGroupHeartbeatResponse response) {
        if (response.memberEpoch() < epoch) {
            client.world().fail(describe() + " went back to epoch " + response.memberEpoch(), null);
        }
        epoch = response.memberEpoch();
        if (response.activeTasks() == null) {
            client.after(response.heartbeatIntervalMs(), this::step);
            return;
        }
        assignment = new Assignment(
                tasks(response.activeTasks()),
                tasks(Objects.requireNonNull(response.standbyTasks())),
                tasks(Objects.requireNonNull(response.warmupTasks())),
                epoch);
        client.after(1 + random.nextInt(BACKOFF_MS), this::step);
    }

    /** Runs only between heartbeats, so that each reports what the member really has. */
    private void reconcile() {
        if (active.keySet().equals(assignment.active())
                && standby.equals(assignment.standby())
                && warmup.keySet().equals(assignment.warmup())) {
            return;
        }
        if (calm || random.nextBoolean()) {
            reported = false;
            keepOnly(assignment.active());
            for (Partition task : assignment.active()) {
                active.computeIfAbsent(task, key -> ownership.take(client.name(), key, assignment.epoch()));
            }
            standby = assignment.standby();
            warmup.keySet().retainAll(assignment.warmup());
            assignment.warmup().forEach(task -> warmup.putIfAbsent(task, 0L));
        }
    }

    private void keepOnly(Set<Partition> tasks) {
        for (Partition task : new ArrayList<>(active.keySet())) {
            if (!tasks.contains(task)) {
                ownership.release(Objects.requireNonNull(active.remove(task)));
            }
        }
    }

    private void giveUpAll() {
        keepOnly(Set.of());
        standby = Set.of();
        warmup.clear();
        assignment = Assignment.NONE;
        reported = false;
        epoch = 0;
    }

    private void leave() {
        giveUpAll();
        coordinator.call(
                request(LEAVING).build(),
                0,
                StreamsGroupHeartbeatResponse.class,
                StreamsGroupHeartbeatResponse::errorCode,
                answer -> client.after(random.nextInt(2_000), this::step));
        lives++;
        silent = random.nextInt(SILENT_ONE_IN) == 0;
    }

    private static List<StreamsGroupHeartbeatRequest.TaskIds> ids(Collection<Partition> tasks) {
        Map<String, List<Integer>> numbers = new TreeMap<>();
        tasks.forEach(task ->
                numbers.computeIfAbsent(task.topic(), key -> new ArrayList<>()).add(task.number()));
        return numbers.entrySet().stream()
                .map(entry -> new StreamsGroupHeartbeatRequest.TaskIds(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static Set<Partition> tasks(List<StreamsGroupHeartbeatResponse.TaskIds> ids) {
        Set<Partition> tasks = new TreeSet<>();
        ids.forEach(id -> id.partitions().forEach(number -> tasks.add(new Partition(id.subtopologyId(), number))));
        return tasks;
    }
}
