package io.flotilla.broker.balance;

import io.flotilla.wire.message.DescribeLogDirsResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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

    /** A partition's largest replica, and how fast that grows. */
    record Partition(long bytes, double bytesPerSecond) {}

    /**
     * The working log directories of a broker, summed up.
     *
     * @param leastFreeBytes in any one of them
     * @param usedBytes by all replicas
     */
    record Disks(
            int directories,
            long freeBytes,
            long leastFreeBytes,
            long totalBytes,
            long usedBytes,
            Map<Name, Long> replicas) {
        static Disks of(DescribeLogDirsResponse response) {
            int directories = 0;
            long free = 0;
            long leastFree = Long.MAX_VALUE;
            long total = 0;
            Map<Name, Long> replicas = new HashMap<>();
            for (DescribeLogDirsResponse.LogDir directory : response.results()) {
                if (directory.errorCode() == 0 && directory.totalBytes() > 0 && directory.usableBytes() >= 0) {
                    directories++;
                    free = plus(free, directory.usableBytes());
                    leastFree = Math.min(leastFree, directory.usableBytes());
                    total = plus(total, directory.totalBytes());
                    directory.topics().forEach(topic -> topic.partitions()
                            .forEach(replica -> replicas.merge(
                                    new Name(topic.name(), replica.partitionIndex()),
                                    replica.partitionSize(),
                                    Math::max)));
                }
            }
            long used = replicas.values().stream().mapToLong(Long::longValue).sum();
            return new Disks(directories, free, leastFree, total, used, replicas);
        }

        boolean isLike(@Nullable Disks other) {
            return other != null
                    && directories == other.directories
                    && totalBytes == other.totalBytes
                    && Math.abs(freeBytes - other.freeBytes) <= totalBytes / NOISE_DIVISOR
                    && Math.abs(leastFreeBytes - other.leastFreeBytes) <= totalBytes / NOISE_DIVISOR;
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
            if (disks.directories() > 0) {
                reported.put(broker, disks);
                disks.replicas().forEach((name, bytes) -> sizes.merge(name, bytes, Math::max));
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
        Disks disks = brokers.get(broker);
        return disks == null ? 0 : disks.replicas().getOrDefault(new Name(topic, partition), 0L);
    }
}
