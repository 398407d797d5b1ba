package io.flotilla.client.mirror;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A topic that is or was a mirror. Its figures cover the partitions that are not promoted, and are null if there is none or if one of
 * them is unknown.
 *
 * @param partitions all that are mirrors, by number
 * @param cutMs the time of the cut at which a failover ends, in milliseconds since 1970; null without one
 */
public record MirrorTopic(
        String name,
        String sourceClusterId,
        MirrorStage stage,
        List<MirrorPartition> partitions,
        @Nullable Long cutMs) {
    /** Returns the state of its worst partition. */
    public MirrorState state() {
        return partitions.stream()
                .map(MirrorPartition::state)
                .min(Comparator.naturalOrder())
                .orElse(MirrorState.UNKNOWN);
    }

    /** Returns the missing offsets. */
    public @Nullable Long lag() {
        return combine(MirrorPartition::lag, Long::sum);
    }

    /** Returns about the age of the oldest missing record, in milliseconds. */
    public @Nullable Long lagMs() {
        return combine(partition -> partition.lag() == null ? null : partition.lagMs(), Math::max);
    }

    /** Returns when the oldest figure of {@link #lag} was measured, in milliseconds since 1970. */
    public @Nullable Long sourceSeenMs() {
        return combine(MirrorPartition::sourceSeenMs, Math::min);
    }

    /** Returns the share of the source's offsets that is copied. It is 100 only if none is missing. */
    public @Nullable Integer percentCopied() {
        Long lag = lag();
        if (lag == null) {
            return null;
        }
        double copied = copied();
        return lag == 0 ? 100 : (int) Math.min(99, 100 * copied / (copied + lag));
    }

    /** Returns the offsets that are known to be copied. */
    public long copied() {
        return partitions.stream().mapToLong(MirrorPartition::copied).sum();
    }

    /** Returns the open transactions that are known. One that spans partitions counts once in each. */
    public int openTransactions() {
        return partitions.stream().mapToInt(MirrorPartition::openTransactions).sum();
    }

    /** Whether it is known to have transactions. */
    public boolean isTransactional() {
        return partitions.stream().anyMatch(MirrorPartition::transactional);
    }

    public long skippedOffsets() {
        return partitions.stream().mapToLong(MirrorPartition::skippedOffsets).sum();
    }

    private @Nullable Long combine(Function<MirrorPartition, @Nullable Long> figure, LongBinaryOperator operator) {
        Optional<Long> result = Optional.empty();
        for (MirrorPartition partition : partitions) {
            if (partition.state() != MirrorState.PROMOTED) {
                Long value = figure.apply(partition);
                if (value == null) {
                    return null;
                }
                result = Optional.of(result.isEmpty() ? value : operator.applyAsLong(result.get(), value));
            }
        }
        return result.orElse(null);
    }
}
