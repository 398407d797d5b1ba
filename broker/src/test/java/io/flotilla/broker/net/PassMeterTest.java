package io.flotilla.broker.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PassMeterTest {
    private final PassMeter meter = new PassMeter(this::readCpu, 0);
    private long nowNanos;
    private long cpuNanos;
    private int reads;

    private long readCpu() {
        reads++;
        return cpuNanos;
    }

    private void pass(long elapsedMs, long cpuMs) {
        nowNanos += MILLISECONDS.toNanos(elapsedMs);
        cpuNanos += MILLISECONDS.toNanos(cpuMs);
        meter.passEnded(nowNanos);
    }

    @Test
    void aPassIsLongByItsCpuTime() {
        pass(5_000, 20);
        assertThat(meter.takeLongPasses()).isZero();

        pass(300, 260);
        pass(20, 20);
        assertThat(meter.takeLongPasses()).isOne();
        assertThat(meter.takeLongPasses()).isZero();
        assertThat(meter.longestNanos()).isEqualTo(MILLISECONDS.toNanos(260));
    }

    @Test
    void shortPassesShareASystemCallAndDoNotAddUp() {
        for (int i = 0; i < 1_000; i++) {
            pass(1, 1);
        }
        assertThat(reads).isEqualTo(100);
        assertThat(meter.longestNanos()).isEqualTo(PassMeter.SAMPLE_NANOS);
    }
}
