package io.flotilla.broker.maintenance;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.lifecycle.Retry;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.Steps;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.core.Role;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.ReplicaCodes;
import io.flotilla.wire.text.Uuids;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ForceReplica (32021), for {@code flotilla partition recover} and {@code RestoreRecovery}: makes the replica here the only voter of its group, with what
 * it has, or with nothing where nobody has anything. One that is damaged goes on with what comes before the damage. Unsafe, and for
 * people to decide; see {@link io.flotilla.raft.core.RaftCore#forceSoleVoter} and
 * {@link io.flotilla.raft.core.RaftCore#foundAnew}. The answer comes once the replica leads.
 */
public final class ForceReplicaHandler implements Handler<ForceReplicaRequest, ForceReplicaResponse> {
    private static final Logger LOG = LoggerFactory.getLogger(ForceReplicaHandler.class);
    private static final long LOOK_MS = 20;
    private static final int LOOKS = 500;
    private static final long PATIENCE_NANOS = 10_000_000_000L;
    private static final int RECORD_POLLS = 100;
    /** Brokers that live have called this one by then, however lately it was started: they dial at least twice a second. */
    private static final long CALLS_MS = 1_000;
    /** What is reported of a replica that is not open. */
    private static final int NO_TERM = -1;

    private final Replicas replicas;
    private final Supplier<MetadataImage> image;
    private final Clock clock;
    private final Supplier<? extends Collection<Integer>> callers;

    /** @param callers the living brokers of this cluster that hold links to this one */
    public ForceReplicaHandler(
            Replicas replicas,
            Supplier<MetadataImage> image,
            Clock clock,
            Supplier<? extends Collection<Integer>> callers) {
        this.replicas = replicas;
        this.image = image;
        this.clock = clock;
        this.callers = callers;
    }

    @Override
    public CompletableFuture<ForceReplicaResponse> handle(RequestContext context, ForceReplicaRequest request) {
        PartitionId id = new PartitionId(request.topicId(), request.partition());
        Replica replica = replicas.get(id);
        if (replica == null && (replicas.remains(id) == null || request.term() != NO_TERM)) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no open replica here");
        }
        if (replica != null && request.term() == ReplicaCodes.YIELD_TERM) {
            return replica.ask(() -> {
                replica.yieldToLeaders();
                return CompletableFuture.completedFuture(
                        ForceReplicaResponse.builder().build());
            });
        }
        boolean isMetadata = id.equals(PartitionId.METADATA);
        return (isMetadata ? context.loop().delay(CALLS_MS) : noteGoingOn(context.loop(), id))
                .thenCompose(nothing -> replica == null
                        ? openDamaged(id)
                                .thenCompose(opened -> opened.ask(() -> lead(context, opened, request.highestTerm())))
                        : replica.ask(() -> force(context, request, replica)));
    }

    /** The leader of the metadata may be a new one itself. */
    private CompletableFuture<Void> noteGoingOn(EventLoop loop, PartitionId id) {
        long deadlineNanos = clock.nanoTime() + PATIENCE_NANOS;
        return Retry.run(loop, LOOK_MS, () -> replicas.noteGoingOn(id), failure -> {
            if (clock.nanoTime() - deadlineNanos >= 0) {
                throw new ApiException(
                        ErrorCode.NOT_CONTROLLER,
                        "cannot record the recovery in the cluster metadata; if that has lost its"
                                + " majority, recover __cluster_metadata-0 first");
            }
            return true;
        });
    }

    @Override
    public Access<ForceReplicaRequest, ForceReplicaResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(ForceReplicaRequest request, ForceReplicaResponse response) {
        TopicInfo topic = image.get().topic(request.topicId());
        String unknown = request.topicId().equals(PartitionId.METADATA.topicId())
                ? "__cluster_metadata"
                : Uuids.text(request.topicId());
        return List.of(Change.ofTopic(
                topic == null ? unknown : topic.name(),
                "unsafe recovery of partition " + request.partition(),
                response.errorCode()));
    }

    private static ForceReplicaResponse failed(ErrorCode error, String message) {
        return ForceReplicaResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }

    private CompletableFuture<ForceReplicaResponse> force(
            RequestContext context, ForceReplicaRequest request, Replica replica) {
        long lastIndex = replica.quorum().status().lastIndex();
        if (replica.term() != request.term() || lastIndex != request.lastIndex()) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "the replica has changed since the command inspected it: it is in term %d, and its log ends at index %d"
                            .formatted(replica.term(), lastIndex));
        }
        return force(context, replica, request.highestTerm());
    }

    private CompletableFuture<Replica> openDamaged(PartitionId id) {
        String obstacle = id.equals(PartitionId.METADATA) ? obstacleToNewMetadata() : null;
        if (obstacle != null) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, obstacle);
        }
        return replicas.openWithLosses(id).exceptionally(failure -> {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "it cannot be opened: " + Futures.cause(failure).getMessage());
        });
    }

    /** Has a replica lead alone that was damaged. The only one there ever was needs nobody's word for it. */
    private CompletableFuture<ForceReplicaResponse> lead(RequestContext context, Replica opened, int highestTerm) {
        return opened.quorum().status().role() == Role.LEADER ? watch(opened) : force(context, opened, highestTerm);
    }

    private CompletableFuture<ForceReplicaResponse> force(RequestContext context, Replica replica, int highestTerm) {
        // Replicas of another recent recovery must see a gap too, or they would not set their logs aside.
        int term = RecoveryTerms.next(Math.max(replica.term(), highestTerm), clock.millis());
        boolean isEmptyMetadata = replica.id().equals(PartitionId.METADATA)
                && replica.quorum().status().lastIndex() == 0;
        String obstacle = isEmptyMetadata ? obstacleToNewMetadata() : missingSnapshot(replica);
        if (obstacle == null && context.principal().equals(Principal.BROKER)) {
            obstacle = continueAfterRestore(replica, term);
        } else if (obstacle == null) {
            obstacle = replica.quorum().configuration().members().isEmpty()
                    ? foundAnew(context, replica, term)
                    : forceSoleVoter(context, replica, term);
        }
        if (obstacle != null) {
            LOG.warn("Unsafe recovery of {} was refused: {}", replica.name(), obstacle);
            throw new ApiException(ErrorCode.INVALID_REQUEST, obstacle);
        }
        return watch(replica)
                .thenCompose(response -> awaitRecord(replica.loop(), replica.id(), response.term(), RECORD_POLLS)
                        .thenApply(nothing -> response));
    }

    /** Delays the answer until the metadata shows the recovery. A partition can be recovered without metadata, so the wait is short. */
    private CompletableFuture<Void> awaitRecord(EventLoop loop, PartitionId id, int term, int polls) {
        TopicInfo topic = image.get().topic(id.topicId());
        if (topic == null
                || !RecoveryTerms.isRecoveryBetween(
                        topic.assignments().get(id.partition()).recoveryTerm(), term)) {
            return CompletableFuture.completedFuture(null);
        }
        if (polls == 0) {
            LOG.warn(
                    "The cluster metadata has not recorded the recovery of {}-{} yet. Keep this broker running until the metadata has a leader",
                    topic.name(),
                    id.partition());
            return CompletableFuture.completedFuture(null);
        }
        return loop.delay(LOOK_MS).thenCompose(nothing -> awaitRecord(loop, id, term, polls - 1));
    }

    /** Why a replica of the metadata cannot lead, or null. A replica drops its old log before it copies the snapshot. */
    private String missingSnapshot(Replica replica) {
        long start = replica.logStartOffset();
        return replica.id().equals(PartitionId.METADATA)
                        && start > 0
                        && image.get().offset() < start
                ? "this broker has not loaded the snapshot of the cluster metadata, and may have only part of it. If that does not"
                        + " change, stop this broker and recover from another one"
                : null;
    }

    /** Why the cluster metadata must not begin anew here, or null: others would not go with it, and had to give up their data. */
    private String obstacleToNewMetadata() {
        Collection<Integer> living = callers.get();
        if (!replicas.mayBeginMetadataAnew()) {
            return "this broker has no metadata, and without any this would be another cluster";
        }
        return living.isEmpty()
                ? null
                : ("other brokers of this cluster are running and may have its metadata: %s."
                                        + " Name one in controller.quorum.voters of this broker, beside")
                                .formatted(living)
                        + " itself, and restart it: it then replicates the metadata from there. If it does not become ready, try"
                        + " this again with -b and the other's address. Only if none has any metadata, stop them first";
    }

    /** A broker asks only once every replica has answered, so no copy has more. */
    private String continueAfterRestore(Replica replica, int term) {
        LOG.warn(
                "{}: most replicas were restored from snapshots, and this one is the most complete. The partition continues at"
                        + " offset {}, without the records that were written after the snapshots",
                replica.name(),
                replica.logEndOffset());
        String obstacle = replica.quorum().configuration().members().isEmpty()
                ? replica.group().foundAnew(term)
                : replica.group().forceSoleVoter(term);
        if (obstacle == null) {
            replica.awaitMajorityOfVoters();
        }
        return obstacle;
    }

    /** Begins with nothing. */
    private String foundAnew(RequestContext context, Replica replica, int term) {
        LOG.warn(
                "UNSAFE RECOVERY of {}, asked for by {}: this replica is empty, and the"
                        + " partition restarts empty with it. All its records are lost.",
                replica.name(),
                context.clientAddress());
        return replica.group().foundAnew(term);
    }

    private String forceSoleVoter(RequestContext context, Replica replica, int term) {
        LOG.warn(
                "UNSAFE RECOVERY of {}, asked for by {}: this replica becomes the only voter of its group with what it holds, up to"
                        + " offset {}. Known to be committed: up to offset {}. Later records that other replicas acknowledged are lost.",
                replica.name(),
                context.clientAddress(),
                replica.logEndOffset(),
                replica.highWatermark());
        return replica.group().forceSoleVoter(term);
    }

    private static CompletableFuture<ForceReplicaResponse> watch(Replica replica) {
        CompletableFuture<ForceReplicaResponse> done = new CompletableFuture<>();
        watch(replica, replica.quorum().status().term(), LOOKS, done);
        return done;
    }

    /**
     * Looks now and then whether the replica has led since it was made to, in that term or, with a slow disk, the next. By then it may have
     * taken in others, and even have handed over to one of them.
     */
    private static void watch(Replica replica, int term, int looks, CompletableFuture<ForceReplicaResponse> done) {
        if (replica.lastLedTerm() >= term) {
            LOG.warn(
                    "UNSAFE RECOVERY of {} is done: it is led from here in term {}, and ends at offset {}",
                    replica.name(),
                    replica.lastLedTerm(),
                    replica.highWatermark());
            done.complete(ForceReplicaResponse.builder()
                    .term(replica.lastLedTerm())
                    .highWatermark(replica.highWatermark())
                    .build());
        } else if (looks == 0 || !replica.isServing()) {
            done.complete(
                    failed(ErrorCode.REQUEST_TIMED_OUT, "the replica did not become the leader: see its broker's log"));
        } else {
            replica.loop().schedule(() -> Steps.take(done, () -> watch(replica, term, looks - 1, done)), LOOK_MS);
        }
    }
}
