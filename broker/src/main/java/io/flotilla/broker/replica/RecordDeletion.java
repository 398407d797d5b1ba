package io.flotilla.broker.replica;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.config.properties.RetentionHold;
import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.broker.replica.upkeep.BoundedHold;
import io.flotilla.broker.replica.upkeep.TableHold;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.compact.Retention;
import io.flotilla.log.model.Deadlines;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the start of a partition's log, because somebody asked for it or because retention no longer asks for what comes before.
 * The leader decides, and all replicas agree, so that the start never goes back under another leader. Used on the replica's
 * loop only.
 */
public final class RecordDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(RecordDeletion.class);

    /** Workers get this long to fetch a job whose wait has ended. */
    private static final long FETCH_MS = 60_000;

    private final Replica replica;
    private final PartitionLog log;
    private final Appender appender;
    private final Clock clock;
    private final ServingRules rules;
    private final BoundedHold groupHold;
    private final BoundedHold delayHold;

    /** Each gives the first offset that waits for its dead letter in one share group, or {@link Long#MAX_VALUE}. */
    private final List<LongSupplier> letterHolds = new ArrayList<>();

    private final TrimLock trimLock = new TrimLock();

    /** Clients' deletions wait for this. Never fails. */
    private CompletableFuture<?> trimsMayRun = Futures.done();

    /** Retention waits for the positions of groups. */
    private boolean asking;
    /** A start that retention asked for is not committed yet. */
    private boolean retaining;

    RecordDeletion(Replica replica, PartitionLog log, Appender appender, Clock clock, ServingRules rules) {
        this.rules = rules;
        this.groupHold = new BoundedHold(replica.name(), "retention", "retention.hold", log, clock);
        this.delayHold =
                new BoundedHold(replica.name(), "retention", "share.delivery.delay.ms or retention.hold", log, clock);
        this.replica = replica;
        this.log = log;
        this.appender = appender;
        this.clock = clock;
    }

    /**
     * Deletes the records below an offset. The result carries the new log start offset, or the error.
     *
     * @param offset at most the high watermark
     */
    public void deleteBelow(long offset, long deadlineNanos, Consumer<ProduceResult> done) {
        if (!replica.isLeading()) {
            done.accept(ProduceResult.failed(replica.unavailable(), null));
        } else if (offset > replica.highWatermark() || offset < 0) {
            done.accept(ProduceResult.failed(
                    ErrorCode.OFFSET_OUT_OF_RANGE, "offset " + offset + ", high watermark " + replica.highWatermark()));
        } else if (offset <= replica.logStartOffset()) {
            done.accept(ProduceResult.succeeded(-1, -1, replica.logStartOffset()));
        } else if (!trimsMayRun.isDone()) {
            Futures.then(trimsMayRun, replica.loop(), nothing -> deleteBelow(offset, deadlineNanos, done));
        } else {
            appender.startLogAt(offset, deadlineNanos, done);
        }
    }

    /** Makes {@link #deleteBelow} wait for a future, which must complete within seconds and never fail. */
    public void deferTrims(CompletableFuture<?> until) {
        trimsMayRun = until;
    }

    public TrimLock trimLock() {
        return trimLock;
    }

    /** Holds the log's start for the topic's Iceberg table. */
    public TableHold tableHold() {
        return replica.tableHold;
    }

    /**
     * Makes retention wait for a share group's unwritten dead letters, within the bounds of {@link RetentionHold}.
     *
     * @param firstWaiting gives the first offset that waits for its letter, or {@link Long#MAX_VALUE}
     * @return what ends the hold
     */
    public Runnable holdForLetters(LongSupplier firstWaiting) {
        letterHolds.add(firstWaiting);
        return () -> letterHolds.remove(firstWaiting);
    }

    private long firstWaitingForLetter() {
        return letterHolds.stream().mapToLong(LongSupplier::getAsLong).min().orElse(Long.MAX_VALUE);
    }

    /** Closes the active segment once retention wants its first records gone. Every replica does this for its own segments. */
    void rollExpired(long nowMs) {
        TopicConfig config = replica.config();
        if (config.delete()) {
            rollExpired(config.retentionMs(), config.retentionBytes(), nowMs);
        }
        Tiering tiering = config.tiering();
        if (tiering.uploads()) {
            rollExpired(tiering.localRetentionMs(), tiering.localRetentionBytes(), nowMs);
        }
    }

    private void rollExpired(long retentionMs, long retentionBytes, long nowMs) {
        long ageMs = maxAgeMs(retentionMs, retentionBytes);
        if (ageMs != Retention.UNLIMITED) {
            log.retention().rollIfOlderThan(ageMs, nowMs);
        }
    }

    /** Every replica measures how long expired records have waited for their holders, so that a new leader does not restart the wait. */
    void measureHolds() {
        long dueOffset = isHeld() ? expiredBelow() : 0;
        RetentionHold hold = replica.config().hold();
        replica.tableHold.limitRetention(dueOffset);
        if (isHeldByGroups()) {
            groupHold.measure(dueOffset, hold.maxMs());
        } else {
            groupHold.reset();
        }
    }

    private boolean isHeld() {
        return replica.config().iceberg().isOn() || isHeldByGroups();
    }

    private boolean isHeldByGroups() {
        return replica.config().hold().isOn() || firstWaitingForLetter() < Long.MAX_VALUE;
    }

    /** When {@link #rollExpired} or {@link #enforceRetention} has something to do next, local retention aside. */
    long nextDueMs(long nowMs) {
        TopicConfig config = replica.config();
        boolean held = isHeld();
        if (held && expiredBelow() > replica.logStartOffset()) {
            return nowMs;
        }
        if (replica.isLeading() && dueStart() > replica.logStartOffset()) {
            return nowMs;
        }
        if (!config.delete()) {
            return Deadlines.NEVER;
        }
        long ageMs = maxAgeMs(config.retentionMs(), config.retentionBytes());
        long rollMs =
                ageMs == Retention.UNLIMITED ? Deadlines.NEVER : log.retention().nextRollMs(ageMs);
        return replica.isLeading() || held
                ? Math.min(rollMs, Retention.nextExpiryMs(log.tiering().pieces(), config.retentionMs(), nowMs))
                : rollMs;
    }

    private static long maxAgeMs(long retentionMs, long retentionBytes) {
        return retentionBytes == 0 ? 0 : retentionMs;
    }

    /** Moves the log start as far as the topic's retention and its holds allow, if this replica leads. */
    void enforceRetention(PartitionReaders readers) {
        if (!replica.isLeading() || retaining || asking) {
            return;
        }
        long dueOffset = dueStart();
        if (dueOffset <= replica.logStartOffset()) {
            return;
        }
        // A group may seek back, so each answer serves only one deletion.
        asking = true;
        int term = replica.term();
        Futures.then(readers.positions(replica, dueOffset), replica.loop(), positions -> {
            asking = false;
            if (replica.isLeading() && replica.term() == term) {
                // The settings may have changed meanwhile.
                long allowed = Math.max(
                        discardedBelow(), Math.min(limitByGroups(positions.byGroup()), limitByDelays(positions)));
                moveStart(Math.min(Math.min(dueOffset, dueStart()), allowed), positions.byGroup(), readers);
            }
        });
    }

    private long limitByGroups(Map<String, Long> positions) {
        RetentionHold hold = replica.config().hold();
        long slowest = hold.groups().stream()
                .mapToLong(group -> positions.getOrDefault(group, rules.unknownHolderPosition()))
                .reduce(firstWaitingForLetter(), Math::min);
        return groupHold.limit(expiredBelow(), slowest, hold.maxMs(), hold.maxBytes());
    }

    /** The time for which the broker withholds a job does not count against the job's retention. */
    private long limitByDelays(PartitionReaders.Positions positions) {
        RetentionHold hold = replica.config().hold();
        long maxMs = Math.min(hold.maxMs(), positions.withheldMs() + FETCH_MS);
        return delayHold.limit(expiredBelow(), positions.withheldFrom(), maxMs, hold.maxBytes());
    }

    private void moveStart(long start, Map<String, Long> positions, PartitionReaders readers) {
        long before = replica.logStartOffset();
        if (start > before) {
            retaining = true;
            appender.startLogAt(start, Replica.NO_DEADLINE, result -> {
                retaining = false;
                if (result.error() != ErrorCode.NONE) {
                    LOG.info("{}: retention failed with {}, and will retry", replica.name(), result.error());
                    return;
                }
                LOG.info("{}: retention moved the log start offset to {}", replica.name(), start);
                positions.forEach((group, position) -> {
                    if (position < start) {
                        readers.expiredUnread(replica, group, Math.max(position, before), start);
                    }
                });
            });
        }
    }

    /** Where the log should start unless a group holds it. */
    private long dueStart() {
        return replica.isCleanupPaused()
                ? 0
                : Math.max(discardedBelow(), replica.tableHold.limitRetention(expiredBelow()));
    }

    /** Without its objects, the log starts where every replica still has it. */
    private long discardedBelow() {
        return replica.config().tiering().discards()
                ? Math.max(log.manifest().localStartOffset(), log.localStartOffset())
                : 0;
    }

    private long expiredBelow() {
        TopicConfig config = replica.config();
        return config.delete()
                ? Retention.logStart(
                        log.tiering().pieces(),
                        config.retentionMs(),
                        config.retentionBytes(),
                        clock.millis(),
                        replica.highWatermark())
                : 0;
    }
}
