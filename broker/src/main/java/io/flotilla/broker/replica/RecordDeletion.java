package io.flotilla.broker.replica;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.broker.replica.upkeep.TableHold;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.compact.Retention;
import io.flotilla.log.model.Deadlines;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.wire.frame.ErrorCode;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the start of a partition's log, because somebody asked for it or because retention no longer asks for what comes before.
 * The leader decides, and all replicas agree, so that the start never goes back under another leader. Used on the replica's
 * loop only.
 */
public final class RecordDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(RecordDeletion.class);

    private final Replica replica;
    private final PartitionLog log;
    private final Appender appender;
    private final Clock clock;
    /** A start that retention asked for is not committed yet. */
    private boolean retaining;

    private int keepLocalTerm = -1;
    private long keepLocalOffset;

    RecordDeletion(Replica replica, PartitionLog log, Appender appender, Clock clock) {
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
        } else {
            appender.startLogAt(offset, deadlineNanos, done);
        }
    }

    /** Stops local retention at an offset during one term, because the store has lost the records from there on. */
    public void keepLocal(int term, long offset) {
        keepLocalTerm = term;
        keepLocalOffset = offset;
    }

    /** Holds the log's start for the topic's Iceberg table. */
    public TableHold tableHold() {
        return replica.tableHold;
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

    /** When {@link #rollExpired} or {@link #enforceRetention} has something to do next, local retention aside. */
    long nextDueMs(long nowMs) {
        TopicConfig config = replica.config();
        if (config.iceberg().isOn() && expiredBelow() > replica.logStartOffset()) {
            // Followers measure the wait for the table too, so that a new leader does not restart it.
            replica.tableHold.limitRetention(expiredBelow());
            return nowMs;
        }
        if (replica.isLeading() && retainedStart() > replica.logStartOffset()) {
            return nowMs;
        }
        if (!config.delete()) {
            return Deadlines.NEVER;
        }
        long ageMs = maxAgeMs(config.retentionMs(), config.retentionBytes());
        long rollMs =
                ageMs == Retention.UNLIMITED ? Deadlines.NEVER : log.retention().nextRollMs(ageMs);
        return replica.isLeading()
                ? Math.min(rollMs, Retention.nextExpiryMs(log.tiering().pieces(), config.retentionMs(), nowMs))
                : rollMs;
    }

    private static long maxAgeMs(long retentionMs, long retentionBytes) {
        return retentionBytes == 0 ? 0 : retentionMs;
    }

    /** Moves the log start and the local start as far as the topic's retention allows, if this replica leads. */
    public void enforceRetention() {
        if (!replica.isLeading() || retaining) {
            return;
        }
        long start = retainedStart();
        if (start > replica.logStartOffset()) {
            retaining = true;
            appender.startLogAt(start, Replica.NO_DEADLINE, result -> {
                retaining = false;
                if (result.error() == ErrorCode.NONE) {
                    LOG.info("{}: retention moved the log start offset to {}", replica.name(), start);
                } else {
                    LOG.info("{}: retention failed with {}, and will retry", replica.name(), result.error());
                }
            });
        }
        if (replica.config().tiering().uploads()) {
            enforceLocalRetention(start);
        }
    }

    private long retainedStart() {
        if (replica.isCleanupPaused()) {
            return 0;
        }
        // Without its objects, the log starts where every replica still has it.
        long start = replica.config().tiering().discards()
                ? Math.max(log.manifest().localStartOffset(), log.localStartOffset())
                : 0;
        return Math.max(start, replica.tableHold.limitRetention(expiredBelow()));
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

    /** Releases only segments whose upload is committed, however long the object store is away. */
    private void enforceLocalRetention(long logStart) {
        Tiering tiering = replica.config().tiering();
        Manifest manifest = log.manifest();
        long start = Retention.logStart(
                log.segments(),
                tiering.localRetentionMs(),
                tiering.localRetentionBytes(),
                clock.millis(),
                Math.min(manifest.endOffset(), keepLocalTerm == replica.term() ? keepLocalOffset : Long.MAX_VALUE));
        ManifestChange change = new ManifestChange.LocalStart(start);
        if (start > Math.max(logStart, log.localStartOffset()) && manifest.accepts(change)) {
            retaining = true;
            appender.changeManifest(change, result -> retaining = false);
        }
    }
}
