package io.flotilla.broker.balance;

import io.flotilla.wire.message.DescribeLogDirsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the brokers reported about their disks and replicas at one moment. Immutable. */
@NullMarked
final class Usage {
    static final Usage NONE = new Usage(0, Map.of(), Map.of());

    /** Traffic is averaged over about this long, so that a burst moves no leader. */
    private static final double TRAFFIC_WINDOW_SECONDS = 300;

    /** A change of free space by less than this part of a disk is noise. */
    private static final int NOISE_DIVISOR = 1_000;

    private static final Partition EMPTY = new Partition(0, 0);

    private final long nanos;
    private final Map<Integer, Disks> brokers;
    private final Map<Name, Partition> partitions;

    record Name(String topic, int partition) {}

    record LocalMove(long copiedBytes, long totalBytes) {}

    /** A partition's largest replica, and how fast that grows. */
    record Partition(long bytes, double bytesPerSecond) {}

    /**
     * A working log directory, or all those that share a disk, under the path of the first that takes replicas.
     *
     * @param device identifies the file system; 0 if that is unknown
     * @param replicas their sizes
     * @param futures the bytes copied so far, of the replicas that move here from the broker's other directories
     * @param takesReplicas false if it is cordoned, or if moves to it have failed lately
     */
    record Directory(
            String path,
            long device,
            long totalBytes,
            long freeBytes,
            Map<Name, Long> replicas,
            Map<Name, Long> futures,
            boolean takesReplicas) {
        static Directory of(DescribeLogDirsResponse.LogDir reported) {
            Map<Name, Long> replicas = new HashMap<>();
            Map<Name, Long> futures = new HashMap<>();
            for (DescribeLogDirsResponse.Topic topic : reported.topics()) {
                for (DescribeLogDirsResponse.Partition replica : topic.partitions()) {
                    (replica.isFutureKey() ? futures : replicas)
                            .put(new Name(topic.name(), replica.partitionIndex()), replica.partitionSize());
                }
            }
            return new Directory(
                    reported.logDir(),
                    reported.device(),
                    reported.totalBytes(),
                    reported.usableBytes(),
                    replicas,
                    futures,
                    !reported.isCordoned() && !reported.isBackingOff());
        }

        /** Quotas can divide a file system, and then the space differs. */
        boolean sharesSpaceWith(Directory other) {
            return device != 0 && device == other.device && hasSpaceLike(other);
        }

        Directory mergedWith(Directory other) {
            return new Directory(
                    takesReplicas ? path : other.path,
                    device,
                    totalBytes,
                    freeBytes,
                    union(replicas, other.replicas),
                    union(futures, other.futures),
                    takesReplicas || other.takesReplicas);
        }

        private static Map<Name, Long> union(Map<Name, Long> first, Map<Name, Long> second) {
            Map<Name, Long> all = new HashMap<>(first);
            all.putAll(second);
            return all;
        }

        boolean isLike(Directory other) {
            return takesReplicas == other.takesReplicas && hasSpaceLike(other);
        }

        private boolean hasSpaceLike(Directory other) {
            return totalBytes == other.totalBytes
                    && Math.abs(freeBytes - other.freeBytes) <= totalBytes / NOISE_DIVISOR;
        }
    }

    /** The working log directories of a broker. */
    record Disks(List<Directory> directories) {
        static Disks of(DescribeLogDirsResponse response) {
            List<Directory> disks = new ArrayList<>();
            response.results().stream()
                    .filter(reported ->
                            reported.errorCode() == 0 && reported.totalBytes() > 0 && reported.usableBytes() >= 0)
                    .map(Directory::of)
                    .forEach(directory -> add(disks, directory));
            return new Disks(disks);
        }

        /** Counts a disk's free space once, for otherwise moves could fill it once for each of its directories. */
        private static void add(List<Directory> disks, Directory directory) {
            for (int i = 0; i < disks.size(); i++) {
                if (disks.get(i).sharesSpaceWith(directory)) {
                    disks.set(i, disks.get(i).mergedWith(directory));
                    return;
                }
            }
            disks.add(directory);
        }

        long freeBytes() {
            return directories.stream().mapToLong(Directory::freeBytes).reduce(0, Disks::plus);
        }

