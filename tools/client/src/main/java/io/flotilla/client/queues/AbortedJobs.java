package io.flotilla.client.queues;

import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Transactions;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Fetcher;
import io.flotilla.client.topics.Offsets;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the jobs that an interrupted redrive wrote but did not commit. A group that reads uncommitted records gets those, so the next
 * redrive must not send them again. A job that the search misses runs twice. For one thread.
 */
final class AbortedJobs {
    /** Names a job's letter. */
    private static final String HEADER = "__dlq.redrive";

    /** A transaction's records precede its abort by less than this, unless the cluster was down. */
    private static final Duration LOOK_BACK = Duration.ofMinutes(2);

    /** Widens the search on both sides, for outages and for clocks that differ. */
    private static final int MARGIN_OFFSETS = 1_000;

    private static final int MAX_JOBS = 20_000;
    private static final Duration SEARCH_TIME = Duration.ofSeconds(10);

    private final KafkaClient client;
    private final long producerId;
    private final Set<TopicPartition> searched = new HashSet<>();
    private final Set<String> letters = new HashSet<>();
    private long nanosLeft = SEARCH_TIME.toNanos();

    /** The redrive's producer must have fenced the one before. */
    AbortedJobs(KafkaClient client, long producerId) {
        this.client = client;
        this.producerId = producerId;
    }

    /** Returns the job with a header that names this letter, or with no such header if that is null. */
    static Record labeled(Record job, @Nullable DeadLetter letter) {
        List<RecordHeader> headers = new ArrayList<>(job.headers());
        headers.removeIf(header -> header.key().equals(HEADER));
        if (letter != null) {
            headers.add(RecordHeader.of(HEADER, label(letter)));
        }
        return new Record(job.offset(), job.timestamp(), job.key(), job.value(), headers);
    }

    /** The timestamp tells the letters of a re-created dead-letter topic apart. */
    private static String label(DeadLetter letter) {
        return letter.partition() + ":" + letter.offset() + ":" + letter.timestamp();
    }

    /** Whether the partition has the letter's job. Ask before writing to it, because the search starts from the producer's last write. */
    boolean includes(DeadLetter letter, TopicPartition partition) {
        if (searched.add(partition)) {
            new Transactions(client)
                    .producers(partition).stream()
                            .filter(producer -> producer.producerId() == producerId)
                            .forEach(producer -> search(partition, Instant.ofEpochMilli(producer.lastTimestamp())));
        }
        return letters.contains(label(letter));
    }

    private void search(TopicPartition partition, Instant lastWrite) {
        long from = offsetAt(partition, new Position.Time(lastWrite.minus(LOOK_BACK))) - MARGIN_OFFSETS;
        long to = offsetAt(partition, new Position.Time(lastWrite)) + MARGIN_OFFSETS;
        Fetcher fetcher = Fetcher.ofAborted(client, partition.topic());
        fetcher.assign(new TreeMap<>(Map.of(partition, Math.max(from, offsetAt(partition, new Position.Start())))));
        fetcher.stopAt(Map.of(partition, Math.min(to, offsetAt(partition, new Position.End()))));
        while (!fetcher.isDone() && !gaveUp()) {
            long start = System.nanoTime();
            fetcher.pollNearest((same, job) -> add(job), warning -> {});
            nanosLeft -= System.nanoTime() - start;
        }
    }

    private boolean add(Record job) {
        job.headers().stream()
                .filter(header -> header.key().equals(HEADER) && header.value() != null)
                .forEach(header -> letters.add(header.value().toString(StandardCharsets.UTF_8)));
        return !gaveUp();
    }

    /** Whether the search reached its limits. */
    boolean gaveUp() {
        return nanosLeft <= 0 || letters.size() >= MAX_JOBS;
    }

    private long offsetAt(TopicPartition partition, Position position) {
        return Objects.requireNonNull(
                new Offsets(client).at(List.of(partition), position).get(partition));
    }
}
