package io.flotilla.broker.objectstore.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.SavedPartition;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StableOffsetsTest {
    private final StableOffsets stable = new StableOffsets();

    /** A writes at 10 and 12 and commits at 13. B writes at 11 and commits at 14. */
    @Test
    void aTransactionCountsOnlyOnceItsMarkerIsSaved() {
        stable.add(10, 10);
        stable.add(11, 14);
        stable.add(15, 15);
        assertThat(LongStream.of(9, 11, 14, 15).map(stable::at)).containsExactly(SavedPartition.UNKNOWN, 10L, 11L, 15L);
        assertThat(stable.endCovering(11)).isEqualTo(14);

        stable.forgetBelow(11);
        assertThat(stable.at(11)).isEqualTo(10);
    }

    @Test
    void theAnswersFollowABacklogThatShrinks() {
        LongStream.rangeClosed(0, 10_000).forEach(end -> stable.add(end, end));
        LongStream.range(0, 10_000).forEach(end -> assertThat(stable.at(end)).isBetween(end - 300, end));
        assertThat(stable.at(10_000)).isEqualTo(10_000);
    }
}
