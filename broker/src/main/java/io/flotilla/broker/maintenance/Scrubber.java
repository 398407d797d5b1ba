package io.flotilla.broker.maintenance;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.env.Processors;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.PeerCopies;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.upkeep.Slices;
import io.flotilla.log.model.GroupId;
import io.flotilla.log.rate.RateLimiter;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.RangeChecksumResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what lies on disks before a user does. Of each partition led here, range by range, all replicas compute the checksum
 * of the committed entries: whoever reads damage repairs it, and replicas that differ although each is sound in itself are
 * reported, for no disk does that. One range is under way at a time, and pauses keep the rate. A partition is read as far as it was
 * committed when its turn came, for it may grow faster than it is read. Partitions take turns in the order of their ids, so a saved
 * position lets a pass continue after a restart. On one loop.
 */
public final class Scrubber {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final int RANGE_BYTES = 4 << 20;
    private static final long MOST_FIRST_DELAY_MS = 600_000;
    /** After which what could not be read is read again. */
    private static final long RETRY_MS = 2_000;

    /** Pauses are so many times as long where processors are busy: clients come first, but a pass must come to an end. */
    private static final int SLOWER_WHEN_BUSY = 4;

    /** How often a pass waits {@link #RETRY_MS} for the replica to open at which it resumes. */
    private static final int MAX_RESUME_RETRIES = 30;

    /**
     * @param intervalMs time between two passes; 0 for none
     * @param maxPassSeconds the rate rises so that a pass takes about this long at most
     */
    public record Settings(long intervalMs, long bytesPerSecond, long maxPassSeconds) {}

    private final EventLoop loop;
    private final Scheduler scheduler;
    private final Replicas replicas;
    private final PeerCopies peers;
    private final Settings settings;
    private final ScrubProgress progress;
    private final RateLimiter limiter;
    private final PeriodicTask passes;
    private final Counter scrubbedBytes;
    private final Counter differences;
    private final Deque<Replica> left = new ArrayDeque<>();

    /** Completes when the current pass ends. */
    private CompletableFuture<Void> pass;

    /** The index up to which the partition is read whose turn it is. */
    private long endIndex;

    /** The partitions led here when the pass began. They keep their turns, because a new leader's pass may be past them already. */
    private Set<PartitionId> ledAtStart = Set.of();

    /** The rate that finishes the current pass in time. */
    private long minBytesPerSecond;

    private volatile boolean stopped;

    /** @param scheduler where checksums are computed, and how busy that is */
    public Scrubber(
            EventLoop loop,
            Scheduler scheduler,
            Clock clock,
            Replicas replicas,
            PeerCopies peers,
            Settings settings,
            Metrics metrics) {
        this.loop = loop;
        this.scheduler = scheduler;
        this.replicas = replicas;
        this.peers = peers;
        this.settings = settings;
        this.progress = new ScrubProgress(replicas.directories(), clock, metrics);
        this.limiter = new RateLimiter(this::bytesPerSecond, 0, clock::nanoTime);
        this.passes = PeriodicTask.everyAsync(loop, settings.intervalMs(), this::pass);
        this.scrubbedBytes = metrics.scrubbedBytes;
        this.differences = metrics.replicaDifferences;
    }

    /** Begins, after a while. */
    public void start() {
        if (settings.intervalMs() > 0) {
            long delayMs = Math.min(settings.intervalMs(), MOST_FIRST_DELAY_MS);
            loop.execute(() -> progress.load().thenRun(() -> passes.start(delayMs)));
        }
    }

    /** Reads no further range. Completes when the position is saved. */
    public CompletableFuture<Void> stop() {
        stopped = true;
        passes.stop();
        return loop.call(progress::save);
    }

    private CompletableFuture<Void> pass() {
        pass = new CompletableFuture<>();
        ledAtStart = replicas.all().stream()
                .filter(Replica::isLeading)
                .map(Replica::id)
                .collect(Collectors.toSet());
        return Slices.<Replica, Long>collect(
                        replicas.all(),
                        Replica::loop,
                        replica -> replica.isLeading() ? replica.log().sizeInBytes() : 0)
                .thenComposeAsync(
                        sizes -> {
                            minBytesPerSecond =
                                    sizes.stream().mapToLong(size -> size).sum() / settings.maxPassSeconds();
                            resume(MAX_RESUME_RETRIES);
                            return pass;
                        },
                        loop);
    }

    private void resume(int retries) {
        GroupId group = progress.position().group();
        PartitionId at = group == null ? null : new PartitionId(group.topicId(), group.partition());
        Replica interrupted = at == null ? null : replicas.get(at);
        if (at != null && interrupted == null && retries > 0 && isStored(group)) {
            loop.schedule(() -> resume(retries - 1), RETRY_MS);
            return;
        }
        replicas.all().stream()
                .filter(replica -> at == null || replica.id().compareTo(at) > 0)
                .sorted(Comparator.comparing(Replica::id))
                .forEach(left::add);
        if (interrupted == null) {
            next();
        } else {
            endIndex = Long.MAX_VALUE;
            goOn(interrupted, progress.position().index());
        }
    }

