package io.flotilla.broker.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(50, 500);

    private static long[] next(Backoff backoff, int count) {
        return LongStream.generate(backoff::nextMs).limit(count).toArray();
    }

    @Test
    void delaysDoubleUpToTheMaximumAndStayThereUntilAReset() {
        assertThat(next(backoff, 4)).containsExactly(50, 100, 200, 400);
        assertThat(next(backoff, 100)).containsOnly(500);

        backoff.reset();
        assertThat(next(backoff, 2)).containsExactly(50, 100);

        backoff.skipToMax();
        assertThat(next(backoff, 2)).containsOnly(500);
    }

    @Test
    void aCallerThatCountsFailuresGetsTheSameDelays() {
        assertThat(IntStream.range(0, 100).mapToLong(backoff::delayMs).toArray())
                .containsExactly(next(backoff, 100));
    }

    @Test
    void extremeSettingsNeitherSpinNorOverflow() {
        assertThat(next(new Backoff(0, 0), 100)).containsOnly(1);
        assertThat(next(new Backoff(Long.MAX_VALUE, Long.MAX_VALUE), 100)).containsOnly(Integer.MAX_VALUE);
        assertThat(next(new Backoff(1, Long.MAX_VALUE), 100)).isSorted().endsWith(Integer.MAX_VALUE);
    }
}
