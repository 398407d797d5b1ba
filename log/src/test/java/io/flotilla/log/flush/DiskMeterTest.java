package io.flotilla.log.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogRules;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskMeterTest {
    private long nanos;
    private final DiskMeter meter = new DiskMeter(() -> nanos, LogRules.LOG);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aQuickRoundRaisesTheBudgetUnlessItStalled(boolean stalls) {
        long before = meter.budget();
        meter.beginRound(before, true);
        if (stalls) {
            meter.stalled();
        }
        nanos += 1_000_000;
        meter.endRound();

        assertThat(meter.budget() > before).isEqualTo(!stalls);
    }
}
