package io.flotilla.raft.pacing;

import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * How fast a broker sends old entries to new replicas, or receives them. All its shards share one.
 *
 * @param bytesPerSecond the bucket's rate
 * @param bucket takes the bytes just copied, and returns how many milliseconds the shard must pause; thread-safe
 */
@NullMarked
public record CopyRate(long bytesPerSecond, LongUnaryOperator bucket) {
    public static final CopyRate UNLIMITED = new CopyRate(Long.MAX_VALUE, bytes -> 0);
}
