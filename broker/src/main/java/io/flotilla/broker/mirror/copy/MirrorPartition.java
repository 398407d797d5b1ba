package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.config.listeners.ClientProperties;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.env.Backoff;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A mirror partition during one term of this broker as its leader: when it may fetch, and what it reports. */
final class MirrorPartition {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorPartition.class);

    /** One fetch commits while the next is under way. */
    private static final int MAX_UNCOMMITTED_FETCHES = 2;

    private static final long SHORT_RETENTION_MS = 60_000;

    /** A source broker's metadata may be stale, so a deleted or re-created topic must stay so for this long. */
    private static final long CONFIRM_MS = 5_000;

    /**
     * Where the copy continues.
     *
     * @param lastEpoch the source's leader epoch of the offset before
     * @param leaderEpoch the source's current one
     */
    record Position(long offset, int lastEpoch, int leaderEpoch) {}

    private final ReplicaView replica;
    private final int term;
    private final MirrorTopic topic;
    private final CopyLog copy;
    private final CopyLag lag = new CopyLag();
    private final Clock clock;
    private final Backoff backoff;
    private final SourceOffer offer = new SourceOffer();

    /** The source's current leader epoch, by its metadata. */
    private int leaderEpoch = MirrorMark.NO_EPOCH;

    /** The source's leader epoch of the last successful fetch. */
    private int confirmedEpoch = MirrorMark.NO_EPOCH;

    private boolean needsProbe = true;
    private int uncommittedFetches;
    private long lastActiveNanos;
    private long retryNanos;
    private @Nullable Trouble trouble;
    private @Nullable Trouble suspected;
    private long suspectedNanos;

    /** Why the link does not copy; null while it does. */
    private @Nullable String paused;

    MirrorPartition(ReplicaView replica, MirrorTopic topic, ListenerSettings link, Clock clock) {
        this.replica = replica;
        this.term = replica.term();
        this.topic = topic;
        this.copy = new CopyLog(replica, topic, clock);
        this.clock = clock;
        this.backoff = new Backoff(
                link.get(ClientProperties.RETRY_BACKOFF_MS), link.get(ClientProperties.RETRY_BACKOFF_MAX_MS));
        this.retryNanos = clock.nanoTime();
        this.lastActiveNanos = retryNanos;
        tombstoneRetentionMs();
    }

    ReplicaView replica() {
        return replica;
    }

    /** The mirror record as of this object's creation; only its stage, partition count and cut may have changed. */
    MirrorTopic topic() {
        return topic;
    }

    String topicName() {
        return replica.topic();
    }

    int index() {
        return replica.id().partition();
    }

    boolean hasSourceTopicId() {
        return !topic.sourceTopicId().equals(Message.ZERO_UUID);
    }

    CopyLog copy() {
        return copy;
    }

    CopyLag lag() {
        return lag;
    }

    /** Whether the replica still leads in this term and generation. */
    boolean isCurrent() {
        return replica.isLeading() && replica.term() == term && record().generation() == topic.generation();
    }

    private MirrorTopic record() {
        return Objects.requireNonNull(replica.mirror().topic());
    }

    boolean mustPromote() {
        return !record().stage().copies() || copy.isOpening();
    }

    boolean isCopying() {
        return isCurrent() && paused == null && record().stage().copies() && copy.isOpenToSource();
    }

    void pause(@Nullable String why) {
        paused = why;
    }

    /** See {@link CopyLag#completeMs}; earlier leaders have stored theirs. */
    long completeMs() {
        MirrorMark mark = copy.mark();
        return Math.max(lag.completeMs(), mark == null ? -1 : mark.progress().completeMs());
    }

    /** See {@link CopyLag#retentionSince}. Call it regularly, so that it sees each value of the setting. */
    long tombstoneRetentionMs() {
        return lag.retentionSince(completeMs(), replica.config().deleteRetentionMs(), clock.millis());
    }

    /** Why offsets that the source lacks from the copy's position on may have held a tombstone or marker that it needs, or null. */
    @Nullable
    Trouble lateness() {
        lag.reached(copy.position());
        long behindMs = clock.millis() - completeMs();
        long retentionMs = tombstoneRetentionMs();
        return replica.config().compact() && behindMs > retentionMs
                ? Trouble.tooFarBehind(copy.position(), behindMs, retentionMs)
                : null;
    }

    // ---- when to fetch

    /** @param shortOfMemory then only partitions without uncommitted records fetch, so that stalled ones starve no other */
    boolean isReady(long nowNanos, boolean shortOfMemory) {
        return nowNanos - retryNanos >= 0
                && uncommittedFetches < (shortOfMemory ? 1 : MAX_UNCOMMITTED_FETCHES)
                && isCopying()
                && replica.mirror().hasCapacity();
    }

    SourceOffer offer() {
        return offer;
    }

    /** Whether the source is known to have more records. */
    boolean isBehind() {
        return offer.end() > copy.position();
    }

    boolean isCaughtUp() {
        return offer.end() >= 0 && !isBehind();
    }

    /** Whether tombstones expire so soon that a second fetch may be {@linkplain #lateness late}. The first never is. */
    boolean needsSingleFetch() {
        return replica.config().compact()
                && replica.config().deleteRetentionMs() < SHORT_RETENTION_MS
                && copy.isEmpty()
                && !isCaughtUp();
    }

    /** How long ago it last copied something, or began. */
    long idleMs(long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - lastActiveNanos);
    }

    /** A fetch has been appended; the task runs once it is committed or lost. */
    void appended(Runnable settled) {
        uncommittedFetches++;
        lastActiveNanos = clock.nanoTime();
        replica.mirror().afterCommit(() -> {
            uncommittedFetches--;
            settled.run();
        });
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    Position position() {
        return new Position(copy.position(), copy.lastEpoch(), leaderEpoch);
    }

    /** A new leader may lack copied records, and before version 12 no fetch would show that (KIP-320). */
    void setLeaderEpoch(int epoch) {
        needsProbe |= epoch != leaderEpoch;
        leaderEpoch = epoch;
    }

    /** Whether the source's log must be compared with the copy before the next fetch. */
    boolean needsProbe() {
        return needsProbe;
    }

    void setNeedsProbe(boolean needed) {
        needsProbe = needed;
    }

    /** Waits before the next request, and longer each time until a fetch succeeds. */
    void backOff() {
        retryNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoff.nextMs());
    }

    // ---- trouble

    /** A fetch from the source's leader of this epoch has found no divergence. */
    void succeeded(int epoch) {
        confirmedEpoch = epoch;
        trouble = null;
        backoff.reset();
    }

    /** Reports trouble that may pass, and retries. */
    void fail(Trouble why) {
        if (why.cause() != null && !why.equals(trouble)) {
            LOG.warn("{}: the mirror has stopped ({}). {}", replica.name(), why.cause(), why.problem());
        }
        trouble = why;
        backOff();
    }

    /** Stops for good. If the log does not take the entry now, the next attempt finds the same trouble. */
    void stop(Trouble why) {
        fail(why);
        copy.stop(why);
    }

    /** Whether the source's metadata, which lacks the topic if it is null, describes the topic that this one copies. Reports why not. */
    boolean checkIdentity(MetadataResponse.@Nullable Topic source) {
        short error = source == null ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code() : source.errorCode();
        if (source == null || error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
            // With an id, a topic that comes back can be told from its successor.
            suspect(Trouble.deleted(), !hasSourceTopicId());
        } else if (error != ErrorCode.NONE.code()) {
            fail(Trouble.ofCode(error, topicName()));
        } else if (hasSourceTopicId()
                && !source.topicId().equals(Message.ZERO_UUID)
                && !source.topicId().equals(topic.sourceTopicId())) {
            suspect(Trouble.recreated(), true);
        } else {
            suspected = null;
            return true;
        }
        return false;
    }

    private void suspect(Trouble why, boolean isFinal) {
        if (!why.equals(suspected)) {
            suspected = why;
            suspectedNanos = clock.nanoTime();
        }
        if (TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - suspectedNanos) < CONFIRM_MS) {
            fail(Trouble.unavailable(why.problem()));
        } else if (isFinal) {
            stop(why);
        } else {
            fail(why);
        }
    }

    // ---- the report

    DescribeMirrorsResponse.Partition describe() {
        MirrorMark mark = copy.mark();
        DescribeMirrorsResponse.Partition.Builder report = DescribeMirrorsResponse.Partition.builder()
                .partition(index())
                .leaderEpoch(term)
                .startOffset(mark == null ? -1 : mark.progress().startOffset())
                .copiedOffset(replica.committedOffset())
                .sourceEpoch(confirmedEpoch)
                .stableOffset(replica.lastStableOffset())
                .logStartOffset(replica.logStartOffset())
                .sourceEnd(lag.sourceEnd())
                .sourceSeenMs(lag.sourceSeenMs())
                .lagMs(lag.lagMs(replica.committedOffset(), clock.millis()))
                .openTransactions(replica.openTransactions())
                .skippedOffsets(mark == null ? 0 : mark.progress().skippedOffsets());
        copy.describeHold(report);
        MirrorMark.End end = mark == null ? null : mark.end();
        if (mark != null
                && end instanceof MirrorMark.Promoted promoted
                && !replica.mirror().isClosed()
                && !replica.mirror().isRemoving()) {
            if (mark.intactOffset(promoted.offset()) < promoted.offset()) {
                report.cutEnd(mark.removals().getLast().cutOffset());
            }
            return report.state(CopyState.PROMOTED.code())
                    .promotedAt(
                            replica.mirror().rules().reportsRemovals()
                                    ? mark.intactOffset(promoted.offset())
                                    : promoted.offset())
                    .promotedEpoch(mark.progress().lastEpoch(promoted.offset()))
                    .build();
        }
        Trouble shown = end instanceof MirrorMark.Stopped stopped
                ? new Trouble(stopped.cause(), stopped.problem())
                : copy.isAheadOfMetadata() ? null : copy.adoptionTrouble();
        if (shown == null && paused != null) {
            return report.state(CopyState.PAUSED.code()).problem(paused).build();
        }
        shown = shown == null ? trouble : shown;
        if (shown != null) {
            CopyState state = shown.cause() == null ? CopyState.SOURCE_UNAVAILABLE : CopyState.STOPPED;
            return report.state(state.code())
                    .cause(shown.cause())
                    .problem(shown.problem())
                    .build();
        }
        String shortage = replica.writes().spaceShortage();
        return report.state((lag.sourceEnd() < 0 ? CopyState.STARTING : CopyState.COPYING).code())
                .problem(shortage == null ? null : "The copy waits, because " + shortage)
                .build();
    }
}
