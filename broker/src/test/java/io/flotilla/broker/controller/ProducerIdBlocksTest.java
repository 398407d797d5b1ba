package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.MetadataLoader;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.raft.core.RecoveryTerms;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerIdBlocksTest {
    private static final long NOW_MS = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();

    private final MetadataState state = new MetadataLoader().state();
    private final Random random = new Random(1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoredLogThatRepeatsItsTermSkipsTheLostIds(boolean recoveredTwice) {
        int term = recoveredTwice ? RecoveryTerms.next(RecoveryTerms.next(1, NOW_MS), NOW_MS) : 1;
        for (int block = 0; block < 1_000; block++) {
            allocate(term, NOW_MS);
        }
        long firstUnused = state.nextProducerId;
        state.nextProducerId = 0;

        assertThat(allocate(term, NOW_MS + 1_000)).isGreaterThanOrEqualTo(firstUnused);
    }

    @Test
    void historiesStayApartAfterTheClockWasAhead() {
        allocate(1, 2 * NOW_MS);
        long snapshot = state.nextProducerId;
        long lost = allocate(1, NOW_MS);
        state.nextProducerId = snapshot;

        assertThat(allocate(1, NOW_MS + 1_000)).isGreaterThanOrEqualTo(snapshot).isNotEqualTo(lost);
    }

    @Test
    void idsStayExactInJsonForThisCentury() {
        assertThat(allocate(1, Instant.parse("2100-01-01T00:00:00Z").toEpochMilli()))
                .isLessThan(1L << 53);
    }

    private long allocate(int term, long nowMs) {
        long first =
                ProducerIdBlocks.allocate(state, term, nowMs, random).response().firstId();
        state.nextProducerId = first + ProducerIdBlocks.BLOCK;
        return first;
    }
}
