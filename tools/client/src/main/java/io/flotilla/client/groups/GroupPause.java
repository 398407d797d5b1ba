package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeGroupPauseRequest;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import io.flotilla.wire.message.DescribeQueueRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Pauses and resumes one group while its members keep running. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class GroupPause {
    private static final String PAUSED = "paused";
    private static final String PAUSED_UNTIL = "paused.until.ms";
    private static final long POLL_MS = 250;
    private static final int MAX_PAUSE_ATTEMPTS = 5;

    /** How long a group stays paused after its live seek was interrupted. */
    private static final long LEASE_MS = 60_000;

    private static final Duration REJOIN_GRACE = Duration.ofSeconds(30);

    /** Clients commit every 5 seconds by default. */
    private static final Duration FIRST_COMMIT_GRACE = Duration.ofSeconds(7);

    private final KafkaClient client;
    private final String id;

    /** Null until this object starts a pause. */
    private @Nullable UncommittedPartitions uncommitted;

    /**
     * How to wait for the members.
     *
     * @param progress gets a line whenever the pause waits for something else
     */
    public record Wait(Duration limit, Consumer<String> progress) {}

    public GroupPause(KafkaClient client, String id) {
        this.client = client;
        this.id = id;
    }

    /** Returns a sentence about the pause; empty if the group is not paused, or its coordinator does not say. */
    public Optional<String> describe() {
        return requested().map(GroupPause::sentence);
    }

    /** Like {@link #describe()}, and adds the {@link #caution}. */
    public Optional<String> describe(Group group) {
        return describe().map(status -> status + caution(group).map(" "::concat).orElse(""));
    }

    private static String sentence(DescribeGroupPauseResponse status) {
        if (!status.obstacle().isEmpty()) {
            return "The group's pause has no effect: " + status.obstacle() + ".";
        }
        return awaitedByCoordinator(status)
                .map(what -> "The group is pausing, and waits for " + what + ".")
                .orElse(status.indefinite() ? "The group is paused." : "The group is paused for a live seek.");
    }

    /** Returns what a pause cannot promise: for a group without members, whose kind of application is unknown, or without offsets. */
    public static Optional<String> caution(Group group) {
        if (group.type() == GroupType.SHARE) {
            return Optional.empty();
        }
        return group.members().isEmpty()
                ? Optional.of("It has no members. The pause stops plain consumers that join, but not Kafka Streams"
                        + " or a consumer that assigns its own partitions.")
                : LagNotes.note(
                        group,
                        each -> each.offset() == null && !Objects.equals(each.start(), each.end()),
                        "It has committed nothing in %s, so it may repeat records there when it resumes.");
    }

    /** Returns whether a pause stops the group, as far as its coordinator says. */
    public boolean isInForce() {
        return requested().filter(status -> status.obstacle().isEmpty()).isPresent();
    }

    private Optional<DescribeGroupPauseResponse> requested() {
        try {
            return Optional.of(ask()).filter(DescribeGroupPauseResponse::paused);
        } catch (ClientException e) {
            return Optional.empty(); // Kafka does not know the request.
        }
    }

    /** Describes the group. If its members have never committed and a pause would repeat records, gives them time to commit. */
    public Group awaitFirstCommit() {
        long start = System.nanoTime();
        while (true) {
            Group group = new Groups(client).describe(id);
            if (group.members().isEmpty()
                    || group.partitions().stream().anyMatch(progress -> progress.offset() != null)
                    || preview(group).isHarmless()
                    || System.nanoTime() - start > FIRST_COMMIT_GRACE.toNanos()) {
                return group;
            }
            KafkaClient.pause(POLL_MS);
        }
    }

    /** Previews the older records that the group gets after a pause, in partitions where it has no offset. */
    public Preview preview(Group group) {
        return preview(group, Set.of());
    }

    /** Like {@link #preview(Group)}, without the partitions that a seek moves. */
    Preview preview(Group group, Set<TopicPartition> moved) {
        DescribeGroupPauseResponse status = client.retrying(this::ask);
        return status.paused() || !status.obstacle().isEmpty()
                ? Preview.HARMLESS
                : new UncommittedPartitions(client, group).preview(moved);
    }

    /** Starts a pause that lasts until {@link #resume}. First gives the group a start wherever it has no offset. */
    public void start() {
        begin(pausableStatus(), () -> set(PAUSED, "true"));
    }

    /** The starts come before the pause, so that the group also skips nothing if this process dies or gives up. */
    private void begin(DescribeGroupPauseResponse status, Runnable pause) {
        for (int attempt = 1; ; attempt++) {
            if (!status.paused()) {
                uncommitted = new UncommittedPartitions(client, new Groups(client).describe(id));
                uncommitted.setStarts();
            }
            try {
                pause.run();
                return;
            } catch (ClientException e) {
                // A member that has just got a partition has used up its start, so the broker refuses the pause.
                if (e.error() != ErrorCode.POLICY_VIOLATION || attempt == MAX_PAUSE_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Ends the pause, also that of an interrupted seek. Returns whether there was one. The group need not exist. */
    public boolean resume() {
        boolean paused = client.retrying(this::ask).paused();
        reset(PAUSED, PAUSED_UNTIL);
        return paused;
    }

    /** Returns once no member reads. The pause stays in force if the time runs out. */
    public void await(Wait wait) {
        await(wait, status -> {}, "the pause stays in force until `flotilla group resume`");
    }

    private void await(Wait wait, Consumer<DescribeGroupPauseResponse> onPoll, String afterTimeout) {
        long start = System.nanoTime();
        Group group = new Groups(client).describe(id);
        String reported = "";
        Dropouts dropouts = new Dropouts(group.members().size(), wait);
        while (true) {
            DescribeGroupPauseResponse status = pausableStatus();
            if (!status.paused()) {
                throw ClientException.fatal("group " + id + " was resumed meanwhile");
            }
            onPoll.accept(status);
            Optional<String> awaited = group.type() == GroupType.SHARE
                    ? awaitedByLeaders(group)
                    : awaitedByCoordinator(status).or(dropouts::awaited);
            if (awaited.isEmpty()) {
                if (uncommitted != null) {
                    // A transaction that held a partition's only offset may have aborted.
                    uncommitted.setStarts();
                }
                return;
            }
            if (System.nanoTime() - start > wait.limit().toNanos()) {
                throw ClientException.fatal("group " + id + " still waits for " + awaited.get() + "; " + afterTimeout);
            }
            if (!reported.equals(awaited.get())) {
                reported = awaited.get();
                wait.progress().accept("Waiting for " + reported);
            }
            KafkaClient.pause(POLL_MS);
        }
    }

    /** Makes a change while no member reads. The pause is a lease, so it ends even if this process dies. */
    <T> T during(Wait wait, Supplier<T> change) {
        DescribeGroupPauseResponse before = pausableStatus();
        try (Lease lease = new Lease()) {
            begin(before, () -> lease.renew(before));
            while (true) {
                await(wait, lease::renew, "its committed offsets are unchanged");
                try {
                    return change.get();
                } catch (ClientException e) {
                    // A new member or a new coordinator needs another confirmation.
                    if (e.error() != ErrorCode.UNKNOWN_MEMBER_ID
                            || pausableStatus().nowMs() - before.nowMs()
                                    > wait.limit().toMillis()) {
                        throw e;
                    }
                }
            }
        }
    }

    private static Optional<String> awaitedByCoordinator(DescribeGroupPauseResponse status) {
        List<String> busy = status.busyMembers();
        if (busy.isEmpty()) {
            return status.pendingOffsets() ? Optional.of("an open transaction with offsets") : Optional.empty();
        }
        return Optional.of("member " + busy.get(0) + (busy.size() > 1 ? " and " + (busy.size() - 1) + " more" : "")
                + " to stop reading");
    }

    private Optional<String> awaitedByLeaders(Group group) {
        // The request makes each leader learn of the pause before it counts.
        Optional<Integer> stale = client.retrying(() -> client.metadata(group.topics(), false).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.leaderId())
                .filter(leader -> leader >= 0)
                .distinct()
                .filter(leader -> askBroker(leader).errorCode() == ErrorCode.COORDINATOR_NOT_AVAILABLE.code())
                .findFirst());
        if (stale.isPresent()) {
            return Optional.of("broker " + stale.get() + " to learn of the pause from the metadata leader");
        }
        Map<TopicPartition, Long> counts = new HashMap<>();
        client.retrying(() -> client.call(new DescribeQueueRequest(id)))
                .partitions()
                .forEach(each -> counts.put(new TopicPartition(each.topic(), each.partition()), each.inFlight()));
        for (Group.Progress progress : group.partitions()) {
            Long inFlight = counts.get(progress.partition());
            if (inFlight == null ? progress.offset() != null : inFlight > 0) {
                return Optional.of(
                        (inFlight == null ? "the leader of " : "records in flight in ") + progress.partition());
            }
        }
        return Optional.empty();
    }

    /** Fails if a pause cannot stop the group. */
    DescribeGroupPauseResponse pausableStatus() {
        DescribeGroupPauseResponse status = client.retrying(this::ask);
        if (!status.obstacle().isEmpty()) {
            throw ClientException.fatal(
                    "cannot pause group " + id + ": " + status.obstacle() + "; stop the application instead");
        }
        return status;
    }

    private DescribeGroupPauseResponse ask() {
        DescribeGroupPauseResponse status = askBroker(client.coordinator(id));
        client.check(status.errorCode(), "describing group " + id, null, Operation.DESCRIBE.onGroup(id));
        return status;
    }

    private DescribeGroupPauseResponse askBroker(int broker) {
        if (!client.connection(broker).isFlotilla()) {
            throw ClientException.fatal("broker " + broker + " cannot pause groups: it is not Flotilla");
        }
        return client.call(broker, new DescribeGroupPauseRequest(id));
    }

    private void set(String name, String value) {
        new Configs(client).alter(Configs.Resource.GROUP, id, new Configs.Change(Map.of(name, value), List.of()));
    }

    private void reset(String... names) {
        new Configs(client).alter(Configs.Resource.GROUP, id, new Configs.Change(Map.of(), List.of(names)));
    }

    /** A member that loses its session confirms nothing, and reads on until it notices. kafkajs does so when its coordinator dies. */
    private final class Dropouts {
        private final int members;
        private final Wait wait;
        private @Nullable Long sinceNanos;

        Dropouts(int members, Wait wait) {
            this.members = members;
            this.wait = wait;
        }

        Optional<String> awaited() {
            if (new Groups(client).describe(id).members().size() >= members) {
                return Optional.empty();
            }
            if (sinceNanos == null) {
                sinceNanos = System.nanoTime();
            }
            if (System.nanoTime() - sinceNanos < REJOIN_GRACE.toNanos()) {
                return Optional.of("a member that dropped out to rejoin");
            }
            wait.progress().accept("A member has not rejoined. If it still runs, it may read but cannot commit.");
            return Optional.empty();
        }
    }

    /** Measures by the coordinator's clock. A group that an operator has paused needs no lease. */
    private final class Lease implements AutoCloseable {
        private long untilMs;

        /** Also after a request that failed, which may yet have taken effect. */
        private boolean isRequested;

        void renew(DescribeGroupPauseResponse status) {
            if (!status.indefinite() && untilMs - status.nowMs() < LEASE_MS * 3 / 4) {
                isRequested = true;
                set(PAUSED_UNTIL, Long.toString(status.nowMs() + LEASE_MS));
                untilMs = status.nowMs() + LEASE_MS;
            }
        }

        @Override
        public void close() {
            try {
                if (isRequested) {
                    reset(PAUSED_UNTIL);
                }
            } catch (ClientException e) {
                // The lease ends by itself, and this failure must not hide whether the offsets changed.
            }
        }
    }
}
