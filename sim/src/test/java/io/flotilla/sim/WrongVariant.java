package io.flotilla.sim;

import io.flotilla.broker.Broker;
import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.replica.ServingRules;
import io.flotilla.broker.replica.WrongServing;
import io.flotilla.broker.txn.WrongCoordinator;
import io.flotilla.log.LogRules;
import io.flotilla.log.WrongLog;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.raft.core.SafetyRules;
import io.flotilla.raft.core.WrongRaft;
import io.flotilla.sim.FailoverSimulation.Switch;
import io.flotilla.sim.LedgerSimulation.Incident;
import io.flotilla.sim.combined.CombinedPlan;
import io.flotilla.sim.world.Variant;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Brokers with one thing wrong each. The simulator is as good as those it catches. */
public enum WrongVariant {
    LEADER_COUNTS_ITSELF_BEFORE_DURABLE(WrongRaft.LEADER_COUNTS_ITSELF_BEFORE_DURABLE),
    DEAD_FOLLOWER_COUNTED(WrongRaft.DEAD_FOLLOWER_COUNTED),
    FOLLOWER_ACKNOWLEDGES_BEFORE_DURABLE(WrongRaft.FOLLOWER_ACKNOWLEDGES_BEFORE_DURABLE),
    FOLLOWER_ACKNOWLEDGES_WHAT_IT_DID_NOT_VERIFY(WrongRaft.FOLLOWER_ACKNOWLEDGES_WHAT_IT_DID_NOT_VERIFY),
    OLD_TERM_COMMITTED_BY_COUNTING(WrongRaft.OLD_TERM_COMMITTED_BY_COUNTING),
    FOLLOWER_COMMITS_WHAT_IT_DID_NOT_VERIFY(WrongRaft.FOLLOWER_COMMITS_WHAT_IT_DID_NOT_VERIFY),
    TWO_VOTES_IN_A_TERM(WrongRaft.TWO_VOTES_IN_A_TERM),
    VOTE_FOR_SHORTER_LOGS(WrongRaft.VOTE_FOR_SHORTER_LOGS),
    ANSWERS_OF_OLD_TERMS_COUNTED(WrongRaft.ANSWERS_OF_OLD_TERMS_COUNTED),
    VOTE_TOLD_BEFORE_PERSISTED(WrongRaft.VOTE_TOLD_BEFORE_PERSISTED),
    SYNC_OF_A_CUT_LOG_COUNTED(WrongRaft.SYNC_OF_A_CUT_LOG_COUNTED),
    READ_WITHOUT_A_QUORUM(WrongRaft.READ_WITHOUT_A_QUORUM),
    LEASE_COUNTED_FROM_THE_ANSWER(WrongRaft.LEASE_COUNTED_FROM_THE_ANSWER),
    PROMISE_TO_A_LEADER_BROKEN(WrongRaft.PROMISE_TO_A_LEADER_BROKEN),
    IN_SYNC_WITHOUT_CATCHING_UP(WrongRaft.IN_SYNC_WITHOUT_CATCHING_UP),
    OLD_REPLICAS_VOTE_AFTER_RECOVERY(WrongRaft.OLD_REPLICAS_VOTE_AFTER_RECOVERY),
    LEASE_WITH_CLOCKS_THAT_DRIFT_TOO_MUCH(0.6),
    SEQUENCES_NOT_ROLLED_BACK(WrongLog.SEQUENCES_NOT_ROLLED_BACK),
    TOMBSTONES_DROPPED_BEFORE_ALL_HAVE_THEM(WrongLog.TOMBSTONES_DROPPED_BEFORE_ALL_HAVE_THEM),
    BACKUP_MISSES_A_TOMBSTONE(WrongLog.BACKUP_MISSES_A_TOMBSTONE),
    STALE_LOG_REJOINS(WrongLog.STALE_LOG_REJOINS),
    ROLLED_BACK_REPLICA_VOTES(WrongLog.ROLLED_BACK_REPLICA_VOTES),
    FAILOVER_DROPS_A_BATCH(WrongFailover::dropABatch),
    LOG_NOT_SYNCED(path -> path.toString().endsWith(".log"), true, true),
    VOTES_NOT_SYNCED(path -> path.endsWith("hard-state.journal"), true, true),
    DIRECTORIES_NOT_SYNCED(path -> false, false, true),
    FAILED_SYNC_TRIED_AGAIN(path -> false, true, false),
    CACHED_WRITES_TRUSTED(Rules.ALL, files -> ForgetfulFiles.overlooking(files, "write-caching")),
    FETCH_BEYOND_THE_HIGH_WATERMARK(WrongServing.FETCH_BEYOND_THE_HIGH_WATERMARK),
    ACKNOWLEDGED_BEFORE_COMMIT(WrongServing.ACKNOWLEDGED_BEFORE_COMMIT),
    REPETITION_ACKNOWLEDGED_BEFORE_COMMIT(WrongServing.REPETITION_ACKNOWLEDGED_BEFORE_COMMIT),
    SHARE_ACKNOWLEDGED_BEFORE_COMMIT(WrongServing.SHARE_ACKNOWLEDGED_BEFORE_COMMIT),
    BACKOFF_FORGOTTEN_AT_FAILOVER(WrongServing.BACKOFF_FORGOTTEN_AT_FAILOVER),
    QUEUE_STARTS_AT_FIRST_FETCH(WrongServing.QUEUE_STARTS_AT_FIRST_FETCH),
    SEQUENCES_NOT_CHECKED(WrongServing.SEQUENCES_NOT_CHECKED),
    MARKERS_BEFORE_PREPARE_COMMITS(
            Rules.ALL.withTransactions(WrongCoordinator.MARKERS_BEFORE_PREPARE_COMMITS), UnaryOperator.identity()),
    LATE_BATCH_NOT_CHECKED(WrongServing.LATE_BATCH_NOT_CHECKED),
    STABLE_OFFSET_AHEAD(WrongServing.STABLE_OFFSET_AHEAD),
    ABORTED_RANGES_MISSING_FROM_SNAPSHOT(WrongLog.ABORTED_RANGES_MISSING_FROM_SNAPSHOT),
    SEGMENTS_DROPPED_BEFORE_UPLOAD_COMMITS(WrongLog.SEGMENTS_DROPPED_BEFORE_UPLOAD_COMMITS),
    OBJECT_NAMES_WITHOUT_TERM(WrongLog.OBJECT_NAMES_WITHOUT_TERM),
    OBJECTS_DELETED_BEFORE_START_COMMITS(WrongLog.OBJECTS_DELETED_BEFORE_START_COMMITS),
    UNBOUNDED_FLUSH_ROUND(WrongLog.UNBOUNDED_FLUSH_ROUND),
    SILENT_HOLDER_IGNORED(WrongServing.SILENT_HOLDER_IGNORED),
    UNBOUNDED_FOLLOWER(WrongServing.UNBOUNDED_FOLLOWER),
    LAGGING_FOLLOWER_KEEPS_CONSUMERS(WrongServing.LAGGING_FOLLOWER_KEEPS_CONSUMERS),
    MARKER_COMPACTED_TOO_EARLY(WrongLog.MARKER_COMPACTED_TOO_EARLY);

