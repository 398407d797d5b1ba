package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Fetcher;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatResponse;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** A member of a share group (KIP-932) that accepts every record that it has handed over. It asks the leaders in turn. For one thread. */
@NullMarked
public final class ShareMember implements GroupReader {
    private static final int JOINING = 0;
    private static final int LEAVING = -1;
    private static final int WAIT_MS = 500;
    private static final int MAX_RECORDS = 500;

    private final KafkaClient client;
    private final String group;
    private final List<String> topics;
    private final LongSupplier wanted;
    private final Consumer<String> warnings;
    private final String memberId = UUID.randomUUID().toString();
    private final SortedMap<Integer, ShareSession> sessions = new TreeMap<>();
    private TopicDirectory directory;
    private List<TopicPartition> assignment = List.of();
    private int epoch = JOINING;
    private long nextHeartbeatNanos = System.nanoTime();
    private int turn;

    /**
     * Looks up the topics, and does not join yet.
     *
     * @param wanted how many more records the caller will take; locking others would use up their deliveries
     * @param warnings gets a message for the user when records will be delivered again
     */
    public ShareMember(
            KafkaClient client, String group, List<String> topics, LongSupplier wanted, Consumer<String> warnings) {
        this.client = client;
        this.group = group;
        this.topics = topics;
        this.wanted = wanted;
        this.warnings = warnings;
        this.directory = TopicDirectory.of(client, topics);
    }

    @Override
    public void ensureJoined() {
        if (epoch == JOINING) {
            client.retry(this::heartbeat);
        }
    }

    @Override
    public void poll(Fetcher.RecordHandler handler) {
        commit();
        stayAlive();
        if (assignment.isEmpty()) {
            KafkaClient.pause(WAIT_MS);
            return;
        }
        client.retrying(this::fetch).deliver(handler);
    }

    @Override
    public void stayAlive() {
        if (System.nanoTime() - nextHeartbeatNanos >= 0) {
            client.retry(this::heartbeat);
        }
    }

    @Override
    public void commit() {
        for (ShareSession session : sessions.values()) {
            try {
                session.accept(directory);
            } catch (ClientException e) {
                if (e.isDenial()) {
                    throw e;
                }
                warnings.accept(e.getMessage() + "\nthese records may be delivered again");
            }
        }
    }

    /** The brokers release what is still locked when the client's connections close. */
    @Override
    public void close() {
        if (epoch != JOINING) {
            epoch = JOINING;
            ShareGroupHeartbeatResponse response = heartbeat(LEAVING);
            client.check(
                    response.errorCode(),
                    "leaving group " + group,
                    response.errorMessage(),
                    Operation.READ.onGroup(group));
        }
    }

    private ShareSession fetch() {
        SortedMap<Integer, List<TopicPartition>> byLeader = directory.byLeader(assignment);
        if (byLeader.isEmpty()) {
            throw ClientException.fatal("reading " + String.join(", ", topics) + ": a topic was re-created");
        }
        turn = (turn + 1) % byLeader.size();
        var leader = List.copyOf(byLeader.entrySet()).get(turn);
        ShareSession session =
                sessions.computeIfAbsent(leader.getKey(), id -> new ShareSession(client, id, group, memberId));
        try {
            int records = (int) Math.min(MAX_RECORDS, wanted.getAsLong());
            session.fetch(leader.getValue(), directory, records, WAIT_MS / byLeader.size());
            return session;
        } catch (ClientException e) {
            if (e.retriable()) {
                directory = TopicDirectory.of(client, topics);
            }
            throw e;
        }
    }

    private void heartbeat() {
        ShareGroupHeartbeatResponse response = heartbeat(epoch);
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.FENCED_MEMBER_EPOCH) {
            response = heartbeat(JOINING);
        }
        client.check(
                response.errorCode(),
                "joining share group " + group,
                response.errorMessage(),
                Operation.READ.onGroup(group));
        epoch = response.memberEpoch();
        if (response.assignment() != null) {
            assign(response.assignment());
        }
        // The first assignment may come only with a later heartbeat.
        long intervalMs = assignment.isEmpty() ? WAIT_MS : response.heartbeatIntervalMs();
        nextHeartbeatNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(intervalMs);
    }

    private ShareGroupHeartbeatResponse heartbeat(int memberEpoch) {
        ShareGroupHeartbeatRequest request = new ShareGroupHeartbeatRequest(group, memberId, memberEpoch, null, topics);
        return client.call(client.coordinator(group), request);
    }

    private void assign(ShareGroupHeartbeatResponse.Assignment assigned) {
        directory = TopicDirectory.of(client, topics);
        assignment = assigned.topicPartitions().stream()
                .flatMap(topic -> TopicPartition.all(directory.name("", topic.topicId()), topic.partitions()))
                .toList();
    }
}
