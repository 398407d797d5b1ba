package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.net.ProcessPauses.Pause;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProcessPausesTest {
    private long nowMs;
    private long collectedMs = 7_000;
    private final ProcessPauses pauses = new ProcessPauses(100, 250, () -> nowMs * 1_000_000, () -> collectedMs);

    private Optional<Pause> wakeUp(long lateMs, long collectorMs) {
        nowMs += 100 + lateMs;
        collectedMs += collectorMs;
        return pauses.poll();
    }

    @Test
    void eachPauseHasItsLengthAndItsOwnCause() {
        assertThat(wakeUp(249, 200)).isEmpty();

        Pause collection = wakeUp(3_000, 2_900).orElseThrow();
        assertThat(collection.ms()).isEqualTo(3_000);
        assertThat(collection.cause()).contains("collector caused it, with 2900 ms");

        Pause frozen = wakeUp(40_000, 10).orElseThrow();
        assertThat(frozen.ms()).isEqualTo(40_000);
        assertThat(frozen.cause()).contains("did not cause it");
        assertThat(wakeUp(0, 0)).isEmpty();
    }
}
