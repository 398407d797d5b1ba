package io.flotilla.broker.objectstore.write;

import io.flotilla.log.StoredRecords;
import io.flotilla.wire.message.TakeCutResponse.Mark;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One partition's part of a cut. It marks where the log stands, and watches the uploads until the store has the log as it was then.
 * From then on, the undo list keeps what trims and compaction take. Used on the replica's loop, unless a method says otherwise.
 */
public final class CutUpload {
    /** How long trims wait for the upload at most. Kafka Streams trims a repartition topic as soon as it has read it. */
    private static final long MAX_TRIM_WAIT_MS = 5_000;

    private final Leadership leader;
    private final Mark mark;
    private final BooleanSupplier hasCompacted;
    private final CompletableFuture<Void> trimsMayRun = new CompletableFuture<>();

    /** The store has had the records from the mark's start up to here. */
    private long savedOffset;
    /** What the upload waits for; null once it has ended, for good. */
    private volatile @Nullable String obstacle;
    /** Written before the {@link #obstacle} ends. */
    private volatile @Nullable String failure;

    /** Marks the log. The leader must confirm its leadership afterwards. */
    CutUpload(Leadership leader, long savedOffset) {
        StoredRecords log = leader.log();
        this.leader = leader;
        this.mark = new Mark(
                leader.origin().topicId(),
                leader.origin().partition(),
                log.logStartOffset(),
                log.lastStableOffset(),
                log.offsetAfter(log.committedIndex()),
                leader.term(),
                log.backup().hasTransactions());
        this.hasCompacted = log.backup().watchCompaction();
        this.savedOffset = Math.max(mark.startOffset(), savedOffset);
        if (this.savedOffset < mark.endOffset()
                && !leader.replica().config().tiering().lagsByChoice()) {
            obstacle = findObstacle();
            leader.replica().retention().deferTrims(trimsMayRun);
            leader.replica().loop().schedule(() -> trimsMayRun.complete(null), MAX_TRIM_WAIT_MS);
        }
    }

    /** Any thread. */
    Leadership leader() {
        return leader;
    }

    /** Any thread. */
    public Mark mark() {
        return mark;
    }

    /** What the upload waits for, or null once it has succeeded or failed. Any thread. */
    public @Nullable String obstacle() {
        return obstacle;
    }

    /** Why the store will never have the marked log, or null. Ask after {@link #obstacle}. Any thread. */
    public @Nullable String failure() {
        return obstacle != null && !leader.isCurrent() ? leader.replica().name() + " has changed its leader" : failure;
    }

    /** Whether a list that reaches an offset would complete the upload. */
    boolean isCompletedBy(long offset) {
        return obstacle != null && offset >= mark.endOffset();
    }

    /** Whether a job that has come to an offset should go on at once. It waits until one more upload suffices. */
    boolean urges(long offset) {
        return offset < mark.endOffset() && isCompletedBy(leader.log().lastStableOffset());
    }

    /** Call it between any two jobs, with the offset at which a restore would end. */
    void check(long nowSavedOffset) {
        if (obstacle == null) {
            return;
        }
        StoredRecords log = leader.log();
        String name = leader.replica().name();
        if (log.logStartOffset() > savedOffset) {
            end("a trim has deleted records of " + name + " before their upload");
        } else if (hasCompacted.getAsBoolean() && log.backup().compactableOffset() > mark.stableOffset()) {
            end("compaction may have replaced records of " + name + " before their upload");
        } else if (nowSavedOffset >= mark.endOffset()) {
            end(null);
        } else {
            savedOffset = Math.max(savedOffset, nowSavedOffset);
            obstacle = findObstacle();
        }
    }

    private void end(@Nullable String why) {
        failure = why;
        obstacle = null;
        trimsMayRun.complete(null);
    }

    private String findObstacle() {
        String name = leader.replica().name();
        return leader.log().lastStableOffset() >= mark.endOffset()
                ? name + " has records to upload"
                : leader.log()
                        .backup()
                        .oldestTransaction()
                        .map(open -> "producer %d has an open transaction in %s from offset %d"
                                .formatted(open.producerId(), name, open.firstOffset()))
                        .orElse(name + " has an open transaction");
    }
}