    private boolean isStored(GroupId group) {
        return replicas.directories().logs().stream()
                .anyMatch(log -> log.group().equals(group));
    }

    private void next() {
        if (stopped) {
            return;
        }
        Replica replica = left.poll();
        while (replica != null && !isDue(replica)) {
            replica = left.poll();
        }
        if (replica == null) {
            progress.finishPass().thenRunAsync(() -> pass.complete(null), loop);
        } else {
            endIndex = Long.MAX_VALUE;
            scrub(replica, 0);
        }
    }

    private boolean isDue(Replica replica) {
        return replica.isLeading() || (replica.isServing() && ledAtStart.contains(replica.id()));
    }

    private void scrub(Replica replica, long firstIndex) {
        progress.reached(replica.logId().group(), firstIndex);
        RangeChecksumRequest range = request(replica, firstIndex, -1);
        List<Integer> members = new ArrayList<>();
        replica.loop()
                .call(() -> {
                    replica.quorum().configuration().members().forEach(members::add);
                    return RangeChecksums.of(replica, range, scheduler.blocking());
                })
                .whenCompleteAsync((here, failure) -> compare(replica, members, here, failure), loop);
    }

    private static RangeChecksumRequest request(Replica replica, long firstIndex, long lastIndex) {
        return RangeChecksumRequest.builder()
                .topicId(replica.id().topicId())
                .partition(replica.id().partition())
                .firstIndex(firstIndex)
                .lastIndex(lastIndex)
                .maxBytes(RANGE_BYTES)
                .build();
    }

    private void compare(Replica replica, List<Integer> members, RangeChecksumResponse here, Throwable failure) {
        if (failure == null && here.errorCode() == ErrorCode.REPLICA_NOT_AVAILABLE.code()) {
            loop.schedule(() -> goOn(replica, here.firstIndex()), RETRY_MS);
            return;
        }
        if (failure == null && here.firstIndex() < here.startIndex()) {
            // Retention has overtaken the scrub.
            goOn(replica, here.startIndex());
            return;
        }
        boolean damaged = failure != null || here.errorCode() != ErrorCode.NONE.code();
        if (damaged || here.lastIndex() < here.firstIndex()) {
            // Damage makes another replica lead, and its broker goes on.
            next();
            return;
        }
        endIndex = Math.min(endIndex, here.commitIndex());
        scrubbedBytes.add(here.bytes());
        Map<Integer, CompletableFuture<RangeChecksumResponse>> answers = new TreeMap<>();
        for (int member : members) {
            if (peers.others().contains(member)) {
                answers.put(member, scrubFollower(replica, member, here));
            }
        }
        CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .whenCompleteAsync(
                        (all, unanswered) -> {
                            answers.forEach((member, answer) -> judge(replica, here, member, answer));
                            loop.schedule(() -> goOn(replica, here.lastIndex() + 1), pauseMs(here.bytes()));
                        },
                        loop);
    }

    /** Each replica rolls its own segments, so a follower may hold only a part of the range. It then reads that part. */
    private CompletableFuture<RangeChecksumResponse> scrubFollower(
            Replica replica, int member, RangeChecksumResponse here) {
        return peers.checksum(member, request(replica, here.firstIndex(), here.lastIndex()))
                .thenCompose(there -> {
                    long first = Math.max(here.firstIndex(), there.startIndex());
                    long last = Math.min(here.lastIndex(), there.commitIndex());
                    boolean holdsPart = first <= last && (first > here.firstIndex() || last < here.lastIndex());
                    return there.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code() && holdsPart
                            ? peers.checksum(member, request(replica, first, last))
                            : CompletableFuture.completedFuture(there);
                });
    }

    private long pauseMs(long bytes) {
        return Math.max(1, limiter.record(bytes));
    }

    private double bytesPerSecond() {
        double times = scheduler.processors() == Processors.FREE ? 1 : SLOWER_WHEN_BUSY;
        return Math.max(settings.bytesPerSecond() / times, (double) minBytesPerSecond);
    }

    /** Finishes a partition even as its follower, because the next leader does not know how far this broker has come. */
    private void goOn(Replica replica, long index) {
        if (!stopped && index <= endIndex && replica.isServing()) {
            scrub(replica, index);
        } else {
            next();
        }
    }

    private void judge(
            Replica replica, RangeChecksumResponse here, int member, CompletableFuture<RangeChecksumResponse> answer) {
        RangeChecksumResponse there = answer.isCompletedExceptionally() ? null : answer.join();
        if (there == null || there.errorCode() == ErrorCode.NOT_LEADER_OR_FOLLOWER.code()) {
            return;
        }
        if (there.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code()) {
            LOG.warn("{}: broker {} found corruption: {}", replica.name(), member, there.errorMessage());
        } else if (RangeChecksums.differ(here, there)) {
            differences.increment();
            LOG.error(
                    "{}: offsets {} to {} differ between this broker and broker {}, although all batch checksums are valid:"
                            + " please report this. To see which replicas agree: flotilla partition verify {}",
                    replica.name(),
                    here.firstOffset(),
                    here.endOffset() - 1,
                    member,
                    replica.name());
        }
    }
}
