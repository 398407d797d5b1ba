package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;

/** How far the members of a group have read the {@link Orders}. They may read a record again, but skip none. Thread-safe. */
final class GroupPositions {
    private final long[] next = new long[Orders.PARTITIONS];
    private long repeated;

    synchronized void read(int partition, long offset, String value) {
        long expected = next[partition];
        next[partition] = Math.max(expected, offset + 1);
        repeated += offset < expected ? 1 : 0;
        Orders.number(partition, offset, value);
        assertThat(offset).as("the next offset of partition %d", partition).isLessThanOrEqualTo(expected);
    }

    synchronized long records() {
        return Arrays.stream(next).sum();
    }

    synchronized String summary() {
        return records() + " records, " + repeated + " read again";
    }
}
