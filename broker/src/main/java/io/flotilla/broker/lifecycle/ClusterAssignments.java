package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.membership.Assignments;
import io.flotilla.broker.membership.MoveSlots;
import io.flotilla.broker.metadata.ControllerChannel;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.raft.host.ReadIndexCallback;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AssignmentReachedRequest;
import io.flotilla.wire.message.AssignmentReachedResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads this broker's metadata and writes through the metadata leader, wherever it is. */
public final class ClusterAssignments implements Assignments {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterAssignments.class);
    private static final long LOOK_MS = 5;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final EventLoop loop;
    private final Clock clock;
    private final MetadataCache metadata;
    private final Supplier<Replica> replica;
    private final LongPredicate isApplying;
    private final ControllerChannel controller;
    private final MoveSlots slots;

    /** Those who wait for the next reading of the metadata; one serves all who asked before it began. */
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

    /** Those who wait until this broker has applied the metadata up to an offset. */
    private record Reading(long offset, long deadlineNanos, List<CompletableFuture<Void>> asked) {}

    private final List<Reading> readings = new ArrayList<>();

    /**
     * @param loop the metadata partition's
     * @param concurrentMoves groups led by this broker that change their members at a time
     * @param replica this broker's replica of the metadata log, or null as long as it is not open
     * @param isApplying see {@link Replicas#isApplying}
     */
    public ClusterAssignments(
            EventLoop loop,
            Clock clock,
            MetadataCache metadata,
            Supplier<Replica> replica,
            LongPredicate isApplying,
            ControllerChannel controller,
            int concurrentMoves) {
        this.loop = loop;
        this.clock = clock;
        this.metadata = metadata;
        this.replica = replica;
        this.isApplying = isApplying;
        this.controller = controller;
        this.slots = new MoveSlots(concurrentMoves);
        metadata.subscribe(image -> {
            if (!readings.isEmpty()) {
                // In a task of its own, so that the replicas hear of the image first.
                loop.execute(() -> List.copyOf(readings).forEach(this::end));
            }
        });
    }

    @Override
    public MoveSlots slots() {
        return slots;
    }

    @Override
    public CompletableFuture<Void> refreshed() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> {
            if (waiting.isEmpty()) {
                loop.execute(this::read);
            }
            waiting.add(done);
        });
        return done;
    }

    private void read() {
        List<CompletableFuture<Void>> asked = List.copyOf(waiting);
        waiting.clear();
        Replica log = replica.get();
        if (log == null) {
            fail(asked);
            return;
        }
        log.group().readIndex(new ReadIndexCallback() {
            @Override
            public void confirmed(long index) {
                Reading reading =
                        new Reading(log.log().offsetAfter(index) - 1, clock.nanoTime() + PATIENCE_NANOS, asked);
                readings.add(reading);
                poll(reading);
            }

            @Override
            public void failed() {
                fail(asked);
            }
        });
    }

    /** A new image ends most readings. Polls end those whose image takes several turns to apply, or never comes. */
    private void poll(Reading reading) {
        if (!end(reading)) {
            loop.schedule(() -> poll(reading), LOOK_MS);
        }
    }

    /** Ends a reading if it is time, and returns whether it is over. */
    private boolean end(Reading reading) {
        // A leader that has not heard of its partition's last assignment would act on an older one.
        if (metadata.image().offset() >= reading.offset() && !isApplying.test(reading.offset())) {
            reading.asked().forEach(one -> one.complete(null));
        } else if (clock.nanoTime() - reading.deadlineNanos() >= 0) {
            fail(reading.asked());
        } else {
            return false;
        }
        readings.remove(reading);
        return true;
    }

    private static void fail(List<CompletableFuture<Void>> asked) {
        IllegalStateException cause = new IllegalStateException("the cluster metadata cannot be read up to its end");
        asked.forEach(one -> one.completeExceptionally(cause));
    }

    @Override
    public CompletableFuture<Void> reached(PartitionId partition, long assignmentOffset, NodeSet voters) {
        List<Integer> ids = new ArrayList<>();
        voters.forEach(ids::add);
        AssignmentReachedRequest request = AssignmentReachedRequest.builder()
                .topicId(partition.topicId())
                .partition(partition.partition())
                .assignmentOffset(assignmentOffset)
                .voters(ids)
                .build();
        return controller
                .<AssignmentReachedResponse>ask(ApiKey.ASSIGNMENT_REACHED, request)
                .thenAccept(response -> {
                    switch (ErrorCode.of(response.errorCode())) {
                        case NONE -> {}
                        // Mostly another assignment that came just then, and that the leader will carry out next.
                        case INVALID_REQUEST, INVALID_REPLICA_ASSIGNMENT, UNKNOWN_TOPIC_OR_PARTITION ->
                            LOG.debug(
                                    "{}: failed to report its members {} to the metadata leader: {}",
                                    partition,
                                    ids,
                                    response.errorMessage());
                        default -> throw new IllegalStateException(response.errorMessage());
                    }
                });
    }

    @Override
    public CompletableFuture<?> recovered(PartitionId partition, int term) {
        AssignmentReachedRequest request = AssignmentReachedRequest.builder()
                .topicId(partition.topicId())
                .partition(partition.partition())
                .recoveryTerm(term)
                .build();
        return controller.ask(ApiKey.ASSIGNMENT_REACHED, request);
    }
}
