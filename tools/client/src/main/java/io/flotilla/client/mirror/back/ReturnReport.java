package io.flotilla.client.mirror.back;

import io.flotilla.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a return would do, or has done.
 *
 * @param groups those whose offsets move
 * @param problems what keeps the return from being complete, besides blocked partitions
 * @param warnings what does not travel, or changes on the way
 */
public record ReturnReport(
        List<Partition> partitions, List<String> groups, List<String> problems, List<String> warnings) {
    /** Whether a partition's way back is open. */
    public enum State {
        OPEN,
        /** Copied and verified. */
        RETURNED,
        /** A drained repartition topic of Kafka Streams, which needs no copy. */
        SKIPPED,
        BLOCKED
    }

    /**
     * One partition.
     *
     * @param end the last stable offset here
     * @param behind the offsets that remain to be copied; purged ones do not count
     * @param work what remains to be written; only a preview counts it
     * @param problem why it is blocked
     */
    public record Partition(
            TopicPartition id,
            State state,
            long promotedAt,
            long kafkaEnd,
            long end,
            long behind,
            Work work,
            @Nullable String problem) {}

    /**
     * What must be written to Kafka.
     *
     * @param fillers offsets without a visible record
     * @param requests how many must follow each other
     */
    public record Work(long records, long bytes, long fillers, long requests) {
        static final Work NONE = new Work(0, 0, 0, 0);

        // Cautious rates for a nearby cluster with three replicas. Those of records and bytes include the verification.
        private static final long MS_PER_REQUEST = 5;
        private static final long BYTES_PER_MS = 20_000;
        private static final long RECORDS_PER_MS = 100;
        private static final long FILLERS_PER_MS = 5;

        /** Returns a rough estimate. */
        public Duration time() {
            return Duration.ofMillis(requests * MS_PER_REQUEST
                    + bytes / BYTES_PER_MS
                    + records / RECORDS_PER_MS
                    + fillers / FILLERS_PER_MS);
        }

        Work then(Work next) {
            return new Work(
                    records + next.records, bytes + next.bytes, fillers + next.fillers, requests + next.requests);
        }

        /** Partitions share their requests. */
        Work beside(Work other) {
            return new Work(
                    records + other.records,
                    bytes + other.bytes,
                    fillers + other.fillers,
                    Math.max(requests, other.requests));
        }
    }

    public Work work() {
        return partitions.stream().map(Partition::work).reduce(Work.NONE, Work::beside);
    }

    /** Returns the offsets that remain to be copied, in all partitions that are not blocked. */
    public long behind() {
        return partitions.stream().mapToLong(Partition::behind).sum();
    }

    public long count(State state) {
        return partitions.stream()
                .filter(partition -> partition.state() == state)
                .count();
    }

    /** Returns the blocked partitions with their causes, and then the other problems. */
    public List<String> allProblems() {
        Stream<String> blocked = partitions.stream()
                .filter(each -> each.problem() != null)
                .map(each -> each.id() + " is blocked: " + each.problem());
        return Stream.concat(blocked, problems.stream()).toList();
    }

    ReturnReport plus(List<String> moreProblems) {
        return new ReturnReport(
                partitions,
                groups,
                Stream.concat(problems.stream(), moreProblems.stream()).toList(),
                warnings);
    }

    public boolean isOk() {
        return problems.isEmpty() && count(State.BLOCKED) == 0;
    }
}
