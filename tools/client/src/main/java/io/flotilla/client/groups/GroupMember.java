package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Fetcher;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.HeartbeatRequest;
import io.flotilla.wire.message.HeartbeatResponse;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.JoinGroupResponse;
import io.flotilla.wire.message.LeaveGroupRequest;
import io.flotilla.wire.message.LeaveGroupResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.SyncGroupRequest;
import io.flotilla.wire.message.SyncGroupResponse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A member of a consumer group that reads some topics, by the classic protocol: join, sync, heartbeats between polls, commits
 * every second. Elected leader, it assigns partitions by range. For one thread.
 */
public final class GroupMember implements GroupReader {
    private static final int SESSION_TIMEOUT_MS = 10_000;
    private static final int REBALANCE_TIMEOUT_MS = 30_000;
    private static final long HEARTBEAT_MS = 2_000;
    private static final long COMMIT_MS = 1_000;

    /** What the coordinator says when this member has to join again. */
    private static final Set<ErrorCode> REJOIN =
            EnumSet.of(ErrorCode.REBALANCE_IN_PROGRESS, ErrorCode.ILLEGAL_GENERATION, ErrorCode.UNKNOWN_MEMBER_ID);

    private final KafkaClient client;
    private final Fetcher fetcher;
    private final String group;
    private final List<String> topics;
    private final Isolation isolation;
    private final StartOffsets whereNothingCommitted;
    private final Consumer<String> warnings;

    private int coordinator;
    private String memberId = "";
    private int generation = -1;
    private boolean joined;
    private long lastHeartbeat;
    private long lastCommit;
    private SortedMap<TopicPartition, Long> committed = new TreeMap<>();

    /** Finds where to begin in partitions without a committed offset. */
    @FunctionalInterface
    public interface StartOffsets {
        SortedMap<TopicPartition, Long> of(List<TopicPartition> partitions);
    }

    /**
     * @param whereNothingCommitted where to begin in a partition for which the group has no offset
     * @param warnings is told, in words for a user, when records are gone that the group has not read
     */
    public GroupMember(
            KafkaClient client,
            String group,
            List<String> topics,
            Isolation isolation,
            StartOffsets whereNothingCommitted,
            Consumer<String> warnings) {
        this.client = client;
        this.fetcher = new Fetcher(client, topics, isolation);
        this.group = group;
        this.topics = topics;
        this.isolation = isolation;
        this.whereNothingCommitted = whereNothingCommitted;
        this.warnings = warnings;
    }

    /** See {@link Fetcher#preferRack}. */
    public void preferRack(String rack) {
        fetcher.preferRack(rack);
    }

    /** Joins the group, unless this is a member in good standing. Takes as long as the group's rebalance. */
    @Override
    public void ensureJoined() {
        if (!joined) {
            client.retrying(() -> {
                join();
                return null;
            });
        }
    }

    /**
     * Joins where needed, keeps the membership alive, and hands over what came. What earlier polls handed over may be committed
     * now: whoever polls again is done with it.
     */
    @Override
    public void poll(Fetcher.RecordHandler handler) {
        ensureJoined();
        keepUp();
        if (joined) {
            fetcher.pollNearest(handler, warnings);
        }
    }

    /** Keeps the membership alive while what a poll handed over takes long. Whether to join anew is for the next poll. */
    @Override
    public void stayAlive() {
        long now = System.nanoTime();
        if (joined && millisSince(lastHeartbeat, now) >= HEARTBEAT_MS) {
            lastHeartbeat = now;
            try {
                askCoordinator(this::heartbeat);
            } catch (ClientException e) {
                if (!REJOIN.contains(e.error()) && !e.retriable()) {
                    throw e;
                }
            }
        }
    }

    private void keepUp() {
        long now = System.nanoTime();
        try {
            if (millisSince(lastCommit, now) >= COMMIT_MS) {
                askCoordinator(this::commitPositions);
                lastCommit = now;
            }
            if (millisSince(lastHeartbeat, now) >= HEARTBEAT_MS) {
                askCoordinator(this::heartbeat);
                lastHeartbeat = now;
            }
        } catch (ClientException e) {
            if (!REJOIN.contains(e.error())) {
                throw e;
            }
            joined = false;
        }
    }

    /** Goes on with the next coordinator where the last one has moved or gone: it knows the group's members too. */
    private void askCoordinator(Runnable request) {
        client.retrying(() -> {
            try {
                request.run();
                return null;
            } catch (ClientException e) {
                if (e.retriable()) {
                    coordinator = client.coordinator(group);
                }
                throw e;
            }
        });
    }

    private static long millisSince(long then, long now) {
        return TimeUnit.NANOSECONDS.toMillis(now - then);
    }

    private void join() {
        client.metadata(List.of(), false);
        coordinator = client.coordinator(group);
        while (!joined) {
            JoinGroupResponse response = requestJoin();
            memberId = response.memberId();
            generation = response.generationId();
            SyncGroupResponse synced =
                    client.call(coordinator, syncRequest(response), REBALANCE_TIMEOUT_MS + client.timeoutMs());
            if (synced.errorCode() != ErrorCode.REBALANCE_IN_PROGRESS.code()) {
                client.check(synced.errorCode(), "joining group " + group, null, Operation.READ.onGroup(group));
                begin(ConsumerProtocol.assignedPartitions(synced.assignment()));
                joined = true;
            }
        }
    }

