package io.flotilla.broker.lifecycle;

import static io.flotilla.raft.core.HardState.FORGOTTEN;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.lifecycle.Voting.Decision;
import io.flotilla.broker.membership.Assignments;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.PeerCopies;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.replica.Shard;
import io.flotilla.broker.replica.Shards;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.Remains;
import io.flotilla.log.recovery.UnopenedLog;
import io.flotilla.log.verdict.VoteFloor;
import io.flotilla.log.verdict.VoteVerdict;
import io.flotilla.raft.core.ConfigurationAt;
import io.flotilla.raft.core.DurableState;
import io.flotilla.raft.core.RaftOptions;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.core.TermStart;
import io.flotilla.raft.message.ConfigurationCodec;
import io.flotilla.raft.pacing.IntakeBudget;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.trust.LostTail;
import io.flotilla.raft.trust.Trust;
import io.flotilla.raft.trust.Trust.Event;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a running replica of what is on disk: opens the log off the loop, then joins the group on it. Any thread. */
public final class ReplicaOpener {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaOpener.class);

    /** Most idempotent producers one partition remembers. */
    private static final int MAX_PRODUCER_IDS = 100_000;

    /** Appends sent to one follower of one partition and not acknowledged yet. */
    private static final int MAX_INFLIGHT_APPENDS = 64;

    /** A send window may reach this size even with little memory, because a follower drops what it cannot take. */
    private static final long MIN_WINDOW_BYTES = 4L << 20;

    /** Small, because the log before a metadata snapshot leaves the disk in whole segments. A larger batch gets a segment of its own. */
    private static final int METADATA_SEGMENT_BYTES = 1 << 20;

    /** Small, because a new coordinator reads its whole log, and compaction leaves the active segment alone. */
    private static final int COORDINATOR_SEGMENT_BYTES = 4 << 20;

    private static final int MIN_THREADS = 4;

    /** Spreads numbers that are near each other (Knuth's multiplicative hashing). */
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private final int nodeId;
    private final long leaseMs;
    private final int directoryCount;
    private final Map<Path, IntakeBudget> intakeBudgets = new ConcurrentHashMap<>();
    private final Map<PartitionId, UnopenedLog> unopened = new ConcurrentHashMap<>();
    private final Shards shards;
    private final Environment environment;
    private final Assignments assignments;
    private final Rules rules;
    private final PeerCopies peers;
    private final LogRestorer restorer;
    private final OpeningQueue queue;
    private final OpeningProgress progress = new OpeningProgress();

    /**
     * @param nodeId of this broker
     * @param leaseMs {@code raft.lease.ms}
     * @param threads {@code num.io.threads}
     */
    public ReplicaOpener(
            int nodeId,
            long leaseMs,
            int threads,
            int directoryCount,
            Shards shards,
            Environment environment,
            Assignments assignments,
            PeerCopies peers,
            LogRestorer restorer,
            Rules rules) {
        this.nodeId = nodeId;
        this.leaseMs = leaseMs;
        this.directoryCount = directoryCount;
        this.shards = shards;
        this.environment = environment;
        this.assignments = assignments;
        this.rules = rules;
        this.peers = peers;
        this.restorer = restorer;
        // More threads would starve the event loops, which run the elections of the replicas that are open.
        int affordable = Math.max(MIN_THREADS, 2 * environment.scheduler().processorCount());
        this.queue = new OpeningQueue(environment.scheduler().blocking(), Math.min(threads, affordable));
    }

    /** The files of a replica cannot be trusted; they are left as they are. */
    static final class DamagedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        DamagedException(String damage) {
            super(damage, null, false, false);
        }
    }

    Shards shards() {
        return shards;
    }

    Assignments assignments() {
        return assignments;
    }

    UnopenedLog unopened(PartitionId id) {
        return unopened.get(id);
    }

    /** How far opening has come. */
    OpeningProgress progress() {
        return progress;
    }

    /**
     * Opens one replica.
     *
     * @param owner asked about a log that cannot be opened for damage
     * @return completes on the replica's loop; fails with {@link DamagedException} or what the disk said
     */
    CompletableFuture<Replica> open(
            PartitionId id,
            LogId logId,
            LogDirectory directory,
            OpeningQueue.Priority priority,
            JoiningTerms terms,
            TopicConfig config,
            List<ReplicaListener> listeners,
            OpeningOwner owner) {
        Shard shard = shards.shardOf(id);
        Executor blocking = queue.at(priority, shard.loop());
        progress.begin();
        return new UnfinishedMove(logId, directory, blocking, shard.loop(), owner)
                .finish()
                .thenCompose(nothing -> restore(logId, directory, terms, logConfig(config, logId), shard.loop(), owner))
                .thenCompose(initial -> new RepairBeforeOpening(
                                logId,
                                directory,
                                withPeers -> openLog(logId, directory, initial, config, withPeers),
                                unopened,
                                peers,
                                blocking,
                                shard.loop(),
                                owner)
                        .run())
                .thenComposeAsync(
                        opened -> {
                            progress.recovered(opened.report());
                            return whenDurable(opened, directory, shard.loop())
                                    .thenApply(nothing ->
                                            join(id, logId, directory, shard, opened.log(), terms, config, listeners));
                        },
                        queue.resultsTo(shard.loop()))
                .whenComplete((replica, failure) -> progress.end());
    }

    /** Creates the log of a restored partition's founding replica, and returns the terms on which to open it. */
    private CompletableFuture<JoiningTerms> restore(
            LogId id,
            LogDirectory directory,
            JoiningTerms terms,
            LogConfig config,
            EventLoop loop,
            OpeningOwner owner) {
        if (terms.restored() == null
                || terms.members().equals(Configuration.NONE)
                || directory.logs().contains(id)) {
            return CompletableFuture.completedFuture(terms);
        }
        LogRestorer.Waiter waiter = new LogRestorer.Waiter() {
            @Override
            public void requireWanted() {
                if (!owner.wants()) {
                    throw new DamagedException("not wanted any more");
                }
            }

            @Override
            public void show(String status) {
                owner.damaged(status, null);
            }
        };
        return restorer.restore(
                        new LogRestorer.Target(id, directory, config, terms.restored(), terms.members()), loop, waiter)
                .thenApply(result -> result == LogRestorer.Result.NEEDS_LEADER ? terms.knowingNobody() : terms);
    }

    /** A replica must not vote or acknowledge while a power loss can still remove its directory. */
    private static CompletableFuture<Void> whenDurable(
            OpenResult.Opened opened, LogDirectory directory, Executor loop) {
        return opened.report().created() ? directory.logs().syncNames(loop) : CompletableFuture.completedFuture(null);
    }

    /** What a topic's configuration means for the log of one partition. */
    LogConfig logConfig(TopicConfig config, LogId logId) {
        PartitionId id = new PartitionId(logId.topicId(), logId.partition());
        // Only closed segments are compacted, and only once their newest record is min.compaction.lag.ms old.
        long maxLagMs = config.maxCompactionLagMs();
        long openMs = Math.max(maxLagMs - config.minCompactionLagMs(), Math.max(1, maxLagMs / 10));
        long segmentMs = config.compact() ? Math.min(config.segmentMs(), openMs) : config.segmentMs();
        long jitter = Math.min(config.segmentJitterMs(), segmentMs - 1);
        long earlier = jitter == 0 ? 0 : Integer.toUnsignedLong(id.hashCode() * GOLDEN_RATIO) % (jitter + 1);
        boolean isMetadata = id.equals(PartitionId.METADATA);
        int maxBytes = TopicNames.isInternal(logId.topic()) ? COORDINATOR_SEGMENT_BYTES : Integer.MAX_VALUE;
        return LogConfig.DEFAULT.toBuilder()
                .segmentBytes(Math.min(config.segmentBytes(), isMetadata ? METADATA_SEGMENT_BYTES : maxBytes))
                .segmentMs(segmentMs - earlier)
                .indexIntervalBytes(config.indexIntervalBytes())
                .fileDeleteDelayMs(isMetadata ? 0 : config.fileDeleteDelayMs())
                .writeCaching(config.writeCaching())
                .producerIdExpirationMs(config.producerIdExpirationMs())
                .maxProducerIds(MAX_PRODUCER_IDS)
                .cacheBytes(LogConfig.DEFAULT.cacheBytes())
                .build();
    }

    private OpenResult openLog(
            LogId logId, LogDirectory directory, JoiningTerms terms, TopicConfig config, Losses withPeers) {
        try {
            boolean isMetadata = logId.equals(LogDirectories.METADATA);
            Losses losses = terms.losses(isMetadata && directory.logs().isShared(logId), withPeers);
            if (isMetadata && losses == Losses.ACCEPTED && directory.logs().contains(logId)) {
                directory.logs().setAside(logId, "the cluster metadata is re-created");
            }
            ByteBuf members = Unpooled.buffer();
            ConfigurationCodec.write(members, directory.logs().hasLost(logId) ? Configuration.NONE : terms.members());
            OpenResult result = openLog(logId, directory, ByteBufUtil.getBytes(members), losses, config);
            boolean isOwnAndCorrupt = result instanceof OpenResult.Damaged damaged && damaged.remains() != null;
            if (isOwnAndCorrupt && terms.alone() && !isMetadata && rebuildSnapshot(logId, directory, config)) {
                result = openLog(logId, directory, ByteBufUtil.getBytes(members), losses, config);
            }
            if (result instanceof OpenResult.Damaged damaged && damaged.canBeSetAside() && losses != Losses.REFUSED) {
                // Nothing of it can be kept; what others know of it is fetched from them, and this replica remembers
                // nothing.
                directory.logs().setAside(logId, "none of it is usable, so it is re-created");
                result = openLog(logId, directory, ByteBufUtil.getBytes(members), losses, config);
            }
            return isMetadata && result instanceof OpenResult.Damaged damaged ? ofMetadata(damaged, losses) : result;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean rebuildSnapshot(LogId logId, LogDirectory directory, TopicConfig config) throws IOException {
        ByteBuf alone = Unpooled.buffer();
        ConfigurationCodec.write(alone, Configuration.of(nodeId));
        LogConfig logConfig = logConfig(config, logId);
        return !config.tiering().enabled()
                && directory
                        .logs()
                        .rebuildSnapshot(
                                logId,
                                ByteBufUtil.getBytes(alone),
                                logConfig,
                                environment.clock().millis());
    }

    /**
     * No part of the cluster metadata is of use alone: what was deleted, moved or set later would come back as it was. Where nobody else has it,
     * it begins anew from what is on the disks.
     */
    private static OpenResult ofMetadata(OpenResult.Damaged damaged, Losses losses) {
        boolean isElsewhere = losses != Losses.REFUSED;
        return new OpenResult.Damaged(
                damaged.damage(),
                isElsewhere ? damaged.spot() : null,
                isElsewhere || damaged.remains() == null ? null : Remains.withoutBeginning(0));
    }

    private OpenResult openLog(LogId logId, LogDirectory directory, byte[] members, Losses losses, TopicConfig config)
            throws IOException {
        LogConfig logConfig = logConfig(config, logId);
        long now = environment.clock().millis();
        if (logId.equals(LogDirectories.METADATA) && losses == Losses.REFUSED) {
            // All of it is read at the start, and nobody else can help where it is damaged: better to know that
            // before anybody goes by it.
            return directory.logs().openChecked(logId, members, logConfig, now);
        }
        return directory.logs().openUnsynced(logId, members, logConfig, now, losses);
    }

    private Replica join(
            PartitionId id,
            LogId logId,
            LogDirectory directory,
            Shard shard,
            PartitionLog log,
            JoiningTerms terms,
            TopicConfig config,
            List<ReplicaListener> listeners) {
        HardState promised = directory.journal().load(logId.group());
        if (terms.alone()
                && promised.votedFor() == FORGOTTEN
                && log.lastIndex() > 0
                && !id.equals(PartitionId.METADATA)) {
            reportOldLog(logId, directory);
        }
        DurableState found = durableState(log, promised, terms);
        Replica replica =
                new Replica(id, logId.directoryName(), shard, log, directory, config, assignments, peers, rules);
        replica.start(
                new RaftOptions(
                        nodeId,
                        Shard.ELECTION_TICKS,
                        MAX_INFLIGHT_APPENDS,
                        maxWindowBytes(),
                        rules.maxUnsettledBytes(),
                        leaseMs * 1_000_000L,
                        RecoveryTerms.MAX_SKIPPED_AFTER_RESTART),
                found,
                environment.random().newGenerator(),
                rules.raft(),
                terms.options(),
                intakeBudget(directory),
                listeners);
        if (found.trust().votes() && !log.flags().isForgetful()) {
            // A crash after the readmission may have left the markers, which would disguise the next loss.
            log.flags().takenIn();
        }
        return replica;
    }

    /** Each log directory has its own part, so that a slow disk cannot take the memory of the others. */
    private IntakeBudget intakeBudget(LogDirectory directory) {
        return intakeBudgets.computeIfAbsent(directory.path(), path -> {
            MemoryPool pool = environment.memory().pool(Pool.REPLICATION);
            return new IntakeBudget(
                    () -> rules.serving().followerBytes(pool.limitBytes() / directoryCount),
                    pool::add,
                    pool::recordWait);
        });
    }

    /** A follower with the memory of this broker takes a quarter of its pool for a catch-up before it delays acknowledgements. */
    private long maxWindowBytes() {
        return Math.max(
                MIN_WINDOW_BYTES, environment.memory().pool(Pool.REPLICATION).maxBytes() / 4);
    }

    /** See {@link FoundLogs}. */
    private static void reportOldLog(LogId logId, LogDirectory directory) {
        LOG.error(
                "{}: the only replica does not lead, because its log in {} is outdated: the partition has since been"
                        + " written on another disk or log directory of this broker. Restore that one and restart this"
                        + " broker. Only if it is lost for good: bin/flotilla partition recover --unsafe --yes {}",
                logId.directoryName(),
                directory.path(),
                logId.directoryName());
    }

    private Decision decide(PartitionLog log, boolean alone, Configuration members) {
        VoteVerdict verdict = log.flags().isForgetful() ? VoteVerdict.ABSTAIN : VoteVerdict.KEEP;
        Decision decision = Voting.decide(
                nodeId, new Voting.Opened(verdict, alone && !log.flags().isShared(), members));
        if (decision == Decision.ONLY_REPLICA) {
            LOG.warn(
                    "{}: this is the only replica, so the records that it lost cannot be restored",
                    log.id().directoryName());
        }
        return decision;
    }

    private DurableState durableState(PartitionLog log, HardState found, JoiningTerms terms) {
        HardState state = found;
        if (found.term() < log.lastTerm()) {
            // Entries of a term can outlive the journal's word for it; who was voted for in it is then unknown, but its
            // leader was elected by others, who remember (Raft section 5.2).
            int vote = found.votedFor() == FORGOTTEN ? FORGOTTEN : HardState.NOBODY;
            state = new HardState(log.lastTerm(), vote);
        }
        List<ConfigurationAt> configurations = log.configurations().stream()
                .map(at -> new ConfigurationAt(at.index(), ConfigurationCodec.read(Unpooled.wrappedBuffer(at.bytes()))))
                .toList();
        Configuration members = configurations.get(configurations.size() - 1).configuration();
        Decision decision = decide(log, terms.alone(), members);
        if (decision == Decision.ONLY_REPLICA
                && state.votedFor() != FORGOTTEN
                && !log.id().equals(LogDirectories.METADATA)) {
            // New records reuse the lost offsets, so groups and the object store must see a recovery.
            state = new HardState(
                    RecoveryTerms.next(state.term(), environment.clock().millis()), HardState.NOBODY);
        }
        long base = log.firstIndex() - 1;
        Trust trust = Trust.INTACT;
        if (log.flags().isIncomplete()) {
            VoteFloor floor = log.flags().voteFloor();
            trust = new Trust(trust.state(), new LostTail(floor.term(), floor.index()));
        }
        if (!decision.votes() || state.votedFor() == FORGOTTEN) {
            boolean isAbsentFromSnapshot = terms.rolledBack() && log.lastIndex() == 0 && found.term() == 0;
            trust = trust.after(
                    log.flags().isRolledBack() || isAbsentFromSnapshot ? Event.ROLLBACK_FOUND : Event.STATE_LOST);
        }
        return new DurableState(
                new io.flotilla.raft.core.HardState(state.term(), state.votedFor()),
                base,
                log.termAt(base),
                log.termStarts().stream()
                        .filter(start -> start.index() > base)
                        .map(start -> new TermStart(start.term(), start.index()))
                        .toList(),
                log.lastIndex(),
                log.committedIndex(),
                configurations,
                trust);
    }
}
