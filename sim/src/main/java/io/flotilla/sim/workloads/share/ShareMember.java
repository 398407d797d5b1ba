package io.flotilla.sim.workloads.share;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.CoordinatorCalls;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** A member of a share group: sends heartbeats, has a session with each leader of its partitions, and now and then leaves for a while. */
@NullMarked
final class ShareMember {
    private static final int LEAVES_ONE_IN = 30;
    private static final int BACKOFF_MS = 200;

    private final SimClient client;
    private final List<String> topics;
    private final int poisonEvery;
    private final Directory directory;
    private final CoordinatorCalls coordinator;
    private final RandomGenerator random;
    private final List<ShareSession> sessions = new ArrayList<>();

    private int epoch;
    private List<Partition> assigned = List.of();
    private boolean calm;

    ShareMember(
            SimClient client,
            int brokers,
            List<String> topics,
            int poisonEvery,
            Function<Partition, ShareLedger> ledgers) {
        this.client = client;
        this.topics = topics;
        this.poisonEvery = poisonEvery;
        this.directory = new Directory(client, brokers);
        this.coordinator = new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, ShareWorkload.GROUP);
        this.random = client.process().newGenerator();
        for (int broker = 1; broker <= brokers; broker++) {
            sessions.add(new ShareSession(this, client, directory, ledgers, broker));
        }
    }

    void start() {
        client.after(random.nextInt(300), this::heartbeat);
        sessions.forEach(session -> client.after(0, session::poll));
    }

    /** Stays in the group from now on, and acknowledges every record. */
    void calmDown() {
        calm = true;
    }

    boolean isCalm() {
        return calm;
    }

    /** Whether every member releases the record, so that it runs out of deliveries. */
    boolean isPoison(long offset) {
        return offset % poisonEvery == 0;
    }

    String id() {
        return client.name();
    }

    int epoch() {
        return epoch;
    }

    List<Partition> assigned() {
        return assigned;
    }

    Partition partition(UUID topicId, int number) {
        return new Partition(
                topics.stream()
                        .filter(topic -> topicId.equals(directory.topicId(topic)))
                        .findFirst()
                        .orElseThrow(),
                number);
    }

    private void heartbeat() {
        if (topics.stream().anyMatch(topic -> directory.topicId(topic) == null)) {
            directory.refresh(topics);
            client.after(BACKOFF_MS, this::heartbeat);
            return;
        }
        boolean leaves = epoch > 0 && !calm && random.nextInt(LEAVES_ONE_IN) == 0;
        // Every request is a full one, as a client's is after an error: a retry must bring back what a lost response
        // held.
        ShareGroupHeartbeatRequest request = ShareGroupHeartbeatRequest.builder()
                .groupId(ShareWorkload.GROUP)
                .memberId(id())
                .memberEpoch(leaves ? -1 : epoch)
                .subscribedTopicNames(topics)
                .build();
        coordinator.call(
                request, 1, ShareGroupHeartbeatResponse.class, ShareGroupHeartbeatResponse::errorCode, answer -> {
                    switch (answer.error()) {
                        case NONE -> {
                            if (leaves) {
                                rejoinAfter(random.nextInt(2_000));
                            } else {
                                adopt(answer.response());
                            }
                        }
                        case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, UNSUPPORTED_VERSION -> rejoinAfter(BACKOFF_MS);
                        default ->
                            client.world()
                                    .fail(id() + " got " + answer.error() + " for a heartbeat in epoch " + epoch, null);
                    }
                });
    }

    private void adopt(ShareGroupHeartbeatResponse response) {
        if (response.memberEpoch() < epoch || response.assignment() == null) {
            client.world().fail(id() + " in epoch " + epoch + " got " + response, null);
            return;
        }
        epoch = response.memberEpoch();
        assigned = response.assignment().topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream().map(number -> partition(topic.topicId(), number)))
                .toList();
        client.after(response.heartbeatIntervalMs(), this::heartbeat);
    }

    private void rejoinAfter(int delayMs) {
        epoch = 0;
        assigned = List.of();
        client.after(delayMs, this::heartbeat);
    }
}
