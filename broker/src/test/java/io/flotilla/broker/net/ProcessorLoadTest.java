package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Processors;
import org.junit.jupiter.api.Test;

class ProcessorLoadTest {
    private static final long SECOND = 1_000_000_000;

    private long nanos;
    private double load;
    private int looks;

    private final ProcessorLoad watch = new ProcessorLoad(
            new Clock() {
                @Override
                public long millis() {
                    return 0;
                }

                @Override
                public long nanoTime() {
                    return nanos;
                }
            },
            () -> {
                looks++;
                return load;
            });

    private Processors at(double loadNow) {
        nanos += SECOND;
        load = loadNow;
        return watch.processors();
    }

    @Test
    void processorsStayScarceUntilHalfIsFree() {
        assertThat(at(0.84)).isEqualTo(Processors.FREE);
        assertThat(at(0.86)).isEqualTo(Processors.EXHAUSTED);
        assertThat(at(0.84)).isEqualTo(Processors.SCARCE);
        assertThat(at(0.51)).isEqualTo(Processors.SCARCE);
        assertThat(at(0.49)).isEqualTo(Processors.FREE);
        assertThat(at(0.84)).isEqualTo(Processors.FREE);
    }

    @Test
    void anUnknownLoadIsNone() {
        assertThat(at(-1)).isEqualTo(Processors.FREE);
    }

    @Test
    void theSystemIsNotAskedEachTime() {
        at(1);
        for (int i = 0; i < 100; i++) {
            nanos += SECOND / 200;
            assertThat(watch.processors()).isEqualTo(Processors.EXHAUSTED);
        }
        assertThat(looks).isEqualTo(1);
    }
}