    private static final Set<WrongVariant> SHOW_SOON = EnumSet.of(
            DEAD_FOLLOWER_COUNTED,
            ROLLED_BACK_REPLICA_VOTES,
            FAILOVER_DROPS_A_BATCH,
            FOLLOWER_ACKNOWLEDGES_WHAT_IT_DID_NOT_VERIFY,
            FOLLOWER_COMMITS_WHAT_IT_DID_NOT_VERIFY,
            VOTE_FOR_SHORTER_LOGS,
            TWO_VOTES_IN_A_TERM,
            IN_SYNC_WITHOUT_CATCHING_UP,
            LOG_NOT_SYNCED,
            DIRECTORIES_NOT_SYNCED,
            FETCH_BEYOND_THE_HIGH_WATERMARK,
            ACKNOWLEDGED_BEFORE_COMMIT,
            SHARE_ACKNOWLEDGED_BEFORE_COMMIT,
            BACKOFF_FORGOTTEN_AT_FAILOVER,
            QUEUE_STARTS_AT_FIRST_FETCH,
            SEQUENCES_NOT_CHECKED,
            STABLE_OFFSET_AHEAD,
            UNBOUNDED_FLUSH_ROUND,
            UNBOUNDED_FOLLOWER,
            ABORTED_RANGES_MISSING_FROM_SNAPSHOT);