        long totalBytes() {
            return directories.stream().mapToLong(Directory::totalBytes).reduce(0, Disks::plus);
        }

        /** The size of all replicas. */
        long usedBytes() {
            return directories.stream()
                    .flatMap(directory -> directory.replicas().values().stream())
                    .mapToLong(Long::longValue)
                    .sum();
        }

        boolean isLike(@Nullable Disks other) {
            return other != null
                    && directories.size() == other.directories.size()
                    && IntStream.range(0, directories.size())
                            .allMatch(i -> directories.get(i).isLike(other.directories.get(i)));
        }

        /** Some file systems report the largest number there is. */
        private static long plus(long sum, long bytes) {
            long limit = Long.MAX_VALUE / 4;
            return Math.min(limit, sum + Math.min(limit, bytes));
        }
    }

    private Usage(long nanos, Map<Integer, Disks> brokers, Map<Name, Partition> partitions) {
        this.nanos = nanos;
        this.brokers = brokers;
        this.partitions = partitions;
    }

    /** The usage that follows this one, from the brokers that answered at {@code nowNanos}. */
    Usage next(long nowNanos, Map<Integer, DescribeLogDirsResponse> answers) {
        Map<Integer, Disks> reported = new HashMap<>();
        Map<Name, Long> sizes = new HashMap<>();
        answers.forEach((broker, answer) -> {
            Disks disks = Disks.of(answer);
            if (!disks.directories().isEmpty()) {
                reported.put(broker, disks);
                disks.directories()
                        .forEach(directory ->
                                directory.replicas().forEach((name, bytes) -> sizes.merge(name, bytes, Math::max)));
            }
        });
        double seconds = (nowNanos - nanos) / (double) TimeUnit.SECONDS.toNanos(1);
        Map<Name, Partition> measured = new HashMap<>();
        sizes.forEach((name, bytes) -> measured.put(name, new Partition(bytes, traffic(name, bytes, seconds))));
        return new Usage(nowNanos, reported, measured);
    }

    private double traffic(Name name, long bytes, double seconds) {
        Partition before = partitions.get(name);
        if (before == null) {
            return 0;
        }
        // A log that retention or compaction shrank says nothing about what was appended.
        if (bytes < before.bytes() || seconds <= 0) {
            return before.bytesPerSecond();
        }
        double weight = Math.min(1, seconds / TRAFFIC_WINDOW_SECONDS);
        return (1 - weight) * before.bytesPerSecond() + weight * (bytes - before.bytes()) / seconds;
    }

    int partitions() {
        return partitions.size();
    }

    /** Whether the same brokers answer, with the same disks and about the same free space. */
    boolean hasDisksLike(Map<Integer, DescribeLogDirsResponse> answers) {
        return answers.keySet().equals(brokers.keySet())
                && answers.entrySet().stream()
                        .allMatch(answer -> Disks.of(answer.getValue()).isLike(of(answer.getKey())));
    }

    /** Null for a broker that did not answer. */
    @Nullable
    Disks of(int broker) {
        return brokers.get(broker);
    }

    Partition of(String topic, int partition) {
        return partitions.getOrDefault(new Name(topic, partition), EMPTY);
    }

    /** The size of one replica; 0 if it is not known. */
    long bytesOn(int broker, String topic, int partition) {
        Name name = new Name(topic, partition);
        return directories(broker).stream()
                .mapToLong(directory -> directory.replicas().getOrDefault(name, 0L))
                .sum();
    }

    /** Empty for a broker that did not answer. */
    List<Directory> directories(int broker) {
        Disks disks = brokers.get(broker);
        return disks == null ? List.of() : disks.directories();
    }

    /** The moves between the log directories of a broker. */
    List<LocalMove> localMoves() {
        List<LocalMove> moves = new ArrayList<>();
        brokers.forEach((broker, disks) -> disks.directories()
                .forEach(directory -> directory.futures().forEach((name, copied) -> {
                    long bytes = bytesOn(broker, name.topic(), name.partition());
                    // The move of a replica that is not open makes no progress.
                    if (bytes > 0) {
                        moves.add(new LocalMove(Math.min(copied, bytes), bytes));
                    }
                })));
        return moves;
    }
}