    /** Asks to join until the coordinator has settled on a member id. */
    private JoinGroupResponse requestJoin() {
        while (true) {
            JoinGroupRequest request = JoinGroupRequest.builder()
                    .groupId(group)
                    .sessionTimeoutMs(SESSION_TIMEOUT_MS)
                    .rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                    .memberId(memberId)
                    .protocolType(ConsumerProtocol.TYPE)
                    .protocols(List.of(JoinGroupRequest.Protocol.builder()
                            .name(RangeAssignor.NAME)
                            .metadata(ConsumerProtocol.subscription(topics))
                            .build()))
                    .build();
            JoinGroupResponse response = client.call(coordinator, request, REBALANCE_TIMEOUT_MS + client.timeoutMs());
            ErrorCode error = ErrorCode.of(response.errorCode());
            if (error == ErrorCode.MEMBER_ID_REQUIRED) {
                memberId = response.memberId();
            } else if (error == ErrorCode.UNKNOWN_MEMBER_ID && !memberId.isEmpty()) {
                memberId = "";
            } else {
                client.check(response.errorCode(), "joining group " + group, null, Operation.READ.onGroup(group));
                return response;
            }
        }
    }

    private SyncGroupRequest syncRequest(JoinGroupResponse join) {
        List<SyncGroupRequest.Assignment> assignments = new ArrayList<>();
        if (join.leader().equals(join.memberId())) {
            SortedMap<String, List<String>> subscriptions = new TreeMap<>();
            for (JoinGroupResponse.Member member : join.members()) {
                subscriptions.put(member.memberId(), ConsumerProtocol.subscribedTopics(member.metadata()));
            }
            RangeAssignor.assign(subscriptions, this::partitionCount)
                    .forEach((member, partitions) -> assignments.add(SyncGroupRequest.Assignment.builder()
                            .memberId(member)
                            .assignment(ConsumerProtocol.assignment(partitions))
                            .build()));
        }
        return SyncGroupRequest.builder()
                .groupId(group)
                .generationId(join.generationId())
                .memberId(join.memberId())
                .protocolType(ConsumerProtocol.TYPE)
                .protocolName(RangeAssignor.NAME)
                .assignments(assignments)
                .build();
    }

    private int partitionCount(String topic) {
        MetadataResponse.Topic found =
                client.metadata(List.of(topic), false).topics().get(0);
        return found.partitions().size();
    }

    /** Begins reading the assigned partitions where the group stopped. */
    private void begin(List<TopicPartition> partitions) {
        committed = new CommittedOffsets(client, coordinator).read(group, partitions, fetcher.directory());
        SortedMap<TopicPartition, Long> positions = new TreeMap<>(committed);
        List<TopicPartition> fresh = partitions.stream()
                .filter(partition -> !committed.containsKey(partition))
                .toList();
        if (!fresh.isEmpty()) {
            positions.putAll(whereNothingCommitted.of(fresh));
        }
        fetcher.assign(positions);
        lastHeartbeat = System.nanoTime();
        // Due at once: where nothing was committed, the next run is to begin here too, not at the end there is then.
        lastCommit = lastHeartbeat - TimeUnit.MILLISECONDS.toNanos(COMMIT_MS);
    }

    private void heartbeat() {
        HeartbeatRequest request = HeartbeatRequest.builder()
                .groupId(group)
                .generationId(generation)
                .memberId(memberId)
                .build();
        client.check(
                client.call(coordinator, request, HeartbeatResponse.class).errorCode(),
                "heartbeat to group " + group,
                null,
                Operation.READ.onGroup(group));
    }

    private void commitPositions() {
        SortedMap<TopicPartition, Long> positions = fetcher.positions();
        positions.entrySet().removeIf(entry -> entry.getValue().equals(committed.get(entry.getKey())));
        if (positions.isEmpty()) {
            return;
        }
        new CommittedOffsets(client, coordinator).commit(group, generation, memberId, positions, fetcher.directory());
        committed.putAll(positions);
    }

    /**
     * Commits all that was handed over; for the end, as polls commit by themselves. In the middle of a rebalance it may be
     * refused; then the next owner hands these records over again.
     */
    @Override
    public void commit() {
        try {
            if (joined) {
                askCoordinator(this::commitPositions);
            }
        } catch (ClientException e) {
            if (!REJOIN.contains(e.error())) {
                throw e;
            }
        }
    }

    /** Leaves, so that others take over at once, from what is committed. */
    @Override
    public void close() {
        if (!memberId.isEmpty()) {
            leave();
        }
    }

    private void leave() {
        LeaveGroupRequest request = LeaveGroupRequest.builder()
                .groupId(group)
                .members(List.of(
                        LeaveGroupRequest.Member.builder().memberId(memberId).build()))
                .build();
        memberId = "";
        client.check(
                client.call(coordinator, request, LeaveGroupResponse.class).errorCode(),
                "leaving group " + group,
                null,
                Operation.READ.onGroup(group));
    }
}
