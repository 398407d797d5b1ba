package io.flotilla.wire.message;

import io.flotilla.wire.message.DescribeReplicasResponse.Gap;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Compares the logs in a {@link DescribeReplicasResponse}, so that brokers and {@code partition recover} reach the same verdict. */
@NullMarked
public final class ReplicaHistories {
    private ReplicaHistories() {}

    /**
     * Whether a log has entries that a forced recovery in another log gave up, or may have given up. A log that only lags has none.
     *
     * @param lastTerm of the log's last entry
     * @param lastIndex of that entry; 0 if the log is empty
     * @param gaps of the other log, oldest first
     */
    public static boolean diverges(int lastTerm, long lastIndex, List<Gap> gaps) {
        for (Gap gap : gaps) {
            if (gap.term() > lastTerm) {
                return lastIndex > gap.keptIndex() || lastTerm > gap.keptTerm();
            }
        }
        return false;
    }
}
