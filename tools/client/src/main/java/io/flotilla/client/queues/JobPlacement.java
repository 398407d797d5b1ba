package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.KeySample;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Chooses the topic and partition of each job of a redrive, and refuses those where it would do harm. For one thread. */
final class JobPlacement {
    private final KafkaClient client;
    private final DeadLetterQueue queue;
    private final Redrive.Options options;
    private final Map<String, RedriveTarget> targets = new TreeMap<>();
    private final Map<String, Boolean> existing = new HashMap<>();

    /** The bytes of the jobs so far, at most. */
    private final Map<TopicPartition, Long> written = new HashMap<>();

    /** By topic, what {@link OtherReaders} found. */
    private final Map<String, Optional<String>> otherReaders = new HashMap<>();

    /** Null in a dry run, and if the group skips aborted records. */
    private @Nullable AbortedJobs aborted;

    /** Null until a job with a key goes to another topic. */
    private @Nullable KeySample targetKeys;

    private Partitioning partitioning;

    /** Throws a {@link ClientException} if the topic that the user named is unfit. */
    JobPlacement(KafkaClient client, DeadLetterQueue queue, Redrive.Options options) {
        this.client = client;
        this.queue = queue;
        this.options = options;
        this.partitioning = Objects.requireNonNullElse(options.partitioning(), Partitioning.JAVA);
        if (options.target() != null) {
            targets.put(options.target(), checkedTarget(options.target()));
        }
    }

    /** From now on, leaves out the jobs that this producer wrote in an aborted transaction. It must have fenced the one before. */
    void skipAborted(long producerId) {
        aborted = new AbortedJobs(client, producerId);
    }

    /** Adds a job to {@code jobs}. Returns false instead if the group has got it from an aborted transaction. */
    boolean place(DeadLetter letter, Record job, Map<RedriveTarget, List<NewRecord>> jobs) throws UnsendableException {
        TopicPartition source = letter.origin().partition();
        RedriveTarget target = targets.computeIfAbsent(options.targetOf(source.topic()), this::checkedTarget);
        if (!options.dryRun() && repeatsRecordsOf(source.topic())) {
            throw UnsendableException.otherReaders(otherReaders(source.topic()).orElseThrow());
        }
        if (targetKeys == null && job.key() != null && !target.topic().equals(source.topic())) {
            targetKeys = KeySample.of(client, target.topic());
            partitioning = options.partitioning() == null ? targetKeys.partitioning(client) : partitioning;
        }
        // Compaction removes aborted records, and the readers of another topic may skip them.
        AbortedJobs delivered = target.compacted() || !target.topic().equals(source.topic()) ? null : aborted;
        NewRecord placed =
                target.place(AbortedJobs.labeled(job, delivered == null ? null : letter), source, partitioning);
        if (delivered != null
                && delivered.includes(
                        letter, new TopicPartition(target.topic(), Objects.requireNonNull(placed.partition())))) {
            return false;
        }
        if (!target.takes(placed)) {
            placed = target.place(AbortedJobs.labeled(job, null), source, partitioning);
            if (!target.takes(placed)) {
                throw UnsendableException.tooLarge(letter, queue, target.topic(), options.dryRun());
            }
        }
        if (!options.dryRun() && target.retentionBytes() >= 0) {
            reserve(target, placed);
        }
        jobs.computeIfAbsent(target, first -> new ArrayList<>()).add(placed);
        return true;
    }

    /** A redrive deletes the letters, so it must not make retention delete their jobs. A partition always takes one job. */
    private void reserve(RedriveTarget target, NewRecord job) throws UnsendableException {
        TopicPartition partition = new TopicPartition(target.topic(), Objects.requireNonNull(job.partition()));
        long bytes = RedriveTarget.bytes(job, Compression.NONE);
        long total = written.merge(partition, bytes, Long::sum);
        if (total > bytes && !target.keeps(total)) {
            throw UnsendableException.full(partition);
        }
    }

    /** Whether a topic's jobs would reach other groups a second time, and the user has not accepted that. */
    boolean repeatsRecordsOf(String source) {
        return !options.allowDuplicates()
                && options.targetOf(source).equals(source)
                && otherReaders(source).isPresent();
    }

    private Optional<String> otherReaders(String topic) {
        return otherReaders.computeIfAbsent(topic, first -> OtherReaders.of(client, queue.group(), topic));
    }

    /** Keeps its first answer, so that a topic that appears later cannot escape {@link LetterTrust#mayFollow}. */
    boolean exists(String topic) {
        return existing.computeIfAbsent(topic, new Topics(client)::exists);
    }

    private RedriveTarget checkedTarget(String topic) {
        if (queue.topics().contains(topic)) {
            throw ClientException.fatal(
                    "topic " + topic + " is the dead-letter topic itself; choose a topic that workers read");
        }
        if (!exists(topic)) {
            throw ClientException.fatal(
                    "topic " + topic + " does not exist; create it, or send the jobs to another topic");
        }
        RedriveTarget target = RedriveTarget.of(client, topic);
        if (target.compacted() && !options.allowCompacted()) {
            throw ClientException.fatal(
                    "topic " + topic + " is compacted, so an old job would replace a newer record with its key;"
                            + " send the jobs to another topic, or use `flotilla group redrive --allow-compacted`");
        }
        return target;
    }

    /** Says in sentences what a user should know about the jobs so far. */
    List<String> cautions() {
        List<String> cautions = new ArrayList<>();
        if (targetKeys != null) {
            targetKeys
                    .warning(partitioning, "use flotilla group redrive --partitioner")
                    .ifPresent(warning -> cautions.add("Warning: " + warning + "."));
        }
        if (aborted != null && aborted.gaveUp()) {
            cautions.add(
                    "The search for aborted jobs did not finish. If the last redrive was interrupted, some jobs may run twice.");
        }
        return cautions;
    }

    /** Returns a sentence for each target that others read too. */
    List<String> otherReaders() {
        return targets.keySet().stream()
                .flatMap(topic -> otherReaders(topic).stream())
                .map(readers -> readers + ".")
                .toList();
    }
}