    public final Variant variant;

    /** Whether a few hundred seeds catch it, so that the full suite can look for it. */
    boolean showsSoon() {
        return SHOW_SOON.contains(this);
    }

    boolean canShowIn(long seed) {
        return WorkloadMix.isSlow(seed) || (this != UNBOUNDED_FLUSH_ROUND && this != UNBOUNDED_FOLLOWER);
    }

    /** Plays a seed of the simulation in which this variant can show. */
    SimResult play(long seed, Variant brokers) {
        SimOptions options = Seeds.options(seed);
        return switch (this) {
            case FAILOVER_DROPS_A_BATCH ->
                FailoverSimulation.run(options, brokers, FailoverPlan.draw(seed), Switch.FAILOVER);
            case ROLLED_BACK_REPLICA_VOTES -> LedgerSimulation.run(options, brokers, Incident.RESTORED_MINORITY);
            case QUEUE_STARTS_AT_FIRST_FETCH ->
                CombinedSimulation.run(options, brokers, CombinedPlan.draw(seed))
                        .result();
            default -> Simulation.run(options, brokers);
        };
    }

    /** A part of the message with which a seed must fail; empty if any failure counts. */
    public String finding() {
        return switch (this) {
            case UNBOUNDED_FLUSH_ROUND -> "for a working disk";
            case UNBOUNDED_FOLLOWER -> "unwritten bytes";
            case LAGGING_FOLLOWER_KEEPS_CONSUMERS -> "trails its healthy leader";
            case DEAD_FOLLOWER_COUNTED -> "which no majority has on disk";
            case ROLLED_BACK_REPLICA_VOTES -> "reopens as a full voter";
            case FAILOVER_DROPS_A_BATCH -> "which was acknowledged";
            case QUEUE_STARTS_AT_FIRST_FETCH -> "the queue has dropped job tasks";
            default -> "";
        };
    }

    WrongVariant(SafetyRules raft) {
        this(new Rules(raft, LogRules.LOG, ServingRules.SERVING), UnaryOperator.identity());
    }

    WrongVariant(LogRules log) {
        this(new Rules(SafetyRules.RAFT, log, ServingRules.SERVING), UnaryOperator.identity());
    }

    WrongVariant(ServingRules serving) {
        this(new Rules(SafetyRules.RAFT, LogRules.LOG, serving), UnaryOperator.identity());
    }

    WrongVariant(Predicate<Path> unsynced, boolean syncsDirectories, boolean believesFailures) {
        this(Rules.ALL, files -> new ForgetfulFiles(files, unsynced, syncsDirectories, believesFailures));
    }

    WrongVariant(Rules rules, UnaryOperator<FileSystem> disk) {
        variant = new Variant(rules, disk, Variant.SAFE_DRIFT);
    }

    WrongVariant(Consumer<Broker> extraStep) {
        variant = new Variant(Rules.ALL, UnaryOperator.identity(), Variant.SAFE_DRIFT, false, extraStep);
    }

    WrongVariant(double mostDrift) {
        variant = new Variant(Rules.ALL, UnaryOperator.identity(), mostDrift);
    }
}
