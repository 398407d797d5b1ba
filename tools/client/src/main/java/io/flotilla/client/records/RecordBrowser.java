package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.StoreOutage;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Reads one page of a topic's records, in either direction and within limits on memory, bytes and time. It merges partitions by
 * timestamp and keeps the order of each. Unlike a {@link Fetcher}, it waits neither for records nor for leaders. Failures are
 * {@link ClientException}s. For one thread and one page.
 */
@NullMarked
public final class RecordBrowser {
    /** The largest batch that is read, as stored and decompressed. One batch or one fetch is in memory at a time. */
    public static final int MAX_BATCH_BYTES = 4 << 20;

    private static final int MIN_FETCH_BYTES = 64 << 10;
    static final int MAX_FETCH_BYTES = 1 << 20;

    private static final Set<ErrorCode> NO_LEADER =
            Set.of(ErrorCode.NETWORK_EXCEPTION, ErrorCode.LEADER_NOT_AVAILABLE, ErrorCode.NOT_LEADER_OR_FOLLOWER);

    private final KafkaClient client;
    private final String topic;
    private final RecordQuery query;
    private final TopicDirectory directory;
    private final SortedMap<Integer, String> unavailable = new TreeMap<>();
    private Set<Integer> preferred = Set.of();
    private long bytesRead;

    /** When the fetches began. The lookups do not count, or one broker that hangs would leave no time for the others. */
    private long startNanos;

    /**
     * What one page found.
     *
     * @param began where the page began in each partition; reading the other way from there gives the page before
     * @param next where the next page begins in each partition
     * @param covered the offsets that this page has dealt with
     * @param remaining the offsets that lie ahead
     * @param unavailable the partitions that could not be read, each with the cause; that is empty if no leader answered
     */
    public record Page(
            List<Found> found,
            SortedMap<Integer, Long> began,
            SortedMap<Integer, Long> next,
            long covered,
            long remaining,
            SortedMap<Integer, String> unavailable) {}

    /** Looks up the topic, and fails if it does not exist. */
    public RecordBrowser(KafkaClient client, String topic, RecordQuery query) {
        this.client = client;
        this.topic = topic;
        this.query = query;
        this.directory = new TopicDirectory(List.of(new Topics(client).describe(topic)));
    }

    public int partitionCount() {
        return directory.partitions().size();
    }

    /** Spends a page's limits on these partitions before the others, so that a long search finds their records early. */
    public void prefer(Set<Integer> partitions) {
        preferred = Set.copyOf(partitions);
    }

    /**
     * Reads a page. An offset that a partition does not have stands for the nearest that it has.
     *
     * @param from where to begin in the partitions that {@code resume} does not name
     * @param resume the {@link Page#next} of the page before, or empty
     */
    public Page read(Collection<Integer> partitions, Position from, Map<Integer, Long> resume) {
        return page(open(partitions, from, resume, Map.of()), resume);
    }

    /**
     * Reads backward from the end, for a live tail. What does not fit into the page counts as {@link Page#remaining}.
     *
     * @param seen the {@link Page#began} of the page before; no record below these offsets is read
     */
    public Page readSince(Collection<Integer> partitions, Map<Integer, Long> seen) {
        return page(open(partitions, new Position.End(), Map.of(), seen), seen);
    }

    /**
     * Prepares to read whole records. The query must go forward. Fails if the partition cannot be read.
     *
     * @param until the exclusive end, unless the partition ends before
     */
    public RecordScan scan(int partition, Position from, long until) {
        List<PartitionScan> scans = open(List.of(partition), from, Map.of(), Map.of());
        if (scans.isEmpty()) {
            String cause = unavailable.getOrDefault(partition, "");
            throw ClientException.network(
                    cause.isEmpty() ? "the leader of " + topic + "-" + partition + " did not answer" : cause);
        }
        return scans.get(0).whole(until);
    }

    /** A partition that could not be opened keeps its offset in {@code earlier}. */
    private Page page(List<PartitionScan> scans, Map<Integer, Long> earlier) {
        SortedMap<Integer, Long> began = positions(scans, earlier);
        long before = remaining(scans);
        startNanos = System.nanoTime();
        List<Found> found = merge(scans);
        long after = remaining(scans);
        return new Page(found, began, positions(scans, earlier), before - after, after, unavailable);
    }

