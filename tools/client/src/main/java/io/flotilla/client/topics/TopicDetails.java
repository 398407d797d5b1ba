package io.flotilla.client.topics;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A topic with its partitions, in order. A figure is null where no broker gave it: the broker is down, or the user lacks the right.
 *
 * @param internal whether the brokers use it themselves
 */
@NullMarked
public record TopicDetails(String name, UUID id, boolean internal, List<Partition> partitions) {
    /**
     * One partition.
     *
     * @param start its first offset
     * @param end the offset after its last committed record
     * @param bytes the size of its largest replica on local disk
     * @param remoteBytes the size of its objects in the object store; also null if it is not tiered
     * @param totalBytes the size of one copy of all its records; less than the sum of the other two while some records are in both places
     */
    public record Partition(
            int number,
            @Nullable Integer leader,
            int leaderEpoch,
            List<Integer> replicas,
            List<Integer> inSync,
            @Nullable Long start,
            @Nullable Long end,
            @Nullable Long bytes,
            @Nullable Long remoteBytes,
            @Nullable Long totalBytes) {}

    /** The fewest replicas of any partition, because one that moves has more for a while. */
    public int replicationFactor() {
        return partitions.stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(0);
    }

    /** Whether it keeps records in the object store. False also if the user may not describe the cluster. */
    public boolean isTiered() {
        return remoteBytes() != null;
    }

    /** The size of one copy on local disk, of the partitions whose size is known; null if none is. */
    public @Nullable Long bytes() {
        return sum(Partition::bytes);
    }

    /** The size in the object store; null unless it {@link #isTiered}. */
    public @Nullable Long remoteBytes() {
        return sum(Partition::remoteBytes);
    }

    /** The size of one copy of all records, wherever they are; null if that of no partition is known. */
    public @Nullable Long totalBytes() {
        return sum(Partition::totalBytes);
    }

    private @Nullable Long sum(Function<Partition, @Nullable Long> size) {
        return partitions.stream()
                .map(size)
                .filter(Objects::nonNull)
                .reduce(Long::sum)
                .orElse(null);
    }
}
