package io.flotilla.client.mirror.verify;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.MirrorStage;
import io.flotilla.client.mirror.MirrorTopic;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DigestMirrorResponse;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the mirrors of a link with their source, one partition after the other. Used once, by one thread. */
public final class MirrorVerification {
    /** About 20 MB. */
    static final int MAX_GAPS = 250_000;

    private static final long COPY_WAIT_MS = 3_000;
    private static final long POLL_MS = 100;

    /** A source that is away, or refuses the login, must not be tried for every partition. */
    private static final int MAX_UNREACHABLE_IN_A_ROW = 3;

    private final KafkaClient cluster;
    private final @Nullable KafkaClient source;
    private final String link;
    private final Progress progress;
    private final byte[] secret = new byte[32];
    private int partitions;
    private int done;
    private long records;
    private int unreachable;

    /**
     * Has either a comparison, or the reason why there is none.
     *
     * @param promoted whether the copy has ended
     * @param lacking how many offsets the source had beyond the end of the partition here, and how many a failover gave up
     */
    public record Result(
            TopicPartition partition,
            @Nullable Comparison comparison,
            @Nullable String failure,
            boolean promoted,
            long lacking) {
        static Result failed(TopicPartition partition, @Nullable String failure) {
            return new Result(partition, null, failure, false, 0);
        }
    }

    /** Takes how far the work is, from 0 to 1, the current partition, and the number of records so far. */
    public interface Progress {
        void at(double fraction, TopicPartition partition, long records);
    }

    /** With a client of the source, this process reads both sides; without one, the leaders of the mirror do. */
    public MirrorVerification(KafkaClient cluster, @Nullable KafkaClient source, String link, Progress progress) {
        this.cluster = cluster;
        this.source = source;
        this.link = link;
        this.progress = progress;
        new SecureRandom().nextBytes(secret);
    }

    /** Returns a result for each mirrored partition of these topics. */
    public List<Result> run(List<MirrorTopic> topics) {
        partitions =
                topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
        List<Result> results = new ArrayList<>();
        for (MirrorTopic topic : topics) {
            boolean promoted = topic.stage() == MirrorStage.OPENING || topic.stage() == MirrorStage.PROMOTED;
            for (int i = 0; i < topic.partitions().size(); i++, done++) {
                results.add(attempt(new TopicPartition(topic.name(), i), promoted));
            }
        }
        // A copy that is in use is always moments behind, so all partitions share some time to arrive.
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(COPY_WAIT_MS);
        return results.stream().map(result -> withLack(result, deadlineNanos)).toList();
    }

    private Result withLack(Result result, long deadlineNanos) {
        Comparison comparison = result.comparison();
        Optional<Comparison.LeftOut> beyond = Stream.ofNullable(comparison)
                .flatMap(each -> each.leftOut().stream())
                .filter(range -> range.reason() == Comparison.Reason.NOT_COPIED)
                .findFirst();
        if (beyond.isEmpty()) {
            return result;
        }
        LeaderDigests leader = new LeaderDigests(cluster, link, result.partition());
        try {
            while (true) {
                DigestMirrorResponse here = leader.describe();
                long end = Math.max(here.highWatermark(), here.withheldEnd());
                long lacking =
                        Math.max(0, beyond.get().end() - Math.max(beyond.get().start(), end));
                if (lacking == 0 || result.promoted() || System.nanoTime() - deadlineNanos > 0) {
                    return new Result(
                            result.partition(), comparison, null, result.promoted(), result.lacking() + lacking);
                }
                KafkaClient.pause(POLL_MS);
            }
        } catch (ClientException e) {
            return Result.failed(result.partition(), e.getMessage());
        }
    }

    private Result attempt(TopicPartition partition, boolean promoted) {
        if (unreachable >= MAX_UNREACHABLE_IN_A_ROW) {
            return Result.failed(
                    partition, "not tried, because " + unreachable + " partitions in a row could not be reached");
        }
        long startNanos = System.nanoTime();
        try {
            Comparison comparison = compare(partition, promoted);
            records += comparison.records();
            unreachable = 0;
            long removed = comparison.leftOut().stream()
                    .filter(range -> range.reason() == Comparison.Reason.REMOVED)
                    .mapToLong(range -> range.end() - range.start())
                    .sum();
            return new Result(partition, comparison, null, promoted, removed);
        } catch (ClientException e) {
            boolean timedOut = e.retriable() && System.nanoTime() - startNanos >= cluster.timeoutMs() * 1_000_000L;
            unreachable = timedOut || e.error() == ErrorCode.INVALID_CONFIG ? unreachable + 1 : 0;
            return Result.failed(partition, e.getMessage());
        }
    }

    private Comparison compare(TopicPartition partition, boolean promoted) {
        LeaderDigests leader = new LeaderDigests(cluster, link, partition);
        DigestMirrorResponse mirror = leader.describe();
        return new PartitionComparer(
                        source == null ? leader.side(true) : new FetchedSide(source, partition, "source", secret),
                        source == null ? leader.side(false) : new FetchedSide(cluster, partition, "mirror", secret),
                        mirror.compacted(),
                        new PartitionComparer.Limits(MAX_GAPS, promoted ? 0 : COPY_WAIT_MS),
                        (fraction, more) -> progress.at((done + fraction) / partitions, partition, records + more))
                .run(mirror.copiedOffset(), Math.max(mirror.copiedOffset(), mirror.withheldEnd()), promoted);
    }
}