    private List<PartitionScan> open(
            Collection<Integer> numbers, Position from, Map<Integer, Long> resume, Map<Integer, Long> floors) {
        List<TopicPartition> partitions = numbers.stream().map(this::partition).toList();
        Map<TopicPartition, Long> stable = offsets(partitions, Topics.LATEST, Isolation.READ_COMMITTED);
        Map<TopicPartition, Long> ends = query.isolation() == Isolation.READ_COMMITTED
                ? stable
                : offsets(stable.keySet(), Topics.LATEST, Isolation.READ_UNCOMMITTED);
        Map<TopicPartition, Long> starts = offsets(ends.keySet(), Topics.EARLIEST, query.isolation());
        Map<TopicPartition, Long> timed = from instanceof Position.Time since ? offsetsAt(since, starts) : Map.of();
        // Each partition gets a share of the limits, so that the first few cannot use them up.
        int share = Math.max(1, partitions.size());
        int keep = Math.min(query.maxRecords(), 2 * query.maxRecords() / share + 2);
        int fetchBytes = (int) Math.max(MIN_FETCH_BYTES, Math.min(MAX_FETCH_BYTES, query.maxBytes() / share / 4));
        List<PartitionScan> scans = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            Long start = starts.get(partition);
            Long end = ends.get(partition);
            if (start == null || end == null || unavailable.containsKey(partition.partition())) {
                unavailable.putIfAbsent(partition.partition(), "");
                continue;
            }
            long offset = resume.getOrDefault(
                    partition.partition(), offsetOf(from, start, end, timed.getOrDefault(partition, end)));
            WindowReader reader = new WindowReader(
                    client, directory, partition, query, keep, fetchBytes, stable.getOrDefault(partition, end));
            long floor = Math.max(start, floors.getOrDefault(partition.partition(), start));
            scans.add(new PartitionScan(reader, Math.min(floor, end), end, offset));
        }
        return scans;
    }

    private TopicPartition partition(int number) {
        TopicPartition partition = new TopicPartition(topic, number);
        if (number < 0 || (directory.leader(partition) < 0 && number >= partitionCount())) {
            throw ClientException.noSuchPartition(topic, number, partitionCount());
        }
        return partition;
    }

    private Map<TopicPartition, Long> offsets(
            Collection<TopicPartition> partitions, long timestamp, Isolation isolation) {
        return new Offsets(client)
                .available(
                        directory,
                        partitions,
                        timestamp,
                        isolation,
                        (partition, failure) -> fail(partition.partition(), failure));
    }

    /** Looking up a time may need the object store. */
    private Map<TopicPartition, Long> offsetsAt(Position.Time since, Map<TopicPartition, Long> starts) {
        long timestamp = Math.max(0, since.time().toEpochMilli());
        return new Offsets(client)
                .available(directory, starts.keySet(), timestamp, query.isolation(), (partition, failure) -> {
                    StoreOutage.explain(client, directory, partition, starts.getOrDefault(partition, 0L))
                            .ifPresent(outage -> unavailable.put(partition.partition(), outage));
                    fail(partition.partition(), failure);
                });
    }

    private static long offsetOf(Position position, long start, long end, long atTime) {
        if (position instanceof Position.Offset given) {
            return given.offset();
        }
        if (position instanceof Position.Time) {
            return atTime;
        }
        return position instanceof Position.Start ? start : end;
    }

    /** Takes a record only once every partition has a candidate, or once the limits forbid looking for more. */
    private List<Found> merge(List<PartitionScan> scans) {
        Comparator<PartitionScan> oldestFirst = Comparator.<PartitionScan>comparingLong(
                        scan -> scan.peek().timestamp())
                .thenComparingInt(PartitionScan::partition);
        Comparator<PartitionScan> order = query.isForward() ? oldestFirst : oldestFirst.reversed();
        List<Found> found = new ArrayList<>();
        List<PartitionScan> preferredScans = scans.stream()
                .filter(scan -> preferred.contains(scan.partition()))
                .toList();
        while (found.size() < query.maxRecords()) {
            fill(preferredScans);
            fill(scans);
            PartitionScan first =
                    scans.stream().filter(PartitionScan::hasFound).min(order).orElse(null);
            if (first == null) {
                break;
            }
            found.add(first.take());
        }
        return found;
    }

    private void fill(List<PartitionScan> scans) {
        boolean advanced = true;
        while (advanced) {
            advanced = false;
            for (PartitionScan scan : scans) {
                if (scan.needsMore() && !unavailable.containsKey(scan.partition()) && withinLimits()) {
                    advance(scan);
                    advanced = true;
                }
            }
        }
    }

    private void advance(PartitionScan scan) {
        try {
            bytesRead += scan.advance();
        } catch (ClientException e) {
            if (!e.retriable()) {
                throw e;
            }
            fail(scan.partition(), e);
        }
    }

    private void fail(int partition, ClientException failure) {
        unavailable.putIfAbsent(
                partition, NO_LEADER.contains(failure.error()) ? "" : String.valueOf(failure.getMessage()));
    }

    private boolean withinLimits() {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        return bytesRead < query.maxBytes() && elapsedMs < query.maxMillis();
    }

    private static SortedMap<Integer, Long> positions(List<PartitionScan> scans, Map<Integer, Long> earlier) {
        SortedMap<Integer, Long> positions = new TreeMap<>(earlier);
        scans.forEach(scan -> positions.put(scan.partition(), scan.position()));
        return positions;
    }

    private static long remaining(List<PartitionScan> scans) {
        return scans.stream().mapToLong(PartitionScan::remaining).sum();
    }
}
